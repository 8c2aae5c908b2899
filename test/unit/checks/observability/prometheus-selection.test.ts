import { expect, test } from 'vitest';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
import { fix, runCheck } from '../../../support/check-input.ts';
import type { FactValue } from '../../../support/reads.ts';

type Prometheus = FactValue<'prometheusOperator'>['prometheuses'][number];

const all = { matchLabels: {}, matchExpressions: [] };
const label = (key: string, value: string) => ({
  matchLabels: { [key]: value },
  matchExpressions: [],
});
const expression = (key: string, operator: string, ...values: string[]) => ({
  matchLabels: {},
  matchExpressions: [{ key, operator, values }],
});
const released = label('release', 'kps');

const prometheus = (parts: Partial<Prometheus> = {}): Prometheus => ({
  kind: 'Prometheus',
  namespace: 'monitoring',
  name: 'kps',
  address: '',
  serviceMonitorSelector: all,
  serviceMonitorNamespaceSelector: all,
  podMonitorSelector: all,
  podMonitorNamespaceSelector: all,
  ruleSelector: all,
  ruleNamespaceSelector: all,
  ...parts,
});

const object = (kind: string, labels = {}, namespace = 'xerv'): ManifestObject => ({
  apiVersion: 'monitoring.coreos.com/v1',
  kind,
  metadata: {
    name: 'xerv',
    namespace,
    labels: { 'helm.sh/chart': 'xerv-1', 'app.kubernetes.io/name': 'xerv', ...labels },
    annotations: {},
  },
});
const monitor = object('ServiceMonitor');
const rule = object('PrometheusRule');
const controller = { namespace: 'm', name: 'o', image: '', version: '', wanted: 1, ready: 1 };

interface Situation {
  readonly prometheuses?: readonly Prometheus[];
  readonly objects?: readonly ManifestObject[];
  readonly namespaceLabels?: Record<string, string>;
  readonly values?: Parameters<typeof fix>[1];
}

const values = { metrics: { serviceMonitor: { enabled: true } } };
const judge = async ({
  prometheuses = [prometheus()],
  objects = [monitor],
  namespaceLabels,
}: Situation) =>
  await runCheck('XV-603', {
    values,
    objects,
    facts: {
      prometheusOperator: {
        served: true,
        controllers: [controller],
        prometheuses: [...prometheuses],
      },
      ...(namespaceLabels
        ? {
            namespace: {
              exists: true,
              terminating: false,
              conditions: [],
              labels: namespaceLabels,
            },
          }
        : {}),
    },
  });

const inside = prometheus({ serviceMonitorNamespaceSelector: null });
const agent = prometheus({ kind: 'PrometheusAgent' });
const teamOnly = prometheus({ serviceMonitorNamespaceSelector: label('team', 'a') });

test.each<[string, Situation, string[]]>([
  ['everything is selected', {}, ['pass']],
  ['by its label', { prometheuses: [prometheus({ serviceMonitorSelector: released })] }, ['warn']],
  [
    'with that label',
    {
      prometheuses: [prometheus({ serviceMonitorSelector: released })],
      objects: [object('ServiceMonitor', { release: 'kps' })],
    },
    ['pass'],
  ],
  [
    'one of two selects',
    { prometheuses: [prometheus({ serviceMonitorSelector: released }), prometheus()] },
    ['pass'],
  ],
  [
    'no selector selects nothing',
    { prometheuses: [prometheus({ serviceMonitorSelector: null })] },
    ['warn'],
  ],
  ['only its own namespace', { prometheuses: [inside] }, ['warn']],
  ['its own namespace', { prometheuses: [{ ...inside, namespace: 'xerv' }] }, ['pass']],
  ['a labelled namespace', { prometheuses: [teamOnly], namespaceLabels: { team: 'a' } }, ['pass']],
  ['another namespace', { prometheuses: [teamOnly], namespaceLabels: {} }, ['warn']],
  ['a namespace that cannot be seen', { prometheuses: [teamOnly] }, ['unknown']],
  [
    'by the label that each namespace has',
    {
      prometheuses: [
        prometheus({
          serviceMonitorNamespaceSelector: label('kubernetes.io/metadata.name', 'xerv'),
        }),
      ],
      namespaceLabels: {},
    },
    ['pass'],
  ],
  ['an agent collects', { prometheuses: [agent] }, ['pass']],
  ['an agent has no rules', { prometheuses: [agent], objects: [rule] }, ['warn']],
  ['each object for itself', { objects: [monitor, rule] }, ['pass', 'pass']],
  ['no Prometheus', { prometheuses: [] }, ['warn']],
  ['nothing rendered', { objects: [] }, ['skip']],
  [
    'the user’s own objects are not checked',
    { objects: [{ ...monitor, metadata: { ...monitor.metadata, labels: {} } }] },
    ['skip'],
  ],
])('XV-603 gives $2: %s', async (_, situation, expected) => {
  expect((await judge(situation)).map(({ status }) => status)).toEqual(expected);
});

test.each([
  [released, { release: 'kps' }],
  [expression('release', 'In', 'kps', 'other'), { release: 'kps' }],
  [expression('scrape', 'Exists'), { scrape: 'true' }],
])('XV-603 computes the missing labels $1, which fix it', async (selector, labels) => {
  const prometheuses = [prometheus({ serviceMonitorSelector: selector })];
  const fixed = fix((await judge({ prometheuses }))[0], values);
  expect(fixed).toEqual({ metrics: { serviceMonitor: { enabled: true, labels } } });
  const after = await judge({ prometheuses, objects: [object('ServiceMonitor', labels)] });
  expect(after.map(({ status }) => status)).toEqual(['pass']);
});

test('rules get their own labels', async () => {
  const [result] = await judge({
    prometheuses: [prometheus({ ruleSelector: released })],
    objects: [rule],
  });
  expect(result?.message).toBe('No Prometheus selects PrometheusRule xerv/xerv: it is ignored.');
  expect(result?.remedies?.[0]?.changes).toEqual([
    { path: ['monitoring', 'alerts', 'labels', 'release'], value: 'kps' },
  ]);
});

test('moves the object, or labels the namespace', async () => {
  expect((await judge({ prometheuses: [inside] }))[0]?.remedies?.[0]?.changes).toEqual([
    { path: ['metrics', 'serviceMonitor', 'namespace'], value: 'monitoring' },
  ]);
  expect(
    (await judge({ prometheuses: [teamOnly], namespaceLabels: {} }))[0]?.remedies?.[0]?.command,
  ).toBe('kubectl label namespace xerv team=a');
});

test('says so if no label can help', async () => {
  for (const selector of [
    expression('app.kubernetes.io/name', 'NotIn', 'xerv'),
    label('app.kubernetes.io/name', 'grafana'),
    expression('helm.sh/chart', 'DoesNotExist'),
  ]) {
    const [result] = await judge({
      prometheuses: [prometheus({ serviceMonitorSelector: selector })],
    });
    expect(result?.remedies).toEqual([{ text: expect.stringContaining('Prometheus owner') }]);
  }
});
