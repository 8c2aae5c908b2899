import { clock } from '../../base/clock.ts';
import { type ObjectId, workloadId } from '../../cluster/objects/identity.ts';
import { isWorkload, localObjects } from '../../cluster/objects/manifest.ts';
import { type Pod, workload } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { rollouts } from '../../facts/reads/change.ts';
import type { ValueOf } from '../../facts/reads.ts';
import { schedulingSpec } from '../../facts/scheduling/pods.ts';
import { cannotStop } from '../../release/pods/dead-node.ts';
import { changesPods, type PlannedObject } from '../../release/preview.ts';
import { isPodReady } from '../../release/rollout/snapshot.ts';
import { findBlockedRecreate } from './blocked-recreate.ts';
import { asWorkload } from './disruption.ts';
import { type ComparedChange, findPasswordRestarts } from './new-password.ts';
import { keepReplicas, type LiveObject, type ObjectsInput, planObjects } from './objects.ts';
import { readLiveObjects } from './read-live.ts';
import { findClearedPods, hasWantedPods, keepsReadyPods } from './ready-pods.ts';
import { readWorkloadChanges, type WorkloadChange } from './stopping-pods.ts';

type Rollouts = ValueOf<typeof rollouts>;

export interface RolloutsInput
  extends Pick<ObjectsInput, 'wanted' | 'recorded' | 'serverSide'>,
    Omit<ComparedChange, 'manifest'> {
  /** The API server's dry-run results. */
  readonly dryRuns: Promise<ObjectsInput['dryRuns']>;
}

/**
 * Finds out for each workload whether its pods restart, by the same rules as the plan. Writes
 * nothing.
 */
export async function findRollouts(
  api: ReadApi,
  { target, live: release, serverSide, secrets, ...input }: RolloutsInput,
  signal?: AbortSignal,
): Promise<Rollouts> {
  const { namespace } = target;
  const wanted = localObjects(input.wanted).filter(isWorkload);
  const recorded = localObjects(input.recorded).filter(isWorkload);
  const [live, dryRuns] = await Promise.all([
    readLiveObjects(api, namespace, wanted, signal),
    input.dryRuns,
  ]);
  const objects = keepReplicas({
    ...input,
    namespace,
    live,
    serverSide,
    dryRuns,
  });

  // A new password or key may restart even the pods that have the wanted template.
  const renewsSecret = secrets.some(({ exists, isReplaced }) => !exists || isReplaced);
  const changes = await readWorkloadChanges(api, namespace, objects, signal);

  // Finding out for sure takes more reads, and only matters beside a pod that cannot stop.
  const hasStuckPod = changes.some(({ pods = [], deleted = [] }) =>
    [...pods, ...deleted].some((pod) => cannotStop(pod, clock.now())),
  );
  const change = { target, live: release, secrets, manifest: { objects: input.wanted } };
  const { restarts = [] } = hasStuckPod
    ? await findPasswordRestarts(api, change, changes, true, signal)
    : {};
  const restarted = restarts.map((one) => workloadId(one, namespace));

  return Object.fromEntries(
    planObjects({ ...objects, wanted, recorded })
      .filter(
        ({ id, action }) => live.has(id) && ['created', 'changed', 'unchanged'].includes(action),
      )
      .map((planned) => {
        const replicas = replicasOf(live.get(planned.id));
        return [
          planned.object,
          { replicas, ...effectOnPods(planned, changes, renewsSecret, restarted) },
        ];
      }),
  );
}

/** @param restarted the workloads that restart for a new password or API key */
function effectOnPods(
  planned: PlannedObject,
  changes: readonly WorkloadChange[],
  renewsSecret: boolean,
  restarted: readonly ObjectId[],
): Omit<Rollouts[string], 'replicas'> {
  const changesTemplate = changesPods(planned);
  const change = changes.find(({ id }) => id === planned.id);
  if (!change?.pods) return { restarts: changesTemplate };
  const cleared = findClearedPods(change);
  const pods = {
    cleared: specsOf(cleared),
    others: specsOf(change.pods.filter((pod) => !cleared.includes(pod))),
  };
  const { after, outdated, deleted = [], deletedOutdated = [] } = change;
  // Once Recreate has stopped a pod, its controller wakes up only when no pod at all is left (`deletePod`).
  const awaited = outdated.some(isPodReady) ? deleted : deletedOutdated;
  const rolled = hasWantedPods(change) ? [] : [...outdated, ...awaited];
  const replaced = restarted.includes(change.id) ? [...change.pods, ...deleted] : rolled;
  const blocked = findBlockedRecreate(asWorkload(after), replaced);
  if (renewsSecret) {
    const isDown = changes.every((one) => one.pods?.some(isPodReady) === false);
    return { restarts: changesTemplate, pods, blocked, keepsReadyPods: isDown };
  }
  return {
    restarts: changesTemplate && !hasWantedPods(change),
    pods,
    blocked,
    staying: change.pods
      .filter((pod) => isPodReady(pod) && !outdated.includes(pod))
      .map(({ metadata }) => metadata.name),
    keepsReadyPods: keepsReadyPods(change, changes),
    returns: changesTemplate && change.upToDate.some(isPodReady),
  };
}

export const specsOf = (pods: readonly Pod[]) =>
  pods.map(({ spec }) => readFields(schedulingSpec, spec));

function replicasOf(live: LiveObject | undefined): number {
  if (live?.state !== 'present') return 0;
  return readFields(workload, live.object).spec.replicas ?? 1;
}
