import { describeLimit, withoutFullStop } from '../../base/text.ts';
import type { Diagnosis, NoticeEvent, ReleaseEvent } from '../events.ts';
import { notice } from '../outcome.ts';
import type { CauseContext, GracePeriods, PossibleCause } from './causes/possible-cause.ts';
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

/** One round of a wait. */
interface Round {
  readonly context: CauseContext;
  /** By the clock of the time limit. */
  readonly time: number;
  readonly gracePeriods: GracePeriods;
}

/** Takes the bare causes of each round of a wait, and returns those that have become final, with their values. */
export type GraceWait = (
  causes: readonly PossibleCause[],
  round: Round,
) => Generator<ReleaseEvent, PossibleCause[]>;

/** What an object must do within each grace period. `createNodeWait` announces the wait for a node. */
const goals: Readonly<Record<Exclude<keyof GracePeriods, 'newNode'>, string>> = {
  image: 'pull its image',
  crash: 'recover from a failed start',
  config: 'create its containers',
  controller: 'get its Secret or ConfigMap',
  preparation: 'start on its node',
  unschedulable: 'fit on a node',
  claim: 'get a volume',
  refused: 'retry a refused pod',
  backOff: 'retry a refused pod',
  blocked: 'make way for a new pod',
  gone: 'exist again',
};

/**
 * Gives each cause its grace period. It announces each period once, so that users do not give up first.
 * If a trouble of the cluster outlasts that period, it explains the trouble and keeps waiting.
 */
export function createGraceWait(timeLimit: TimeLimit, announced: AnnouncedWaits): GraceWait {
  const sightings = new Map<string, Sighting>();
  const waitForTurns = createTurnWait();
  /** The troubles that have outlasted their grace period, by key. */
  const lasting = new Map<string, PossibleCause>();
  let troubleSeenAt = 0;

  function waitOf(cause: PossibleCause, { time, gracePeriods }: Round) {
    const start = graceStart(cause, sightings) ?? time;
    const seconds = Math.max(graceSeconds(cause, gracePeriods), cause.extendedSeconds ?? 0);
    return { start, seconds, end: start + seconds * 1000 };
  }

  function* announce(cause: PossibleCause, round: Round) {
    const { settles, diagnosis } = cause;
    if (settles === 'now' || settles === 'never' || settles === 'newNode') return;
    const { start, seconds, end } = waitOf(cause, round);
    if (round.time - start < noticeMilliseconds || announced.has(settles)) return;

    announced.add(settles);
    const when = timeLimit.isOver(end)
      ? 'at the time limit'
      : `after ${seconds} s without progress`;
    yield notice(`Waiting for ${diagnosis.object} to ${goals[settles]}. Giving up ${when}.`);
  }

  function* explain(cause: PossibleCause, round: Round) {
    const isNews = !announced.has(`trouble ${cause.group}`);
    // A trouble that returns needs a reminder, because the last word was that it had gone.
    const needsNotice = isNews || lasting.size === 0;
    announced.add(`trouble ${cause.group}`);
    lasting.set(cause.key, cause);
    if (!needsNotice) return;

    const { seconds, end } = waitOf(cause, round);
    const limit = timeLimit.isOver(end)
      ? `until the time limit of ${describeLimit(timeLimit.seconds)}`
      : `up to ${describeLimit(seconds)}`;
    const stop = round.context.isTrial
      ? 'stops watching, and cancels the upgrade'
      : 'stops watching';
    const wait = `Waiting ${limit} for this to pass. Ctrl+C ${stop}.`;
    yield describeTrouble(nameValues(cause, round.context).diagnosis, wait, isNews);
  }

  function* noteRecovery(
    causes: readonly PossibleCause[],
    { time }: Round,
  ): Generator<NoticeEvent> {
    if (causes.some(({ isTrouble }) => isTrouble)) troubleSeenAt = time;
    if (lasting.size === 0 || time - troubleSeenAt <= sightingExpiryMilliseconds) return;
    lasting.clear();
    const message = 'The cluster no longer reports the problem.';
    yield { type: 'notice', level: 'info', message, brief: { life: 'passing', endsTrouble: true } };
  }

  return function* (possibleCauses, round) {
    const { context, time, gracePeriods } = round;
    // Between its ever rarer retries, a failing provisioner looks like one that is at work.
    const causes = waitForTurns(possibleCauses, context.snapshot, time).map((cause) =>
      cause.settles === 'never' ? (lasting.get(cause.key) ?? cause) : cause,
    );

    const confirmed = confirmedCauses(causes, sightings, time, gracePeriods);
    const over = confirmed.filter(
      (one) => timeLimit.isOver(time) || time >= waitOf(one, round).end,
    );
    const final = confirmed.filter(({ group }) => over.some((one) => one.group === group));
    if (final.length > 0)
      return withPodsAhead(final, causes).map((cause) => nameValues(cause, context));

    for (const cause of causes) yield* announce(cause, round);
    for (const cause of confirmed) if (cause.extendedSeconds) yield* explain(cause, round);
    yield* noteRecovery(causes, round);
    return [];
  };
}

function describeTrouble(diagnosis: Diagnosis, wait: string, isNews: boolean): NoticeEvent {
  const { message, evidence, next } = diagnosis;
  const quotes = evidence.map((line) => `| ${line}`);
  const details = isNews ? [...quotes, wait, next && `If it stays: ${next}`] : [wait];
  return {
    type: 'notice',
    level: isNews ? 'warning' : 'info',
    message: [`${withoutFullStop(message)}.`, ...details].filter(Boolean).join('\n'),
    brief: { life: 'passing', trouble: { diagnosis, wait } },
  };
}
