// `npm run lint:workflows`: checks .github/workflows with actionlint, which comes from conda-forge.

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

const folder = await ensureFolder(join(cacheDirectory(), 'actionlint'), ACTIONLINT, install, {
  works: (folder) => canStart(join(folder, executable('actionlint'))),
});
process.exitCode = (await run(join(folder, 'actionlint'), [], { cwd: root })).code;
