// @module-tag slow
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { foldersWith } from '../../support/folders.ts';
import { runProgram } from '../../support/run.ts';

/** Runs the built program, and returns the paths of the modules in the files that it has loaded. */
async function loadedBy(line: string, input = ''): Promise<string[]> {
  const { workingDirectory: folder } = await foldersWith();
  const env = { NODE_V8_COVERAGE: folder };
  expect(await runProgram(line.split(' '), { env, input })).toMatchObject({ code: 0 });
  const [report = ''] = (await readdir(folder)).filter((name) => name.startsWith('coverage-'));
  const scripts: { url: string }[] = JSON.parse(
    await readFile(join(folder, report), 'utf8'),
  ).result;
  const texts = await Promise.all(
    scripts
      .filter(({ url }) => url.startsWith('file:'))
      .map(({ url }) => readFile(new URL(url), 'utf8')),
  );
  // esbuild puts a comment with its path above each module.
  return texts.join('\n').match(/(?<=^\/\/ )(?:src|node_modules)\/\S+$/gm) ?? [];
}

const ofWizard = /^(src\/(wizard|ui)|node_modules\/(ink|react))\//;
const ofCommands = /^src\/(checks|facts|release|apply|plan|review|commands)\//;
const ofEveryStart = ['create-context', 'hide-content', 'open-debug-log', 'report-failure'].map(
  (name) => `src/commands/${name}.ts`,
);
const ofCompletion = ['src/commands/completion.ts', 'src/plan/input/preset-files.ts'];

test.each([
  { line: '--version', needs: [] },
  { line: '--help', needs: [] },
  { line: 'install --help', needs: [] },
  { line: 'completion bash', needs: ofCompletion },
  { line: 'completion candidates', needs: ofCompletion },
])('$line loads no other command and no wizard', async ({ line, needs }) => {
  const loaded = await loadedBy(line, 'create-xerv-deploy install --preset ');
  const heavy = loaded.filter((path) => ofCommands.test(path) || ofWizard.test(path));
  expect(new Set(heavy)).toEqual(new Set([...ofEveryStart, ...needs]));
});

test('--help loads no YAML parser', async () => {
  const loaded = await loadedBy('--help');
  expect(loaded.filter((path) => path.startsWith('node_modules/yaml/'))).toEqual([]);
});

test('a command loads no wizard', async () => {
  const loaded = await loadedBy('presets');
  expect(loaded).toContain('src/commands/presets.ts');
  expect(loaded.filter((path) => ofWizard.test(path))).toEqual([]);
});
