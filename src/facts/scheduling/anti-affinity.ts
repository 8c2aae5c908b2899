import { selects } from '../reads/selectors.ts';
import type { NodeFact } from './nodes.ts';
import type { Labels, PodSpec, PodTerm } from './pods.ts';
import type { ScheduledWorkload } from './workloads.ts';

/** The pods that a change wants, and where they belong. */
export interface OurPods {
  readonly release: string;
  readonly namespace: string;
  readonly namespaceLabels: Labels;
  readonly workloads: readonly ScheduledWorkload[];
}

interface RunningPod {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly labels: Labels;
  };
  readonly spec: Pick<PodSpec, 'antiAffinity'>;
}

type Repelling = NonNullable<NodeFact['repelling']>;

/** Finds required anti-affinity between a pod of others and ours, in either direction. */
export function repelledBy(pod: RunningPod, our: OurPods): Repelling {
  const { namespace, labels } = pod.metadata;
  if (isOurs(pod, our)) return [];
  return our.workloads.flatMap((workload) => {
    const ours = workload.pod.antiAffinity.filter(
      ({ labelSelector }) =>
        namespace === our.namespace && labelSelector !== null && selects(labelSelector, labels),
    );
    return toRepelling(pod, workload, [...termsAgainst(workload, pod, our), ...ours]);
  });
}

/**
 * Finds whether a running pod of ours keeps new ones away. Its own anti-affinity counts as long as
 * it runs, whatever the new pods say.
 */
export function repelledByOwn(pod: RunningPod, our: OurPods): Repelling {
  if (!isOurs(pod, our)) return [];
  return our.workloads.flatMap((workload) =>
    toRepelling(pod, workload, termsAgainst(workload, pod, our)),
  );
}

const isOurs = ({ metadata: { namespace, labels } }: RunningPod, our: OurPods): boolean =>
  namespace === our.namespace && labels['app.kubernetes.io/instance'] === our.release;

/** The pod's anti-affinity terms that select new pods of the workload. */
const termsAgainst = (
  { labels }: ScheduledWorkload,
  { metadata: { namespace }, spec }: RunningPod,
  our: OurPods,
): readonly PodTerm[] =>
  spec.antiAffinity.filter(
    (term) =>
      selectsOurNamespace(term, namespace === our.namespace, our) &&
      term.labelSelector !== null &&
      selects(term.labelSelector, labels),
  );

const toRepelling = (
  { metadata: { namespace = '', name } }: RunningPod,
  workload: ScheduledWorkload,
  terms: readonly PodTerm[],
): Repelling =>
  [...new Set(terms.map(({ topologyKey }) => topologyKey))].map((key) => ({
    pod: `${namespace}/${name}`,
    key,
    of: [workload.name],
  }));

/** True if the anti-affinity term of a pod applies to our namespace. */
export function selectsOurNamespace(
  { namespaces, namespaceSelector }: PodTerm,
  isOurNamespace: boolean,
  { namespace, namespaceLabels }: Pick<OurPods, 'namespace' | 'namespaceLabels'>,
): boolean {
  if (namespaces.includes(namespace)) return true;
  if (namespaceSelector === null) return namespaces.length === 0 && isOurNamespace;
  return selects(namespaceSelector, {
    'kubernetes.io/metadata.name': namespace,
    ...namespaceLabels,
  });
}
