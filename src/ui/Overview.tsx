import { Box } from 'ink';
import { useContext, useRef } from 'react';
import type { Line } from '../plain/line.ts';
import type { Panel } from '../wizard/ui.ts';
import { findCutAddresses } from './cut-addresses.ts';
import { columnGap, fitPanel, labelWidth } from './fit-panel.ts';
import { ellipsisReserve } from './header.ts';
import { Mark } from './Lines.tsx';
import { Look } from './Look.ts';
import { listRowsIn } from './low-list.ts';
import { Text } from './Text.tsx';
import { useWholeLines } from './WideCommands.tsx';
import { useWindow } from './Window.tsx';

/** A pod, two rows of a failure's cause, and the row that leads to the rest. The options scroll instead. */
const minRows = 4;
/** The cause of a failure matters more than the options, which then scroll in this many rows. */
const optionRowsOnFailure = 5;

/** The pods, the facts beside them and the notes below, in the rows that the options leave. */
export function Overview({
  size: { columns, rows },
  panel,
  optionRows,
}: {
  /** The room inside the frame. */
  readonly size: Record<'columns' | 'rows', number>;
  readonly panel: Panel;
  readonly optionRows: number;
}) {
  const { isLow, gap } = useWindow();
  const { unicode, shell } = useContext(Look);
  const hasFailure = [...panel.pods, ...panel.notes].some(({ sign }) => sign === 'failed');
  const wantedRows = hasFailure ? Math.min(optionRows, optionRowsOnFailure) : optionRows;
  const menuRows = isLow ? listRowsIn(rows, wantedRows) : wantedRows;
  const leastRows = isLow && !hasFailure ? 0 : Math.min(minRows, rows - 1);
  const room = Math.max(leastRows, rows - menuRows - gap);
  const { pods, facts, longFacts, notes, podColumns, hasGap } = fitPanel(
    panel,
    columns,
    room,
    shell,
    unicode ? 0 : ellipsisReserve,
  );
  const shown = [...facts, ...longFacts].map(({ text }) => text);
  useWholeLines(panel.facts.flatMap(({ text }) => findCutAddresses(text, shown)));

  // It never shrinks, so that the options do not jump while pods come and go.
  const maxHeight = useRef(0);
  const needed =
    Math.max(pods.length, facts.length) + longFacts.length + (hasGap ? gap : 0) + notes.length;
  maxHeight.current = Math.min(room, Math.max(maxHeight.current, needed));

  return (
    <Box flexDirection="column" flexShrink={0} height={maxHeight.current} marginBottom={gap}>
      <Box columnGap={columnGap}>
        <Box width={podColumns} flexShrink={0}>
          <Rows lines={pods} />
        </Box>
        <Rows lines={facts} />
      </Box>
      <Rows lines={longFacts} />
      <Box marginTop={hasGap ? gap : 0}>
        <Rows lines={notes} />
      </Box>
    </Box>
  );
}

function Rows({ lines }: { readonly lines: readonly Line[] }) {
  return (
    <Box flexDirection="column">
      {lines.map(({ text, label, sign, tone }, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: lines have no identity of their own
        <Box key={index} paddingLeft={sign || label !== undefined ? 0 : 2}>
          {label !== undefined && (
            <Box width={labelWidth} flexShrink={0}>
              <Text dimColor>{label}</Text>
            </Box>
          )}
          {sign && <Mark sign={sign} />}
          <Text wrap="truncate-end" bold={tone === 'strong'} dimColor={tone === 'faint'}>
            {text}
          </Text>
        </Box>
      ))}
    </Box>
  );
}
