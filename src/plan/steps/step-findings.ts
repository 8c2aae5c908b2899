// The steps are chosen after the checks. So the checks that must know which pods stop judge once more.
import { judgeBlockedRecreate, makeWayCheck } from '../../checks/storage/make-way.ts';
import { terminatingClaimsCheck } from '../../checks/storage/outlasting-volumes.ts';
import type { Check, CheckResult, Finding } from '../../checks/types.ts';
import { workloadId } from '../../cluster/objects/identity.ts';
import type { RunningWorkload } from '../../release/rollout/snapshot.ts';
import type { Target } from '../../release/target.ts';
import { onCluster } from '../../shell/cluster-commands.ts';
import { findBlockedRecreate } from '../compare/blocked-recreate.ts';
import type { WorkloadChange } from '../compare/stopping-pods.ts';

/** Adds the results that know the steps. They replace those of XV-312, and what passed without them. */
export function withStepFindings(
  findings: readonly Finding[],
  judged: readonly Finding[],
): Finding[] {
  const isReplaced = ({ check, status }: Finding) =>
    check === terminatingClaimsCheck.id ||
    (status === 'pass' && judged.some((one) => one.check === check));
  return [...findings.filter((finding) => !isReplaced(finding)), ...judged];
}

/** XV-304 for the workloads that restart only for a new password or API key. */
export function judgeRestarts(
  restarts: readonly RunningWorkload[],
  changes: readonly WorkloadChange[],
  target: Target,
): Finding[] {
  return restarts.flatMap((workload) => {
    const change = changes.find(({ id }) => id === workloadId(workload, target.namespace));
    const blocked = findBlockedRecreate(workload.live, [
      ...workload.pods,
      ...(change?.deleted ?? []),
    ]);
    return blocked ? toFinding(makeWayCheck, judgeBlockedRecreate(blocked), target) : [];
  });
}

export function toFinding(
  { id, category, title }: Check,
  { remedies, ...result }: CheckResult,
  target: Target,
): Finding {
  const onTarget = remedies?.map(({ text, command }) => ({
    text,
    ...(command && { command: onCluster(target, command) }),
  }));
  return { check: id, category, title, ...result, ...(onTarget && { remedies: onTarget }) };
}
