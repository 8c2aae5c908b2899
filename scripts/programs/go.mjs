import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../run.mjs';
import { ensureFolder } from './cached-folder.mjs';
import { findCondaClient, installFromCondaForge, MICROMAMBA } from './conda-forge.mjs';

/** What our modules need. */
const NEEDED = [1, 26];
/** From this release on, Go fetches by itself the newer toolchain that a module asks for. */
const FIRST_SELF_UPDATING = [1, 21];
/** What conda-forge installs where Go is missing or too old. */
const FROM_CONDA_FORGE = '1.26.3';

/** Where Go is looked for: on the PATH, and where its own installer puts it. */
const CANDIDATES = ['go', '/usr/local/go/bin/go'];

/** The message says what to install. */
export class MissingGo extends Error {}

/**
 * @param {readonly string[]} [candidates]
 * @returns {Promise<string | undefined>} the go command, unless it is missing or too old
 */
export async function findGo(candidates = CANDIDATES) {
  for (const path of candidates) {
    // Asked outside of a module: within it, an older Go would fetch the newer one first.
    const options = { cwd: tmpdir(), capture: true };
    const { code, stdout } = await run(path, ['env', 'GOVERSION', 'GOTOOLCHAIN'], options);
    const [version = '', toolchain = ''] = stdout.trim().split(/\r?\n/);
    const needed = toolchain.startsWith('auto') ? FIRST_SELF_UPDATING : NEEDED;
    if (code === 0 && isAtLeast(version.replace(/^go/, ''), needed)) return path;
  }
  return undefined;
}

/**
 * The go command. Where it is missing or too old, conda-forge's is installed into the cache folder.
 * @param {{cacheDirectory: string, log: (line: string) => void}} options
 * @returns {Promise<string>} its path
 * @throws MissingGo without a conda client
 */
export async function ensureGo({ cacheDirectory, log }) {
  const found = await findGo();
  if (found) return found;
  const folder = await ensureFolder(join(cacheDirectory, 'go'), FROM_CONDA_FORGE, async (to) => {
    const client = await findCondaClient();
    const needed = NEEDED.join('.');
    if (!client)
      throw new MissingGo(
        `Install micromamba, the quickest way (${MICROMAMBA}), or Go ${needed} (https://go.dev/dl).`,
      );
    log(`Downloading Go ${FROM_CONDA_FORGE} from conda-forge (54 MB, once)`);
    const go = { spec: `go=${FROM_CONDA_FORGE}`, files: ['go'] };
    const { missing, reason } = await installFromCondaForge(client, [go], to);
    if (missing.length > 0)
      throw new MissingGo(`Install Go ${needed} (https://go.dev/dl). conda-forge: ${reason}`);
  });
  return join(folder, 'go/bin/go');
}

/**
 * @param {string} version
 * @param {readonly number[]} min
 */
function isAtLeast(version, min) {
  const parts = version.split('.').map((part) => Number.parseInt(part, 10) || 0);
  for (const [index, wanted] of min.entries()) {
    const part = parts[index] ?? 0;
    if (part !== wanted) return part > wanted;
  }
  return true;
}

/** Without a C compiler the result is the same. */
export const goEnvironment = () => ({ ...process.env, CGO_ENABLED: '0' });

/**
 * Runs the go command in a module.
 * @param {string} go its path
 * @param {string} directory of the module
 * @param {string[]} args
 * @param {NodeJS.ProcessEnv} [env]
 * @returns {Promise<string>} its output
 * @throws with the end of its output
 */
export async function runGo(go, directory, args, env = goEnvironment()) {
  const { code, stdout, stderr } = await run(go, args, { cwd: directory, env, capture: true });
  if (code === 0) return stdout;
  const reason = `${stderr}${stdout}`.trim().split('\n').slice(-20).join('\n');
  throw new Error(`go ${args.slice(0, 2).join(' ')} failed (${code}):\n${reason}`);
}
