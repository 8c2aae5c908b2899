import { idOf } from '../../cluster/objects/identity.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { templatePodOf } from '../../facts/reads/change.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import type { PodSpec } from '../../facts/scheduling/pods.ts';
import { parseQuantity } from '../../values/quantity.ts';
import type { DryRunResult } from '../cluster/refusals.ts';
import { asGroups, podShortages, type Quota } from '../shared/quotas.ts';
import { workloadsWithKnownDefaults } from '../shared/workloads.ts';
import { rolloutsOf } from './rollouts.ts';

/**
 * Finds the refusals of a quota that do not matter. The dry run adds a pod to the running ones, but the
 * controller may create none, or remove others first.
 */
export async function findPassingRefusals(
  refusals: readonly DryRunResult[],
  quotas: readonly Quota[],
  input: CheckInput,
  cluster: ClusterReader,
): Promise<DryRunResult[]> {
  if (refusals.length === 0 || !input.live) return [];
  const changes = await rolloutsOf(input, cluster);
  // Unknown defaults must not turn the result into "unknown": the refusal itself is known.
  const workloads = await workloadsWithKnownDefaults(input.objects, cluster);

  return refusals.filter(({ id, message }) => {
    const workload = workloads.find(
      ({ name }) => id === idOf(templatePodOf({ name }), input.target.namespace),
    );
    const change = workload && changes[`${workload.kind}/${workload.name}`];
    if (!change) return false;
    const { replicas, startsFirst } = workload;
    const addsReplicas = replicas > change.replicas;
    if (!change.restarts && !addsReplicas) return true;

    const { cleared = [], others = [] } = change.pods ?? {};
    const fits = (count: number, freed: readonly PodSpec[]) =>
      podShortages(quotas, [{ ...workload, replicas: count }], asGroups(freed)).length === 0;
    // If each new pod starts first, the last one runs beside an old pod.
    const fitsInTheEnd = fits(replicas, [
      ...cleared,
      ...others.slice(startsFirst(replicas) ? 1 : 0),
    ]);
    // If our own count finds room without them, the quota refuses the pod for another reason.
    const clearingHelps = !fits(1, []) && fits(1, cleared) && !message.includes('must specify');
    if (clearingHelps && fitsInTheEnd) return true;

    // For an upgrade, XV-802 checks whether all pods fit.
    const mayFinish = !input.isRollback || !change.pods || fitsInTheEnd;
    return !addsReplicas && !startsFirst(replicas) && fitsAlone(message) && mayFinish;
  });
}

/**
 * Whether the quota has room for the pod once the old one is gone.
 * @param message such as `exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1`
 */
function fitsAlone(message: string): boolean {
  const read = (word: string) => {
    const list = new RegExp(`${word}: ([^ ]+=[^ ]+?)(?:, |$)`).exec(message)?.[1] ?? '';
    const pairs = list.split(',').map((pair) => pair.split('=', 2) as [string, string?]);
    return new Map(pairs.map(([key, amount = '']) => [key, parseQuantity(amount)]));
  };
  const requested = read('requested');
  const limited = read('limited');
  return (
    requested.size > 0 &&
    [...requested].every(([key, amount]) => amount <= (limited.get(key) ?? Number.NaN))
  );
}
