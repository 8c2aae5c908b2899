import { counted, truncate } from '../base/text.ts';
import { type Line, labelled } from '../plain/line.ts';
import { layOutPods } from '../plain/pod-rows.ts';
import { wrap } from '../plain/wrap.ts';
import type { PodState } from '../release/rollout/pod-state.ts';
import type { Shell } from '../shell/dialects.ts';
import { printCommands } from '../shell/print.ts';
import type { Panel, PanelNote, PodRow } from '../wizard/ui.ts';
import { addressesIn } from './cut-addresses.ts';

/** A panel in which each line takes one row. */
export interface FittedPanel extends Panel {
  /** The width of the pods' column. */
  readonly podColumns: number;
  /** The facts that are too long to stand beside the pods. They follow at full width. */
  readonly longFacts: readonly Line[];
  /** Whether an empty row stands between the pods and the notes. */
  readonly hasGap: boolean;
}

export const labelWidth = 10;
export const columnGap = 3;
const signWidth = 2;
/** Pods keep this many rows, however many warnings there are. */
const minPodRows = 3;
/** What the facts leave for the pods, at least and at most, and how much a long reason may claim. */
const podWidths = { min: 26, withReason: 44, max: 64 };

/**
 * Shortens a panel to its room. First the gap goes, then pods fold, then notes are left out.
 * Only the cause of a failure takes the rows that pods and facts keep.
 * Every text is whole, ends in an ellipsis, or is counted.
 * @param reserve the columns that a note or a long fact leaves for an ellipsis in ASCII
 */
export function fitPanel(
  panel: Panel,
  width: number,
  rows: number,
  shell: Shell = 'posix',
  reserve = 0,
): FittedPanel {
  const { podColumns, facts, longFacts } = fitColumns(panel, width, shell);
  const columns = width - reserve;
  const upperRows = Math.max(panel.pods.length, facts.length);

  const rowsOf = (note: Line, maxRows?: number) => wrapNote(note, columns, shell, maxRows);
  const factRowsOf = ({ label = '', text }: Line, maxRows?: number) =>
    labelled(label, wrapFact(text, columns - labelWidth, shell, maxRows));
  const urgentRowsOf = (all: readonly Line[]) =>
    all.filter((note) => !isWarning(note)).flatMap((note) => rowsOf(note)).length +
    Number(all.some(isWarning));
  const isTight = urgentRowsOf(panel.notes) >= rows;
  const wanted = isTight ? panel.notes.map((note) => giveWay(note, columns, shell)) : panel.notes;

  const urgentRows = urgentRowsOf(wanted);
  const keptRows = Math.min(upperRows, minPodRows, Math.max(1, rows - urgentRows));
  const noteRows = Math.max(1, rows - keptRows);
  const otherFactRows = Math.max(0, facts.length - keptRows);

  // Warnings leave rows to the facts. The first one leaves them only to the long facts, which are addresses.
  const limitOf = (note: Line) => {
    if (!isWarning(note)) return noteRows;
    const isFirst = note === wanted.find(isWarning);
    return noteRows - longFacts.length - (isFirst ? 0 : otherFactRows);
  };
  const notes = fitNotes(wanted, limitOf, rowsOf);

  // Each long fact gets one row, and more once the other facts have theirs.
  const freeRows = Math.max(1, rows - notes.length);
  const shownLongFacts = longFacts.slice(0, Math.max(0, freeRows - keptRows));
  const hiddenCount = longFacts.length - shownLongFacts.length;
  const spareRows = freeRows - shownLongFacts.length - Math.max(keptRows, facts.length);
  const below = shareRows(shownLongFacts, spareRows, factRowsOf);

  const podRows = freeRows - below.length;
  return {
    podColumns,
    pods: narrowPods(foldPods(panel.pods, podRows), podColumns - signWidth),
    facts: foldFacts(facts, hiddenCount, podRows),
    longFacts: below,
    notes,
    hasGap: upperRows < podRows && hiddenCount === 0,
  };
}

const isWarning = ({ sign }: Line) => sign === 'warning';

const giveWay = (note: PanelNote, columns: number, shell: Shell): PanelNote =>
  note.givesWay
    ? { ...note, text: truncate(printCommands(note.text, shell), columns - signWidth) }
    : note;

/** The text of the row that counts the facts without room. */
const pressD = 'press d';

/** Each pod keeps its name and its state. A fact stands beside them only if it fits whole. */
function fitColumns({ pods, facts }: Panel, columns: number, shell: Shell) {
  const withoutNodes = statesOf(pods).map(({ node: _, ...pod }) => pod);
  const shortest = layOutPods(withoutNodes, Infinity, { showsState: false });
  const needed = signWidth + Math.max(0, ...shortest.map(({ length }) => length));
  const shared = columns - columnGap - labelWidth;
  const least = Math.min(
    Math.max(podWidths.min, Math.min(podWidths.withReason, needed)),
    shared - pressD.length,
  );
  const widthOf = ({ text }: Line) => printCommands(text, shell).length;
  const beside = facts.filter((fact) => widthOf(fact) <= shared - least);
  const longest = Math.max(facts.length > 0 ? pressD.length : 0, ...beside.map(widthOf));
  return {
    podColumns: Math.min(podWidths.max, shared - longest),
    facts: beside,
    longFacts: facts.filter((fact) => !beside.includes(fact)),
  };
}

type RowsOf = (line: Line, maxRows?: number) => readonly Line[];

