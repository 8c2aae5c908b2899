import { expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';

const clusterWide = /^GET (?:nodes|storageclasses|\w+webhookconfigurations)/;
const oneLine = /\d+ checks are unknown, because you lack permissions\./g;

async function runRefused(line: string, status = 403) {
  const { api, run } = await openLab();
  api.refuse(clusterWide, status);
  return run(`${line} --backend raft --replicas 3`);
}

test.each(['check', 'install --dry-run'])(
  '%s has one line for the checks that lack a permission',
  async (line) => {
    const { text } = await runRefused(line);
    expect(text.match(oneLine), text).toHaveLength(1);
    expect(text).not.toContain('Could not check');
  },
);

test('check --verbose and JSON keep each result, as unknown', async () => {
  expect((await runRefused('check --verbose')).text).toMatch(/XV-301 Unknown: .* permission/);
  const { findings } = JSON.parse((await runRefused('check -o json')).stdout);
  expect(findings).toContainEqual(expect.objectContaining({ check: 'XV-301', status: 'unknown' }));
});

test('JUnit counts them as skipped', async () => {
  const { stdout } = await runRefused('check -o junit');
  expect(stdout).toMatch(/<testsuites .* errors="0"/);
  expect(stdout).toMatch(/<skipped message="Could not check the StorageClasses/);
});

test('a read that fails for another reason keeps its line, and is an error in JUnit', async () => {
  expect((await runRefused('check', 400)).text).toContain('Could not check the StorageClasses');
  expect((await runRefused('check -o junit', 400)).stdout).toContain('<error message');
});

test.each([
  [403, 'skipped'],
  [400, 'error'],
])('routes that answer %i count as %s in JUnit', async (status, element) => {
  const { api, run } = await openLab('install --no-require-api-key');
  api.refuse(/^GET ingresses$/, status);
  expect((await run('check -o junit')).stdout).toContain(`<${element} message="Could not list`);
});
