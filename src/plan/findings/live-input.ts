import type { Rollouts } from '../../checks/pods/rollouts.ts';
import { idOf, workloadId } from '../../cluster/objects/identity.ts';
import { type ManifestObject, toObjects } from '../../cluster/objects/manifest.ts';
import type { ReadApi, Release } from '../../cluster/types.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { readScopeOf } from '../../facts/read-scope.ts';
import { type ClusterReader, openClusterReader, ReadError } from '../../facts/reads.ts';
import { hasEnded } from '../../release/pods/leftovers.ts';
import {
  isPodReady,
  type RunningWorkload,
  wantedReplicas,
} from '../../release/rollout/snapshot.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { chartDefaults, typedValues, withoutOtherShapes } from '../../values/chart-values.ts';
import { coalesce } from '../../values/merge.ts';
import type { PlannedSecret } from '../../values/secrets.ts';
import { findBlockedRecreate } from '../compare/blocked-recreate.ts';
import { readLiveObjects } from '../compare/read-live.ts';
import { specsOf } from '../compare/rollouts.ts';
import { dryRunPod } from '../dry-run/dry-run.ts';

/** Objects of a release as they are in the cluster. A missing one is left out. */
interface LiveObjects {
  /** The record stands in for an object that cannot be read. */
  readonly objects: readonly ManifestObject[];
  /** Set if there is such an object. */
  readonly unreadWhy: string | undefined;
}

/** Reads whole objects. A snapshot keeps only some fields, and admission needs all of a template. */
export async function readAsTheyRun(
  api: ReadApi,
  namespace: string,
  recorded: readonly ManifestObject[],
  signal: AbortSignal,
): Promise<LiveObjects> {
  const live = await readLiveObjects(api, namespace, recorded, signal);
  return {
    objects: recorded.flatMap((object) => {
      const found = live.get(idOf(object, namespace));
      if (found?.state === 'present') return toObjects({ ...object, ...found.object });
      return found?.state === 'absent' ? [] : [object];
    }),
    unreadWhy: [...live.values()].find((one) => one.state === 'unknown')?.why,
  };
}

/** The input of checks that judge objects as they run. */
export function liveInputOf(
  target: CommandTarget,
  record: Release | undefined,
  objects: readonly ManifestObject[],
  given = record?.values ?? {},
): CheckInput {
  const effective = coalesce(chartDefaults, given);
  const values = typedValues(withoutOtherShapes(effective));
  const live = given;
  return { target, action: 'upgrade', values, effective, given, live, helm: '', objects, record };
}

/** The workloads that a restart would replace. */
interface LiveWorkloads {
  readonly target: CommandTarget;
  readonly record: Release | undefined;
  readonly workloads: readonly RunningWorkload[];
  /** Holds at least their objects. */
  readonly live: LiveObjects;
  /** The Secrets that a restart generates first. */
  readonly secrets: readonly PlannedSecret[];
}

/**
 * Prepares the checks for a restart of workloads as they run, with their manual changes. Only their pods
 * are sent as a dry run, because a restart changes no other object.
 */
export function openLiveWorkloads(
  api: ReadApi,
  { target, record, workloads, live, secrets }: LiveWorkloads,
  signal: AbortSignal,
): { readonly input: CheckInput; readonly cluster: ClusterReader } {
  const restarts = restartsOf(workloads);
  const ids = workloads.map((workload) => workloadId(workload, target.namespace));
  const objects = live.objects.filter((object) => ids.includes(idOf(object, target.namespace)));
  const input = {
    ...liveInputOf(target, record, objects),
    isRestart: true,
    plannedSecrets: secrets,
  };

  const place = { namespace: target.namespace, state: 'present' } as const;
  const sendPod = async (object: ManifestObject) =>
    (await dryRunPod(api, place, object, [], signal))?.entry ?? [];
  const readers = {
    dryRun: async () => {
      if (live.unreadWhy !== undefined) throw new ReadError('failed', live.unreadWhy);
      return (await Promise.all(objects.map(sendPod))).flat();
    },
    rollouts: async () => restarts,
  };
  const cluster = openClusterReader({ api, subject: readScopeOf(input), signal }, readers);
  return { input, cluster };
}

function restartsOf(workloads: readonly RunningWorkload[]): Rollouts {
  const keepsReadyPods = !workloads.some(({ pods }) => pods.some(isPodReady));
  return Object.fromEntries(
    workloads.map(({ kind, name, live, pods }) => [
      `${kind}/${name}`,
      {
        replicas: wantedReplicas(live),
        restarts: true,
        pods: { cleared: [], others: specsOf(pods.filter((pod) => !hasEnded(pod))) },
        keepsReadyPods,
        blocked: findBlockedRecreate(live, pods),
      },
    ]),
  );
}
