import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../../scripts/setup.mjs';
import { openLab } from '../../support/memory/lab.ts';

test.each(['show values', 'show values xerv/xerv', 'inspect values xerv'])(
  '%s prints the commented defaults without a cluster',
  async (line) => {
    const { run, env, directory } = await openLab();
    env.KUBECONFIG = join(directory, 'missing');
    const stdout = await readFile(join(root, 'charts/xerv/values.yaml'), 'utf8');
    expect(await run(line)).toMatchObject({ code: 0, stdout, stderr: '' });
  },
);

test('prints the defaults of another chart', async () => {
  const { run, directory } = await openLab();
  await writeFile(join(directory, 'Chart.yaml'), 'apiVersion: v2\nname: xerv\nversion: 1.0.0\n');
  await writeFile(join(directory, 'values.yaml'), '# Ours.\nteam: a\n');
  for (const chart of [directory, `--chart ${directory}`])
    expect((await run(`show values ${chart}`)).stdout).toBe('# Ours.\nteam: a\n');
});

test('show schema prints the schema of the bundled chart, or of a folder', async () => {
  const { run, directory } = await openLab();
  const stdout = await readFile(join(root, 'charts/xerv/values.schema.json'), 'utf8');
  expect(await run('show schema')).toMatchObject({ code: 0, stdout, stderr: '' });

  await writeFile(join(directory, 'Chart.yaml'), 'apiVersion: v2\nname: xerv\nversion: 1.0.0\n');
  expect(await run(`show schema ${directory}`)).toMatchObject({ code: 2, stdout: '' });
  await writeFile(join(directory, 'values.schema.json'), '{}\n');
  expect((await run(`show schema ${directory}`)).stdout).toBe('{}\n');
});

test.each([
  ['show schema ./fork.tgz', /Unpack the chart/],
  ['show', /prints only/],
  ['show readme xerv/xerv', /prints only/],
  ['show values shop', /takes no argument "shop"/],
  ['show values ./missing', /missing/],
  ['show values xerv/xerv --version 0.0.1', /^(?!.*For XERV).*show values xerv\/xerv\n/s],
  ['pull xerv/xerv', /show values/],
])('refuses %s', async (line, message) => {
  const { run } = await openLab();
  expect(await run(line)).toMatchObject({
    code: 2,
    stdout: '',
    stderr: expect.stringMatching(message),
  });
});
