import { describeLimit } from '../../base/text.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { findNodeSource } from '../../facts/reads/node-source.ts';
import type { ReleaseEvent } from '../events.ts';
import { waitNotice } from '../outcome.ts';
import { defaultGracePeriods, type PossibleCause } from './causes/possible-cause.ts';
import { scaleUpReasons } from './causes/scheduling.ts';
import type { Snapshot } from './snapshot.ts';

/** Returns the causes with a longer grace period for each pod that may still get a node. */
export type NodeWait = (
  causes: readonly PossibleCause[],
  events: Snapshot['events'],
) => AsyncGenerator<ReleaseEvent, readonly PossibleCause[]>;

/**
 * Lets one watch wait for an autoscaler, and says so once. A pod's own events are not enough: they
 * can take minutes, and a pod gets none if it fits on a node that is already on its way.
 */
export function createNodeWait(api: ReadApi, timeoutSeconds: number): NodeWait {
  let findingSource: Promise<string | undefined> | undefined;
  let isWaiting = false;
  return async function* (causes, events) {
    const pending = causes.find(({ mayGetNode }) => mayGetNode);
    if (!pending) return causes;
    if (!isWaiting) {
      findingSource ??= findNodeSource(api);
      const source = await findingSource;
      // Another pod's event reveals an autoscaler to a user who may read only this namespace.
      const isScalingUp = events.some(({ reason }) => scaleUpReasons.test(reason ?? ''));
      if (!source && !isScalingUp) return causes;
      isWaiting = true;
      const hope = `${pending.diagnosis.object} fits on no node yet, but ${source ?? 'an autoscaler'} may add one.`;
      yield waitNotice(`${hope} ${describeWait(pending, timeoutSeconds)}`, hope);
    }
    return causes.map((cause) => (cause.mayGetNode ? { ...cause, settles: 'newNode' } : cause));
  };
}

function describeWait({ extendedSeconds = 0 }: PossibleCause, timeoutSeconds: number): string {
  const seconds = Math.max(defaultGracePeriods.newNode, extendedSeconds);
  return timeoutSeconds < seconds
    ? `Waiting for it until the time limit of ${timeoutSeconds} s.`
    : `Waiting for it up to ${describeLimit(seconds)}.`;
}
