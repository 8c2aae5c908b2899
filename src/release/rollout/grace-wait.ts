import { describeLimit, lowerFirst, withoutFullStop } from '../../base/text.ts';
import type { Diagnosis, NoticeEvent, ReleaseEvent } from '../events.ts';
import { notice, progressNews, waitNotice } from '../outcome.ts';
import type { CauseContext, GracePeriods, PossibleCause } from './causes/possible-cause.ts';
import { completeCause } from './diagnose.ts';
import { createTurnWait, withPodsAhead } from './movement.ts';
import { nameValues } from './name-values.ts';
import { type AnnouncedWaits, noticeMilliseconds, type TimeLimit } from './pauses.ts';
import {
  confirmedCauses,
  graceSeconds,
  graceStart,
  type Sighting,
  sightingExpiryMilliseconds,
} from './sightings.ts';
import { createSlowNotes } from './slow-notes.ts';

/** One round of a wait. */
interface Round {
  readonly context: CauseContext;
  /** By the clock of the time limit. */
  readonly time: number;
  readonly gracePeriods: GracePeriods;
  /** Whether the change continues even if a slow pod stays unready. The user then cannot give that wait up. */
  readonly continuesAnyway?: boolean;
}

/** Takes the bare causes of each round of a wait, and returns those that have become final, with their values. */
export type GraceWait = (
  causes: readonly PossibleCause[],
  round: Round,
) => Generator<ReleaseEvent, PossibleCause[]>;

/** What an object must do within each grace period. */
const goals: Readonly<Record<keyof GracePeriods, string>> = {
  image: 'pull its image',
  crash: 'recover from a failed start',
  config: 'create its containers',
  controller: 'get its Secret or ConfigMap',
  preparation: 'start on its node',
  unschedulable: 'fit on a node',
  newNode: 'get a new node',
  claim: 'get a volume',
  refused: 'retry a refused pod',
  backOff: 'retry a refused pod',
  blocked: 'make way for a new pod',
  gone: 'exist again',
};

const describeGoal = ({ settles, diagnosis }: PossibleCause): string | undefined =>
  settles === 'now' || settles === 'never'
    ? undefined
    : `Waiting for ${diagnosis.object} to ${goals[settles]}`;

/** When the wait for a cause has begun, and when it ends. */
function waitOf(
  cause: PossibleCause,
  sightings: ReadonlyMap<string, Sighting>,
  { time, gracePeriods }: Round,
) {
  const start = graceStart(cause, sightings) ?? time;
  const seconds = Math.max(graceSeconds(cause, gracePeriods), cause.extendedSeconds ?? 0);
  return { start, seconds, end: start + seconds * 1000 };
}

/** Names the first wait that has lasted long enough to show, and says when any wait ends. */
function firstWait(
  causes: readonly PossibleCause[],
  sightings: ReadonlyMap<string, Sighting>,
  round: Round,
) {
  const waits = causes.map((cause) => ({
    text: describeGoal(cause),
    ...waitOf(cause, sightings, round),
  }));
  const shown = waits.find(({ text, start }) => text && round.time - start >= noticeMilliseconds);
  return { text: shown?.text, end: Math.min(...waits.map(({ end }) => end)) };
}

/**
 * Gives each cause its grace period. It announces each period once, so that users do not give up first.
 * If a trouble of the cluster outlasts that period, it explains the trouble and keeps waiting.
 */
