import { readdir, readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { runOrThrow } from '../../../scripts/run.mjs';

const root = join(import.meta.dirname, '../../..');

/** These have commands of their own. */
const runApart = /^test\/(addons|record-release|windows)\//;

const slashed = (path: string) => path.replaceAll('\\', '/');

async function filesOf(mode: 'core' | 'slow' | 'extended'): Promise<string[]> {
  const args = ['node_modules/vitest/vitest.mjs', 'list', '--filesOnly', '--mode', mode, '--json'];
  const listed: { file: string }[] = JSON.parse(
    await runOrThrow(process.execPath, args, { cwd: root }),
  );
  return listed.map(({ file }) => slashed(relative(root, file)));
}

test('npm test, test:slow and test:extended run every test file, and split them by tag', async () => {
  const [core, slow, extended] = await Promise.all([
    filesOf('core'),
    filesOf('slow'),
    filesOf('extended'),
  ]);
  const all = (await readdir(join(root, 'test'), { recursive: true }))
    .map((file) => `test/${slashed(file)}`)
    .filter((file) => /\.test\.\w+$/.test(file) && !runApart.test(file));

  expect([...new Set([...core, ...slow])].sort()).toEqual(all.sort());
  for (const file of core.filter((one) => slow.includes(one)))
    expect(await readFile(join(root, file), 'utf8'), file).toMatch(/'journey'|'slow'/);
  // Without this line, no command would run the file's untagged tests.
  for (const file of all.filter((one) => /^test\/(unit|chart)\/.*\.slow\./.test(one)))
    expect(await readFile(join(root, file), 'utf8'), file).toMatch(/^\/\/ @module-tag\sslow$/m);
  for (const file of slow.filter((one) => !extended.includes(one)))
    expect(await readFile(join(root, file), 'utf8'), file).not.toMatch(/'extended'|-tag extended/);
  const script = await readFile(join(root, 'scripts/test.mjs'), 'utf8');
  for (const project of new Set(slow.map((file) => file.split('/')[1])))
    expect(script, 'a stage of test:slow').toContain(`'${project}'`);
  const workflow = await readFile(join(root, '.github/workflows/test.yml'), 'utf8');
  expect(workflow.match(/(?<=test:slow -- )\w+/g), 'a job for each stage').toEqual(
    script.match(/(?<=^ {2})\w+(?=: \[)/gm) ?? [],
  );
  // `npm test` needs no root and no Rust.
  expect(core.filter((file) => file.startsWith('test/nodes/'))).toEqual([]);
});
