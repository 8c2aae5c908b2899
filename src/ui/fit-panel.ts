import type { Line } from '../plain/line.ts';
import { wrap } from '../plain/wrap.ts';
import type { Shell } from '../shell/dialects.ts';
import type { Panel, PodRow } from '../wizard/ui.ts';

/** A panel in which each line takes one row. */
export interface FittedPanel extends Panel {
  /** Whether an empty row stands between the pods and the notes. */
  readonly hasGap: boolean;
}

/** Pods keep this many rows, however much needs attention. */
const minPodRows = 3;

/** Shortens a panel to its room: first the gap goes, then long notes are cut, then pods and notes fold. */
export function fitPanel(
  { pods, facts, notes }: Panel,
  columns: number,
  rows: number,
  shell: Shell = 'posix',
): FittedPanel {
  const wanted = Math.max(pods.length, facts.length);
  const whole = notes.flatMap((note) => wrapNote(note, columns, shell));
  if (wanted + whole.length <= rows)
    return { pods, facts, notes: whole, hasGap: wanted + whole.length < rows };
  const noteRows = Math.min(notes.length, Math.max(1, rows - Math.min(wanted, minPodRows)));
  const podRows = Math.max(1, rows - noteRows);
  return {
    pods: foldPods(pods, podRows),
    facts: facts.slice(0, podRows),
    notes: foldNotes(notes, noteRows),
    hasGap: false,
  };
}

/** Rows after the first have no sign. */
function wrapNote({ sign, ...note }: Line, columns: number, shell: Shell): Line[] {
  return wrap(note.text, columns - 2, shell)
    .split('\n')
    .map((text, index) => ({ ...note, text: text.trim(), ...(index === 0 && sign && { sign }) }));
}

/** Ready pods fold first. The others keep their order. */
function foldPods(pods: readonly PodRow[], rows: number): readonly PodRow[] {
  if (pods.length <= rows) return pods;
  const rank = ({ sign }: PodRow) => (sign === 'failed' ? 0 : sign === 'done' ? 2 : 1);
  const hidden = pods.toSorted((one, other) => rank(one) - rank(other)).slice(rows - 1);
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

function foldNotes(notes: readonly Line[], rows: number): readonly Line[] {
  if (notes.length <= rows || rows === 1) return notes.slice(0, rows);
  const text = `${notes.length - rows + 1} more in the details`;
  return [...notes.slice(0, rows - 1), { text, sign: 'warning' }];
}
