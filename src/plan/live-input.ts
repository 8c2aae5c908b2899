import type { Rollouts } from '../checks/pods/rollouts.ts';
import { keyOf, type ManifestObject, toObjects } from '../cluster/objects/manifest.ts';
import type { ReadApi, Release } from '../cluster/types.ts';
import type { CheckInput } from '../facts/check-input.ts';
import { readScopeOf } from '../facts/read-scope.ts';
import { type ClusterReader, openClusterReader, ReadError } from '../facts/reads.ts';
import { hasEnded } from '../release/pods/leftovers.ts';
import { isPodReady, type RunningWorkload, wantedReplicas } from '../release/rollout/snapshot.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';
import { chartDefaults, typedValues } from '../values/chart-values.ts';
import { coalesce } from '../values/merge.ts';
import type { PlannedSecret } from '../values/secrets.ts';
import type { Tree } from '../values/tree.ts';
import { readLiveObjects } from './compare/read-live.ts';
import { specsOf } from './compare/rollouts.ts';
import { dryRunPod } from './dry-run/dry-run.ts';

/** Running workloads of a release. */
interface LiveWorkloads {
  readonly target: CommandTarget;
  readonly record: Release;
  readonly workloads: readonly RunningWorkload[];
  /** The Secrets that a restart generates first. */
  readonly secrets: readonly PlannedSecret[];
}

/**
 * Prepares the checks for a restart of workloads as they run, with their manual changes. Only their pods
 * are sent as a dry run, because a restart changes no other object.
 */
export async function readLiveInput(
  api: ReadApi,
  { target, record, workloads, secrets }: LiveWorkloads,
  signal: AbortSignal,
): Promise<{ readonly input: CheckInput; readonly cluster: ClusterReader }> {
  const { namespace } = target;
  const recorded = record.manifest.objects.filter((object) =>
    workloads.some(({ kind, name }) => keyOf(object) === `${kind}/${name}`),
  );
  // A snapshot keeps only some fields, and admission needs the whole template.
  const live = [...(await readLiveObjects(api, namespace, recorded, signal)).values()];
  const objects = live.flatMap((one) => (one.state === 'present' ? toObjects(one.object) : []));

  const given = record.values as Tree;
  const effective = coalesce(chartDefaults, given);
  const input: CheckInput = {
    target,
    action: 'upgrade',
    isRestart: true,
    values: typedValues(effective),
    effective,
    given,
    live: given,
    helm: '',
    objects,
    record,
    plannedSecrets: secrets,
  };

  const sendPod = async (object: ManifestObject) =>
    (await dryRunPod(api, { namespace, state: 'present' }, object, [], signal))?.entry ?? [];
  const readers = {
    dryRun: async () => {
      const unread = live.find((one) => one.state === 'unknown');
      if (unread) throw new ReadError('failed', unread.why);
      return (await Promise.all(objects.map(sendPod))).flat();
    },
    rollouts: async () => restartsOf(workloads),
  };
  return {
    input,
    cluster: openClusterReader({ api, subject: readScopeOf(input), signal }, readers),
  };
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
      },
    ]),
  );
}
