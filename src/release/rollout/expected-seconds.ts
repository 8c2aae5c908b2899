import {
  allWorkloadsOf,
  type ManifestObject,
  type ManifestWorkload,
} from '../../cluster/objects/manifest.ts';
import type { Workload } from '../../cluster/objects/objects.ts';

/** First pull of an image of a few hundred MB over a slow connection. */
const imagePullSeconds = 120;
/** Creating and attaching a volume at a cloud provider. */
const volumeSeconds = 60;
/** Scheduling, sandbox, network, start of the process. */
const podStartSeconds = 20;
/** Kubernetes' default for a Deployment: a quarter of the pods at a time. */
const deploymentBatches = 4;

/**
 * Upper bound for the duration of a rollout in seconds, from its pods, their probes and their grace
 * period; at least two minutes.
 * @param replaces whether running pods are replaced, as in an upgrade
 */
export function expectedSeconds(objects: readonly ManifestObject[], replaces: boolean): number {
  const rollouts = allWorkloadsOf(objects).map((workload) => workloadSeconds(workload, replaces));
  return Math.max(120, imagePullSeconds + Math.max(0, ...rollouts));
}

/** Upper bound for the start of one pod in seconds, once it exists. */
export function startSeconds(workload: Workload): number {
  return imagePullSeconds + volumeTime(workload) + readyTime(workload);
}

function workloadSeconds({ kind, object }: ManifestWorkload, replaces: boolean): number {
  const pods = object.spec.replicas ?? 1;
  if (pods === 0) return 0;
  const pod = object.spec.template?.spec;
  const stop = replaces ? (pod?.terminationGracePeriodSeconds ?? 30) : 0;
  return (
    volumeTime(object) + (readyTime(object) + stop) * startRounds(kind, object, replaces, pods)
  );
}

const volumeTime = ({ spec }: Workload) => (spec.volumeClaimTemplates?.length ? volumeSeconds : 0);

const readyTime = (workload: Workload) =>
  podStartSeconds + probeSeconds(workload) + (workload.spec.minReadySeconds ?? 0);

/** How many rounds it takes to start all pods. */
function startRounds(
  kind: ManifestWorkload['kind'],
  { spec }: Workload,
  replaces: boolean,
  pods: number,
): number {
  if (kind === 'StatefulSet') return replaces || spec.podManagementPolicy !== 'Parallel' ? pods : 1;
  return replaces && spec.strategy?.type !== 'Recreate' ? Math.min(pods, deploymentBatches) : 1;
}

/** How long the probes of the slowest container take to give up. */
function probeSeconds({ spec }: Workload): number {
  const containers = spec.template?.spec.containers ?? [];
  const seconds = containers.map(({ startupProbe, readinessProbe }) => {
    const limit = (probe: typeof startupProbe) =>
      probe
        ? (probe.initialDelaySeconds ?? 0) +
          (probe.periodSeconds ?? 10) * (probe.failureThreshold ?? 3)
        : 0;
    return limit(startupProbe) + limit(readinessProbe);
  });
  return Math.max(0, ...seconds);
}
