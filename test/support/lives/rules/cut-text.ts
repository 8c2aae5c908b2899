import { eksContext } from '../../cloud-names.ts';
import { paragraphsOf, wrapsInto } from '../paragraphs.ts';
import { cellsOf, countIn, countsAbove, type Screen, saysMore, scrollsOn } from '../screen.ts';
import type { Rule, View } from './view.ts';

const lastCell = (row: string): string => cellsOf(row).at(-1) ?? '';

/** Whether the row ends in "…", or the next row with text says how much follows. */
function admitsCut(rows: readonly string[], index: number): boolean {
  const next = rows.slice(index + 1).find((row) => row !== '') ?? '';
  return rows[index]?.endsWith('…') || countIn(next) !== undefined;
}

export const scrollingIsCounted: Rule = ({ shown }) =>
  scrollsOn(shown) && !shown.body.some((row) => countIn(row) !== undefined)
    ? ['the screen scrolls on, but no row says how much follows']
    : [];

/** Finds the rows that go on only on the tall terminal. */
export const noHiddenEnd: Rule = ({ shown: { body }, whole, columns }) =>
  body.flatMap((row, index) => {
    const place = row === '' ? -1 : whole.body.findIndex((one) => lastCell(one) === lastCell(row));
    const [same = '', next = ''] = place === -1 ? [] : whole.body.slice(place);
    const isCut =
      !/[.?]$/.test(row) &&
      wrapsInto(same, next, columns) &&
      !wrapsInto(row, body[index + 1] ?? '', columns) &&
      !body.some((one) => lastCell(one) === lastCell(next));
    return isCut && !admitsCut(body, index) ? [`a text just stops: ${row.trim()}`] : [];
  });

/** The context's full name can stay below the title, so it does not tell how far a review has scrolled. */
const isSubtitle = (row: string): boolean => row.trim() === eksContext();

/** The rows with content. The field for a typed name comes and goes with the scrolling. */
const contentOf = ({ body }: Screen): readonly string[] =>
  body
    .filter((row) => !isSubtitle(row))
    .filter(
      (row) =>
        !saysMore(row) && !countsAbove(row) && !/^$|^ ❯$|^ Type \S+ to .*:$|^ Scroll to/.test(row),
    );

/** Counts the rows that only the tall terminal shows, if the two have the same layout. */
function countHidden({ shown, whole }: View): number {
  const [few, all] = [contentOf(shown), contentOf(whole)];
  if (few.every((row, index) => row === all[index])) return all.length - few.length;
  // A small terminal gets a shorter review of an install, and a shorter trail above a question.
  const isAlike = shown.kind === 'review' && !shown.title.startsWith('Install');
  if (!isAlike || !few.every((row) => all.includes(row))) return 0;
  const [, top = ''] = few;
  return all.slice(all.lastIndexOf(top)).filter((row) => !few.includes(row)).length;
}

export const noHiddenRows: Rule = (view) => {
  const hidden = countHidden(view);
  const said = view.shown.body.reduce((sum, row) => sum + (countIn(row) ?? 0), 0);
  if (said === 0 && contentOf(view.shown).at(-1)?.endsWith('…')) return [];
  return said < hidden ? [`${hidden} rows follow, but the screen counts ${said}`] : [];
};

const count = (text: string, sign: string): number => text.split(sign).length - 1;

export const noDanglingEnd: Rule = ({ shown: { body }, columns }) =>
  paragraphsOf(body, columns)
    .filter(
      ({ text }) =>
        /[,;]$/.test(text) ||
        count(text, '(') > count(text, ')') ||
        count(text, '“') > count(text, '”'),
    )
    .filter(({ last }) => !admitsCut(body, last))
    .filter(({ last }) => !wrapsInto(body[last] ?? '', body[last + 1] ?? '', columns))
    .map(({ text }) => `a text ends in the middle: ${text}`);
