import { idOf } from '../../cluster/objects/identity.ts';
import { keyOf, localObjects } from '../../cluster/objects/manifest.ts';
import { type CheckInput, takesValues } from '../../facts/check-input.ts';
import { isTemplatePod, templatePodOf } from '../../facts/reads/change.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { type DryRunResult, isPodResult } from '../cluster/refusals.ts';
import { hasPods } from '../shared/workloads.ts';
import type { Check, CheckResult } from '../types.ts';
import { type Rollouts, rolloutsOf } from './rollouts.ts';

/** Whether an upgrade only goes back to pods that still run, and keeps them running. */
function returnsToRunningPods({ objects }: CheckInput, changes: Rollouts): boolean {
  return (
    Object.values(changes).some(({ returns }) => returns) &&
    scheduledWorkloads(objects).every(({ kind, name, replicas }) => {
      const change = changes[`${kind}/${name}`];
      return (
        change?.keepsReadyPods &&
        replicas <= change.replicas &&
        (change.returns || !change.restarts)
      );
    })
  );
}

/** Turns a failure that predicts refused pods into a warning. */
const asPrediction = (result: CheckResult): CheckResult =>
  result.status === 'fail'
    ? {
        ...result,
        status: 'warn',
        message: `${result.message} New pods may not start, but no ready pod stops to make way for them.`,
      }
    : result;

/** Judges results that only predict refused pods. They do not block an upgrade back to the running ones. */
export async function judgePredictions(
  results: readonly CheckResult[],
  input: CheckInput,
  cluster: ClusterReader,
): Promise<readonly CheckResult[]> {
  const isWayBack = returnsToRunningPods(input, await rolloutsOf(input, cluster));
  return isWayBack ? results.map(asPrediction) : results;
}

/** Only these controllers stop a pod to replace it. A CronJob, for example, just misses a run. */
const rollingKinds = ['Deployment', 'StatefulSet', 'DaemonSet'];

type Results = CheckResult | readonly CheckResult[];

/**
 * Judges the answers to a dry run. On the way back, a refused pod only warns if it has no ready pod to
 * replace: helm creates no pods, and the failed change itself may be what causes the refusal.
 */
export async function judgeDryRun(
  answers: readonly DryRunResult[],
  input: CheckInput,
  cluster: ClusterReader,
  judge: (answers: readonly DryRunResult[]) => Results | Promise<Results>,
): Promise<readonly CheckResult[]> {
  const results = [await judge(answers)].flat();
  if (!results.some(isFailure) || !answers.some(isPodResult)) return results;
  const changes = await rolloutsOf(input, cluster);
  if (takesValues(input) && !returnsToRunningPods(input, changes)) return results;

  const atStake = localObjects(input.objects)
    .filter((one) => rollingKinds.includes(one.kind) && !changes[keyOf(one)]?.keepsReadyPods)
    .map(({ metadata }) => idOf(templatePodOf(metadata), input.target.namespace));
  const blocking = answers.filter(
    ({ id, object }) => !isTemplatePod(object) || atStake.includes(id),
  );
  const others = [await judge(blocking)].flat();
  return others.some(isFailure) ? others : results.map(asPrediction);
}

/**
 * For a rollback or restart: the check fails only for a workload whose new pods replace a ready one.
 * Elsewhere there is nothing to lose, and the change may be the only way back.
 */
export const failOnlyIfReadyPodsStop =
  (run: Check['run']): Check['run'] =>
  async (input, cluster) => {
    const results = [await run(input, cluster)].flat();
    if (!results.some(isFailure)) return results;
    const changes = await rolloutsOf(input, cluster);
    const local = localObjects(input.objects);
    const objects = local.filter((one) => !changes[keyOf(one)]?.keepsReadyPods);
    if (objects.length === local.length) return results;
    const others = hasPods(objects) ? [await run({ ...input, objects }, cluster)].flat() : [];
    return others.some(isFailure) ? others : results.map(asPrediction);
  };

const isFailure = ({ status }: CheckResult): boolean => status === 'fail';
