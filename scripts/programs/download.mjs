import { createHash } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { run } from '../run.mjs';
import { request } from './request.mjs';

/**
 * The tar of Windows and of macOS reads a zip file. GNU's does not, and may come first on the PATH.
 * @type {Readonly<Record<string, string>>}
 */
const SYSTEM_TARS = {
  win32: join(process.env.SystemRoot ?? '', 'System32/tar.exe'),
  darwin: '/usr/bin/tar',
};
const TAR = SYSTEM_TARS[process.platform] ?? 'tar';

/**
 * @typedef {object} Progress
 * @property {(line: string) => void} log receives the start and the end
 * @property {(text: string) => void} [showProgress] draws the text in place of the last one; where
 *   it is missing, log gets a line now and then
 */

/**
 * @typedef {object} Archive
 * @property {string} title shown to the user
 * @property {string} variable with _URL it replaces the address, with _SHA256 or _SHA512 the checksum
 * @property {string} url
 * @property {number | undefined} [megabytes] an estimate to announce
 * @property {256 | 512} sha
 * @property {string} checksum
 * @property {readonly string[]} paths the files or folders to unpack
 */

/** @typedef {Progress & import('./request.mjs').Patience} Options */

/**
 * Downloads an archive, verifies it, and unpacks it into a folder.
 * @param {Archive} archive
 * @param {string} folder
 * @param {Options} options
 * @throws an error whose message is the reason
 */
export async function downloadArchive(archive, folder, options) {
  const { title, variable, megabytes, sha, paths } = archive;
  const url = addressOf(archive);
  const expected = process.env[`${variable}_SHA${sha}`] || archive.checksum;
  const size = megabytes ? ` (about ${megabytes} MB)` : '';
  options.log(`Downloading ${title} from ${url.host}${size}, once`);
  const file = 'archive';
  const found = await request(url, options, async (parts) => {
    const hash = createHash(`sha${sha}`);
    const report = progressOf(title, options);
    async function* content() {
      for await (const part of parts) {
        hash.update(part.chunk);
        report(part);
        yield part.chunk;
      }
    }
    await writeFile(join(folder, file), content());
    return hash.digest('hex');
  });
  if (found !== expected)
    throw new Error(`the archive has the SHA-${sha} ${found}, not ${expected}`);
  // As root, tar would give the files to the archive's owner, which a container may forbid.
  const args = ['--no-same-owner', '-xf', file, ...paths];
  const { code, stderr } = await run(TAR, args, { cwd: folder, capture: true });
  if (code !== 0)
    throw new Error(`tar cannot unpack the archive (${stderr.trim().split('\n')[0]})`);
  await rm(join(folder, file));
}

/** @param {Archive} archive */
function addressOf({ variable, url: official }) {
  const address = process.env[`${variable}_URL`] || official;
  const url = /^https?:/.test(address) && URL.canParse(address) && new URL(address);
  // fetch refuses a login, too, but prints it.
  if (!url || url.username || url.password)
    throw new Error(`${variable}_URL must be an http or https address without a login`);
  return url;
}

/**
 * @param {string} title
 * @param {Progress} progress
 * @returns {(part: import('./request.mjs').Part) => void}
 */
function progressOf(title, { log, showProgress }) {
  const step = showProgress ? 1 : 50;
  let megabytes = 0;
  let shown = 0;
  return ({ chunk, total }) => {
    megabytes += chunk.length / 1e6;
    if (megabytes < shown + step) return;
    shown = Math.floor(megabytes);
    const ofTotal = total ? ` of ${Math.round(total / 1e6)}` : '';
    (showProgress ?? log)(`Downloading ${title}: ${shown}${ofTotal} MB`);
  };
}
