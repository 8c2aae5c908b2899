import { createHash } from 'node:crypto';
import { chmod, cp, mkdir, readdir, readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { withLock } from '../../../scripts/control-plane/lock.mjs';
import { ensureFolder } from '../../../scripts/programs/cached-folder.mjs';
import { compile } from '../../../scripts/programs/compile.mjs';
import { ensureGo, runGo } from '../../../scripts/programs/go.mjs';
import { PROGRAMS } from './programs.mjs';

const SOURCE = import.meta.dirname;

/**
 * @typedef {{binary: string, files: string}} BuiltProgram files: where what comes along lies,
 *   under the paths that it has in its module
 */

/**
 * An add-on's program: compiled on first use, which takes minutes, and kept in the cache under a
 * hash of what it is made from.
 * @param {import('./programs.mjs').ProgramName} name
 * @param {{cacheDirectory: string, log: (message: string) => void}} options
 * @returns {Promise<BuiltProgram>}
 * @throws if Go is missing or the build fails
 */
export async function ensureProgram(name, { cacheDirectory, log }) {
  const source = join(SOURCE, PROGRAMS[name].build);
  const pins = ['go.mod', 'go.sum'].map((file) => readFile(join(source, file)));
  const hash = createHash('sha256')
    .update(JSON.stringify([PROGRAMS[name], process.platform, process.arch]))
    .update(
      Buffer.concat(await Promise.all(pins))
        .toString()
        .replaceAll('\r\n', '\n'),
    )
    .digest('hex')
    .slice(0, 16);
  const parent = join(cacheDirectory, 'add-ons');
  const folder = await ensureFolder(
    join(parent, name),
    hash,
    // In sequence: they share most of the compiled code, and each uses all cores.
    (to) =>
      withLock(join(parent, 'build.lock'), async () =>
        build(await ensureGo({ cacheDirectory, log }), name, to, log),
      ),
    { onWait: () => log(`Waiting for another process that is building ${name}.`) },
  );
  return { binary: join(folder, name), files: join(folder, 'files') };
}

/**
 * @param {import('../../../scripts/programs/go.mjs').Go} go
 * @param {import('./programs.mjs').ProgramName} name
 * @param {string} folder
 * @param {(message: string) => void} log
 */
async function build(go, name, folder, log) {
  const { package: main, build: at, module, files = [], isUnoptimized } = PROGRAMS[name];
  const source = join(SOURCE, at);
  await compile({
    go,
    module: source,
    packages: [main],
    output: join(folder, name),
    name,
    log,
    flags: isUnoptimized ? ['-gcflags=all=-N -l'] : [],
  });
  const directory = (await runGo(go, source, ['list', '-m', '-f={{.Dir}}', module])).trim();
  for (const path of files) await copy(join(directory, path), join(folder, 'files', path));
}

/**
 * Files in the module cache are read-only, and so are copies of them, which nobody could remove.
 * @param {string} from
 * @param {string} to
 */
async function copy(from, to) {
  await mkdir(dirname(to), { recursive: true });
  await cp(from, to, { recursive: true });
  if ((await stat(to)).isFile()) return chmod(to, 0o644);
  await chmod(to, 0o755);
  for (const entry of await readdir(to, { recursive: true, withFileTypes: true }))
    await chmod(join(entry.parentPath, entry.name), entry.isDirectory() ? 0o755 : 0o644);
}
