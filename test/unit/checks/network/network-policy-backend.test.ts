import { expect, test } from 'vitest';
import { toObjects } from '../../../../src/cluster/objects/manifest.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { runCheck } from '../../../support/check-input.ts';
import { withObjects } from '../../../support/hooks.ts';
import { openLab } from '../../../support/memory/lab.ts';

const hosted = 'redis://:hunter2@queue.example.com:14820';
const inCluster = 'redis://queue:6379';
const usual = { ports: [{ port: 6379 }] };
const forwarding = (targetPort: number | string): Tree => ({ ports: [{ port: 6379, targetPort }] });
const range = (cidr: string, ...except: string[]): Tree => ({ ipBlock: { cidr, except } });

async function judgeRule(url: string, rule: Tree, spec?: Tree) {
  const metadata = { name: 'queue' };
  const [result] = await runCheck('XV-711', {
    values: {
      dispatch: { backend: 'redis', redis: { existingSecret: 'queue' } },
      networkPolicy: { enabled: true, backendServers: { cidrs: ['10.0.0.0/8'] } },
    },
    objects: toObjects({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata,
      spec: { egress: [rule] },
    }),
    answers: {
      '/secrets/queue': { metadata, data: { url: btoa(url) } },
      '/services/queue': spec ? { metadata, spec } : 404,
    },
  });
  return result;
}

test.for<[string, string, Tree, number[] | undefined, Tree?]>([
  ['another port', hosted, usual, [14820]],
  ['the right port', hosted, { ports: [{ port: 14820 }] }, undefined],
  ['only UDP', hosted, { ports: [{ port: 14820, protocol: 'UDP' }] }, [14820]],
  ['a range of ports', hosted, { ports: [{ port: 14000, endPort: 15000 }] }, undefined],
  ['all ports', hosted, {}, undefined],
  ['one of two servers', `redis://a.example.com,${hosted}`, usual, [6379, 14820]],
  ['the Service’s port, but not the pod’s', inCluster, usual, [6380], forwarding(6380)],
  ['the pod’s port', inCluster, { ports: [{ port: 6380 }] }, undefined, forwarding(6380)],
  ['a port that has a name', inCluster, { ports: [{ port: 1 }] }, undefined, forwarding('redis')],
  ['a Service that comes later', inCluster, { ports: [{ port: 1 }] }, undefined],
])('XV-711 judges a rule for %s', async ([, url, rule, offered, spec]) => {
  const result = await judgeRule(url, { to: [range('10.0.0.0/8')], ...rule }, spec);
  expect(result?.status).toBe(offered ? 'warn' : 'pass');
  expect(result?.remedies?.[0]?.changes?.[0]?.value).toEqual(offered);
});

test.for<[Tree, string]>([
  [usual, 'warn'],
  [{}, 'warn'],
  [{ ...usual, to: [range('0.0.0.0/0')] }, 'warn'],
  [{ ...usual, to: [range('0.0.0.0/0', '10.0.0.0/8')] }, 'pass'],
  [{ ports: [{ port: 'dns' }] }, 'pass'],
])('XV-711 judges whether %j opens the port to every address', async ([rule, status]) => {
  expect((await judgeRule('redis://10.0.0.9', rule))?.status).toBe(status);
});

test('an upgrade that cuts off a hosted Redis offers the value that opens its port', {
  tags: 'slow',
}, async () => {
  const lab = await openLab(`XERV_DEPLOY_REDIS_URL=${hosted} install --backend redis`);
  const upgrade = 'upgrade --dry-run --set networkPolicy.enabled=true';
  const closed = await lab.run(upgrade);
  expect(closed.text).toContain('port 14820 is closed');
  expect(closed.text).toMatch(/networkPolicy\.backendServers\.ports\S+14820/);
  expect(closed.text).not.toContain('hunter2');

  const open = await lab.run(`${upgrade} --set networkPolicy.backendServers.ports[0]=14820`);
  expect(open.text).toContain('lets XERV reach port 14820');
});

test.for([
  ['xerv', true],
  ['backup', false],
] as const)('an open NetworkPolicy for the pods of %s warns: %s', async ([name, warns]) => {
  const own = withObjects({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'own' },
    spec: { podSelector: { matchLabels: { 'app.kubernetes.io/name': name } }, egress: [{}] },
  });
  const { run } = await openLab();
  const { text } = await run(
    `install --dry-run --backend redis --redis-url redis://10.0.0.9 --network-policy ${own}`,
  );
  expect(text.includes('port 6379 to every address'), text).toBe(warns);
});
