import { counted, truncate } from '../base/text.ts';
import { type Line, labelled } from '../plain/line.ts';
import { wrap } from '../plain/wrap.ts';
import type { Shell } from '../shell/dialects.ts';
import type { Note, Panel, PodRow } from '../wizard/ui.ts';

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
 */
export function fitPanel(
  panel: Panel,
  columns: number,
  rows: number,
  shell: Shell = 'posix',
): FittedPanel {
  const { podColumns, facts, longFacts } = fitColumns(panel, columns, shell);
  const upperRows = Math.max(panel.pods.length, facts.length);

  const rowsOf = (note: Line) => wrapNote(note, columns, shell);
  const urgentRowsOf = (all: readonly Line[]) =>
    all.filter((note) => !isWarning(note)).flatMap(rowsOf).length + Number(all.some(isWarning));
  const isTight = urgentRowsOf(panel.notes) >= rows;
  const wanted = isTight ? panel.notes.map((note) => giveWay(note, columns)) : panel.notes;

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

  const shownLongFacts = longFacts.slice(0, Math.max(0, rows - keptRows - notes.length));
  const podRows = Math.max(1, rows - notes.length - shownLongFacts.length);
  return {
    podColumns,
    pods: foldPods(panel.pods, podRows).map((pod) => narrowPod(pod, podColumns)),
    facts: facts.slice(0, podRows),
    longFacts: shownLongFacts,
    notes,
    hasGap: upperRows < podRows,
  };
}

const isWarning = ({ sign }: Line) => sign === 'warning';

const giveWay = (note: Note, columns: number): Note =>
  note.givesWay ? { ...note, text: truncate(note.text, columns - signWidth) } : note;

/** Each pod keeps its name and its state, and each fact its whole text. */
function fitColumns({ pods, facts }: Panel, columns: number, shell: Shell) {
  const needed =
    signWidth + Math.max(0, ...pods.map(({ text }) => partsOf(text).slice(0, 2).join('').length));
  const least = Math.max(podWidths.min, Math.min(podWidths.withReason, needed));
  const shared = columns - columnGap - labelWidth;
  const beside = facts.filter(({ text }) => text.length <= shared - least);
  const longest = Math.max(0, ...beside.map(({ text }) => text.length));
  return {
    podColumns: Math.min(podWidths.max, shared - longest),
    facts: beside,
    longFacts: facts
      .filter((fact) => !beside.includes(fact))
      .flatMap(({ label = '', text }) =>
        labelled(label, wrapText(text, columns - labelWidth, shell)),
      ),
  };
}

/** The name, the state and the details of a pod's row, each with the spaces before it. */
const partsOf = (text: string): string[] => text.split(/(?<=\S)(?= {2})/);

/** Leaves out the details that do not fit whole, from the end. */
function narrowPod(pod: PodRow, columns: number): PodRow {
  const parts = partsOf(pod.text);
  while (parts.length > 2 && parts.join('').length > columns - signWidth) parts.pop();
  return { ...pod, text: parts.join('') };
}

/**
 * Shows the notes in their order while they fit, and counts the others in the last row.
 * @param limitOf how many rows the notes may take in all, if this one is among them
 */
function fitNotes(
  notes: readonly Line[],
  limitOf: (note: Line) => number,
  rowsOf: (note: Line) => readonly Line[],
): readonly Line[] {
  const shown: Line[] = [];
  for (const [index, note] of notes.entries()) {
    const remaining = notes.slice(index);
    const leftFor = (line: Line) => limitOf(line) - shown.length;
    const rows = remaining.flatMap(rowsOf);
    if (rows.length <= Math.max(1, Math.min(...remaining.map(leftFor)))) return [...shown, ...rows];
    // A part of a sentence could say something else.
    const start = startsOf(note).find((part) => rowsOf(part).length < leftFor(note));
    if (start) shown.push(...rowsOf(start));
    if (start?.text !== note.text) return [...shown, countRow(remaining.length - (start ? 1 : 0))];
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

function countRow(hidden: number): Line {
  const what = hidden === 0 ? 'the rest' : counted(hidden, 'more message');
  return { text: `Press d for ${what}.`, sign: 'warning' };
}

function wrapText(text: string, columns: number, shell: Shell): string[] {
  return wrap(text, columns, shell)
    .split('\n')
    .map((row) => row.trim());
}

/** Rows after the first have no sign. */
function wrapNote({ sign, ...note }: Line, columns: number, shell: Shell): Line[] {
  return wrapText(note.text, columns - signWidth, shell).map((text, index) => ({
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
