import { readableColumns } from '../plain/measure.ts';

interface Row {
  readonly label: string;
  readonly hint: string;
  /** Whether the hint is cut instead of wrapped, so that a long word needs no room. */
  readonly onOneLine?: true | undefined;
}

const gap = 2;

/**
 * The column in which each hint of a list begins. All hints share it, and it follows the longest label.
 * It moves left if it would break a word such as a host name, or leave a narrow strip.
 * @param aligned the columns that the longest label of the list needs
 * @param room the columns for a label and its hint together
 * @returns undefined for a hint that fits neither beside its label nor in that column
 */
export function labelColumns(
  rows: readonly Row[],
  aligned: number,
  room: number,
): readonly (number | undefined)[] {
  const limitOf = (row: Row) => room - neededColumns(row);
  const limits = rows
    .filter((row) => row.hint === '' || fitsBeside(row.label, limitOf(row)))
    .map(limitOf);
  if (limits.length === 0) return rows.map(() => undefined);

  const shared = Math.min(aligned, ...limits);
  return rows.map((row) => (shared <= limitOf(row) ? shared : undefined));
}

/** Whether a label ends before the column of its hint. Otherwise the hint goes on the next row. */
export const fitsBeside = (label: string, column: number): boolean => label.length + gap <= column;

function neededColumns({ hint, onOneLine }: Row): number {
  const longestWord = Math.max(...hint.split(/\s/).map((word) => word.length));
  return Math.max(onOneLine ? 0 : longestWord, Math.min(hint.length, readableColumns));
}
