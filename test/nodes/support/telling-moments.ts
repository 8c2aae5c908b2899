import type { Tree } from '../../../src/values/tree.ts';
import type { Moment } from '../../support/slips.ts';

/** Every pod has these events and fields, and they say nothing about a failure. */
const routineEvents = ['Scheduled', 'Pulled', 'Created', 'Started'];
const routineFields =
  /^(hostIPs?|podIPs|imageID|resources|allocatedResources|volumeMounts|observedGeneration|lastProbeTime)$/;

const without = (keys: RegExp, data: unknown) =>
  JSON.stringify(data, (key, value) => (keys.test(key) ? undefined : value));

/** Times, ids, messages and further restarts after the second do not make a new kind. */
function kindOf({ status, events }: Moment): string {
  const containers = [status.initContainerStatuses ?? [], status.containerStatuses ?? []].flat();
  const states = (containers as Tree[]).map(({ state, restartCount }) => [
    state,
    Math.min(Number(restartCount), 2),
  ]);
  const reasons = [...new Set(events.map(({ reason }) => reason))].sort();
  const isReady = (containers as Tree[]).every(({ ready }) => ready);
  return without(/At$|^containerID$|^message$/, [status.phase, isReady, states, reasons]);
}

/** The first moment of each kind, and the last moment, without what is routine. */
export function tellingOf(timeline: readonly Moment[]): Moment[] {
  const moments = timeline.map((moment) => ({
    ...moment,
    status: JSON.parse(without(routineFields, moment.status)),
    events: moment.events.filter(({ reason }) => !routineEvents.includes(String(reason))),
  }));
  const kinds = moments.map(kindOf);
  return moments.filter(
    (moment, index) => kinds.indexOf(kindOf(moment)) === index || index === moments.length - 1,
  );
}
