import type { CheckInput } from '../../facts/check-input.ts';
import { quotas } from '../../facts/reads/quotas.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { warn } from '../results.ts';
import { asGroups, podShortages, shortageText } from '../shared/quotas.ts';
import { workloadsWithKnownDefaults } from '../shared/workloads.ts';
import type { CheckResult } from '../types.ts';
import { rolloutsOf, steadyReplicas } from './rollouts.ts';

/**
 * XV-802 for a rollback that replaces ready pods. It only warns, and only of what it knows: an estimate
 * must not close the way back. XV-104 stops a rollback whose first pod the quota refuses.
 */
export async function judgeRollbackQuota(
  input: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult | CheckResult[]> {
  const found = (await cluster.hint(quotas)) ?? [];
  if (found.length === 0) return [];
  const [workloads, rollouts] = await Promise.all([
    workloadsWithKnownDefaults(input.objects, cluster),
    rolloutsOf(input, cluster),
  ]);

  const shortages = workloads.flatMap((workload) => {
    const { pods, keepsReadyPods } = rollouts[`${workload.kind}/${workload.name}`] ?? {};
    if (!pods || keepsReadyPods !== false) return [];
    const steady = steadyReplicas(workload, rollouts);
    const peak = { ...workload, replicas: steady + workload.surge(steady) };
    const running = asGroups([...pods.cleared, ...pods.others]);
    return podShortages(found, [peak], running);
  });
  if (shortages.length === 0) return [];

  return warn(
    'The quota has no room for all the pods that this rollback starts, so it may stall with fewer ready pods.',
    {
      evidence: shortages.map(shortageText),
      remedies: [{ text: 'Ask the namespace’s owner to raise the quota.' }],
    },
  );
}
