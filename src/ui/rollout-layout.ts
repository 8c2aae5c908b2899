// Fits a running change on the screen. The trouble and the unready pods stay, and the rest gives way.

import { capitalise, counted, withoutFullStop } from '../base/text.ts';
import { adviceForKeys } from '../cli/own-command.ts';
import { briefEvidence } from '../plain/brief-evidence.ts';
import type { Line } from '../plain/line.ts';
import { besideProgress, describeTimeLeft, type LiveProgress } from '../plain/live-progress.ts';
import { podSigns } from '../plain/rollout-lines.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { adviseOnTrouble } from '../release/rollout/grace-wait.ts';
import { countRestarts, describeReason, type PodState } from '../release/rollout/pod-state.ts';
import { countRows } from '../wizard/failure/evidence.ts';

interface RolloutLayout {
  /** The steps that have ended, and the notices. */
  readonly past: readonly Line[];
  /** The text beside the spinner. */
  readonly running: string;
  readonly pods: readonly Line[];
  readonly trouble: readonly Line[];
}

/** The running step, the empty row below it, and the bar. */
const fixedRows = 3;
/** A trouble shrinks to leave these rows to the pods, and the pods leave these to the last steps. */
const minPodRows = 6;
const minPastRows = 3;

export function layOutRollout(
  events: readonly ReleaseEvent[],
  progress: LiveProgress,
  time: number,
  rows: number,
): RolloutLayout {
  const { step, activity } = progress;
  const free = rows - fixedRows;
  const trouble = troubleLines(progress, time, free - Math.min(progress.pods.length, minPodRows));

  const past = pastLines(events);
  const rest = free - countRows(trouble);
  const pods = podLines(
    progress.pods,
    rest - Math.min(countRows(past), minPastRows, rest - minPodRows),
  );
  return {
    past: lastLines(past, rest - countRows(pods)),
    running: [step, activity].filter(Boolean).join(': '),
    pods,
    trouble,
  };
}

const stepSigns = { done: 'done', unfinished: 'waiting' } as const;

function pastLines(events: readonly ReleaseEvent[]): Line[] {
  const lines = new Map<string, Line>();
  for (const event of events) {
    if (event.type === 'step' && event.state !== 'started' && event.brief !== '')
      lines.set(event.step, { text: event.brief ?? event.step, sign: stepSigns[event.state] });
    if (event.type === 'removed')
      lines.set(event.object, { text: `removed ${event.object}`, sign: 'done' });
    const notice =
      event.type === 'notice' && !event.brief?.isTrouble && !event.copy && besideProgress(event);
    if (notice)
      lines.set(notice.message, {
        text: notice.message,
        sign: notice.level === 'warning' ? 'warning' : 'waiting',
      });
  }
  return [...lines.values()];
}

/** The last lines that fit. Warnings give way last. */
function lastLines(lines: readonly Line[], rows: number): readonly Line[] {
  if (lines.length === 0 || countRows(lines) <= rows) return lines;
  const oldest = lines.findIndex(({ sign }) => sign !== 'warning');
  return lastLines(lines.toSpliced(Math.max(oldest, 0), 1), rows);
}

/** If not all pods fit, the rows go to the failing ones first, and to the ready ones last. */
const urgency: readonly PodState['state'][] = [
  'failing',
  'pending',
  'starting',
  'terminating',
  'ready',
];

function podLines(pods: readonly PodState[], rows: number): Line[] {
  const width = Math.max(0, ...pods.map(({ name }) => name.length));
  const lineOf = (pod: PodState): Line => ({
    sign: podSigns[pod.state],
    text: [
      pod.name.padEnd(width),
      pod.state.padEnd(11),
      pod.node,
      describeReason(pod),
      pod.restarts > 0 && countRestarts(pod.restarts),
    ]
      .filter(Boolean)
      .join('  '),
  });
  if (countRows(pods.map(lineOf)) <= rows) return pods.map(lineOf);

  const urgent = pods.toSorted((a, b) => urgency.indexOf(a.state) - urgency.indexOf(b.state));
  const shown = urgent
    .slice(0, Math.max(rows, 1))
    .filter((_, index) => index === 0 || countRows(urgent.slice(0, index + 1).map(lineOf)) < rows);
  const hidden = urgent.slice(shown.length);
  const ready = hidden.filter(({ state }) => state === 'ready').length;
  const others = `… and ${counted(hidden.length, 'more pod')}, ${ready === hidden.length ? 'all' : ready} ready`;
  return [
    ...pods.filter((pod) => shown.includes(pod)).map(lineOf),
    ...(hidden.length > 0 ? [{ text: others, tone: 'faint' } as const] : []),
  ];
}

/** Cuts a message to two rows. The scheduler gives its reason first, and a node gives it last. */
function briefQuote(said: string): string {
  const text = said.replace(/(?: no new claims to deallocate,)? preemption:.*/s, '');
  return text.length > 140 ? text.replace(/^(.{0,65}) .*? (.{0,65})$/, '$1 … $2') : text;
}

/** Says what holds the change up, and for how long. The quote gives way first, and then long advice. */
function troubleLines(progress: LiveProgress, time: number, rows: number): Line[] {
  const { trouble, wait } = progress;
  const timeLeft = describeTimeLeft(progress, time);
  const withLimit = (text: string) =>
    `${withoutFullStop(text)}.${timeLeft ? ` ${capitalise(timeLeft)}.` : ''}`;
  const gap: Line = { text: '' };
  if (!trouble) return wait ? [gap, { text: withLimit(wait.text), sign: 'waiting' }] : [];

  const cause: Line = { text: withLimit(trouble.message), sign: 'warning', tone: 'strong' };
  const said = briefEvidence(trouble).toSorted((a, b) => b.length - a.length)[0];
  const quote: Line[] = said ? [{ text: briefQuote(said), tone: 'faint' }] : [];
  const advice = adviceForKeys(adviseOnTrouble(trouble))
    .split('\n')
    .filter(Boolean)
    .map((text) => ({ text }));
  const forms = [
    [gap, cause, ...quote, ...advice],
    [gap, cause, ...advice],
  ];
  return forms.find((form) => countRows(form) <= rows) ?? [cause, ...advice.slice(0, 1)];
}
