import { kubectlJson } from '../../support/cluster.ts';
import type { AddOnCluster } from './add-on-cluster.ts';

interface KubeObject {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly labels?: object;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly managedFields?: readonly {
      readonly manager: string;
      readonly operation: string;
      readonly subresource?: string;
      readonly fieldsV1: object;
    }[];
  };
}

/** The kinds that the chart makes without an add-on. */
export const chartKinds = [
  ...['deployments', 'statefulsets', 'services', 'serviceaccounts', 'configmaps'],
  ...['persistentvolumeclaims', 'poddisruptionbudgets', 'networkpolicies'],
];

/** The stand-in's Application. The real Argo CD would prune objects that name the page's. */
export const twinApplication = 'twin';

/**
 * The labels, annotations and field managers of the chart's objects. The result leaves out the
 * namespace's name, so that two namespaces can be compared.
 */
export async function readMarks(cluster: AddOnCluster, namespace: string): Promise<unknown> {
  const { items } = await kubectlJson<{ items: KubeObject[] }>(cluster, [
    ...['get', chartKinds.join(), '-n', namespace, '-l', 'helm.sh/chart', '--show-managed-fields'],
  ]);
  const marks = items.map(({ kind, metadata }) => ({
    object: `${kind}/${metadata.name}`,
    labels: metadata.labels,
    annotations: Object.entries(metadata.annotations ?? {}).filter(([key]) => isOfTool(key)),
    managers: (metadata.managedFields ?? [])
      .filter(
        ({ manager, subresource }) => !subresource && /helm|-controller$|kubectl/.test(manager),
      )
      .map(({ manager, operation, fieldsV1 }) => ({ manager, operation, fieldsV1 }))
      .sort((a, b) => a.manager.localeCompare(b.manager)),
  }));
  if (marks.length === 0) throw new Error(`${namespace} has none of the chart's objects.`);
  const text = JSON.stringify(marks).replaceAll(namespace, 'NAMESPACE');
  return JSON.parse(text.replaceAll(`"${twinApplication}:`, '"xerv:'));
}

/** Kubernetes adds annotations of its own, each in its own time. */
const isOfTool = (key: string) =>
  !/^(?:deployment|pv|volume)\.(?:beta\.)?kubernetes\.io\//.test(key);
