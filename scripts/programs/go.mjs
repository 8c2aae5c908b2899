import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../run.mjs';
import { ensureFolder } from './cached-folder.mjs';
import { canStart } from './can-start.mjs';
import { executable, findCondaClient, installFromCondaForge, MICROMAMBA } from './conda-forge.mjs';
import { downloadGo } from './go-archive.mjs';
import { certificatesForGo } from './go-certificates.mjs';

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

/** The message has the end of Go's output, and says what to check. */
export class GoFailed extends Error {
  /**
   * @param {readonly string[]} args
   * @param {number} code
   * @param {string} output
   */
  constructor([command], code, output) {
    // The address of a proxy can hold a password.
    const lines = output
      .replace(/:\/\/[^\s/]*@/g, '://***@')
      .trim()
      .split('\n');
    const advice =
      command === 'build'
        ? 'Check that enough disk space and memory are free'
        : 'Go has to download modules. Check your network, GOPROXY, HTTPS_PROXY and SSL_CERT_FILE';
    super(
      `go ${command} failed (${code}):\n${lines.slice(-20).join('\n')}\n${advice}, then try again.`,
    );
  }
}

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
 * @typedef {{path: string, env: NodeJS.ProcessEnv}} Go the go command, and the environment for it
 * @typedef {{candidates?: readonly string[]} & Parameters<typeof certificatesForGo>[0] &
 *   Parameters<typeof downloadGo>[1]} Options
 */

/**
 * The installed Go. Where it is missing or too old, another one goes into the cache folder.
 * @param {Options} options
 * @returns {Promise<Go>}
 * @throws MissingGo if that fails
 */
export async function ensureGo(options) {
  // Without a C compiler the result is the same.
  const env = { ...process.env, CGO_ENABLED: '0', ...(await certificatesForGo(options)) };
  const found = await findGo(options.candidates);
  if (found) return { path: found, env };
  const folder = await ensureFolder(
    join(options.cacheDirectory, 'go'),
    NEEDED.join('.'),
    (to) => install(to, options),
    { works, onWait: () => options.log('Waiting for another process that installs Go.') },
  );
  const cache = join(options.cacheDirectory, 'go-cache');
  return {
    path: commandIn(folder),
    env: {
      ...env,
      GOROOT: join(folder, 'go'),
      GOTOOLCHAIN: 'local',
      GOPATH: cache,
      GOMODCACHE: join(cache, 'modules'),
      GOCACHE: join(cache, 'build'),
      // Otherwise Go makes the modules' folders read-only, and `rm -r` fails.
      GOFLAGS: `${process.env.GOFLAGS ?? ''} -modcacherw`,
    },
  };
}

/** @param {string} folder */
const commandIn = (folder) => join(folder, 'go/bin', executable('go'));

/** @param {string} folder */
const works = (folder) => canStart(commandIn(folder));

/**
 * Installs conda-forge's Go where a conda client exists, and otherwise the official one.
 * @param {string} folder
 * @param {Options} options
 */
async function install(folder, options) {
  const client = await findCondaClient();
  if (client) {
    options.log(`Downloading Go ${FROM_CONDA_FORGE} from conda-forge (54 MB, once)`);
    await installFromCondaForge(
      client,
      [{ spec: `go=${FROM_CONDA_FORGE}`, files: ['go'] }],
      folder,
    );
    if (await works(folder)) return;
    await rm(join(folder, 'go'), { recursive: true, force: true });
  }
  try {
    await downloadGo(folder, options);
    if (!(await works(folder))) throw new Error('it does not start on this machine');
  } catch (error) {
    const instead = client ? '' : ` or micromamba (${MICROMAMBA})`;
    throw new MissingGo(
      `Cannot install Go: ${/** @type {Error} */ (error).message}.\n` +
        `Try again, set XERV_DEPLOY_GO_URL to a mirror of its archive, or install Go ${NEEDED.join('.')} (https://go.dev/dl)${instead} first.`,
    );
  }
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

/**
 * Runs the go command in a module.
 * @param {Go} go
 * @param {string} directory of the module
 * @param {string[]} args
 * @returns {Promise<string>} its output
 * @throws GoFailed
 */
export async function runGo({ path, env }, directory, args) {
  const { code, stdout, stderr } = await run(path, args, { cwd: directory, env, capture: true });
  if (code === 0) return stdout;
  throw new GoFailed(args, code, `${stderr}${stdout}`);
}