/** Gives each line one row, and the spare rows to the first lines that need them. */
function shareRows(lines: readonly Line[], spareRows: number, rowsOf: RowsOf): readonly Line[] {
  let left = Math.max(0, spareRows);
  return lines.flatMap((line) => {
    const rows = rowsOf(line, 1 + left);
    left -= rows.length - 1;
    return rows;
  });
}

/** @param hiddenCount how many long facts have found no room */
function foldFacts(facts: readonly Line[], hiddenCount: number, rows: number): readonly Line[] {
  if (hiddenCount === 0 && facts.length <= rows) return facts;
  const shown = facts.slice(0, rows - 1);
  const count = facts.length - shown.length + hiddenCount;
  return [...shown, { label: shown.length > 0 ? `${count} more` : 'Details', text: pressD }];
}

const statesOf = (rows: readonly PodRow[]): PodState[] => rows.flatMap(({ pod }) => pod ?? []);

/** The row that counts the hidden pods comes last, and keeps its text. */
function narrowPods(rows: readonly PodRow[], columns: number): readonly PodRow[] {
  const texts = layOutPods(statesOf(rows), columns, { showsState: false });
  return rows.map((row, index) => ({ ...row, text: texts[index] ?? truncate(row.text, columns) }));
}

/**
 * Shows the notes in their order while they fit, and counts the others in the last row.
 * @param limitOf how many rows the notes may take in all, if this one is among them
 */
function fitNotes(
  notes: readonly Line[],
  limitOf: (note: Line) => number,
  rowsOf: RowsOf,
): readonly Line[] {
  const shown: Line[] = [];
  for (const [index, note] of notes.entries()) {
    const remaining = notes.slice(index);
    const leftFor = (line: Line) => limitOf(line) - shown.length;
    const rows = remaining.flatMap((line) => rowsOf(line));
    if (rows.length <= Math.max(1, Math.min(...remaining.map(leftFor)))) return [...shown, ...rows];

    // The start of the last note says more than a row that counts it.
    if (remaining.length === 1 && leftFor(note) <= 1) return [...shown, ...rowsOf(note, 1)];

    // A part of a sentence could say something else, so otherwise only a failure may end within one.
    const room = leftFor(note) - 1;
    const start =
      startsOf(note).find((part) => rowsOf(part).length <= room) ??
      (note.sign === 'failed' && room > 0 ? note : undefined);
    if (!start) return [...shown, countRow(remaining, false)];
    shown.push(...rowsOf(start, room));
    if (rowsOf(note).length > room) return [...shown, countRow(remaining.slice(1), true)];
  }
  return shown;
}

/** The whole note, then the note with one sentence less each time. */
function startsOf(note: Line): readonly Line[] {
  const sentences = note.text.split(/(?<=\.) /);
  return sentences.map((_, dropped) => ({
    ...note,
    text: sentences.slice(0, sentences.length - dropped).join(' '),
  }));
}

/** @param isCut whether the note above the row has lost its end */
function countRow(hidden: readonly Line[], isCut: boolean): Line {
  const parts = [
    isCut && 'the rest',
    hidden.length > 0 && counted(hidden.length, 'more message'),
  ].filter(Boolean);
  const sign = hidden.some((note) => note.sign === 'failed') ? 'failed' : 'warning';
  return { text: `Press d for ${parts.join(', and ')}.`, sign };
}

function wrapText(text: string, columns: number, shell: Shell, maxRows = Infinity): string[] {
  const rows = wrap(text, columns, shell)
    .split('\n')
    .map((row) => row.trim());
  return rows.slice(0, maxRows).map((row, index) => {
    const isCut = index === maxRows - 1 && rows.length > maxRows;
    return truncate(isCut ? `${row} …` : row, columns);
  });
}

const printHint = ' ctrl+l prints it';

/** An address that is wider than its row ends with the key that prints it. */
function wrapFact(text: string, columns: number, shell: Shell, maxRows?: number): string[] {
  const wide = addressesIn(text).find(({ length }) => length > columns);
  return wrapText(text, columns, shell, maxRows).map((row) =>
    wide && row === truncate(wide, columns)
      ? truncate(row, columns - printHint.length) + printHint
      : row,
  );
}

/** Rows after the first have no sign. */
function wrapNote(
  { sign, ...note }: Line,
  columns: number,
  shell: Shell,
  maxRows?: number,
): Line[] {
  return wrapText(note.text, columns - signWidth, shell, maxRows).map((text, index) => ({
    ...note,
    text,
    ...(index === 0 && sign && { sign }),
  }));
}

function foldRank({ sign }: PodRow): number {
  if (sign === 'failed') return 0;
  return sign === 'done' ? 2 : 1;
}

/** Ready pods fold first. The others keep their order. */
function foldPods(pods: readonly PodRow[], rows: number): readonly PodRow[] {
  if (pods.length <= rows) return pods;
  const hidden = pods.toSorted((a, b) => foldRank(a) - foldRank(b)).slice(rows - 1);
  const ready = hidden.filter(({ sign }) => sign === 'done').length;
  const count = `${hidden.length} ${rows > 1 ? 'more' : 'pods'}`;
  return [
    ...pods.filter((pod) => !hidden.includes(pod)),
    {
      sign: hidden[0]?.sign ?? 'done',
      text: `${count}, ${ready === hidden.length ? 'all' : ready} ready`,
    },
  ];
}
