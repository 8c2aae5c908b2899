// @module-tag slow
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { expectMode } from '../../support/file-mode.ts';
import { openLab } from '../../support/memory/lab.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const password = 'first-password';

test('a plan file is private, holds no password, and keeps the file that it replaces', async () => {
  const { run, directory } = await openLab();
  const path = join(directory, 'plan.json');
  writeFileSync(path, 'old');
  const url = `XERV_DEPLOY_REDIS_URL=redis://:${password}@redis.example.com:6379`;
  const { writes } = await run(`plan --backend redis --replicas 1 ${url} --out plan.json`);
  expect(writes).toEqual([]);
  expectMode(path, 0o600);
  expectNoSecret(readFileSync(path, 'utf8'), password);
  expect(readFileSync(`${path}.1`, 'utf8')).toBe('old');
});

test.each([
  { old: 'a plan', edit: (plan: string) => plan, copies: [] },
  {
    old: 'a plan of another version',
    edit: (plan: string) => plan.replace('"version": 1', '"version": 2'),
    copies: [],
  },
  {
    old: 'other JSON',
    edit: () => '{"format": "mine", "version": 1}',
    copies: ['xerv-private/plan.json.1'],
  },
])('a plan that replaces $old leaves the copies $copies', async ({ edit, copies }) => {
  const { run, directory } = await openLab();
  const path = join(directory, 'plan.json');
  await run('plan --out plan.json');
  writeFileSync(path, edit(readFileSync(path, 'utf8')));

  await run('plan --set podLabels.team=billing --out plan.json');

  expect(readFileSync(path, 'utf8')).toContain('billing');
  const numbered = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.\d+$/.test(name),
  );
  expect(numbered).toEqual(copies.map((copy) => join(copy)));
});

test.each([
  { when: 'it goes to standard output', flags: '--out -', says: '"binding"', code: 0 },
  { when: 'its folder is missing', flags: '--out no/plan.json', says: 'Cannot write', code: 1 },
  {
    when: 'the values hold a password',
    flags: `--set extraEnv[0].name=DB_PASSWORD,extraEnv[0].value=${password} --out plan.json`,
    says: 'the values may hold a password',
    code: 2,
  },
])('a plan leaves no file if $when', async ({ flags, says, code }) => {
  const { run, directory } = await openLab();
  const result = await run(`plan ${flags}`);
  expect(result).toMatchObject({ code, text: expect.stringContaining(says) });
  expect(result.text).not.toContain('Plan saved');
  expect(readdirSync(directory)).toEqual(['home']);
});
