// `npm run test:mutations [-- ARGS]`: plants faults with Stryker, and counts those that the tests find.
// It works on a copy, because Stryker edits the sources in place. ARGS go to `stryker run`.
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run, runOrThrow } from './run.mjs';
import { root, say, setUp } from './setup.mjs';

/** They are not dependencies, because nothing else uses them. */
const packages = ['@stryker-mutator/core@10.1.1', '@stryker-mutator/vitest-runner@10.1.1'];

await setUp({ forTests: true });
await using copy = await mkdtempDisposable(join(tmpdir(), 'xerv-mutations-'));
// Ctrl+C ends Stryker, and this script then removes the copy.
process.on('SIGINT', () => {});
say(`Installing Stryker in a copy of the project: ${copy.path}`);
const filter = (/** @type {string} */ path) => path !== join(root, '.git');
await cp(root, copy.path, { recursive: true, verbatimSymlinks: true, filter });
await runOrThrow('npm', ['install', '--no-save', '--ignore-scripts', ...packages], {
  cwd: copy.path,
});
const stryker = ['node_modules/@stryker-mutator/core/bin/stryker.js', 'run'];
const args = [...stryker, 'test/mutations/stryker.json', ...process.argv.slice(2)];
process.exitCode = (await run(process.execPath, args, { cwd: copy.path })).code;
if (process.exitCode === 0) {
  await cp(join(copy.path, 'reports'), join(root, 'reports'), { recursive: true });
  say('Read the survivors in reports/mutation/mutation.html');
}
