import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { MemoryApi } from '../../support/memory/api.ts';
import { loseRecord, recordsOf } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';
import { pipeline } from '../../support/pipeline.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const url = (password: string) =>
  `XERV_DEPLOY_REDIS_URL=redis://:${password}@redis.example.com:6379`;
const redis = `install --backend redis --replicas 1 ${url('first-password')}`;
const urlSecrets = (api: MemoryApi) => api.names('Secret').filter((name) => name.includes('redis'));
const ours = {
  'app.kubernetes.io/managed-by': 'create-xerv-deploy',
  'app.kubernetes.io/instance': 'xerv',
};
const reserved = { 'create-xerv-deploy/reserved-by-0000': '1' };
const upgrade = 'upgrade --log-level warn --yes';

function addSecret(api: MemoryApi, labels: object = ours, annotations = {}) {
  api.put({ kind: 'Secret', metadata: { name: 'spare', labels, annotations } });
}

describe.each([upgrade, 'uninstall --yes'])('%s', (line) => {
  test.each([
    { whose: 'our unused Secret', labels: ours, stays: false },
    {
      whose: 'another release’s Secret',
      labels: { ...ours, 'app.kubernetes.io/instance': 'two' },
      stays: true,
    },
    { whose: 'the user’s Secret', labels: { 'app.kubernetes.io/instance': 'xerv' }, stays: true },
  ])('keeps $whose: $stays', async ({ labels, stays }) => {
    const { api, run } = await openLab('install');
    addSecret(api, labels);
    const { code, text } = await run(line);
    expect([code, api.names('Secret').includes('spare')]).toEqual([0, stays]);
    expect(text.includes('removed Secret spare')).toBe(!stays);
  });

  test.each([/^helm/, /^DELETE secrets\/spare/])(
    'keeps a Secret that is reserved before %s',
    async (moment) => {
      const { api, run } = await openLab('install');
      addSecret(api);
      api.before(moment, () => addSecret(api, ours, reserved));
      expect((await run(line)).text).toMatch(/Another command .* Secret spare/);
      expect(api.names('Secret')).toContain('spare');
    },
  );

  test.each([/^GET secrets\/spare/, /^GET secrets$/, /^DELETE secrets\/spare/])(
    'keeps and names a Secret if %s fails',
    async (refused) => {
      const { api, run } = await openLab('install');
      addSecret(api);
      api.before(/^helm/, () => api.refuse(refused));
      expect((await run(line)).text).toMatch(/could not be removed: .*spare/);
      expect(api.names('Secret')).toContain('spare');
    },
  );
});

test.each([
  { flags: '' },
  { flags: '--history-max 1' },
  { flags: '', refused: /^GET secrets\/.*v1$/ },
])(
  'the Secret of a stored revision stays with $flags and $refused',
  { tags: 'slow' },
  async ({ flags, refused }) => {
    const { api, run } = await openLab(redis, `upgrade ${url('second-password')}`);
    if (refused) api.refuse(refused);
    const { code, text } = await run(`${upgrade} ${flags}`);
    expect([code, urlSecrets(api).length]).toEqual([0, 2]);
    expect(text).not.toMatch(/✓ (delete|removed) Secret/);
  },
);

test.each([
  { before: [], line: redis },
  { before: [redis], line: upgrade },
])('$line reserves its Secret while helm runs, and no longer', async ({ before, line }) => {
  const { api, run } = await openLab(...before);
  const reservations = () =>
    Object.keys(api.find('Secret', urlSecrets(api)[0] ?? '')?.metadata.annotations);
  const duringHelm: string[] = [];
  api.before(/^helm/, () => duringHelm.push(...reservations()));
  await run(`${line} --yes`);
  expect([duringHelm.length, reservations()]).toEqual([1, []]);
});

test.each<{ when: string; line?: string; arrange?: (api: MemoryApi) => unknown; secrets: number }>([
  { when: 'the URL is the same', secrets: 1 },
  { when: 'only the record is lost', arrange: loseRecord, secrets: 1 },
  { when: 'the password differs', line: `upgrade ${url('other-password')}`, secrets: 2 },
  {
    when: 'the Secret is another release’s',
    arrange: (api) =>
      api.patch('Secret', urlSecrets(api)[0] ?? '', {
        metadata: { labels: { 'app.kubernetes.io/instance': 'two' } },
      }),
    secrets: 2,
  },
])(
  'the URL has $secrets Secrets if $when',
  { tags: 'slow' },
  async ({ line = redis, arrange, secrets }) => {
    const { api, run } = await openLab(redis);
    arrange?.(api);
    expect(await run(`${line} --yes`)).toMatchObject({ code: 0 });
    expect(urlSecrets(api)).toHaveLength(secrets);
  },
);

test('a password and the API key reach only their Secrets', async () => {
  const { api, run, directory } = await openLab();
  const { text } = await run(`${redis} --require-api-key --yes -o json`);
  const [secret, key] = [urlSecrets(api)[0] ?? '', 'xerv-api-key'].map((name) =>
    api.find('Secret', name),
  );
  expect([atob(secret?.data.url), secret?.immutable]).toEqual([
    expect.stringContaining('first-password'),
    true,
  ]);
  expect([Object.keys(key?.data).length, key?.immutable]).toEqual([1, false]);
  const everywhere = [
    text,
    await readFile(join(directory, 'xerv-values.yaml'), 'utf8'),
    atob(atob(recordsOf(api)[0]?.data.release)),
    (await run(`plan --reuse-values ${url('other-password')} --out plan.json`)).text,
    await readFile(join(directory, 'plan.json'), 'utf8'),
    (await run(`upgrade ${url('other-password')} --image registry.example/unpullable:1 --yes`))
      .text,
  ];
  expectNoSecret(
    everywhere.join('\n'),
    'first-password',
    'other-password',
    ...Object.values<string>(key?.data).map(atob),
  );
});

test('no rollback brings a replaced API key back', async () => {
  const { api, run } = await openLab('install --require-api-key');
  const key = () => api.find('Secret', 'xerv-api-key')?.data;
  const first = key();
  await run(`${upgrade} --new-api-key`);
  const second = key();
  expect(await run('rollback --yes')).toMatchObject({ code: 0 });
  expect(second).not.toEqual(first);
  expect(key()).toEqual(second);
});

test('each Secret holds only its own keys, and the same content makes no new one', async () => {
  const { api, run, directory } = await openLab();
  await writeFile(join(directory, 'hello.yaml'), pipeline);
  const line =
    'XERV_DEPLOY_REDIS_URL=redis://:hunter22@redis.example.com install --backend redis --require-api-key --pipeline hello.yaml --yes';
  expect((await run(line)).code).toBe(0);
  const keysOf = (part: string) =>
    Object.keys(api.all('Secret').find(({ metadata }) => metadata.name.includes(part))?.data);
  expect(['api-key', 'pipeline'].map((part) => keysOf(part).length)).toEqual([1, 1]);
  expect(keysOf('redis')).toEqual(expect.arrayContaining(['url', 'password']));
  expect((await run(line)).writes).toEqual([]);
});
