import { serverNames } from '../../base/backends.ts';
import { ownLabels } from '../../base/labels.ts';
import { overlap, parsePath } from '../../values/path.ts';
import { getNode, isList, leaves, type Path, type Tree, type TreeNode } from '../../values/tree.ts';
import {
  canaryImage,
  containerRows,
  objectRows,
  partialValues,
  podRows,
  type Rows,
} from './value-table.ts';
import { apiKeyVariable, authContainer, xervContainer } from './xerv-workloads.ts';

/** A Pod, Deployment, StatefulSet, Service, Ingress or HTTPRoute of the chart, rendered or live. */
interface ChartObject {
  readonly kind: string;
  readonly metadata?: unknown;
  readonly spec?: unknown;
}

/** The lists in which the chart puts its own items before the user's: the value, and the key that identifies an item. */
const mergedLists: Readonly<Record<string, readonly [value: string, key: string]>> = {
  env: ['extraEnv', 'name'],
  ports: ['extraPorts', 'name'],
  volumeMounts: ['extraVolumeMounts', 'mountPath'],
  volumes: ['extraVolumes', 'name'],
};

/**
 * Finds the value that made a field of an object, such as `extraVolumeMounts[0].name` for
 * `spec.containers[0].volumeMounts[3].name`. Undefined if no value makes the field.
 * @param values the user's values, without the defaults; undefined if they are unknown
 */
export function valueBehind(
  object: ChartObject,
  field: Path,
  values: Tree | undefined,
): Path | undefined {
  if (object.kind === 'Pod') return valueInPod(object, field, values);
  if (field[0] !== 'spec' || field[1] !== 'template')
    return lookUp(rowsOfObject(object), object, field, values);
  const template = getNode(object, ['spec', 'template']) as Tree;
  return valueInPod({ ...template, kind: 'Pod' }, field.slice(2), values);
}

/** Whether a value, or a part of it, goes into a pod of XERV or of a bundled server. */
export function reachesPod(path: Path): boolean {
  const { test: _pod, ...pods } = podRows;
  const { test: _container, ...containers } = containerRows;
  return [...Object.values(pods), ...Object.values(containers), partialValues]
    .flatMap((rows) => Object.values<string>(rows).flatMap((value) => value.split('|')))
    .flatMap((value) => serverNames.map((server) => fill(value, [], server)))
    .some((value) => value !== undefined && overlap(value, path));
}

const labelOf = (object: ChartObject, key: string) => getNode(object, ['metadata', 'labels', key]);
const isCanary = (object: ChartObject) => labelOf(object, ownLabels.track) === 'canary';

function itemsOf(root: unknown, ...path: Path): readonly TreeNode[] {
  const list = getNode(root, path);
  return isList(list) ? list : [];
}

const named = (items: readonly TreeNode[], name: unknown) =>
  items.findLast((item) => getNode(item, ['name']) === name);

function rowsOfObject(object: ChartObject): Rows {
  const { every, workload, canary, everyService, service, ingress, httpRoute } = objectRows;
  if (labelOf(object, ownLabels.bundled)) return every;
  switch (object.kind) {
    case 'Deployment':
    case 'StatefulSet':
      return { ...every, ...workload, ...(isCanary(object) && canary) };
    case 'Service': {
      const isMain = !isCanary(object) && !labelOf(object, ownLabels.service);
      return { ...every, ...everyService, ...(isMain && service) };
    }
    case 'HTTPRoute':
      return { ...every, ...httpRoute };
    default:
      return { ...every, ...(object.kind === 'Ingress' && ingress) };
  }
}

function roleOf(pod: ChartObject): 'xerv' | 'bundled' | 'test' {
  if (labelOf(pod, ownLabels.bundled)) return 'bundled';
  return getNode(pod, ['metadata', 'annotations', 'helm.sh/hook']) === 'test' ? 'test' : 'xerv';
}