export function createGraceWait(timeLimit: TimeLimit, announced: AnnouncedWaits): GraceWait {
  const sightings = new Map<string, Sighting>();
  const noteSlow = createSlowNotes(announced);
  const waitForTurns = createTurnWait();
  /** The troubles that have outlasted their grace period, by key. */
  const lasting = new Map<string, PossibleCause>();
  let troubleSeenAt = 0;
  let shownTrouble: PossibleCause | undefined;
  let isCountingDown = false;
  let hasGivenUp = false;
  const giveUp = () => {
    hasGivenUp = true;
  };

  function* announce(cause: PossibleCause, round: Round) {
    const { settles } = cause;
    // `createNodeWait` announces the wait for a node.
    if (settles === 'now' || settles === 'never' || settles === 'newNode') return;
    const { start, seconds, end } = waitOf(cause, sightings, round);
    if (round.time - start < noticeMilliseconds || announced.has(settles)) return;

    announced.add(settles);
    const when = timeLimit.isOver(end)
      ? 'at the time limit'
      : `after ${seconds} s without progress`;
    yield waitNotice(`${describeGoal(cause)}. Giving up ${when}.`);
  }

  function* explain(cause: PossibleCause, round: Round) {
    const isNews = !announced.has(`trouble ${cause.group}`);
    // A trouble that returns needs a reminder, because the last word was that it had gone.
    const needsNotice = isNews || lasting.size === 0;
    announced.add(`trouble ${cause.group}`);
    lasting.set(cause.key, cause);
    if (!needsNotice) return;

    const { seconds, end } = waitOf(cause, sightings, round);
    const limit = timeLimit.isOver(end)
      ? `until the time limit of ${describeLimit(timeLimit.seconds)}`
      : `up to ${describeLimit(seconds)}`;
    const stop = `Ctrl+C stops watching${round.context.isTrial ? ', and cancels the upgrade' : ''}.`;
    const { diagnosis } = nameValues(cause, round.context);
    yield describeTrouble(diagnosis, { wait: `Waiting ${limit} for this to pass.`, stop }, isNews);
  }

  function* noteRecovery(causes: readonly PossibleCause[], { time }: Round) {
    if (causes.some(({ isTrouble }) => isTrouble)) troubleSeenAt = time;
    if (lasting.size === 0 || time - troubleSeenAt <= sightingExpiryMilliseconds) return;
    lasting.clear();
    shownTrouble = undefined;
    yield progressNews({ trouble: undefined });
    yield notice('The cluster no longer reports the problem.');
  }

  /** Tells the screens the most important trouble, and the time until the first limit ends the wait. */
  function* countDown(
    causes: readonly PossibleCause[],
    trouble: PossibleCause | undefined,
    isSlow: boolean,
    round: Round,
  ) {
    if (trouble && trouble.diagnosis.message !== shownTrouble?.diagnosis.message) {
      shownTrouble = trouble;
      yield progressNews({ trouble: nameValues(trouble, round.context).diagnosis });
    }

    const { text = isSlow && 'Waiting for the pods', end } = firstWait(causes, sightings, round);
    const milliseconds = Math.min(timeLimit.endsAt(), end) - round.time;
    const mayGiveUp = trouble || (isSlow && !round.continuesAnyway);
    const wait = text ? { text, milliseconds, ...(mayGiveUp && { giveUp }) } : undefined;
    if (wait || isCountingDown) yield progressNews({ wait });
    isCountingDown = wait !== undefined;
  }

  return function* (possibleCauses, round) {
    const { context, time, gracePeriods } = round;
    // Between its ever rarer retries, a failing provisioner looks like one that is at work.
    const causes = waitForTurns(possibleCauses, context.snapshot, time).map((cause) =>
      cause.settles === 'never' ? (lasting.get(cause.key) ?? cause) : cause,
    );

    const confirmed = confirmedCauses(causes, sightings, time, gracePeriods);
    const troubles = confirmed.filter(({ extendedSeconds }) => extendedSeconds);
    const over = confirmed.filter(
      (one) => timeLimit.isOver(time) || time >= waitOf(one, sightings, round).end,
    );
    const overdue = confirmed.filter(({ group }) => over.some((one) => one.group === group));
    // A trouble may be out of sight for a round, as during a retry.
    const givenUp = troubles.length > 0 ? troubles : [...lasting.values()];
    const final = hasGivenUp && overdue.length === 0 ? givenUp : overdue;
    if (final.length > 0)
      return withPodsAhead(final, causes).map((cause) => nameValues(cause, context));

    for (const cause of causes) yield* announce(cause, round);
    for (const cause of troubles) yield* explain(cause, round);
    yield* noteRecovery(causes, round);

    const slow = yield* noteSlow(possibleCauses, round, lasting.size > 0);
    if (hasGivenUp && slow.length > 0) return slow.map((cause) => completeCause(cause, context));
    // If the pod became ready just as the user gave up, that key must not end a later wait.
    hasGivenUp = false;
    yield* countDown(causes, troubles[0], slow.length > 0, round);
    return [];
  };
}

/** Most troubles pass by themselves, but a cordon waits for a person. */
export function adviseOnTrouble({ next, uncordon: fix }: Diagnosis): string {
  return fix ? `To fix: ${lowerFirst(next)}` : next && `If it stays: ${next}`;
}

function describeTrouble(
  diagnosis: Diagnosis,
  { wait, stop }: Record<'wait' | 'stop', string>,
  isNews: boolean,
): NoticeEvent {
  const { message, evidence } = diagnosis;
  const textWith = (limit: string) => {
    const quotes = evidence.map((line) => `| ${line}`);
    const details = isNews ? [...quotes, limit, adviseOnTrouble(diagnosis)] : [limit];
    return [`${withoutFullStop(message)}.`, ...details].filter(Boolean).join('\n');
  };
  return {
    type: 'notice',
    level: isNews ? 'warning' : 'info',
    message: textWith(`${wait} ${stop}`),
    brief: {
      life: 'passing',
      isTrouble: true,
      besideProgress: textWith(`Waiting for this to pass. ${stop}`),
    },
  };
}
