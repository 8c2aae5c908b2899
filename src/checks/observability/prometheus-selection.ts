import { labelPairs } from '../../cluster/api/paths.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { namespace } from '../../facts/reads/namespace.ts';
import { namespaces } from '../../facts/reads/namespaces.ts';
import { prometheusOperator } from '../../facts/reads/prometheus-operator.ts';
import { selectorText, selects } from '../../facts/reads/selectors.ts';
import { awaitAll, type ClusterReader, type ValueOf } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import type { Path } from '../../values/tree.ts';
import { pass, skip, unknown, warn } from '../results.ts';
import type { CheckResult, Remedy } from '../types.ts';

type Prometheus = ValueOf<typeof prometheusOperator>['prometheuses'][number];
type Selector = Prometheus['ruleSelector'];
type Labels = Readonly<Record<string, string>>;

/**
 * For each kind: the fields of a Prometheus that select it, and the section of the values that sets
 * its labels and namespace.
 */
const selected = {
  ServiceMonitor: {
    labels: 'serviceMonitorSelector',
    namespaces: 'serviceMonitorNamespaceSelector',
    section: ['metrics', 'serviceMonitor'],
  },
  PodMonitor: {
    labels: 'podMonitorSelector',
    namespaces: 'podMonitorNamespaceSelector',
    section: ['metrics', 'podMonitor'],
  },
  PrometheusRule: {
    labels: 'ruleSelector',
    namespaces: 'ruleNamespaceSelector',
    section: ['monitoring', 'alerts'],
  },
} as const;
type Kind = keyof typeof selected;

const isSelectable = (kind: string): kind is Kind => Object.hasOwn(selected, kind);
/** Whether the object comes from the chart. Objects from extraObjects lack this label. */
const isOurs = ({ metadata }: ManifestObject) => 'helm.sh/chart' in metadata.labels;