function valueInPod(pod: ChartObject, field: Path, values: Tree | undefined): Path | undefined {
  const containers = itemsOf(pod, 'spec', 'containers');
  const xerv = named(containers, xervContainer) ?? containers[0];
  const server = labelOf(pod, ownLabels.bundled);
  const variable = named(itemsOf(xerv, 'env'), 'XERV_DISPATCH_BACKEND');
  const backend = String(server ?? getNode(variable, ['value']));
  const role = roleOf(pod);
  const volumes = itemsOf(pod, 'spec', 'volumes');

  const [, list, index, ...rest] = field;
  if ((list !== 'containers' && list !== 'initContainers') || typeof index !== 'number') {
    const rows = {
      ...podRows[role],
      ...(backend === 'raft' && podRows.raft),
      ...(getNode(named(volumes, 'data'), ['emptyDir']) !== undefined && podRows.scratch),
    };
    return lookUp(rows, pod, field, values, backend);
  }

  const container = getNode(pod, ['spec', list, index]);
  if (container === undefined) return undefined;
  const ownRows = (one: TreeNode): Rows | undefined => {
    const name = getNode(one, ['name']);
    if (role !== 'xerv') return name === (server ?? 'test') ? containerRows[role] : undefined;
    // Without the values, only the canary's own image is sure to change a canary.
    const image = isCanary(pod) && (values ? containerRows.canary : { image: canaryImage });
    if (one === xerv) return { ...containerRows.xerv, ...image };
    // A container of the user's may have one of these names while the chart's own is turned off.
    if (name === authContainer && named(itemsOf(one, 'env'), apiKeyVariable))
      return containerRows.auth;
    return name === 'volume-permissions' && getNode(one, ['image']) === getNode(xerv, ['image'])
      ? { ...containerRows[name], ...image }
      : undefined;
  };

  const value = list === 'containers' ? 'extraContainers' : list;
  const theirs = itemsOf(pod, 'spec', list).filter((one) => !ownRows(one));
  const given = values ? itemsOf(values, value) : theirs;
  const position = theirs.indexOf(container);
  // The chart renders templates in these containers, so a name may differ from its value.
  const isTemplate = String(getNode(given[position], ['name'])).includes('{{');
  const isSame = (one: TreeNode) => getNode(one, ['name']) === getNode(container, ['name']);
  const found = isTemplate ? position : given.findIndex(isSame);
  if (role === 'xerv' && found !== -1) return [value, found, ...rest];

  // Without the values, the pod still shows that it has a pipeline.
  const hook = !values && rest[1] === 'postStart' && named(volumes, 'pipeline');
  const known = hook ? { pipeline: { existingSecret: true } } : values;
  return lookUp(ownRows(container) ?? {}, container, rest, known, backend);
}

function lookUp(
  rows: Rows,
  root: unknown,
  field: Path,
  values: Tree | undefined,
  backend = '',
): Path | undefined {
  const patterns = Object.entries(rows)
    .map(([key, value]) => ({ steps: parsePath(key) ?? [], value }))
    .sort((a, b) => b.steps.length - a.steps.length || wildcards(a.steps) - wildcards(b.steps));

  let address = field;
  const at = field[0] === 'spec' ? 1 : 0;
  const [list, key = ''] = mergedLists[String(field[at])] ?? [];
  if (list && field.length > at + 1 && patterns.some(({ steps }) => steps[at] === field[at])) {
    const id = getNode(root, [...field.slice(0, at + 2), key]);
    const isTheirs = patterns.some(({ steps }) => steps[at] === field[at] && steps[at + 1] === '#');
    const index = itemsOf(values, list).findLastIndex((item) => getNode(item, [key]) === id);
    if (isTheirs && index !== -1) address = field.with(at + 1, index);
    else if (!isTheirs || patterns.some(({ steps }) => steps[at + 1] === id))
      address = field.with(at + 1, String(id));
    // If the values lack the item, a webhook has added it. If they are unknown, so is its index.
    else return values || id === undefined ? undefined : [list];
  }

  const row = patterns.find(({ steps }) =>
    steps.every((step, i) => matches(step, address[i], i === steps.length - 1)),
  );
  if (!row) return undefined;

  const captured = address.filter((_, i) => isWildcard(row.steps[i]));
  const choices = row.value.split('|');
  const chosen = choices.find((one) => isSet(values, fill(one, captured, backend)));
  const value = chosen ?? choices.at(-1) ?? '';
  const path = fill(value, captured, backend);
  return path && value.endsWith('+') ? [...path, ...address.slice(row.steps.length)] : path;
}

const isWildcard = (step: unknown) => step === '#' || step === '*';
const wildcards = (steps: Path) => steps.filter(isWildcard).length;

/** A last wildcard also matches the whole list or map. */
function matches(step: Path[number], given: Path[number] | undefined, isLast: boolean): boolean {
  if (given === undefined) return isLast && isWildcard(step);
  return step === given || step === (typeof given === 'number' ? '#' : '*');
}

function fill(value: string, captured: Path, backend: string): Path | undefined {
  const left = [...captured];
  return parsePath(value.replace('$backend', backend).replace(/\+$/, ''))?.flatMap((step) =>
    isWildcard(step) ? left.splice(0, 1) : step,
  );
}

function isSet(values: Tree | undefined, path: Path | undefined): boolean {
  const node = path && getNode(values, path);
  return [...leaves(node ?? null)].some((leaf) => leaf.node && typeof leaf.node !== 'object');
}
