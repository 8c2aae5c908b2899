// A command that would not do what it says is refused, and its printed correction works.
import { expect, test } from 'vitest';
import { type Lab, openLab } from '../../support/memory/lab.ts';

const slow = { tags: 'slow' };

const digest = `sha256:${'a'.repeat(64)}`;
const pinned = `install --image x.test/xerv:1.0.0@${digest}`;
const redis = 'install --backend redis --redis-url redis://redis.test:6379';
const scaled = '--autoscaling hpa --skip-check XV-410=later';
const autoscaled = `install --backend redis --redis-bundled ${scaled}`;

const commandsIn = (text: string): string[] =>
  [...text.matchAll(/create-xerv-deploy ((?:install|upgrade) .*)/g)].map(([, line = '']) => line);
const containerOf = ({ api }: Lab) => api.all('Pod')[0]?.spec.containers[0];

/** Expects a refusal, and runs its first correction twice, as a job would. */
async function correct(lab: Lab, line: string): Promise<string> {
  const { code, text, stderr, writes } = await lab.run(`${line} --yes`);
  expect([code, writes], text).toEqual([2, []]);
  const [corrected = ''] = commandsIn(stderr);
  for (const _ of [1, 2]) {
    const next = await lab.run(`${corrected} --yes`);
    expect(next.code, next.text).toBe(0);
    expect(next.text).not.toContain('No effect');
  }
  return corrected;
}

test('the size of Raft’s volumes does not pass for the single PVC', async () => {
  const lab = await openLab('install --persistence');
  for (const line of ['plan --reuse-values', 'upgrade --dry-run', 'upgrade --confirm=xerv:data'])
    expect((await lab.run(`${line} --storage-size 30Gi`)).code).toBe(2);

  await correct(lab, 'upgrade --storage-size 30Gi');
  expect(lab.api.all('PersistentVolumeClaim')[0]?.spec.resources.requests.storage).toBe('30Gi');
});

test.for([
  [autoscaled, '--replicas 3 --skip-check XV-410=later', '--yes --min-replicas 3'],
  [autoscaled, '--replicas 50 --max-replicas 60 --skip-check XV-410=later', '--min-replicas 50'],
  [
    'install',
    '--api-clients shop --max-replicas 4 --log-level warn',
    'upgrade --log-level warn --context',
  ],
  [
    'install',
    '--log-level warn --set monitoring.logging.level=debug',
    'upgrade --set monitoring.logging.level=debug --context',
  ],
  [
    'install --backend raft',
    '--persistence --log-level warn',
    'upgrade --log-level warn --context',
  ],
] as const)('after %s, %s becomes %s', slow, async ([install, flags, corrected]) => {
  expect(await correct(await openLab(install), `upgrade ${flags}`)).toContain(corrected);
});

test.each([
  ['XERV_DEPLOY_STORAGE_SIZE=30Gi', true],
  ['--set storage.size=30Gi', true],
  ['--memory 256Mi:2Gi --set resources.limits.memory=3Gi', false],
])('%s passes', slow, async (flags, warns) => {
  const { code, text } = await (await openLab('install --persistence')).run(
    `upgrade ${flags} --yes`,
  );
  expect([code, text.includes('No effect')], text).toEqual([0, warns]);
});

test('a new tag needs a new digest, or none', slow, async () => {
  const lab = await openLab(pinned);
  const line = 'upgrade --set image.tag=2.0.0';
  expect((await lab.run(`${line},image.digest=${digest} --dry-run`)).code).toBe(0);

  await correct(lab, line);
  expect(containerOf(lab).image).toBe('x.test/xerv:2.0.0');
});

test.each([
  ['--memory 256Mi:2Gi', '2Gi'],
  ['--set resources.limits.memory=null', undefined],
])('one amount of memory does not lower the limit of %s', slow, async (flags, limit) => {
  const lab = await openLab(`install ${flags}`);
  expect((await lab.run('upgrade --memory 768Mi:768Mi --dry-run')).code).toBe(0);

  await correct(lab, 'upgrade --memory 768Mi');
  const { requests, limits } = containerOf(lab).resources;
  expect([requests.memory, limits.memory]).toEqual(['768Mi', limit]);
});

test.each([
  [redis, 'REDIS', '', 2],
  [redis, 'REDIS', '--redis-url redis://other.test:6379', 0],
  [redis, 'REDIS', '--set dispatch.redis.existingSecret=mine --skip-check XV-202=later', 0],
  [
    `XERV_DEPLOY_REDIS_URL=redis://:hunter22@redis.test install --backend redis --replicas 1`,
    'REDIS',
    '--set dispatch.redis.existingSecret=mine --skip-check XV-202=later',
    2,
  ],
  [redis, 'NATS', '', 0],
  ['install --backend redis --redis-bundled', 'REDIS', '', 0],
])('after %s, an empty URL of %s with "%s" exits with %i', async (install, name, flags, wanted) => {
  const { run, env } = await openLab(install);
  env[`XERV_DEPLOY_${name}_URL`] = '';
  const { code, text } = await run(`upgrade ${flags} --yes`);
  expect([code, text.includes('_URL is empty')], text).toEqual([wanted, wanted === 2]);
});

test.for([
  ['install --persistence', '--storage-size 30Gi --api-clients shop'],
  ['install --memory 256Mi:2Gi', '--memory 512Mi'],
  [pinned, '--set image.tag=2.0.0'],
] as const)('after %s, the wizard’s command for %s runs', slow, async ([install, flags]) => {
  const lab = await openLab(install);
  const { last, pages } = await lab.wizard(['Review my changes', 'd'], flags);
  const shown = JSON.stringify([last, pages]);
  const [, line] =
    /create-xerv-deploy (upgrade [^"]*)/.exec(shown.split('The same without')[1] ?? '') ?? [];
  expect(line, shown).toBeDefined();
  const { code, text } = await lab.run(`${line?.replaceAll("'", '')} --dry-run`);
  expect(code, text).toBe(0);
});

test('a check’s fix names the typed flag that it overrides', slow, async () => {
  const { run } = await openLab();
  const { text } = await run('install --replicas 3 --log-level warn --yes');
  expect(text).toMatch(/--set replicaCount=1\n +leave out --replicas\n/);
  expect((await run('install --log-level warn --set replicaCount=1 --yes')).code).toBe(0);
});
