// `npm run lint:workflows`: checks .github/workflows and the jobs in docs/ci.md with actionlint,
// which comes from conda-forge.

import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cacheDirectory } from './cache.mjs';
import { ensureFolder } from './programs/cached-folder.mjs';
import { canStart } from './programs/can-start.mjs';
import {
  executable,
  findCondaClient,
  installFromCondaForge,
  MICROMAMBA,
  programFiles,
} from './programs/conda-forge.mjs';
import { run } from './run.mjs';
import { root, say } from './setup.mjs';

const ACTIONLINT = '1.7.12';

/** @param {string} to */
async function install(to) {
  const client = await findCondaClient();
  if (!client)
    throw new Error(`actionlint comes from conda-forge. Install micromamba: ${MICROMAMBA}`);
  say(`Downloading actionlint ${ACTIONLINT} from conda-forge (2 MB, once)`);
  const actionlint = { spec: `actionlint=${ACTIONLINT}`, files: programFiles(['actionlint']) };
  const { missing, reason } = await installFromCondaForge(client, [actionlint], to);
  if (missing.length > 0) throw new Error(`Cannot install actionlint: ${reason}`);
}

/**
 * @param {string} actionlint
 * @param {string} name the workflow's file name, which its block begins with
 * @returns {Promise<number>} its exit code
 */
async function lintManual(actionlint, name) {
  const page = await readFile(join(root, 'docs/ci.md'), 'utf8');
  const workflow = new RegExp(`^# ${RegExp.escape(name)}$[^\`]*`, 'm').exec(page);
  if (!workflow) throw new Error(`docs/ci.md has no block that starts with "# ${name}".`);
  // With the page's name and line numbers, an error points into the page.
  const padding = page.slice(0, workflow.index).replace(/[^\n]/g, '');
  await using directory = await mkdtempDisposable(join(tmpdir(), 'xerv-workflow-'));
  await writeFile(join(directory.path, 'ci.md'), padding + workflow[0]);
  return (await run(actionlint, ['ci.md'], { cwd: directory.path })).code;
}

const folder = await ensureFolder(join(cacheDirectory(), 'actionlint'), ACTIONLINT, install, {
  works: (folder) => canStart(join(folder, executable('actionlint'))),
});
const actionlint = join(folder, 'actionlint');
const { code } = await run(actionlint, [], { cwd: root });
const jobs = ['deploy.yml', 'update-files.yml'].map((name) => lintManual(actionlint, name));
process.exitCode = Math.max(code, ...(await Promise.all(jobs)));
