import type { Line } from './line.ts';
import { wrapForScreen } from './wrap.ts';

/** Sentences are hard to read in fewer columns than this. */
export const readableColumns = 24;

/** The columns inside the frame of an 80-column terminal. */
const usualRoom = 78;

/**
 * Estimates the rows that these lines take behind a sign.
 * @param room the columns inside the frame
 */
export function countRows(lines: readonly Line[], room = usualRoom): number {
  const width = room - 2;
  return lines
    .flatMap(({ text }) => wrapForScreen(text, width, 'posix').split('\n'))
    .reduce((sum, row) => sum + Math.max(1, Math.ceil(row.length / width)), 0);
}

/** Estimates how many characters fit in these rows behind a sign. `room` is as for `countRows`. */
export function charactersIn(rows: number, room = usualRoom): number {
  // Wrapping between words leaves the end of a row empty.
  return rows <= 1 ? room - 2 : rows * (room - 14);
}
