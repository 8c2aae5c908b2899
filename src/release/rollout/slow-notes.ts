// A cause that never settles ends a rollout only at its time limit, because the pod may only be slow.
// Users must not wait that long for the reason, so a note gives it early.

import { withoutFullStop } from '../../base/text.ts';
import type { ReleaseEvent } from '../events.ts';
import { progressNews } from '../outcome.ts';
import type { CauseContext, PossibleCause } from './causes/possible-cause.ts';
import { completeCause } from './diagnose.ts';
import { type AnnouncedWaits, noticeMilliseconds } from './pauses.ts';

/** Most healthy pods and hooks need less time. */
export const slowMilliseconds = 30_000;

/** Takes the causes of each round of a wait, and returns those that have held their pod or PVC for long. */
type SlowNotes = (
  causes: readonly PossibleCause[],
  round: { readonly context: CauseContext; readonly time: number },
  hasTrouble: boolean,
) => Generator<ReleaseEvent, PossibleCause[]>;

/** One key can pass through several groups, as when a pod first pulls its image and then fails its probe. */
const stageOf = ({ key, group }: PossibleCause): string => `${key} ${group}`;

/** A pod that shows its crashes looks like a failure, so that wait needs its reason at once. */
const delayOf = ({ diagnosis }: PossibleCause): number =>
  diagnosis.crashedEarlier ? noticeMilliseconds : slowMilliseconds;

/** Keeps the note on the screens current. Each kind of cause is news only once in a change. */
export function createSlowNotes(announced: AnnouncedWaits): SlowNotes {
  /** When each current key, and each current stage, was first seen. */
  let starts = new Map<string, number>();
  let slowKeys: readonly string[] = [];
  let shown: string | undefined;

  return function* (causes, { context, time }, hasTrouble) {
    const unsettled = causes.filter(({ settles }) => settles === 'never');
    // A cause that settles counts, too, because a refused PVC changes between both kinds.
    const ids = causes.flatMap((cause) => [cause.key, stageOf(cause)]);
    starts = new Map(ids.map((id) => [id, starts.get(id) ?? time]));
    const hasLasted = (cause: PossibleCause, id = cause.key) =>
      time - (starts.get(id) ?? time) >= delayOf(cause);
    const slow = hasTrouble ? [] : unsettled.filter((cause) => hasLasted(cause));

    // A watch reads the events of only a few pods. The others would seem to have a vaguer cause.
    const quoted = slow.filter(({ diagnosis }) => diagnosis.evidence.length > 0);
    const telling = quoted.length > 0 ? quoted : slow;
    for (const cause of telling) {
      // A slow pod that moves on gets another note only if its next stage lasts, too.
      const isDue = !slowKeys.includes(cause.key) || hasLasted(cause, stageOf(cause));
      if (!isDue || announced.has(`slow ${cause.group}`)) continue;
      announced.add(`slow ${cause.group}`);
      shown = wordsOf(cause);
      yield noteOn(cause, context, true);
    }
    slowKeys = slow.map(({ key }) => key);

    const [main] = telling;
    if (wordsOf(main) !== shown)
      yield main ? noteOn(main, context, false) : progressNews({ note: undefined });
    shown = wordsOf(main);
    return [...new Set([...telling, ...slow])];
  };
}

const wordsOf = (cause: PossibleCause | undefined): string | undefined =>
  cause && [cause.diagnosis.message, ...cause.diagnosis.evidence].join('\n');

function noteOn(cause: PossibleCause, context: CauseContext, isNews: boolean): ReleaseEvent {
  const { diagnosis } = completeCause(cause, context);
  const outlook = diagnosis.crashedEarlier
    ? 'Waiting to see how it runs.'
    : 'This may pass by itself.';
  const text = `${withoutFullStop(diagnosis.message)}. ${outlook}`;
  return progressNews({ note: { text, diagnosis, isNews } });
}
