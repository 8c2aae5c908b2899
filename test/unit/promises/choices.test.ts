import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeIgnoredChoices } from '../../../src/plan/values/ignored-choices.ts';
import { userValues } from '../../../src/values/layers.ts';
import { extractSecrets } from '../../../src/values/secrets.ts';
import { openLab } from '../../support/memory/lab.ts';
import { readLine } from '../../support/typed-line.ts';

const warningsIn = (text: string) => text.match(/No effect: .*/g) ?? [];
const withVolume = 'install --persistence';
const forPolicy = 'No effect: --api-clients is for a NetworkPolicy. It needs --network-policy.';

async function warningsFor(flags: string) {
  const files = { 'unused.yaml': 'storage: {size: 30Gi}' };
  const { context, request } = await readLine(`render ${flags}`, files);
  const { chart, layers } = request;
  const values = userValues(extractSecrets(layers, (backend) => backend).layers);
  return describeIgnoredChoices(context, { chart, layers, values });
}

test.each(['render', 'check -o json'])('%s warns on standard error', async (line) => {
  const { code, stdout, stderr } = await (await openLab()).run(`${line} --api-clients shop`);
  expect([code, warningsIn(stdout), warningsIn(stderr)]).toEqual([0, [], [forPolicy]]);
});

test.each([
  {
    flags: '--persistence --storage-size 30Gi --storage-class fast',
    warns:
      /--storage-class and --storage-size are .* use --persistence-class and --persistence-size/,
  },
  { flags: '--backend raft --persistence', warns: /--persistence is .* use --storage-size/ },
  { flags: '--max-replicas 7', warns: /--backend redis or nats, and --autoscaling hpa or keda/ },
  {
    flags: '--set auth.existingSecret=key',
    warns: /--set auth.existingSecret .*--require-api-key/,
  },
  { flags: '--set ingress.hosts={a.test,b.test}', warns: /--set ingress.hosts is for an Ingress/ },
  {
    flags: '--preset redis --autoscaling hpa --set keda.maxReplicaCount=7',
    warns: /keda.maxReplicaCount is for KEDA/,
  },
  { flags: '--preset redis --preset keda --replicas 3', warns: /--replicas .* use --min-replicas/ },
  { flags: '--replicas 3 --set replicaCount=1', warns: /--set replicaCount overrides --replicas/ },
  { flags: 'XERV_DEPLOY_REDIS_URL=redis://:hunter22@redis', warns: /XERV_DEPLOY_REDIS_URL/ },
])('$flags gets one line, without a password', async ({ flags, warns }) => {
  const warnings = await warningsFor(flags);
  expect(warnings).toEqual([expect.stringMatching(warns)]);
  expect(warnings.join()).not.toContain('hunter22');
});

test.each([
  '--no-redis-bundled --no-persistence --api-clients= --istio-mtls inherit --autoscaling none',
  '--set dispatch.redis.bundled.enabled=false --set storage.class= --set storage.size=null',
  '--preset production-raft --backend memory --replicas 1',
  '-f unused.yaml',
  '--preset redis --autoscaling hpa --replicas 3 --set autoscaling.maxReplicas=9',
  '--ingress-host a.test --ingress-class traefik --api-key-secret mine',
  '--cpu 200m:1 --set resources.limits.cpu=2',
  '--set dispatch.backend=raft --set replicaCount=3',
  '--set dispatch.backend=redis --set dispatch.redis.url=redis://redis:6379',
  '--set dispatch.backend=nats --set dispatch.nats.url=nats://nats:4222',
])('%s gets no warning', async (flags) => {
  expect(await warningsFor(flags)).toEqual([]);
});

test('a check’s warning is not repeated', async () => {
  const { run } = await openLab();
  const flags = '--backend redis --redis-bundled --replicas 3 --persistence';
  const { text } = await run(`check ${flags}`);
  expect(text).toContain('XV-303');
  expect(warningsIn(text)).toEqual([]);
  expect(await warningsFor(flags)).toHaveLength(1);
});

test('a value without effect is stored, and nothing calls it a change', async () => {
  const { run } = await openLab(withVolume);
  const { text } = await run('upgrade --set storage.size=30Gi --yes');
  expect(text).toContain(
    "--set storage.size is for Raft's volumes. For this one, use --persistence-size.",
  );
  expect(text).toMatch(/storage.size: .*30Gi.* \(no effect\)/);
  expect(text).toContain('The values are stored, and XERV runs as before.');

  const later = await run('upgrade --log-level warn --yes');
  expect(later.text).not.toMatch(/no effect|as before/i);
});

test('the review marks a file’s value without effect, but does not warn', async () => {
  const { run, directory } = await openLab(withVolume);
  const file = join(directory, 'unused.yaml');
  await writeFile(file, 'storage: {size: 30Gi}');
  const { text } = await run(`upgrade -f ${file} --dry-run`);
  expect(text).toContain('(no effect)');
  expect(warningsIn(text)).toEqual([]);
});

test('the wizard’s review warns of a flag without effect', async () => {
  const { wizard } = await openLab();
  const { last } = await wizard([], '--context lab --preset evaluation --api-clients shop');
  expect(warningsIn(last?.text ?? '')).toEqual([forPolicy]);
});

test('the wizard applies a flag that only a later flag makes count', { tags: 'slow' }, async () => {
  const { wizard } = await openLab();
  const flags = '--preset redis --preset keda --redis-bundled --autoscaling none --replicas 3';
  const { last } = await wizard(['tab'], `--context lab ${flags}`);
  expect(last?.text).toMatch(/Replicas +3/);
});

test('--set changes one field in a list of the running release', { tags: 'slow' }, async () => {
  const sidecar = (index: number) =>
    `--set extraContainers[${index}].name=side-${index},extraContainers[${index}].image=side:1`;
  const { api, run } = await openLab(`install ${sidecar(0)} ${sidecar(1)}`);
  const change = '--set extraContainers[1].image=side:2 --yes';
  for (const line of [`install ${change}`, 'upgrade --set extraContainers[2].image=side:2 --yes'])
    expect(await run(line)).toMatchObject({
      code: 2,
      writes: [],
      text: expect.stringContaining('name is missing'),
    });

  expect(await run(`upgrade ${change}`)).toMatchObject({ code: 0 });
  expect(api.all('Pod')[0]?.spec.containers.slice(2)).toMatchObject([
    { name: 'side-0', image: 'side:1' },
    { name: 'side-1', image: 'side:2' },
  ]);
});

test('the review does not mark the replicas that a new autoscaler starts with', {
  tags: 'slow',
}, async () => {
  const { run } = await openLab('install --backend redis --redis-bundled');
  const line = 'upgrade --replicas 4 --autoscaling hpa --skip-check XV-410=later --dry-run';
  const { text } = await run(line);
  expect(text).toContain('at least 4');
  expect(text).not.toMatch(/no effect/i);
  const overridden = await run(
    `${line.replace('--replicas ', '--set replicaCount=')} --min-replicas 2`,
  );
  expect(overridden.text).toContain('replicaCount: 1 → 4 (no effect)');
});