/** XV-603: whether a Prometheus selects each monitor and rule. */
export async function judgeSelection(
  { objects, target }: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult | readonly CheckResult[]> {
  const [{ served, prometheuses, controllers }, ours] = await awaitAll([
    cluster.read(prometheusOperator, 'the Prometheus objects'),
    Promise.all(
      objects
        .filter((one) => isSelectable(one.kind) && isOurs(one))
        .map(async (object) => ({ object, home: await readHome(object, target, cluster) })),
    ),
  ]);
  // XV-601 and XV-602 report it.
  if (!served) return [];
  if (prometheuses.length === 0)
    return controllers.length === 0
      ? skip('There is no Prometheus object to check.')
      : warn('The Prometheus Operator runs no Prometheus: nothing reads monitors and alerts.', {
          evidence: ['Prometheus and PrometheusAgent objects: none'],
          remedies: [{ text: 'Create a Prometheus object that selects them.' }],
        });
  if (ours.length === 0) return skip('The release has nothing for Prometheus to select.');
  return ours.map(({ object, home }) => judgeObject(object, home, prometheuses));
}

/** The namespace of an object. */
interface Home {
  readonly name: string;
  /** Undefined if they could not be read. */
  readonly labels: Labels | undefined;
}

async function readHome(
  { metadata }: ManifestObject,
  target: CheckInput['target'],
  cluster: ClusterReader,
): Promise<Home> {
  const name = metadata.namespace ?? target.namespace;
  // The API server sets this label on every namespace.
  const always = { 'kubernetes.io/metadata.name': name };
  if (name === target.namespace) {
    const own = await cluster.hint(namespace);
    return { name, labels: own && { ...always, ...own.labels } };
  }
  const all = await cluster.hint(namespaces);
  return { name, labels: all && { ...always, ...all[name] } };
}

interface Candidate {
  readonly prometheus: Prometheus;
  readonly selector: Selector;
  /** Undefined if the namespace's labels could not be read. */
  readonly inNamespace: boolean | undefined;
  readonly hasLabels: boolean;
}

function judgeObject(
  object: ManifestObject,
  home: Home,
  prometheuses: readonly Prometheus[],
): CheckResult {
  const kind = object.kind as Kind;
  const name = `${kind} ${home.name}/${object.metadata.name}`;
  const fields = selected[kind];

  // A PrometheusAgent evaluates no rules.
  const able = prometheuses.filter((one) => kind !== 'PrometheusRule' || one.kind === 'Prometheus');
  const candidates = able.map((prometheus): Candidate => {
    const selector = prometheus[fields.labels];
    return {
      prometheus,
      selector,
      inNamespace: selectsNamespace(prometheus, prometheus[fields.namespaces], home),
      hasLabels: selector !== null && selects(selector, object.metadata.labels),
    };
  });
  const selecting = candidates.find(({ inNamespace, hasLabels }) => inNamespace && hasLabels);
  if (selecting) return pass(`${nameOf(selecting.prometheus)} selects ${name}.`);

  const evidence = [
    `${name}: labels ${labelPairs(object.metadata.labels).join(',') || 'none'}`,
    ...candidates.map(({ prometheus, selector }) => {
      const spaces = prometheus[fields.namespaces];
      return `${nameOf(prometheus)}: ${fields.labels}: ${wordsOf(selector, 'nothing')}; ${fields.namespaces}: ${wordsOf(spaces, `only ${prometheus.namespace}`)}`;
    }),
  ];
  if (candidates.some(({ inNamespace, hasLabels }) => inNamespace === undefined && hasLabels))
    return unknown(
      `Could not read the labels of namespace ${home.name}, which decide whether ${name} is selected.`,
      { evidence },
    );

  const remedies = remediesFor(candidates, object, home.name, kind);
  return warn(`No Prometheus selects ${name}: it is ignored.`, {
    evidence,
    remedies:
      remedies.length > 0
        ? remedies
        : [{ text: 'Ask the Prometheus owner to select its labels and namespace.' }],
  });
}

function remediesFor(
  candidates: readonly Candidate[],
  { metadata }: ManifestObject,
  namespace: string,
  kind: Kind,
): Remedy[] {
  const { section, namespaces } = selected[kind];
  for (const { prometheus, selector, inNamespace } of candidates) {
    const labels = selector && missingLabels(selector, metadata.labels);
    if (!labels) continue;
    const changes = Object.entries(labels).map(([key, value]) => ({
      path: [...section, 'labels', key] as Path,
      value,
    }));
    const who = nameOf(prometheus);
    if (inNamespace) return [{ text: `Give it the labels that ${who} selects.`, changes }];

    const spaces = prometheus[namespaces];
    if (spaces === null)
      return [
        {
          text: `Create it in namespace ${prometheus.namespace}, the only one where ${who} looks.`,
          changes: [{ path: [...section, 'namespace'], value: prometheus.namespace }, ...changes],
        },
      ];

    const needed = missingLabels(spaces, {});
    if (needed)
      return [
        {
          text: `Label the namespace, so that ${who} looks there.`,
          command: cmd`kubectl label namespace ${namespace} ${labelPairs(needed)}`,
          ...(changes.length > 0 ? { changes } : {}),
        },
      ];
  }
  return [];
}

/** Labels to add so that the selector matches; undefined if adding labels cannot help. */
function missingLabels(selector: NonNullable<Selector>, present: Labels): Labels | undefined {
  const wanted = Object.fromEntries([
    ...selector.matchExpressions.flatMap(({ key, operator, values }) => {
      if (operator === 'Exists') return [[key, 'true']];
      return operator === 'In' ? [[key, values[0] ?? '']] : [];
    }),
    ...Object.entries(selector.matchLabels),
  ]) as Record<string, string>;
  const added = Object.fromEntries(
    Object.entries(wanted).filter(
      ([key, value]) => present[key] !== value && !meets(selector, key, present),
    ),
  );
  // Do not override the chart's own labels.
  if (
    Object.keys(added).some(
      (key) => key in present && /^(helm\.sh|app\.kubernetes\.io)\//.test(key),
    )
  )
    return undefined;
  return selects(selector, { ...present, ...added }) ? added : undefined;
}

/** Whether an existing label already satisfies the selector's expressions. */
function meets(selector: NonNullable<Selector>, key: string, present: Labels): boolean {
  return (
    key in present &&
    !(key in selector.matchLabels) &&
    selects(
      {
        matchLabels: {},
        matchExpressions: selector.matchExpressions.filter((one) => one.key === key),
      },
      present,
    )
  );
}

/**
 * An empty selector matches all namespaces, an absent one only that of the Prometheus. Source: API
 * reference of the Prometheus Operator.
 */
function selectsNamespace(
  prometheus: Prometheus,
  selector: Selector,
  { name, labels }: Home,
): boolean | undefined {
  if (selector === null) return name === prometheus.namespace;
  if (isEmpty(selector)) return true;
  return labels && selects(selector, labels);
}

const isEmpty = (selector: NonNullable<Selector>) =>
  selector.matchExpressions.length === 0 && Object.keys(selector.matchLabels).length === 0;

const nameOf = ({ kind, namespace, name }: Prometheus) => `${kind} ${namespace}/${name}`;

function wordsOf(selector: Selector, absent: string): string {
  if (selector === null) return absent;
  return isEmpty(selector) ? 'everything' : selectorText(selector);
}
