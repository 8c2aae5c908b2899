import { idOf } from '../../cluster/objects/identity.ts';
import { dryRun, templatePodOf } from '../../facts/reads/change.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import type { PodSpec } from '../../facts/scheduling/pods.ts';
import { passedAdmission } from '../cluster/refusals.ts';
import { pass } from '../results.ts';
import type { Check } from '../types.ts';

/** For a check that predicts a refusal: if the API server has admitted everything, its answer counts. */
export const unlessAdmitted =
  (run: Check['run'], message: string): Check['run'] =>
  async (input, cluster) => {
    // A silent webhook can hold the dry run past a time limit, so the prediction starts beside it.
    const predicted = Promise.resolve(run(input, cluster));
    const [answers = []] = await Promise.all([cluster.hint(dryRun), predicted.catch(() => {})]);
    return answers.length > 0 && answers.every(passedAdmission) ? pass(message) : predicted;
  };

/** The next pod of a workload as the API server would store it; undefined unless the dry run accepted it. */
export async function admittedPodOf(
  workload: string,
  namespace: string,
  cluster: ClusterReader,
): Promise<PodSpec | undefined> {
  const answers = await cluster.hint(dryRun);
  return answers?.find(({ id }) => id === idOf(templatePodOf({ name: workload }), namespace))
    ?.admitted;
}
