import { cp, readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { transform } from 'esbuild';
import { expect, test } from 'vitest';
import { foldersWith } from '../../support/folders.ts';
import { runProgram } from '../../support/run.ts';

const root = join(import.meta.dirname, '../../..');
const staticImport = /^(?:import|export)\b(?:[^'"();]*?\bfrom)?\s*['"]([^'"]+)['"]/gm;

/** A script's static imports, including transitive ones: `what` from `by`. */
async function loadedAtOnce(script: string, seen = new Set<string>()): Promise<string[]> {
  if (seen.has(script)) return [];
  seen.add(script);
  const text = await readFile(join(root, script), 'utf8');
  const names = [...text.matchAll(staticImport)].map(([, name = '']) => name);
  const found = await Promise.all(
    names.map(async (name) =>
      name.startsWith('.')
        ? loadedAtOnce(join(dirname(script), name), seen)
        : [`${name} by ${script}`],
    ),
  );
  return found.flat();
}

test.each(['scripts/start.mjs', 'scripts/test.mjs'])(
  '%s runs in a fresh clone: it needs no package before it has installed them',
  async (script) => {
    const loaded = await loadedAtOnce(script);
    expect(loaded.length).toBeGreaterThan(3);
    expect(loaded.filter((name) => !name.startsWith('node:'))).toEqual([]);
  },
);

test.each([
  { state: 'not built', missing: /^dist$/ },
  { state: 'built only in part', missing: /^catalogue-/ },
])('in a clone that is $state, the program says how to build it', async ({ missing }) => {
  const { workingDirectory: clone } = await foldersWith();
  const filter = (path: string) => !missing.test(basename(path));
  for (const path of ['bin', 'dist', 'package.json'])
    await cp(join(root, path), join(clone, path), { recursive: true, filter });
  expect(await runProgram([], { program: join(clone, 'bin/create-xerv-deploy.js') })).toEqual({
    code: 3,
    stdout: '',
    stderr: expect.stringMatching(/^.* not built yet.*npm ci.*\n$/),
  });
});

test('the program starts without a compile cache, which Deno lacks', async () => {
  const likeDeno = [
    "import module from 'node:module'",
    'delete module.enableCompileCache',
    'module.syncBuiltinESMExports()',
  ].join(';');
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(likeDeno)}` };
  expect(await runProgram(['--version'], { env })).toMatchObject({ code: 0, stderr: '' });
});

test.each(['bin/create-xerv-deploy.js', 'scripts/check-node.cjs'])(
  '%s has no syntax that an old Node lacks',
  async (file) => {
    const text = await readFile(join(root, file), 'utf8');
    const old = await transform(text, { target: 'node10', supported: { 'dynamic-import': true } });
    expect(old.code).toBe((await transform(text)).code);
  },
);
