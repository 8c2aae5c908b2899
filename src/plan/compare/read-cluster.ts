import { listOurSecrets } from '../../apply/secrets.ts';
import { replicasBefore } from '../../apply/steps/hand-over-replicas.ts';
import { objectsNotIn } from '../../cluster/objects/identity.ts';
import { workloadsOf, xervWorkloadsIn } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { xervClaim } from '../../cluster/objects/xerv-objects.ts';
import type { ApiResult, ReadApi } from '../../cluster/types.ts';
import { listEndedTrialPods } from '../../release/pods/trial-pods.ts';
import type { InstallChange, RollbackChange } from '../../release/types.ts';
import { type ReleaseClaim, readReleaseClaims } from '../../release/volumes/claims.ts';
import type { ObjectDryRun } from '../dry-run/dry-run.ts';
import { type Departing, readDeparting } from './departing.ts';
import { keepReplicas, type ObjectsInput } from './objects.ts';
import { readLiveObjects } from './read-live.ts';
import { readWorkloadChanges, type WorkloadChange } from './stopping-pods.ts';

export interface CompareInput {
  readonly change: InstallChange | RollbackChange;
  readonly dryRuns: readonly ObjectDryRun[];
  readonly serverSide: boolean;
  /** Whether the release's values change. */
  readonly changesValues: boolean;
  /** Whether a hook changes, which no object of the manifest shows. */
  readonly changesHooks?: boolean;
  readonly isRetry?: boolean | undefined;
  /** Whether this is the rollback of `--rollback-on-failure`, and undoes only that command's change. */
  readonly undoesOwnChange?: boolean;
}

/** What the cluster has of a release, beside the objects that the change wants. */
export interface ClusterState {
  readonly objects: ObjectsInput;
  readonly workloads: readonly WorkloadChange[];
  readonly departing: Departing;
  readonly claims: ApiResult<readonly ReleaseClaim[]>;
  /** The Secrets that we have created for the release. */
  readonly ownSecrets: readonly string[];
  readonly endedTrials: readonly Pod[];
}

/** Reads what every comparison needs. Only the pods and the holders have to wait for another answer. */
export async function readCluster(
  api: ReadApi,
  input: CompareInput,
  signal?: AbortSignal,
): Promise<ClusterState> {
  const { target, running, manifest } = input.change;
  const hasWorkloads = workloadsOf(running).length > 0;
  // An object that the user adds again may find the PVCs that an earlier change has kept.
  const xerv = [...xervWorkloadsIn(manifest.objects), xervClaim(manifest.objects)];
  const added = objectsNotIn(manifest.objects, running, target.namespace).filter(
    (object) => !xerv.includes(object),
  );

  const [claims, secrets, endedTrials, objectsAndPods] = await Promise.all([
    readReleaseClaims(
      api,
      target,
      hasWorkloads ? [...running, ...added] : manifest.objects,
      signal,
    ),
    listOurSecrets(api, target, signal),
    hasWorkloads ? listEndedTrialPods(api, target, signal) : [],
    readObjectsAndPods(api, input, signal),
  ]);

  return {
    ...objectsAndPods,
    claims,
    ownSecrets: secrets.ok ? secrets.value.map(({ name }) => name) : [],
    endedTrials,
  };
}

async function readObjectsAndPods(
  api: ReadApi,
  { change, dryRuns, serverSide }: CompareInput,
  signal: AbortSignal | undefined,
): Promise<Pick<ClusterState, 'objects' | 'workloads' | 'departing'>> {
  const { target, recorded } = change;
  const wanted = change.manifest.objects;

  const live = await readLiveObjects(api, target.namespace, [...recorded, ...wanted], signal);
  const objects = keepReplicas(
    { namespace: target.namespace, wanted, dryRuns, recorded, live, serverSide },
    replicasBefore(change),
  );
  const [workloads, departing] = await Promise.all([
    readWorkloadChanges(api, target.namespace, objects, signal),
    readDeparting(api, objects, signal),
  ]);
  return { objects: { ...objects, holders: departing.holders }, workloads, departing };
}
