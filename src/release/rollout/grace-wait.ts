import type { ReleaseEvent } from '../events.ts';
import { notice } from '../outcome.ts';
import type { GracePeriods, PossibleCause } from './causes/possible-cause.ts';
import { createTurnWait, withPodsAhead } from './movement.ts';
import { type AnnouncedWaits, noticeMilliseconds, type TimeLimit } from './pauses.ts';
import { confirmedCauses, graceStart, type Sighting } from './sightings.ts';
import type { Snapshot } from './snapshot.ts';

/** Takes the possible causes of each round of a wait, and returns those that have become final. */
export type GraceWait = (
  causes: readonly PossibleCause[],
  snapshot: Snapshot,
  now: number,
  gracePeriods: GracePeriods,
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

/** Gives each cause its grace period. It announces each period once, so that users do not give up first. */
export function createGraceWait(timeLimit: TimeLimit, announced: AnnouncedWaits): GraceWait {
  const sightings = new Map<string, Sighting>();
  const waitForTurns = createTurnWait();

  function* announce(cause: PossibleCause, now: number, gracePeriods: GracePeriods) {
    const { settles, diagnosis } = cause;
    if (settles === 'now' || settles === 'never' || settles === 'newNode') return;
    const start = graceStart(cause, sightings) ?? now;
    if (now - start < noticeMilliseconds || announced.has(settles)) return;

    announced.add(settles);
    const seconds = gracePeriods[settles];
    const end = timeLimit.isOver(start + seconds * 1000)
      ? 'at the time limit'
      : `after ${seconds} s without progress`;
    yield notice(`Waiting for ${diagnosis.object} to ${goals[settles]}. Giving up ${end}.`);
  }

  return function* (possibleCauses, snapshot, now, gracePeriods) {
    const causes = waitForTurns(possibleCauses, snapshot, now);
    const confirmed = confirmedCauses(causes, sightings, now, gracePeriods);
    if (confirmed.length === 0)
      for (const cause of causes) yield* announce(cause, now, gracePeriods);
    return withPodsAhead(confirmed, causes);
  };
}
