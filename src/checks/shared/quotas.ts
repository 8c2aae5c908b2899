import { groupOf, pluralOf } from '../../cluster/api/resources.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { textAt } from '../../cluster/objects/rendered.ts';
import type { quotas } from '../../facts/reads/quotas.ts';
import type { ValueOf } from '../../facts/reads.ts';
import { sumOf } from '../../facts/scheduling/pods.ts';
import type { ScheduledWorkload } from '../../facts/scheduling/workloads.ts';
import { parseQuantity } from '../../values/quantity.ts';
import { getNode } from '../../values/tree.ts';
import { amountText } from './amounts.ts';

export type Quota = ValueOf<typeof quotas>[number];

/** Pods that are all alike. */
export type PodGroup = Pick<ScheduledWorkload, 'pod' | 'replicas'>;

export const asGroups = (pods: readonly PodGroup['pod'][]): PodGroup[] =>
  pods.map((pod) => ({ pod, replicas: 1 }));

/** A resource for which a quota has too little room left. */
export interface Shortage {
  readonly quota: string;
  /** Name of the resource in the quota, such as `requests.cpu`. */
  readonly resource: string;
  readonly wanted: number;
  readonly left: number;
}

/**
 * Compares the room that quotas have left with what the change needs.
 * @param wantedOf the needed amount of a quota's resource; undefined if the resource does not apply
 * @param freed the current usage that the change frees
 */
export function shortagesOf(
  quotas: readonly Quota[],
  wantedOf: (resource: string, quota: Quota) => number | undefined,
  freed: (resource: string, quota: Quota) => number = () => 0,
): readonly Shortage[] {
  return quotas.flatMap((quota) =>
    Object.entries(quota.hard).flatMap(([resource, max]) => {
      const wanted = wantedOf(resource, quota) ?? 0;
      const used = parseQuantity(quota.used[resource] ?? '0');
      const left = parseQuantity(max) - used + freed(resource, quota);
      return wanted > 0 && wanted > left + 1e-9
        ? [{ quota: quota.name, resource, wanted, left }]
        : [];
    }),
  );
}

/** Finds the quotas without room for the `wanted` pods, once the `freed` ones have stopped. */
export const podShortages = (
  quotas: readonly Quota[],
  wanted: readonly PodGroup[],
  freed: readonly PodGroup[] = [],
): readonly Shortage[] =>
  shortagesOf(
    quotas,
    (resource, quota) => amountForPods(resource, quota, wanted),
    (resource, quota) => amountForPods(resource, quota, freed) ?? 0,
  );

/** Such as `ResourceQuota team: services: 2 needed, 1 left`. */
export const shortageText = ({ quota, resource, wanted, left }: Shortage): string =>
  `ResourceQuota ${quota}: ${resource}: ${amountText(resource, wanted)} needed, ${amountText(resource, Math.max(0, left))} left`;

/** Quotas with scopes count only pods. */
export const withoutScopes = (quotas: readonly Quota[]): readonly Quota[] =>
  quotas.filter(({ scopes }) => scopes.length === 0);

/**
 * Finds quotas without room for all new objects together; the API server's dry run judges each
 * object alone. helm creates new objects before it deletes old ones.
 * Source: https://kubernetes.io/docs/concepts/policy/resource-quotas/#quota-on-object-count
 */
export const objectShortages = (
  quotas: readonly Quota[],
  objects: readonly ManifestObject[],
): readonly Shortage[] =>
  shortagesOf(
    withoutScopes(quotas),
    (resource) => objects.filter((object) => isCounted(resource, object)).length,
  );

function isCounted(resource: string, object: ManifestObject): boolean {
  const type = object.kind === 'Service' ? textAt(object, 'spec', 'type') : '';
  if (resource === 'services.loadbalancers') return type === 'LoadBalancer';
  if (resource === 'services.nodeports')
    return (
      type === 'NodePort' ||
      (type === 'LoadBalancer' &&
        getNode(object, ['spec', 'allocateLoadBalancerNodePorts']) !== false)
    );
  const group = groupOf(object.apiVersion);
  const name = `${pluralOf(object.kind)}${group ? `.${group}` : ''}`;
  // Quotas may name these three without the prefix "count/".
  const hasShortName = ['configmaps', 'secrets', 'services'].includes(resource);
  return hasShortName ? name === resource : resource === `count/${name}`;
}

/** Splits a quota's resource such as `limits.cpu`; undefined if it is not about pod resources. */
export function podResource(name: string): readonly ['requests' | 'limits', string] | undefined {
  const [, what, of] = /^(?:(requests|limits)\.)?(cpu|memory|ephemeral-storage)$/.exec(name) ?? [];
  return of ? [what === 'limits' ? 'limits' : 'requests', of] : undefined;
}

/** How much of a quota's resource the pods use together. */
export function amountForPods(
  resource: string,
  quota: Quota,
  workloads: readonly PodGroup[],
): number | undefined {
  const key = podResource(resource);
  if (!key && !['pods', 'count/pods'].includes(resource)) return undefined;
  return workloads
    .filter((one) => countsPods(quota, one) === true)
    .reduce((sum, { replicas, pod }) => sum + replicas * (key ? sumOf(pod, ...key) : 1), 0);
}

/**
 * Whether a quota counts the pods of a workload; undefined if that cannot be known.
 * Source: https://kubernetes.io/docs/concepts/policy/resource-quotas/#quota-scopes
 */
export function countsPods({ scopes }: Quota, { pod }: PodGroup): boolean | undefined {
  const isBestEffort = pod.containers.every(({ requests, limits }) =>
    ['cpu', 'memory'].every((of) => !requests[of] && !limits[of]),
  );
  const { priorityClassName } = pod;
  const answers = scopes.map(({ scope, operator, values }) => {
    if (scope === 'Terminating') return false;
    if (scope === 'NotTerminating') return true;
    if (scope === 'BestEffort') return isBestEffort;
    if (scope === 'NotBestEffort') return !isBestEffort;
    // Without a name the cluster's default PriorityClass applies, which is unknown here.
    if (scope !== 'PriorityClass' || priorityClassName === '') return undefined;
    if (operator === 'Exists' || operator === 'DoesNotExist') return operator === 'Exists';
    return values.includes(priorityClassName) === (operator === 'In');
  });
  if (answers.includes(false)) return false;
  return answers.includes(undefined) ? undefined : true;
}
