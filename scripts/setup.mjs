import { createHash } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isBuildCurrent } from './build-inputs.mjs';
import { cacheDirectory } from './cache.mjs';
import { executable } from './programs/conda-forge.mjs';
import { ensureGo, GoFailed, MissingGo } from './programs/go.mjs';
import { ensurePrograms, ensureTestedPrograms } from './programs/programs.mjs';
import { run, runOrThrow } from './run.mjs';

/** The checkout. */
export const root = join(import.meta.dirname, '..');

const { stderr } = process;
/** Removes the last line of showProgress. */
const clearLine = stderr.isTTY ? '\r\x1b[K' : '';

/**
 * Reports the set-up's progress on standard error, so that standard output holds only data.
 * @param {string} line
 */
export function say(line) {
  stderr.write(`${clearLine}[setup] ${line}\n`);
}

/** Where downloaded and compiled programs go, and how progress is reported. */
const options = {
  cacheDirectory: cacheDirectory(),
  log: say,
  ...(stderr.isTTY && {
    showProgress: (/** @type {string} */ text) => stderr.write(`${clearLine}[setup] ${text}`),
  }),
};

/**
 * Prepares a fresh clone: npm packages, the bundle, Kubernetes, helm and kubectl. Takes less than a
 * second if nothing is missing. Ends the process where the user has to install something first.
 * @param {{forTests?: boolean}} [purpose] the tests also need Go and helm 3
 * @returns {Promise<{programs: string, helm4: string, kubectl: string}>} programs: the folder of
 *   the control plane's, for startControlPlane
 * @throws if a download or the build fails
 */
export async function setUp({ forTests = false } = {}) {
  const bundle = ensurePackages().then(ensureBuild);
  const install = async () => {
    if (!forTests) return ensurePrograms('playground', options);
    const programs = await ensureTestedPrograms(options);
    await ensureGo(options);
    await ensurePrograms('helm3', options);
    return programs;
  };
  const [programs] = await Promise.all([
    install().catch(async (error) => {
      if (!(error instanceof MissingGo || error instanceof GoFailed)) throw error;
      await bundle;
      say(error.message);
      return process.exit(1);
    }),
    bundle,
  ]);
  return {
    programs,
    helm4: join(programs, executable('helm')),
    kubectl: join(programs, executable('kubectl')),
  };
}

async function ensureBuild() {
  if (isBuildCurrent(root)) return;
  say('Building the program');
  await runOrThrow(process.execPath, [join(root, 'scripts/build.mjs')]);
}

/**
 * Installs the npm packages if the lock file or Node has changed since the last installation. npm
 * chooses optional packages by Node's version.
 * @returns {Promise<void>}
 * @throws if npm fails
 */
async function ensurePackages() {
  const marker = join(root, 'node_modules/.installed-lock');
  const lock = await readFile(join(root, 'package-lock.json'));
  const current = createHash('sha256').update(lock).update(process.versions.node).digest('hex');
  const installed = await readFile(marker, 'utf8').catch(() => '');
  if (installed === current) return;
  say('Installing the npm packages of package-lock.json');
  // Not `npm ci`: it rejects lock files that lack optional packages for other platforms. Versions
  // and integrity come from the lock file in any case.
  const args = ['install', '--no-save', '--no-audit', '--no-fund'];
  const { code, stdout, stderr } = await run('npm', args, { cwd: root, capture: true });
  if (code !== 0) throw new Error(`npm install failed (${code}):\n${stdout}${stderr}`);
  // tsc's incremental state may still say that a package is missing.
  await rm(join(root, 'node_modules/.cache/types.tsbuildinfo'), { force: true });
  await writeFile(marker, current);
}
