import { expect, test } from 'vitest';
import { type Lab, openLab } from '../../../support/memory/lab.ts';

const here = '--context lab --namespace xerv';
const allowList = '--expose load-balancer --known-addresses 203.0.113.0/24';
const firewall = '--set service.annotations.cloud/azure-allowed-service-tags=Internet';
const external = '--set service.externalIPs={192.0.2.10}';
const scaled =
  '--backend redis --redis-bundled --set autoscaling.enabled=true,autoscaling.minReplicas=4,autoscaling.maxReplicas=10';

async function withQuota(pods: number): Promise<Lab> {
  const lab = await openLab();
  const hard = { pods: String(pods) };
  lab.api.put({
    kind: 'ResourceQuota',
    metadata: { name: 'team', namespace: 'xerv' },
    spec: { hard },
    status: { hard, used: { pods: '0' } },
  });
  return lab;
}

async function listFixes(pods: number, flags: string) {
  const { last } = await (await withQuota(pods)).wizard(['tab', 'e'], `${here} ${flags}`);
  return (last?.options ?? []).filter(({ label }) => /^Fix XV-(701|802)/.test(label));
}

test.each([
  [allowList, 1, ['Fix XV-802']],
  [external, 1, ['Fix XV-802']],
  [`${allowList} ${external}`, 1, ['Fix XV-802']],
  [`${allowList} ${firewall}`, 1, ['Fix XV-701', 'Fix XV-802']],
  [scaled, 5, ['Fix XV-802']],
])('piped answers keep their numbers with %s', async (flags, pods, labels) => {
  expect((await listFixes(pods, `--plain ${flags}`)).map(({ label }) => label)).toEqual(labels);
});

test('two warnings of one check are two different options', async () => {
  const fixes = await listFixes(5, scaled);
  expect(fixes).toHaveLength(2);
  expect(fixes[0]?.value).not.toBe(fixes[1]?.value);
});
