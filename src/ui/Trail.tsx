import { Box } from 'ink';
import { type ReactNode, useContext } from 'react';
import type { TopicRow, Trail } from '../wizard/ui.ts';
import { Look } from './Look.ts';
import { Text } from './Text.tsx';

/** The column of signs and topics. */
export const topicWidth = 17;

/** Topics with their answers: those that are done, or those to come. */
export function Topics({
  rows,
  isDone = false,
}: {
  readonly rows: readonly TopicRow[];
  readonly isDone?: boolean;
}) {
  return rows.map(({ label, answer }) => (
    <Box key={label}>
      <Box width={topicWidth} flexShrink={0}>
        <Label label={label} isDone={isDone} />
      </Box>
      <Text dimColor={!isDone} wrap="truncate-end">
        {answer}
      </Text>
    </Box>
  ));
}

function Label({ label, isDone }: { readonly label: string; readonly isDone: boolean }) {
  return (
    <Text dimColor={!isDone}>
      {isDone ? <Text color="green">✓</Text> : '○'} {label}
    </Text>
  );
}

interface OnTrailProps {
  readonly trail: Trail;
  readonly title: string;
  readonly children: ReactNode;
}

/** A question between the topics before it and those after it. */
export function OnTrail({ trail: { topics, current, isFollowUp }, title, children }: OnTrailProps) {
  const { unicode } = useContext(Look);
  const question = <Text bold>{title}</Text>;
  return (
    <>
      <Topics rows={topics.slice(0, current)} isDone />
      <Box>
        <Box width={topicWidth} flexShrink={0}>
          <Text bold color="cyan">
            ◆ {topics[current]?.label}
          </Text>
        </Box>
        {isFollowUp ? <Text wrap="truncate-end">{topics[current]?.answer}</Text> : question}
      </Box>
      <Box
        flexDirection="column"
        borderStyle={unicode ? 'single' : 'classic'}
        borderColor="cyan"
        borderTop={false}
        borderRight={false}
        borderBottom={false}
        paddingLeft={1}
        paddingBottom={1}
      >
        {isFollowUp && question}
        {children}
      </Box>
      <Topics rows={topics.slice(current + 1)} />
    </>
  );
}

/** The trail in one row, where a question needs the room. */
export function ShortTrail({ trail: { topics, current } }: { readonly trail: Trail }) {
  return (
    <Box flexShrink={0} flexWrap="wrap" columnGap={2}>
      {topics.map(({ label }, index) =>
        index === current ? (
          <Text key={label} bold color="cyan">
            ◆ {label}
          </Text>
        ) : (
          <Label key={label} label={label} isDone={index < current} />
        ),
      )}
    </Box>
  );
}
