import { labelPairs } from '../../cluster/api/paths.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { listAt, mapAt } from '../../cluster/objects/rendered.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { namespace } from '../../facts/reads/namespace.ts';
import { type LabelSelector, selects } from '../../facts/reads/selectors.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { selectsOurNamespace } from '../../facts/scheduling/anti-affinity.ts';
import { podTerm } from '../../facts/scheduling/pods.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { replicaRange } from '../../values/scale.ts';
import { orElse, pass, skip, warn } from '../results.ts';
import type { Check, CheckResult } from '../types.ts';

const rulesPath = ['affinity', 'podAntiAffinity'] as const;
const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';

export const antiAffinityCheck: Check = {
  id: 'XV-807',
  category: 'pods',
  title: 'Anti-affinity selects the pods of this release',
  why: 'Your affinity.podAntiAffinity replaces the chart’s rule. If it selects none of XERV’s pods, the replicas may share a node and fail together. A required rule that selects app.kubernetes.io/name alone also repels the pods of every other XERV release in the namespace, which may then fit on no node.',
  fix: 'Select app.kubernetes.io/name and app.kubernetes.io/instance, or let the chart write the rule with podAntiAffinity.type. If the replicas may share a node, set podAntiAffinity.type to none.',
  reads:
    'affinity.podAntiAffinity as you set it; replicaCount or the autoscaler’s maximum; the labels of the pods and the namespace',
  applies: ({ values }) => values.affinity.podAntiAffinity !== undefined,
  run: async (input, cluster) => {
    const { values, objects } = input;
    const [workload] = scheduledWorkloads(objects);
    if (!workload) return skip('The labels of the pods are not known.');

    const requiredTerms = listAt(values, ...rulesPath, required);
    const terms = [
      ...requiredTerms,
      ...listAt(values, ...rulesPath, preferred).map((rule) => mapAt(rule, 'podAffinityTerm')),
    ];
    const matches = await Promise.all(
      terms.map((term) => selectsReplicas(term, workload, input, cluster)),
    );

    const broadTerms = requiredTerms.filter((term, at) => matches[at] && selectsByNameOnly(term));
    if (broadTerms.length > 0) return warnOfOtherReleases(broadTerms, input);
    if (matches.includes(true)) return pass('A rule selects XERV’s pods.');
    if (replicaRange(values).max < 2) return pass('At most one replica runs.');
    if (values.podAntiAffinity.type === 'none')
      return pass('podAntiAffinity.type is none, so the replicas may share a node.');
    return warnOfSharedNode(workload, input);
  },
};

/** True if a replica with this term repels the other replicas. */
async function selectsReplicas(
  rawTerm: unknown,
  { labels }: ScheduledWorkload,
  { target }: CheckInput,
  cluster: ClusterReader,
): Promise<boolean> {
  const term = readFields(podTerm, mapAt(rawTerm));
  if (!term.labelSelector || !selects(term.labelSelector, labels)) return false;
  // These keys select pods with another value than the pod's own, and all replicas are alike.
  if (term.mismatchLabelKeys.some((key) => key in labels)) return false;

  const needsLabels = keysOf(term.namespaceSelector).length > 0;
  const namespaceLabels = needsLabels ? (await cluster.read(namespace)).labels : {};
  return selectsOurNamespace(term, true, { namespace: target.namespace, namespaceLabels });
}

const keysOf = (selector: LabelSelector | null): readonly string[] => [
  ...Object.keys(selector?.matchLabels ?? {}),
  ...(selector?.matchExpressions ?? []).map(({ key }) => key),
];

function selectsByNameOnly(rawTerm: unknown): boolean {
  const { labelSelector, matchLabelKeys } = readFields(podTerm, mapAt(rawTerm));
  const keys = [...keysOf(labelSelector), ...matchLabelKeys];
  return keys.length > 0 && keys.every((key) => key === 'app.kubernetes.io/name');
}

function warnOfOtherReleases(
  broadTerms: readonly unknown[],
  { values, target }: CheckInput,
): CheckResult {
  const path = [...rulesPath, required];
  const terms = listAt(values, ...path);
  const narrow = (term: unknown) => ({
    ...mapAt(term),
    labelSelector: {
      ...mapAt(term, 'labelSelector'),
      matchLabels: {
        ...mapAt(term, 'labelSelector', 'matchLabels'),
        'app.kubernetes.io/instance': target.release,
      },
    },
  });
  const value = terms.map((term) => (broadTerms.includes(term) ? narrow(term) : term));

  return warn('The required anti-affinity applies to every XERV release in the namespace.', {
    evidence: broadTerms.map(
      (term) => `${path.join('.')}[${terms.indexOf(term)}]: selects app.kubernetes.io/name only`,
    ),
    remedies: [
      { text: 'Select this release too.', changes: [{ path, value }] },
      {
        ...orElse('let the chart write the rule: podAntiAffinity.type required.'),
        changes: [
          { path: rulesPath, value: undefined },
          { path: ['podAntiAffinity', 'type'], value: 'required' },
        ],
      },
    ],
  });
}

/** The first fix keeps the user's rules, which may be meant for the pods of another program. */
function warnOfSharedNode(
  { selector }: ScheduledWorkload,
  { values, target }: CheckInput,
): CheckResult {
  const { type, topologyKey } = values.podAntiAffinity;
  const term = { topologyKey, labelSelector: { matchLabels: selector } };
  const path = [...rulesPath, type === 'required' ? required : preferred];
  const rule = type === 'required' ? term : { weight: 100, podAffinityTerm: term };

  return warn('Your anti-affinity selects none of XERV’s pods, so the replicas may share a node.', {
    evidence: [
      'affinity.podAntiAffinity replaces the chart’s rule',
      `XERV’s pods in namespace ${target.namespace}: ${labelPairs(selector).join(', ')}`,
    ],
    remedies: [
      {
        text: `Add a ${type} rule that selects XERV’s pods.`,
        changes: [{ path, value: [...listAt(values, ...path), rule] }],
      },
      {
        ...orElse(`remove your rules, and use the chart’s: podAntiAffinity.type is ${type}.`),
        changes: [{ path: rulesPath, value: undefined }],
      },
    ],
  });
}
