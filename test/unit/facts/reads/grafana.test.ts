import { expect, test } from 'vitest';
import type { ReadApi } from '../../../../src/cluster/types.ts';
import { grafana } from '../../../../src/facts/reads/grafana.ts';
import { openClusterReader } from '../../../../src/facts/reads.ts';

const label = { name: 'LABEL', value: 'grafana_dashboard' };
const everywhere = { name: 'NAMESPACE', value: 'ALL' };
const sidecar = { name: 'grafana-sc-dashboard', env: [label, everywhere] };
const envFrom = [{ configMapRef: { name: 'settings' } }];
const from = (source: string, name: string) => ({
  name,
  valueFrom: { [source]: { name: 'settings', key: name } },
});

function readSidecars(spec: object) {
  const deployment = {
    metadata: { name: 'grafana', namespace: 'monitoring' },
    spec: { template: { spec } },
  };
  const api = {
    list: async (path: string, schema: { parse: (value: unknown) => unknown }) => ({
      ok: true,
      value: path.includes('/deployments') ? [schema.parse(deployment)] : [],
    }),
  } as unknown as ReadApi;
  const { signal } = new AbortController();
  const subject = { namespace: 'xerv', release: 'xerv' } as never;
  return openClusterReader({ api, subject, signal }).read(grafana);
}

test('finds the sidecar for dashboards among the init containers', async () => {
  const spec = { containers: [{ name: 'grafana' }], initContainers: [sidecar] };
  expect(await readSidecars(spec)).toMatchObject([
    { name: 'grafana', label: 'grafana_dashboard', searchNamespaces: ['ALL'] },
  ]);
});

test('does not mistake the container that downloads dashboards for a sidecar', async () => {
  const initContainers = [{ name: 'download-dashboards', envFrom }];
  expect(await readSidecars({ containers: [{ name: 'grafana' }], initContainers })).toEqual([]);
});

test('takes the last of two variables with one name, as the kubelet does', async () => {
  const env = [{ name: 'LABEL', value: 'board' }, label];
  expect(await readSidecars({ containers: [{ ...sidecar, env }] })).toMatchObject([
    { label: 'grafana_dashboard' },
  ]);
});

test.each([
  [
    'a ConfigMap',
    { env: [label, from('configMapKeyRef', 'FOLDER_ANNOTATION')] },
    ['FOLDER_ANNOTATION'],
  ],
  ['a Secret', { env: [from('secretKeyRef', 'LABEL')] }, ['LABEL']],
  ['envFrom, which env overrides', { envFrom }, ['LABEL_VALUE', 'FOLDER_ANNOTATION']],
])('lists the variables that may come from %s', async (_, parts, hidden) => {
  expect(await readSidecars({ containers: [{ ...sidecar, ...parts }] })).toMatchObject([
    { hidden },
  ]);
});

test.each([
  ['Grafana’s password', from('secretKeyRef', 'REQ_PASSWORD')],
  [
    'the pod’s own namespace',
    { name: 'NAMESPACE', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
  ],
])('a reference to %s hides no setting', async (_, variable) => {
  const [found] = await readSidecars({ containers: [{ ...sidecar, env: [label, variable] }] });
  expect(found).toMatchObject({ searchNamespaces: [] });
  expect(found).not.toHaveProperty('hidden');
});
