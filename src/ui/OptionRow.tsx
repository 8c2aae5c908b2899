import { Box } from 'ink';
import type { Option } from '../wizard/ui.ts';
import { FieldText } from './FieldText.tsx';
import { fitsBeside } from './label-columns.ts';
import { Text } from './Text.tsx';
import { showTyped } from './typed-url.ts';

interface OptionRowProps {
  readonly option: Option;
  readonly isHighlighted: boolean;
  /** Undefined in a list without ticks. */
  readonly isTicked: boolean | undefined;
  /** What the user has typed on the list. In a field, it takes the place of the hint. */
  readonly typed: string;
  /** The place of the cursor in that text. */
  readonly cursor: number;
  /** The columns before the hint. Without them, it goes below the label, with a small indent. */
  readonly width: number | undefined;
  /** The columns for the label and the hint together. */
  readonly room: number;
}

/** The text that follows an option's label. */
export function hintOf(
  { hint, note, blocked, isField, isSecret = false }: Option,
  typed: string,
): string {
  if (isField && typed !== '') return showTyped(typed, isSecret);
  return [note && `(${note})`, blocked ?? hint].filter(Boolean).join(' ');
}

/** An option of a list, with its hint beside or below its label. */
export function OptionRow(props: OptionRowProps) {
  const { option, isHighlighted, isTicked, typed, cursor, width, room } = props;
  const { label, blocked, onOneLine } = option;
  const hint = hintOf(option, typed);
  const isBelow = width === undefined || !fitsBeside(label, width);

  return (
    <>
      <Box width={2} flexShrink={0}>
        <Text color="cyan">{isHighlighted ? '❯' : ' '}</Text>
      </Box>
      {isTicked !== undefined && (
        <Box width={4} flexShrink={0}>
          {isTicked ? <Text color="green">[x]</Text> : <Text dimColor>[ ]</Text>}
        </Box>
      )}
      <Box width={room} flexShrink={0} flexDirection={isBelow ? 'column' : 'row'}>
        <Box width={isBelow ? room : width} flexShrink={0}>
          <Text bold={isHighlighted} dimColor={blocked !== undefined && !isHighlighted}>
            {label}
          </Text>
        </Box>
        <Box paddingLeft={isBelow ? (width ?? 2) : 0}>
          {option.isField && typed !== '' ? (
            <Text dimColor={!isHighlighted}>
              {isHighlighted ? <FieldText text={hint} cursor={cursor} /> : hint}
            </Text>
          ) : (
            <Text dimColor wrap={onOneLine ? 'truncate-end' : 'wrap'}>
              {hint}
            </Text>
          )}
        </Box>
      </Box>
    </>
  );
}
