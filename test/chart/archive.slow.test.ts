// @module-tag slow
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { extract } from 'tar';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runOrThrow } from '../../scripts/run.mjs';
import { root } from '../../scripts/setup.mjs';
import { ensureTools } from '../../scripts/tools.mjs';
import { bundledChart } from '../../src/base/bundled-chart.ts';
import { makePrivateFolder, privateFolder } from '../../src/files/private-folder.ts';
import { testHome } from '../support/home.ts';
import { chart, helms } from '../support/render.ts';
import { runProgram } from '../support/run.ts';

const tools = await ensureTools();
const env = { ...process.env, HOME: testHome };

let directory: string;
let installed: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'archive-'));
  await runOrThrow('npm', ['pack', root, '--ignore-scripts', '--silent'], { cwd: directory });
  const [packed = ''] = await readdir(directory);
  // It has no dependencies, so no registry is contacted.
  const args = ['install', '--offline', '--no-audit', '--no-fund', '--prefix', directory];
  await runOrThrow('npm', [...args, join(directory, packed)], { cwd: directory });
  installed = join(directory, 'node_modules/create-xerv-deploy');
});
afterAll(() => rm(directory, { recursive: true }));

async function filesIn(folder: string): Promise<Record<string, string>> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile());
  const pairs = files.map(async ({ parentPath, name }) => {
    const path = join(parentPath, name);
    return [relative(folder, path), await readFile(path, 'utf8')] as const;
  });
  return Object.fromEntries(await Promise.all(pairs));
}

describe('the chart’s archive in the installed package', () => {
  test('has the files that helm would package, which leave out the private folder', async () => {
    const ours = join(directory, 'ours');
    const theirs = join(directory, 'theirs');
    await cp(chart, join(directory, 'copy'), { recursive: true });
    // The program saves passwords there for a user who works inside a fork's folder.
    await makePrivateFolder(join(directory, 'copy', privateFolder));
    await writeFile(join(directory, 'copy', privateFolder, 'plan.json'), '{}');
    const packing = ['package', join(directory, 'copy'), '--destination', theirs];
    await runOrThrow(tools.helm4, packing, { cwd: directory, env });
    const [packaged = ''] = await readdir(theirs);
    await extract({ file: join(theirs, packaged), cwd: theirs });
    await cp(bundledChart(installed), join(ours, 'xerv.tgz'));
    await extract({ file: join(ours, 'xerv.tgz'), cwd: ours });
    const [found, wanted, source] = await Promise.all(
      [join(ours, 'xerv'), join(theirs, 'xerv'), chart].map(filesIn),
    );
    expect(Object.keys(found ?? {}).sort()).toEqual(Object.keys(wanted ?? {}).sort());
    for (const [path, content] of Object.entries(found ?? {}))
      expect(content, path).toBe(source?.[path]);
  });

  test.each(helms)('is what the installed program renders (%s)', async (name) => {
    const preset = join(root, 'presets/observability.yaml');
    const program = join(installed, 'bin/create-xerv-deploy.js');
    const { code, stdout, stderr } = await runProgram(
      ['render', '--values', preset, '--no-require-api-key'],
      {
        env: { XERV_DEPLOY_HELM: tools[name] },
        program,
      },
    );
    expect(stderr).toMatch(/^The manifest uses .*\n +Namespace xerv:\n.*\n$/);
    expect(code).toBe(0);
    const args = ['template', 'xerv', chart, '--no-hooks', '--namespace=xerv', '--values', preset];
    const rendered = await runOrThrow(tools[name], args, { cwd: directory, env });
    expect(stdout.replace(/^#.*\n/gm, '')).toBe(rendered.replace(/^#.*\n/gm, ''));
  });
});
