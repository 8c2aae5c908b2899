import type { CheckInput } from '../../facts/check-input.ts';
import { limitRanges } from '../../facts/reads/limit-ranges.ts';
import { quotas } from '../../facts/reads/quotas.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { fail, pass } from '../results.ts';
import { podShortages, type Quota, shortageText } from '../shared/quotas.ts';
import { workloadsWithDefaults } from '../shared/workloads.ts';
import type { CheckResult } from '../types.ts';
import { describeUnsetResources, findUnsetResources, judgeSurge, raiseQuota } from './pod-quota.ts';
import { needsOneMore, rolloutsOf, stopFirst, surgePods } from './rollouts.ts';

/**
 * XV-802 for a restart. It fails only for what is certain, so it counts the live pods instead of
 * estimates, and each workload alone: one may wait for the other.
 * @throws ReadError
 */
export async function judgeRestartQuota(
  input: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult> {
  const found = await cluster.read(quotas);
  if (found.length === 0) return pass('The namespace has no quota.');

  const workloads = await readPods(input, cluster);
  const unset = findUnsetResources(
    found,
    workloads.map(({ next }) => next),
  );
  if (unset.length > 0) {
    // A LimitRange may fill them in.
    await cluster.read(limitRanges);
    return describeUnsetResources(unset);
  }

  const replacing = workloads.flatMap((one) => shortWith(found, one, 0));
  if (replacing.length > 0)
    return fail('The quota has no room for the new pods, even after the old ones have stopped.', {
      evidence: replacing,
      remedies: [{ text: 'Ask the namespace’s owner to raise the quota.' }],
    });

  const main = workloads[0]?.next;
  const blocked = workloads
    .filter(({ next }) => needsOneMore(next, {}))
    .flatMap((one) => shortWith(found, one, 1));
  if (blocked.length > 0)
    return fail('The quota has no room for the extra pod that a restart starts first.', {
      evidence: blocked,
      remedies: [stopFirst(main), raiseQuota],
    });

  const surging = workloads.flatMap((one) => shortWith(found, one, surgePods(one.next, {})));
  return judgeSurge('a restart', surging, main) ?? pass('They have room.');
}

interface PodSizes {
  /** The workload with the pods that it would create now. */
  readonly next: ScheduledWorkload;
  /** One for each pod whose share of the quota the restart frees. */
  readonly running: readonly ScheduledWorkload[];
}

async function readPods(input: CheckInput, cluster: ClusterReader): Promise<PodSizes[]> {
  const [estimates, rollouts] = await Promise.all([
    workloadsWithDefaults(input.objects, cluster),
    rolloutsOf(input, cluster),
  ]);
  return scheduledWorkloads(input.objects).map((own, index) => {
    const running = rollouts[`${own.kind}/${own.name}`]?.pods?.others ?? [];
    const containers = (estimates[index] ?? own).pod.containers.flatMap((container) =>
      own.pod.containers.some(({ name }) => name === container.name)
        ? container
        : // A mesh's proxy counts as it runs.
          (running[0]?.containers.find(({ name }) => name === container.name) ?? []),
    );
    return {
      next: { ...own, pod: { ...own.pod, containers } },
      running: running.map((pod) => ({ ...own, replicas: 1, pod })),
    };
  });
}

function shortWith(found: readonly Quota[], { next, running }: PodSizes, extra: number): string[] {
  const wanted = [{ ...next, replicas: next.replicas + extra }];
  return podShortages(found, wanted, running).map(shortageText);
}
