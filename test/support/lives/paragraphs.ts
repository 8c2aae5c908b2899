import { countsAbove, indentOf, saysMore } from './screen.ts';

/** A text that the screen has wrapped, in one piece. */
export interface Paragraph {
  /** Such as `✓`, or empty. */
  readonly sign: string;
  /** The label of a table's row, or empty. */
  readonly label: string;
  readonly text: string;
  readonly indent: number;
  /** The indexes of its first and last row. */
  readonly first: number;
  readonly last: number;
}

const parts = /^ *(?:([✓✗!●·○◆❯]) )?(?:(\S.*?) {2,})?(\S.*)$/;

function readRow(row: string, index: number): Paragraph {
  const [, sign = '', label = '', text = ''] = parts.exec(row) ?? [];
  return { sign, label, text, indent: indentOf(row), first: index, last: index };
}

/** The key that a fix's sentence names. */
export const keyOf = (text: string): string | undefined => /^Press (\^?[a-z]) to /.exec(text)?.[1];

/** Whether `next` begins where the last column of `row` does, with a word that did not fit there. */
export function wrapsInto(row: string, next: string, columns: number): boolean {
  const start = row.length - (readRow(row, 0).text.split(/ {2,}/).at(-1)?.length ?? 0);
  const [, word = ''] = /^ {0,2}(\S+)/.exec(next.slice(start)) ?? [];
  const isAligned = next.slice(0, start).trim() === '' || next.slice(start - 2, start) === '  ';
  const isNew = /^[✓✗!●·○◆❯↓]$/.test(word) || keyOf(next.trim()) !== undefined;
  // The frame keeps the last column free.
  return isAligned && !isNew && word !== '' && row.length + 1 + word.length > columns - 1;
}

/** Joins wrapped rows. A finding ends with its check, and other text with a full stop or a colon. */
export function paragraphsOf(rows: readonly string[], columns: number): readonly Paragraph[] {
  const paragraphs: Paragraph[] = [];
  rows.forEach((row, index) => {
    if (row === '' || saysMore(row) || countsAbove(row)) return;
    const next = readRow(row, index);
    const before = rows[index - 1] ?? '';
    const open = paragraphs.at(-1);
    const goesOn =
      open?.last === index - 1 &&
      next.label === '' &&
      !/\(XV-[^)]+\)$/.test(before) &&
      !(/[.:]$/.test(before) && open.sign === '') &&
      wrapsInto(before, row, columns);
    if (goesOn)
      paragraphs.splice(-1, 1, { ...open, text: `${open.text} ${next.text}`, last: index });
    else paragraphs.push(next);
  });
  return paragraphs;
}

/** The paragraphs that are indented under one with a sign. */
export function detailsOf(head: Paragraph, all: readonly Paragraph[]): readonly Paragraph[] {
  const rest = all.slice(all.indexOf(head) + 1);
  const end = rest.findIndex(
    ({ indent, first }, index) =>
      indent !== head.indent + 2 || first !== (rest[index - 1] ?? head).last + 1,
  );
  return end === -1 ? rest : rest.slice(0, end);
}

/** The whole sentences of a text, without the ids of checks. */
export const sentencesOf = (text: string): readonly string[] =>
  text
    .replace(/ \(XV-[^)]+\)/g, '')
    .split(/(?<=\.) (?=[A-Z])/)
    .filter((sentence) => sentence.endsWith('.') && sentence.includes(' '));
