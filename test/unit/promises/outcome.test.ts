import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { afterWrites } from '../../../src/base/exit-codes.ts';
import type { MemoryApi } from '../../support/memory/api.ts';
import { openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { postPipeline, upgradeAsColleague } from '../../support/memory/others.ts';
import { statusOfPod } from '../../support/memory/workloads.ts';

const slow = { tags: 'slow' };

const upgrade = 'upgrade --log-level warn';

interface Meanwhile {
  readonly what: string;
  readonly act: (api: MemoryApi) => unknown;
}
const upgrades: Meanwhile = { what: 'upgrades', act: upgradeAsColleague };
const deletesService: Meanwhile = {
  what: 'deletes the Service',
  act: (api) => api.remove('Service', 'xerv'),
};

test('the review names the objects that change and the pods that stop', async () => {
  const { text } = await (await openLab(raft)).run(`${upgrade} --dry-run`);
  expect(text).toMatch(/Changes +StatefulSet\/xerv\n +Pods +3 pods restart/);
  expect(text).toContain('may stop xerv-0, xerv-1, xerv-2');
});

test.each<Meanwhile>([
  upgrades,
  deletesService,
  { what: 'scales', act: (api) => api.patch('StatefulSet', 'xerv', { spec: { replicas: 5 } }) },
  { what: 'posts a pipeline', act: postPipeline },
])('nothing starts if someone $what during the review', async ({ act }) => {
  const { api, wizard } = await openLab(raft);
  const keys = ['enter', 'y', 'esc', 'esc'];
  const result = await wizard(({ verb }) => {
    if (verb) act(api);
    return keys.shift();
  }, `${upgrade} --context lab`);
  expect(result).toMatchObject({ code: 3, writes: [] });
});

test.each([upgrades, deletesService])(
  'it is not a success if someone $what after helm',
  async ({ act }) => {
    const { api, run } = await openLab(raft);
    api.before(/^helm/, () => api.before(/^GET pods/, () => act(api)));
    expect(await run(`${upgrade} --yes`)).toMatchObject({ code: 4 });
  },
);

test.each([
  { line: 'install', code: 0, status: 0 },
  { line: `install ${unpullable}`, code: 4, status: 1 },
])('status agrees with $line, and so does a second run', slow, async ({ line, code, status }) => {
  const { run } = await openLab();
  expect(await run(`${line} --yes`)).toMatchObject({ code });
  expect(await run('status')).toMatchObject({ code: status });
  const again = await run(`${line} --yes`);
  expect(again.code === 0).toBe(code === 0);
  expect(again.writes).not.toContain('helm upgrade xerv');
});

test.each([
  { flags: '--no-require-api-key', code: 3 },
  { flags: '', code: 4 },
])('if helm refuses an install with $flags, the exit code is $code', async ({ flags, code }) => {
  const { api, run } = await openLab();
  api.refuse(/^helm/);
  const result = await run(`install ${flags} --yes`);
  expect([result.code, result.writes.length > 0]).toEqual([code, code === 4]);
});

test('after a write, no exit code says that nothing changed', () => {
  expect(([0, 1, 2, 3, 130] as const).map(afterWrites)).toEqual([0, 4, 4, 4, 130]);
});

test('an edit of the values file stays, or the review names its copy', async () => {
  const { run, directory } = await openLab();
  const file = join(directory, 'xerv-values.yaml');
  await writeFile(file, 'replicaCount: 7\n');
  expect((await run(`${raft} --yes`)).text).toContain('xerv-values.yaml.1');
  expect(await readFile(`${file}.1`, 'utf8')).toContain('replicaCount: 7');

  const edit = '# Ask Ana first.\npodAnnotations: {team: a}\n';
  await appendFile(file, edit);
  for (const line of [upgrade, 'rollback']) {
    expect(await run(`${line} --yes`)).toMatchObject({ code: 0 });
    expect(await readFile(file, 'utf8')).toContain(edit);
  }
});

test.each([upgrade, 'restart'])('%s warns if Raft would lose its majority', async (line) => {
  const { api, run } = await openLab(raft);
  expect((await run(`${line} --dry-run`)).text).not.toContain('majority');
  api.patch('Pod', 'xerv-0', { status: { conditions: [] } });
  expect((await run(`${line} --dry-run`)).text).toContain('majority');
});

test('the loss of Raft’s majority opens the plan', slow, async () => {
  const { api, run } = await openLab(raft);
  api.patch('Pod', 'xerv-0', { status: { conditions: [] } });
  expect((await run('plan --reuse-values --log-level warn')).stdout).toMatch(/majority.*\nPlan: /s);
});

test.each([
  { flags: '--yes', code: 4, deletions: 1 },
  { flags: '--yes --rollback-on-failure', code: 4, deletions: 1 },
  { flags: '--dry-run', code: 0, deletions: 0 },
  { flags: '', code: 2, deletions: 0 },
])(
  'a repeated install pulls again only with consent: $flags',
  slow,
  async ({ flags, code, deletions }) => {
    const { run } = await openLab(`install ${unpullable}`);
    const again = await run(`install ${unpullable} ${flags}`);
    expect(again.code).toBe(code);
    expect(again.text).toContain('to pull the image again');
    expect(again.text).not.toContain('may have moved');
    expect(again.writes.filter((write) => write.startsWith('DELETE pods/'))).toHaveLength(
      deletions,
    );
  },
);

test('a repeated command leaves the pods of a revision that ran alone', async () => {
  const { api, run } = await openLab('install');
  const status = statusOfPod({ containers: [{ name: 'xerv', image: 'unpullable' }] });
  for (const name of api.names('Pod')) api.patch('Pod', name, { status });
  expect((await run('install --dry-run')).text).toContain('Nothing would change');
});

test('a repeated pull promises no rollback', slow, async () => {
  const { run } = await openLab('install', `upgrade ${unpullable}`);
  const { code, text } = await run(`upgrade ${unpullable} --rollback-on-failure --yes`);
  expect(code).toBe(4);
  expect(text).toContain('to pull the image again');
  expect(text).toMatch(/On failure +the release stays as it is.*No automatic rollback/s);
});

test.each([
  { before: 1, after: 5, step: 'add raft members: 1 → 3 → 4 → 5' },
  { before: 5, after: 1, step: 'remove raft members: 5 → 4 → 3 → 1' },
])('the plan shows the real sizes: $step', slow, async ({ before, after, step }) => {
  const { run } = await openLab(`install --backend raft --replicas ${before}`);
  const { text } = await run(`plan --reuse-values --replicas ${after}`);
  expect(text).toContain(step);
  expect(text).toContain('except to or from fewer than three');
});
