// While a node pulls an image, the container's status says only that it waits. The events tell more.

import type { Event, Pod } from '../../../cluster/objects/objects.ts';
import type { Diagnosis } from '../../events.ts';
import { containerField } from '../pod-fields.ts';
import { allContainersOf, containersOf } from '../pod-state.ts';
import type { Snapshot } from '../snapshot.ts';
import { eventsOfContainer, eventTime, type PossibleCause, quoteEvent } from './possible-cause.ts';

/** A pull that has not brought its image yet. */
interface OpenPull {
  readonly container: string;
  readonly image: string;
  readonly event: Event;
  readonly hasFailed: boolean;
}

const showsFailure = ({ message }: Event): boolean => /pull(?:ing)? image/.test(message ?? '');

/** Finds the pull that a pod waits for. A failed pull stays one while the node tries again. */
export function findOpenPull(pod: Pod, snapshot: Snapshot): OpenPull | undefined {
  const open = containersOf(pod)
    .filter(({ state }) => state.waiting)
    .flatMap(({ name }) => pullsOf(pod, name, snapshot))
    .sort((one, other) => eventTime(one.event) - eventTime(other.event));
  // The kubelet prepares one container after the other, so an earlier pull has lost its last event.
  return open.findLast(({ hasFailed }) => hasFailed) ?? open.at(-1);
}

function pullsOf(pod: Pod, container: string, snapshot: Snapshot): OpenPull[] {
  const events = (reasons: RegExp) => eventsOfContainer(snapshot, pod, container, reasons);
  const done = events(/^(?:Pulled|Created|Started)$/).at(-1);
  const image = allContainersOf(pod.spec).find(({ name }) => name === container)?.image ?? '';
  // Events count in whole seconds, and a quick pull ends in the second in which it began.
  return [...events(/^Pulling$/), ...events(/^(?:Failed|BackOff)$/).filter(showsFailure)]
    .filter(({ involvedObject, message }) => involvedObject.fieldPath || message?.includes(image))
    .filter((event) => !done || eventTime(event) > eventTime(done))
    .map((event) => ({ container, image, event, hasFailed: event.reason !== 'Pulling' }));
}

/** A pull may only be slow, so this cause never ends a rollout early. */
export function pullCause(pod: Pod, snapshot: Snapshot): PossibleCause | undefined {
  const pull = findOpenPull(pod, snapshot);
  if (!pull) return undefined;

  const { name, uid } = pod.metadata;
  const { container, image, event, hasFailed } = pull;
  const why = `its node ${hasFailed ? 'has failed to pull' : 'is still pulling'} the image ${image}`;
  return {
    key: `${uid}/unready`,
    group: why,
    settles: 'never',
    suspect: hasFailed
      ? { pod, fields: [containerField(pod, container, snapshot, 'image')] }
      : { pod, fields: [], isBlameless: true },
    diagnosis: {
      cause: 'not-ready',
      object: `Pod ${name}`,
      message: `${name} is not ready: ${why}`,
      evidence: [quoteEvent(event)],
      next: hasFailed ? '' : 'The pull goes on. If it succeeds, the pod starts by itself.',
      ...(!hasFailed && { isPulling: true }),
    },
  };
}

/** Whether the pods only wait for images that are on their way, so that nothing has failed. */
export const onlyPulls = (diagnoses: readonly Diagnosis[]): boolean =>
  diagnoses.length > 0 && diagnoses.every(({ isPulling }) => isPulling);
