import { Box } from 'ink';
import { useContext } from 'react';
import { findDetails, type Line, labelColumnWidth, type Sign, splitChange } from '../plain/line.ts';
import { breakCommands } from '../plain/wrap.ts';
import { addressesIn } from './cut-addresses.ts';
import { Look } from './Look.ts';
import { Text } from './Text.tsx';
import { useWholeLines, useWideCommands } from './WideCommands.tsx';
import { useWindow } from './Window.tsx';

/** Each sign with its colour; both say the same. */
const signs: Readonly<Record<Sign, readonly [string, string]>> = {
  done: ['✓', 'green'],
  failed: ['✗', 'red'],
  warning: ['!', 'yellow'],
  running: ['●', 'yellow'],
  waiting: ['·', 'gray'],
};

/** A sign, and the space after it. */
export function Mark({ sign }: { readonly sign: Sign }) {
  const [mark, color] = signs[sign];
  return (
    <Box width={2} flexShrink={0}>
      <Text color={color}>{mark}</Text>
    </Box>
  );
}

/** Paragraphs and labelled rows; long text wraps within its column. */
export function Lines({ lines }: { readonly lines: readonly Line[] }) {
  const isDetail = findDetails(lines);
  const { columns, isLow } = useWindow();
  // The frame keeps a column free on each side.
  const room = columns - 2;
  return (
    <Box flexDirection="column">
      {lines.map((line, index) =>
        isLow && isEmpty(line) ? null : (
          // biome-ignore lint/suspicious/noArrayIndexKey: lines have no identity of their own
          <Row key={index} line={line} room={room} indent={isDetail[index] ? 2 : 0} />
        ),
      )}
    </Box>
  );
}

const isEmpty = ({ text, label }: Line): boolean => !text && !label;

/** The indent of a text that stands below its label. */
const belowIndent = 2;

function Row({
  line: { text, label, sign, tone },
  indent,
  room,
}: {
  readonly room: number;
  readonly line: Line;
  readonly indent: number;
}) {
  const { shell } = useContext(Look);
  const labelColumns = label === undefined ? 0 : labelColumnWidth(label);
  const wholeRow = room - indent - (sign ? 2 : 0);
  const beside = breakCommands(text, wholeRow - labelColumns, shell);
  // A name that only the label would break, such as that of an image, goes below the label.
  const isBelow = beside
    .split(/\s/)
    .some(({ length }) => length > wholeRow - labelColumns && length <= wholeRow - belowIndent);
  const rows = isBelow ? breakCommands(text, wholeRow - belowIndent, shell) : beside;
  const columns = wholeRow - (isBelow ? belowIndent : labelColumns);
  useWideCommands(text, columns);
  useWholeLines(addressesIn(text).filter(({ length }) => length > columns));

  return (
    <Box paddingLeft={indent} flexDirection={isBelow ? 'column' : 'row'}>
      {label !== undefined && (
        <Box width={labelColumns} flexShrink={0}>
          <Text dimColor>{label}</Text>
        </Box>
      )}
      <Box paddingLeft={isBelow ? belowIndent : 0}>
        {sign && <Mark sign={sign} />}
        <Box flexDirection="column">
          {rows.split('\n').map((line, index) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: lines have no identity of their own
            <HangingIndent key={index} line={line} tone={tone} />
          ))}
        </Box>
      </Box>
    </Box>
  );
}

/** A line that wraps below its first word, not below its indent, number or bar. */
function HangingIndent({ line, tone }: { readonly line: string; readonly tone: Line['tone'] }) {
  const [lead = ''] = /^ *(?:\d+\. |│ )?/.exec(line) ?? [];
  const style = { bold: tone === 'strong', dimColor: tone === 'faint' };
  const text = line.slice(lead.length) || ' ';
  const [old, value] = tone === 'change' ? splitChange(text) : [text, ''];
  return (
    <Box>
      {lead !== '' && (
        <Box width={lead.length} flexShrink={0}>
          <Text {...style}>{lead}</Text>
        </Box>
      )}
      {value ? (
        <Text>
          {old}
          <Text bold color="cyan">
            {value}
          </Text>
        </Text>
      ) : (
        <Text {...style}>{text}</Text>
      )}
    </Box>
  );
}
