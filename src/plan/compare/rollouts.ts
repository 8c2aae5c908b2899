import * as z from 'zod/mini';
import { keyOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { workload } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { rollouts } from '../../facts/reads/change.ts';
import type { ValueOf } from '../../facts/reads.ts';
import { changesPods } from '../../release/preview.ts';
import type { ObjectDryRun } from '../dry-run/dry-run.ts';
import { type LiveObject, type ObjectsInput, planObjects } from './objects.ts';
import { readLiveObjects } from './read-live.ts';

type Rollouts = ValueOf<typeof rollouts>;

export interface RolloutsInput extends Pick<ObjectsInput, 'wanted' | 'recorded' | 'serverSide'> {
  readonly namespace: string;
  /** The API server's dry-run results. */
  readonly dryRuns: Promise<ObjectsInput['dryRuns']>;
}

/**
 * Finds out for each workload whether its pods restart, by the same rules as the plan. Writes
 * nothing.
 */
export async function findRollouts(
  api: ReadApi,
  { namespace, wanted, recorded, serverSide, dryRuns }: RolloutsInput,
  signal?: AbortSignal,
): Promise<Rollouts> {
  const workloads = wanted.filter(({ kind }) => kind === 'Deployment' || kind === 'StatefulSet');
  const [live, answers] = await Promise.all([
    readLiveObjects(api, namespace, workloads, signal),
    dryRuns,
  ]);
  return rolloutsOf(workloads, { recorded, live, serverSide, dryRuns: answers });
}

function rolloutsOf(
  workloads: readonly ManifestObject[],
  {
    recorded,
    ...input
  }: Pick<ObjectsInput, 'recorded' | 'live' | 'serverSide'> & {
    readonly dryRuns: readonly ObjectDryRun[];
  },
): Rollouts {
  const names = new Set(workloads.map(keyOf));
  const planned = planObjects({
    ...input,
    wanted: workloads,
    recorded: recorded.filter((object) => names.has(keyOf(object))),
    claimsToKeep: [],
  });
  return Object.fromEntries(
    planned
      .filter(({ action }) => ['created', 'changed', 'unchanged'].includes(action))
      .map((workload) => {
        const replicas = replicasOf(input.live.get(workload.object));
        return [workload.object, { replicas, restarts: changesPods(workload) }];
      }),
  );
}

function replicasOf(live: LiveObject | undefined): number {
  if (live?.state !== 'present') return 0;
  return z.safeParse(workload, live.object).data?.spec.replicas ?? 1;
}
