import { isCollection, isPair } from 'yaml';

/** Moves a quoted value below its key. The yaml package's own folding overruns the width in nested maps. */
export function fold(line: string, width: number): string {
  const [, lead = '', key = '', value] =
    /^( *(?:- )*)(.*?: )??("(?:\\.|[^"\\])*")$/.exec(line) ?? [];
  if (value === undefined) return line;
  const indent = ' '.repeat(lead.length + 2);
  const rows = [(lead + key).trimEnd()];
  let row = indent;
  for (const [character] of value.matchAll(/\\(?:x..|u.{4}|.)|./gu)) {
    if (row.length + character.length >= width) {
      rows.push(`${row}\\`);
      // YAML drops a space at the start of a row, unless it is escaped.
      row = character === ' ' ? `${indent}\\` : indent;
    }
    row += character;
  }
  return [...rows, row].join('\n');
}

/** Estimates where a string's longest line ends, after its indent and its key. */
export function lastColumn(text: string, parents: readonly unknown[], indent: number): number {
  const parent = parents.at(-1);
  const key = isPair(parent) ? String(parent.key) : '';
  const longest = Math.max(...text.split('\n').map(({ length }) => length));
  return parents.filter(isCollection).length * indent + key.length + longest;
}
