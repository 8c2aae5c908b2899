import { mkdtempDisposable, rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { canStart } from './can-start.mjs';
import { downloadArchive } from './download.mjs';

// A new version needs new checksums below, and the same version in its go.mod.
export const KUBERNETES = '1.34.3';
export const HELM_4 = '4.2.0';
export const HELM_3 = '3.19.0';
const ETCD = '3.6.4';

/**
 * @typedef {object} Pin a maker's archive for one system. ARCH stands for the processor.
 * @property {string} title
 * @property {string} url
 * @property {string} inside the archive's folder with the programs
 * @property {readonly string[]} programs
 * @property {number} [megabytes] an estimate, for a large archive
 * @property {256 | 512} sha
 * @property {string} amd64 the checksum for this processor
 * @property {string} arm64
 */

/** @type {Readonly<Record<string, Pin>>} */
const LINUX = {
  KUBERNETES: {
    title: `Kubernetes ${KUBERNETES}`,
    url: `https://dl.k8s.io/v${KUBERNETES}/kubernetes-server-linux-ARCH.tar.gz`,
    inside: 'kubernetes/server/bin',
    programs: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubectl'],
    megabytes: 400,
    sha: 512,
    amd64:
      '6dacc62cf3def4873c680bd308fa88eb0ee857e4ca4e19723921172f7e6d4f7f774ea7742d59fa051807856896affb4fe86e55fc2612e2c3f729e5e10cde3200',
    arm64:
      '788e89509219b22e08ec436bc4ba39ccf47237b78253bdb26b1d2287c22d2edabacb8f2102d657fd259e3c7d2d2b671ba33ca60383beabd480873bcc30773d7b',
  },
  ETCD: {
    title: `etcd ${ETCD}`,
    url: `https://github.com/etcd-io/etcd/releases/download/v${ETCD}/etcd-v${ETCD}-linux-ARCH.tar.gz`,
    inside: `etcd-v${ETCD}-linux-ARCH`,
    programs: ['etcd'],
    sha: 256,
    amd64: '4d5f3101daa534e45ccaf3eec8d21c19b7222db377bcfd5e5a9144155238c105',
    arm64: '323421fa279f4f3d7da4c7f2dfa17d9e49529cb2b4cdf40899a7416bccdde42d',
  },
  HELM4: {
    ...helmArchive(HELM_4, 'linux'),
    amd64: '97dbeb971be4ac4b27e3839976d9564c0fb35c6f3b1da89dd1e292d236af4096',
    arm64: '1f8de130dfbd04de64978e7b852a7a547be1404956a366608276d2520b678670',
  },
  HELM3: {
    ...helmArchive(HELM_3, 'linux'),
    amd64: 'a7f81ce08007091b86d8bd696eb4d86b8d0f2e1b9f6c714be62f82f96a594496',
    arm64: '440cf7add0aee27ebc93fada965523c1dc2e0ab340d4348da2215737fc0d76ad',
  },
};

/** @type {Readonly<Record<string, Pin>>} */
const MACOS = {
  // Kubernetes publishes its servers only for Linux.
  KUBERNETES: {
    title: `kubectl ${KUBERNETES}`,
    url: `https://dl.k8s.io/v${KUBERNETES}/kubernetes-client-darwin-ARCH.tar.gz`,
    inside: 'kubernetes/client/bin',
    programs: ['kubectl'],
    sha: 512,
    amd64:
      '4a8980595de9271614cae688d232552b60ecfa2ab802ec939ae3ebbd71f55d92b66c3f785bcaf7b079bae3638f308969804d1972d4f026c102f653de9c59a647',
    arm64:
      '43ff65398af0a3c0e195b194aadc8dbd39722105948084c8238d7d5014f3e85acf4c3e03f8770242a1844352eb67724752f08b47e98efd320db98b187a9e859f',
  },
  ETCD: {
    title: `etcd ${ETCD}`,
    url: `https://github.com/etcd-io/etcd/releases/download/v${ETCD}/etcd-v${ETCD}-darwin-ARCH.zip`,
    inside: `etcd-v${ETCD}-darwin-ARCH`,
    programs: ['etcd'],
    sha: 256,
    amd64: '3d66e809dc16f40a8fc0ec3809757ac0de42c18625afbdbd1e1b36bcabab7a77',
    arm64: 'd2de8f331abcf22b7815551a7a915258e909277bcbb2b119eb47ed37ab6ae05d',
  },
  HELM4: {
    ...helmArchive(HELM_4, 'darwin'),
    amd64: '1376ea697140e4db316736e760d5a47d12afc1524dce704476ef06fd7fdeddc6',
    arm64: 'f13f959015447b6bc309f9fd506509926543988a39035c088b52522ec95e2acb',
  },
  HELM3: {
    ...helmArchive(HELM_3, 'darwin'),
    amd64: '09a108c0abda42e45af172be65c49125354bf7cd178dbe10435e94540e49c7b9',
    arm64: '31513e1193da4eb4ae042eb5f98ef9aca7890cfa136f4707c8d4f70e2115bef6',
  },
};

/**
 * @param {string} version
 * @param {string} system
 * @returns {Omit<Pin, 'amd64' | 'arm64'>}
 */
function helmArchive(version, system) {
  return {
    title: `helm ${version}`,
    url: `https://get.helm.sh/helm-v${version}-${system}-ARCH.tar.gz`,
    inside: `${system}-ARCH`,
    programs: ['helm'],
    sha: 256,
  };
}

/** @type {Readonly<Record<string, {pins: Readonly<Record<string, Pin>>, arch: 'amd64' | 'arm64'}>>} */
const MACHINES = {
  'linux-x64': { pins: LINUX, arch: 'amd64' },
  'linux-arm64': { pins: LINUX, arch: 'arm64' },
  'darwin-x64': { pins: MACOS, arch: 'amd64' },
  'darwin-arm64': { pins: MACOS, arch: 'arm64' },
};

/** @typedef {import('./programs.mjs').Package} Package */

/**
 * Takes the packages' programs from their makers' archives, and says why if that fails.
 * @param {readonly Package[]} packages
 * @param {string} folder gets the programs
 * @param {import('./download.mjs').Options} options
 * @returns {Promise<readonly Package[]>} those that are still missing
 * @throws if an archive fails and XERV_REQUIRE_ARCHIVES is set
 */
export async function installFromArchives(packages, folder, options) {
  const downloads = findArchives(packages);
  // They run side by side, so that a silent network costs only one wait.
  const results = downloads.map(async ({ archive, supplied }, index) => {
    try {
      // There is only one line for progress, and the first archive is the largest.
      await install(archive, folder, index === 0 ? options : { ...options, showProgress() {} });
      return supplied;
    } catch (error) {
      const { title, variable } = archive;
      options.log(`Cannot install ${title}: ${/** @type {Error} */ (error).message}.`);
      options.log(`Go compiles it instead. To use a mirror of the archive, set ${variable}_URL.`);
      return [];
    }
  });
  const installed = await Promise.all(results);
  // The nightly job sets this, because compiling would hide a dead address.
  if (process.env.XERV_REQUIRE_ARCHIVES && installed.some((supplied) => supplied.length === 0))
    throw new Error('An archive failed, and XERV_REQUIRE_ARCHIVES forbids compiling it instead.');
  return packages.filter((wanted) => !installed.flat().includes(wanted));
}

/**
 * The archives for this machine, each with the packages that it supplies.
 * @param {readonly Package[]} packages
 * @returns {{archive: import('./download.mjs').Archive, supplied: readonly Package[]}[]}
 */
function findArchives(packages) {
  const machine = MACHINES[`${process.platform}-${process.arch}`];
  if (!machine) return [];
  const { pins, arch } = machine;
  return Object.entries(pins).flatMap(([name, pin]) => {
    const supplied = packages.filter(
      ({ archive, programs }) =>
        archive === name && Object.keys(programs).every((file) => pin.programs.includes(file)),
    );
    if (supplied.length === 0) return [];
    const archive = {
      title: pin.title,
      variable: `XERV_DEPLOY_${name}`,
      url: pin.url.replace('ARCH', arch),
      megabytes: pin.megabytes,
      sha: pin.sha,
      checksum: pin[arch],
      paths: supplied
        .flatMap(({ programs }) => Object.keys(programs))
        .map((file) => `${pin.inside.replace('ARCH', arch)}/${file}`),
    };
    return [{ archive, supplied }];
  });
}

/** @type {typeof downloadArchive} */
async function install(archive, folder, options) {
  await using work = await mkdtempDisposable(join(folder, 'download-'));
  await downloadArchive(archive, work.path, options);
  const files = archive.paths.map((path) => join(work.path, path));
  for (const file of files)
    if (!(await canStart(file)))
      throw new Error(`${basename(file)} does not start on this machine`);
  for (const file of files) await rename(file, join(folder, basename(file)));
}
