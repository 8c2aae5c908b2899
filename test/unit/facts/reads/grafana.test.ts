import { expect, test } from 'vitest';
import type { ReadApi } from '../../../../src/cluster/types.ts';
import { grafana as part } from '../../../../src/facts/reads/grafana.ts';
import { openClusterReader } from '../../../../src/facts/reads.ts';

const sidecar = {
  name: 'grafana-sc-dashboard',
  env: [
    { name: 'LABEL', value: 'grafana_dashboard' },
    { name: 'NAMESPACE', value: 'ALL' },
  ],
};

test('finds the sidecar for dashboards among the init containers', async () => {
  const grafana = {
    metadata: { name: 'grafana', namespace: 'monitoring' },
    spec: { template: { spec: { containers: [{ name: 'grafana' }], initContainers: [sidecar] } } },
  };
  const api = {
    list: async (path: string, schema: { parse: (value: unknown) => unknown }) => ({
      ok: true,
      value: path.includes('/deployments') ? [schema.parse(grafana)] : [],
    }),
  } as unknown as ReadApi;
  const { signal } = new AbortController();
  const subject = { namespace: 'xerv', release: 'xerv' } as never;
  expect(await openClusterReader({ api, subject, signal }).read(part)).toMatchObject([
    { name: 'grafana', label: 'grafana_dashboard', searchNamespaces: ['ALL'] },
  ]);
});
