// In a low window, a list cannot have all its text above it. The start of the text stays in sight there,
// because it says what has happened, and the rest follows the options.

import { truncate } from '../base/text.ts';
import { type Line, labelColumnWidth } from '../plain/line.ts';
import { charactersIn, countRows } from '../plain/measure.ts';
import { printCommands } from '../shell/print.ts';

/** The options get half of the rows, unless they need fewer. */
export const listRowsIn = (rows: number, optionCount: number): number =>
  Math.min(optionCount, Math.max(1, Math.floor(rows / 2)));

/** @param size the room inside the frame */
export function splitAroundList(
  lines: readonly Line[],
  optionCount: number,
  { columns, rows }: Record<'columns' | 'rows', number>,
): Record<'start' | 'rest', readonly Line[]> {
  const rowsOf = (some: readonly Line[]) =>
    some
      .filter(({ text }) => text !== '')
      .map((line) => countRows([line], columns - (line.label ? labelColumnWidth(line.label) : 0)))
      .reduce((sum, count) => sum + count, 0);
  const splitAt = (end: number) => ({ start: lines.slice(0, end), rest: lines.slice(end) });

  // A line that ends with a colon stays with the next one.
  const room = rows - listRowsIn(rows, optionCount);
  const last = lines.findLastIndex(
    ({ text }, index) =>
      rowsOf(lines.slice(0, index + 1)) <= room &&
      (index === lines.length - 1 || !text.endsWith(':')),
  );
  const [first] = lines;
  if (last >= 0 || !first) return splitAt(last + 1);

  // The first line may take all rows but that of the highlighted option.
  if (rowsOf([first]) < rows) return splitAt(1);
  const [opening = ''] = first.text.split(/(?<=\.)\s/);
  if (rowsOf([{ ...first, text: opening }]) < rows) {
    const rest = [{ text: first.text.slice(opening.length + 1) }, ...lines.slice(1)];
    return { start: [{ ...first, text: opening }], rest };
  }
  const text = truncate(printCommands(opening, 'posix'), charactersIn(room, columns));
  return { start: [{ ...first, text }], rest: lines };
}
