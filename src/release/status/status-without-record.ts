import { labelQuery, paths } from '../../cluster/api/paths.ts';
import {
  identityLabels,
  type ManifestWorkload,
  type WorkloadKind,
} from '../../cluster/objects/manifest.ts';
import { type Workload, workload } from '../../cluster/objects/objects.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import type { ClaimState, Diagnosis, PodState } from '../events.ts';
import { diagnose } from '../rollout/diagnose.ts';
import { addDetails, looksWrong, readSnapshot } from '../rollout/read-snapshot.ts';
import { countPods, rolloutState } from '../rollout/rollout-state.ts';
import type { Snapshot } from '../rollout/snapshot.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';

/** What we know about a release without helm's record. */
export interface StatusWithoutRecord {
  readonly pods: readonly PodState[];
  readonly claims: readonly ClaimState[];
  readonly diagnoses: readonly Diagnosis[];
  readonly snapshot: Snapshot;
  /** Such as “3 of 3 pods are ready”. */
  readonly counted: string;
}

/**
 * Finds the release's workloads by labels and helm's annotation, for users who may read pods but
 * not Secrets, such as with the role `view`.
 * @returns undefined if it finds none
 */
export async function readWithoutRecord(
  deps: ReleaseReader,
  target: Target,
  signal?: AbortSignal,
): Promise<StatusWithoutRecord | undefined> {
  const { api } = deps;
  const { namespace, release } = target;
  const identity = identityLabels(release, undefined);
  const query = labelQuery({ 'app.kubernetes.io/instance': release });
  const isOurs = ({ metadata }: Workload) =>
    bundledServerOf({ metadata }) ||
    Object.entries(identity).every(([key, value]) => metadata.labels[key] === value);
  const find = async (kind: WorkloadKind, path: string): Promise<ManifestWorkload[]> => {
    const read = await api.list(`${path}${query}`, workload, signal);
    const found = read.ok ? read.value : [];
    return found
      .filter(isOurs)
      .filter(({ metadata }) => metadata.annotations['meta.helm.sh/release-name'] === release)
      .map((object) => ({ kind, name: object.metadata.name, object }));
  };
  const workloads = await Promise.all([
    find('StatefulSet', paths.statefulSets(namespace)),
    find('Deployment', paths.deployments(namespace)),
  ]);
  const shape = { workloads: workloads.flat(), namedClaims: [] };
  if (shape.workloads.length === 0) return undefined;
  const read = await readSnapshot(api, namespace, shape, signal);
  if (!read.ok) return undefined;
  const now = deps.now();
  const snapshot = looksWrong(read.value, now)
    ? await addDetails(api, namespace, read.value, signal)
    : read.value;
  const rollout = rolloutState(snapshot, now);
  return {
    snapshot,
    pods: rollout.pods,
    claims: rollout.claims,
    diagnoses: diagnose(snapshot, { target, now }),
    counted: countPods(rollout),
  };
}
