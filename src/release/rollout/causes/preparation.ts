import type { Event, Pod } from '../../../cluster/objects/objects.ts';
import { kubectlCommand } from '../../../shell/cluster-commands.ts';
import type { Snapshot } from '../snapshot.ts';
import {
  type CauseContext,
  eventsOf,
  oneLine,
  type PossibleCause,
  quoteEvent,
} from './possible-cause.ts';

/** The kubelet's reasons why a pod has no volumes or no sandbox yet. It keeps trying. */
const failed = /^Failed(?:AttachVolume|MapVolume|Mount|CreatePodSandBox)$/;
/** The kubelet reports these once the pod has both. */
const prepared = /^(?:Pulling|Pulled|Created|Started)$/;
/** The volume is still in use on another node, the storage is slow, or its driver is starting. */
const mayPass = /Multi-Attach|timed out|deadline exceeded|list of registered CSI drivers/i;

/** What still keeps the kubelet from starting the pod's containers, newest last. */
export function findPreparationFailures(pod: Pod, snapshot: Pick<Snapshot, 'events'>): Event[] {
  const events = eventsOf(snapshot, pod.metadata);
  const done = events.findLastIndex(({ reason }) => prepared.test(reason ?? ''));
  return events.slice(done + 1).filter(({ reason }) => failed.test(reason ?? ''));
}

/** Finds pods whose volumes cannot be mounted or whose sandbox cannot be created. */
export function findPreparationCauses(pod: Pod, context: CauseContext): PossibleCause[] {
  const failures = findPreparationFailures(pod, context.snapshot);
  const newest = failures.at(-1);
  if (!newest) return [];
  const { name, uid } = pod.metadata;
  const lacksObject = failures.find(({ message }) =>
    /(?:configmap|secret) .*not found/i.test(message ?? ''),
  );
  const findCause = () => {
    if (lacksObject) return { cause: 'config', why: oneLine(lacksObject.message) } as const;
    if (newest.reason !== 'FailedCreatePodSandBox')
      return { cause: 'unmounted-volume', why: 'its volume cannot be mounted' } as const;
    const why = `its sandbox cannot be created on ${pod.spec.nodeName}`;
    return { cause: 'no-sandbox', why } as const;
  };
  const found = findCause();
  const mayAllPass = failures.every(({ message }) => mayPass.test(message ?? ''));
  const settles = mayAllPass ? 'never' : 'preparation';
  return [
    {
      key: `${uid}/preparation`,
      group: lacksObject ? `preparation ${found.why}` : found.cause,
      settles: lacksObject ? 'config' : settles,
      diagnosis: {
        cause: found.cause,
        object: `Pod ${name}`,
        message: `${name} cannot start: ${found.why}`,
        evidence: failures.slice(-2).map(quoteEvent).map(context.redact),
        next: `See why: ${kubectlCommand(context.target, 'describe', 'pod', name)}`,
      },
    },
  ];
}
