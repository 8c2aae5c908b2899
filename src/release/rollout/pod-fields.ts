// The fields of a pod as the chart made it. Webhooks add to a pod and shift its lists, so the paths
// here start at its workload's template.

import type { Pod } from '../../cluster/objects/objects.ts';
import { valueBehind } from '../../cluster/objects/value-behind.ts';
import { getNode, isList, isTree, type Path, type Tree } from '../../values/tree.ts';
import { isInitContainer } from './pod-state.ts';
import type { Snapshot } from './snapshot.ts';

type Workloads = Pick<Snapshot, 'workloads'>;

export const workloadOf = (pod: Pod, { workloads }: Workloads) =>
  workloads.find(({ pods, leftovers = [] }) => pods.includes(pod) || leftovers.includes(pod));

export const templateOf = (pod: Pod, snapshot: Workloads) => ({
  kind: 'Pod',
  metadata: pod.metadata,
  spec: workloadOf(pod, snapshot)?.live?.spec.template?.spec ?? pod.spec,
});

/** The path of a container, or of a field below it. There is none if a webhook has added the container. */
export function containerField(
  pod: Pod,
  name: string,
  snapshot: Workloads,
  ...below: Path
): Path | undefined {
  const { spec } = templateOf(pod, snapshot);
  for (const list of ['containers', 'initContainers'] as const) {
    const index = spec[list].findIndex((container) => container.name === name);
    if (index !== -1) return ['spec', list, index, ...below];
  }
  return undefined;
}

export const valueOfField = (
  pod: Pod,
  field: Path | undefined,
  snapshot: Workloads,
  values?: Tree,
): Path | undefined => field && valueBehind(templateOf(pod, snapshot), field, values);

/** The item of `extraContainers` or `initContainers` that makes a container, if one does. */
export function userContainerOf(pod: Pod, name: string, snapshot: Workloads): Path | undefined {
  const value = valueOfField(pod, containerField(pod, name, snapshot), snapshot);
  return typeof value?.[1] === 'number' ? value : undefined;
}

export const isUsersSidecar = (pod: Pod, name: string, snapshot: Workloads): boolean =>
  userContainerOf(pod, name, snapshot) !== undefined && !isInitContainer(pod, name);

/**
 * Finds the fields below `roots` that hold a name which a node quotes, such as that of a volume, a
 * Secret, a program or a path. The result is the list item that holds the name, if there is one.
 */
export function fieldsQuotedIn(
  said: string,
  pod: Pod,
  snapshot: Workloads & Pick<Snapshot, 'claims'>,
  roots: readonly (Path | undefined)[],
): Path[] {
  const quotes = [...said.matchAll(/"([^"\\]+)\\?"|(?:Secret|ConfigMap) [\w-]+\/([\w.-]+)/g)];
  const quoted = quotes.map(([, name, object]) => name ?? object);
  // A node calls the volume of a PVC by the name of its PersistentVolume.
  const claims = snapshot.claims.filter(({ spec }) => quoted.includes(spec.volumeName ?? ''));
  const names: unknown[] = [...quoted, ...claims.map(({ metadata }) => metadata.name)];
  const holdsName = (node: unknown): boolean =>
    isList(node) || isTree(node) ? Object.values(node).some(holdsName) : names.includes(node);
  const template = templateOf(pod, snapshot);
  return roots.flatMap((root = []) => {
    const node = root.length > 0 ? getNode(template, root) : undefined;
    if (!isList(node) || !node.every(isTree))
      return node !== undefined && holdsName(node) ? [root] : [];
    return node.flatMap((item, index) => (holdsName(item) ? [[...root, index]] : []));
  });
}
