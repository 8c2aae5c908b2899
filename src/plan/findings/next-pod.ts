import { catalogue } from '../../checks/catalogue.ts';
import { failOnlyIfReadyPodsStop } from '../../checks/pods/way-back.ts';
import { runChecks } from '../../checks/run.ts';
import type { Check, Finding } from '../../checks/types.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import type { ClusterReader } from '../../facts/reads.ts';

/**
 * Finds out whether each workload in `input.objects` could start a new pod. A rollback passes the workloads
 * of its revision. `restart` and `status` pass the live ones.
 */
export function checkNextPods(
  input: CheckInput,
  cluster: ClusterReader,
): Promise<readonly Finding[]> {
  const checks = catalogue
    .filter(({ nextPod }) => nextPod)
    .map((check) => adaptCheck(check, input.isRollback));
  return runChecks(checks, input, cluster);
}

/**
 * Checks are written for an install or upgrade, and a check's `nextPod` says what differs here. Most failures
 * also become warnings if no ready pod would stop, because the user then has nothing to lose.
 */
function adaptCheck(check: Check, isRollback = false): Check {
  const applies = check.nextPod?.applies ?? check.applies;
  const run = check.nextPod?.run ?? check.run;

  // Unlike a restart, a rollback runs helm, which would fail whether or not a pod is ready.
  const wouldStopHelm = isRollback && check.stopsHelm;
  const keepsFailures = check.nextPod?.isFinal || wouldStopHelm;
  return { ...check, applies, run: keepsFailures ? run : failOnlyIfReadyPodsStop(run) };
}
