import type { Diagnosis, ReleaseEvent, SlowNote } from '../release/events.ts';
import { describeCopies } from '../release/file-copies.ts';
import { type OutcomeEvent, withFirstSteps } from '../release/outcome.ts';
import { describeValues } from '../release/rollout/name-values.ts';
import type { Target } from '../release/target.ts';
import { briefAdvice, briefEvidence, latestEvidence } from './brief-evidence.ts';
import { hanging, indented } from './indented.ts';
import { besideProgress, formatClock } from './live-progress.ts';
import type { Palette } from './palette.ts';
import { formatProblems } from './problems.ts';
import { createRolloutFormatter } from './rollout-lines.ts';
import { summariseXerv } from './xerv-lines.ts';

/** The events whose lines begin with the time. The first of them starts the clock. */
const timed: readonly ReleaseEvent['type'][] = ['step', 'rollout', 'removed', 'kept'];

interface FormatOptions {
  /** Whether a live line below shows the waits, and the pods that start or stop. */
  readonly hasLiveLine?: boolean;
  /** Where the lines go. Only a terminal has a width. */
  readonly stdout?: { readonly columns?: number | undefined } | undefined;
  /** Milliseconds since any fixed moment. */
  readonly now?: () => number;
}

/** Turns events into lines to append, each of which says something new. */
export function createEventFormatter(
  palette: Palette,
  { hasLiveLine = false, stdout, now = () => performance.now() }: FormatOptions = {},
): (event: ReleaseEvent) => string[] {
  const formatRollout = createRolloutFormatter(palette, hasLiveLine);
  let start: number | undefined;
  return (given) => {
    const event = hasLiveLine ? atTerminal(given) : given;
    if (!event) return [];
    if (timed.includes(event.type)) start ??= now();
    const seconds = start === undefined ? 0 : Math.round((now() - start) / 1000);
    const time = formatClock(seconds);
    const room = stdout?.columns && stdout.columns - ` ${time} `.length;
    const lines =
      event.type === 'rollout' ? formatRollout(event, seconds, room) : formatEvent(event, palette);
    if (!timed.includes(event.type)) return lines;
    return lines.map((line) => ` ${palette.faint(time)} ${line}`);
  };
}

/** Shortens an event for a person who watches the live line. Returns undefined if that line says it all. */
function atTerminal(event: ReleaseEvent): ReleaseEvent | undefined {
  if (event.type === 'notice') return besideProgress(event);
  return event.type === 'outcome' ? withFirstSteps(event, 'command') : event;
}

/**
 * Formats the events of a run that has nothing to change. While all is well, it says only that.
 * @param aside one more line, for the end
 */
export function createQuietFormatter(
  palette: Palette,
  aside = '',
  options: FormatOptions = {},
): (event: ReleaseEvent) => string[] {
  const format = createEventFormatter(palette, options);
  let isWatching = false;
  let hasWaited = false;
  return (event) => {
    if (event.type === 'rollout') {
      isWatching = true;
      hasWaited ||= event.ready < event.wanted;
      return hasWaited ? format(event) : [];
    }
    // What the watch could not check is not news if nothing changes.
    if (event.type === 'notice') return isWatching && event.level === 'info' ? [] : format(event);
    if (event.type === 'progress') return format(event);
    if (event.type !== 'outcome') return [];
    if (event.outcome !== 'done') return format(event);
    const message = event.brief?.message ?? event.message;
    return [
      palette.strong(palette.good(`${palette.signs.done} ${message}`)),
      ...formatWarnings(event.warnings, palette),
      ...(event.fileNews ? indented(event.fileNews, 2) : []),
      ...(aside ? [`  ${aside}`] : []),
    ];
  };
}

/** "release xerv in namespace xerv on context playground (https://127.0.0.1:6443)". */
export function describeTarget({ release, namespace, context, server }: Target): string {
  return `release ${release} in namespace ${namespace} on ${context} (${server})`;
}

