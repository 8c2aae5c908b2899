import { catalogue } from '../../checks/catalogue.ts';
import { onlyForReadyPods } from '../../checks/pods/way-back.ts';
import { runChecks } from '../../checks/run.ts';
import type { Check, Finding } from '../../checks/types.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import type { ClusterReader } from '../../facts/reads.ts';

/**
 * Finds out whether the next pod of each workload in `input.objects` can start. A rollback gives it the
 * workloads of its revision, and a restart the live ones.
 */
export function checkNextPods(
  input: CheckInput,
  cluster: ClusterReader,
): Promise<readonly Finding[]> {
  const checks = catalogue.flatMap((check): Check[] => {
    if (!check.nextPod) return [];
    const { applies = check.applies, run = check.run, isFinal } = check.nextPod;
    // A rollback runs helm, and fails on what stops helm even without a ready pod.
    const stops = isFinal || (input.isRollback && check.stopsHelm);
    return [{ ...check, applies, run: stops ? run : onlyForReadyPods(run) }];
  });
  return runChecks(checks, input, cluster);
}
