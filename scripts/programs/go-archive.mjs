import { downloadArchive } from './download.mjs';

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

/**
 * Downloads Go's archive for this machine, verifies it, and unpacks it as `go/`.
 * @param {string} folder
 * @param {import('./download.mjs').Options} options
 * @throws an error whose message is the reason
 */
export async function downloadGo(folder, options) {
  const system = `${process.platform}-${process.arch}`;
  const pin = ARCHIVES[system];
  if (!pin) throw new Error(`no archive is pinned for ${system}`);
  const url = `https://dl.google.com/go/go${VERSION}.${pin.file}`;
  await downloadArchive(
    { title: 'Go', variable: 'XERV_DEPLOY_GO', url, sha: 256, checksum: pin.sha256, paths: ['go'] },
    folder,
    options,
  );
}