function formatEvent(
  event: Exclude<ReleaseEvent, { type: 'rollout' }>,
  palette: Palette,
): string[] {
  const { signs } = palette;
  switch (event.type) {
    case 'target':
    case 'plan':
      // The review has shown them already.
      return [];
    case 'progress':
      return event.brief.note?.isNews ? formatNote(event.brief.note, palette) : [];
    case 'notice':
      // The outcome names the copy, however the change ends.
      if (event.copy) return [];
      return hanging(
        event.level === 'warning'
          ? ` ${palette.careful(`${signs.warning} Warning:`)}`
          : ` ${signs.bullet}`,
        event.message,
      );
    case 'step':
      return event.state === 'done' && event.brief !== ''
        ? [` ${palette.good(signs.done)} ${event.brief ?? event.step}`]
        : [];
    case 'removed':
      return [` ${palette.good(signs.done)} removed ${event.object}`];
    case 'kept':
      return event.brief === false ? [] : [` ${signs.bullet} kept ${event.object}: ${event.why}`];
    case 'failure':
      return [...formatOutcome({ ...event, outcome: 'failed', state: '', next: [] }, palette), ''];
    case 'outcome':
      return formatOutcome(event, palette);
  }
}

function formatNote({ text, diagnosis }: SlowNote, { signs }: Palette): string[] {
  const details = diagnosis
    ? [...latestEvidence(diagnosis).map((line) => `| ${line}`), ...briefAdvice(diagnosis)]
    : [];
  return hanging(` ${signs.bullet}`, [text, ...details].join('\n'));
}

const formatWarnings = (warnings: readonly string[] | undefined, palette: Palette): string[] =>
  (warnings ?? []).flatMap((text) => hanging(palette.careful(palette.signs.warning), text));

function formatOutcome(
  event: Omit<Extract<ReleaseEvent, { type: 'outcome' }>, 'type'>,
  palette: Palette,
): string[] {
  const { signs } = palette;
  const { message, state, diagnoses, problems, next } = { ...event, ...event.brief };
  const failure = event.brief?.hasRecovered
    ? palette.careful(`${signs.warning} ${message}`)
    : palette.bad(`${signs.failed} ${message}`);
  const headline = event.outcome === 'done' ? palette.good(`${signs.done} ${message}`) : failure;
  return [
    '',
    palette.strong(headline),
    ...(state ? indented(state, 2) : []),
    ...summariseXerv(event.xerv ?? []).flatMap((line) => indented(line, 2)),
    ...formatWarnings(event.warnings, palette),
    ...(event.fileNews ? indented(event.fileNews, 2) : []),
    ...describeCopies(event).flatMap((line) => indented(line, 2)),
    ...diagnoses.flatMap((diagnosis) =>
      formatDiagnosis(diagnosis, palette, event.brief?.quotedCause),
    ),
    ...formatProblems(problems, palette),
    ...(next.length > 0 ? ['', ...next.flatMap((line) => indented(line, 2))] : []),
  ];
}

/** A failed outcome as one error: what failed, why, and the state of the cluster. It has no advice. */
export function formatCause(
  { message, state, diagnoses, problems }: OutcomeEvent,
  palette: Palette,
): string[] {
  const details = [
    ...diagnoses.flatMap((diagnosis) => [
      diagnosis.message,
      ...briefEvidence(diagnosis).map((line) => `| ${line}`),
      ...describeValues(diagnosis),
    ]),
    ...problems.flatMap((problem) => [problem.message, problem.why ?? '']),
    state,
  ].filter((text) => text !== '' && !message.includes(text));
  return [
    ...formatProblems([{ message }], palette),
    ...details.flatMap((text) => indented(text, 4)),
  ];
}

/**
 * The cause in one sentence, then the evidence, then the next step.
 * @param quotedCause the cause that the headline has stated. Its diagnosis names only the object.
 */
export function formatDiagnosis(
  diagnosis: Diagnosis,
  palette: Palette,
  quotedCause?: string,
): string[] {
  const { object, message, next } = diagnosis;
  return [
    '',
    `  ${palette.strong(message === quotedCause ? object : message)}`,
    ...briefEvidence(diagnosis).map((line) => palette.faint(`    | ${line}`)),
    ...indented(next, 4),
  ];
}
