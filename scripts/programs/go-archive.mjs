import { createHash } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runOrThrow } from '../run.mjs';

const VERSION = '1.26.7';

/**
 * Go's official archives with their SHA-256, by Node's names for the system and the processor.
 * docker-library/golang lists the checksums in its versions.json.
 * @type {Readonly<Record<string, {file: string, sha256: string}>>}
 */
const ARCHIVES = {
  'linux-x64': {
    file: 'linux-amd64.tar.gz',
    sha256: 'ffb5f8de10c62550dfddab66b36b57030721e0a44a3218e9e1181d7b59f121ca',
  },
  'linux-arm64': {
    file: 'linux-arm64.tar.gz',
    sha256: '5a4ec883379d51ee9ce1040d5e87f8d35e20387574dd8c947feb01eabc3c1b37',
  },
  'darwin-x64': {
    file: 'darwin-amd64.tar.gz',
    sha256: '92e8b34bff3c89ab16404c595669ac8cb004cc2f676dcbd1f5b87a6b8def3b47',
  },
  'darwin-arm64': {
    file: 'darwin-arm64.tar.gz',
    sha256: '020a1e8224811be75163e920bc77e0926a1390a6aeea19bdcf23f74b9d749f6d',
  },
  'win32-x64': {
    file: 'windows-amd64.zip',
    sha256: 'f4f534a486e4bc3387fa18f08208f2f854b7aaea8a08f2a2d829a914a05abb11',
  },
  'win32-arm64': {
    file: 'windows-arm64.zip',
    sha256: '6f1b08de9e2dd94f69c52e524ab6834737275253291e8fd7f1c12ed4eceeda89',
  },
};

/** The tar of Windows reads a zip file, but Git's tar, which may come first on the PATH, does not. */
const TAR =
  process.platform === 'win32' ? join(process.env.SystemRoot ?? '', 'System32/tar.exe') : 'tar';

/**
 * @typedef {object} Progress
 * @property {(line: string) => void} log receives the start and the end
 * @property {(text: string) => void} [showProgress] draws the text in place of the last one; where
 *   it is missing, log gets a line now and then
 */

/**
 * Downloads Go's archive for this machine, verifies it, and unpacks it as `go/`.
 * @param {string} folder
 * @param {Progress & {stallSeconds?: number}} options
 * @throws an error whose message is the reason
 */
export async function downloadGo(folder, options) {
  const system = `${process.platform}-${process.arch}`;
  const pin = ARCHIVES[system];
  if (!pin) throw new Error(`no archive is pinned for ${system}`);
  const url = process.env.XERV_DEPLOY_GO_URL || `https://dl.google.com/go/go${VERSION}.${pin.file}`;
  const expected = process.env.XERV_DEPLOY_GO_SHA256 || pin.sha256;
  const { host, username, password } = new URL(url);
  // fetch refuses such an address, too, but prints it.
  if (username || password) throw new Error('XERV_DEPLOY_GO_URL cannot hold a login');
  options.log(`Downloading Go from ${host} (about 70 MB, once)`);
  const content = await download(url, options);
  const found = createHash('sha256').update(content).digest('hex');
  if (found !== expected) throw new Error(`the archive has the SHA-256 ${found}, not ${expected}`);
  await writeFile(join(folder, pin.file), content);
  await runOrThrow(TAR, ['-xf', pin.file], { cwd: folder });
  await rm(join(folder, pin.file));
}

/**
 * @param {string} url
 * @param {Parameters<typeof downloadGo>[1]} options
 * @returns {Promise<Buffer>}
 */
async function download(url, { log, showProgress, stallSeconds = 30 }) {
  const stalled = new AbortController();
  const giveUp = () => stalled.abort(new Error(`no data came for ${stallSeconds} s`));
  const timer = setTimeout(giveUp, stallSeconds * 1000);
  const chunks = [];
  try {
    const { ok, status, headers, body } = await fetch(url, { signal: stalled.signal });
    if (!ok || !body) throw new Error(`the server answered with status ${status}`);
    const total = Math.round(Number(headers.get('content-length')) / 1e6);
    const step = showProgress ? 1 : 20;
    let megabytes = 0;
    let shown = 0;
    for await (const chunk of body) {
      timer.refresh();
      chunks.push(chunk);
      megabytes += chunk.length / 1e6;
      if (megabytes < shown + step) continue;
      shown = Math.floor(megabytes);
      (showProgress ?? log)(`Downloading Go: ${shown}${total ? ` of ${total}` : ''} MB`);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    // fetch itself says only "fetch failed" or "terminated".
    const { cause } = /** @type {{cause?: NodeJS.ErrnoException}} */ (error);
    if (!cause) throw error;
    const how = chunks.length > 0 ? 'broke off' : 'failed';
    throw new Error(`the connection ${how} (${cause.message || cause.code})`);
  } finally {
    clearTimeout(timer);
  }
}
