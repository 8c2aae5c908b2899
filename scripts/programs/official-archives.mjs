import { mkdtemp, rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { canStart } from './can-start.mjs';
import { downloadArchive } from './download.mjs';

// A new version needs new checksums below, and the same version in its go.mod.
export const KUBERNETES = '1.34.3';
export const HELM_4 = '4.2.0';
export const HELM_3 = '3.19.0';
const ETCD = '3.6.4';

/**
 * The makers' archives for Linux, with the checksums of their releases. ARCH stands for the
 * processor, and `inside` is the archive's folder with the programs. Kubernetes publishes no servers
 * for other systems.
 */
const ARCHIVES = /** @type {const} */ ({
  KUBERNETES: {
    title: `Kubernetes ${KUBERNETES}`,
    url: `https://dl.k8s.io/v${KUBERNETES}/kubernetes-server-linux-ARCH.tar.gz`,
    inside: 'kubernetes/server/bin',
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
    sha: 256,
    amd64: '4d5f3101daa534e45ccaf3eec8d21c19b7222db377bcfd5e5a9144155238c105',
    arm64: '323421fa279f4f3d7da4c7f2dfa17d9e49529cb2b4cdf40899a7416bccdde42d',
  },
  HELM4: {
    title: `helm ${HELM_4}`,
    url: `https://get.helm.sh/helm-v${HELM_4}-linux-ARCH.tar.gz`,
    inside: 'linux-ARCH',
    sha: 256,
    amd64: '97dbeb971be4ac4b27e3839976d9564c0fb35c6f3b1da89dd1e292d236af4096',
    arm64: '1f8de130dfbd04de64978e7b852a7a547be1404956a366608276d2520b678670',
  },
  HELM3: {
    title: `helm ${HELM_3}`,
    url: `https://get.helm.sh/helm-v${HELM_3}-linux-ARCH.tar.gz`,
    inside: 'linux-ARCH',
    sha: 256,
    amd64: 'a7f81ce08007091b86d8bd696eb4d86b8d0f2e1b9f6c714be62f82f96a594496',
    arm64: '440cf7add0aee27ebc93fada965523c1dc2e0ab340d4348da2215737fc0d76ad',
  },
});

/** @type {Readonly<Record<string, 'amd64' | 'arm64'>>} */
const PROCESSORS = { 'linux-x64': 'amd64', 'linux-arm64': 'arm64' };

/** @typedef {import('./programs.mjs').Package} Package */

/**
 * Takes the packages' programs from their makers' archives, and says why if that fails.
 * @param {readonly Package[]} packages
 * @param {string} folder gets the programs
 * @param {import('./download.mjs').Options} options
 * @returns {Promise<readonly Package[]>} those that are still missing
 */
export async function installFromArchives(packages, folder, options) {
  const arch = PROCESSORS[`${process.platform}-${process.arch}`];
  if (!arch) return packages;
  const wanted = Object.entries(ARCHIVES).filter(([name]) =>
    packages.some(({ archive }) => archive === name),
  );
  // They run side by side, so that a silent network costs only one wait.
  const failed = wanted.map(async ([name, { title, url, inside, sha, ...checksums }], index) => {
    const own = packages.filter(({ archive }) => archive === name);
    const paths = own
      .flatMap(({ programs }) => Object.keys(programs))
      .map((program) => `${inside.replace('ARCH', arch)}/${program}`);
    const variable = `XERV_DEPLOY_${name}`;
    const archive = {
      title,
      variable,
      url: url.replace('ARCH', arch),
      sha,
      checksum: checksums[arch],
      paths,
    };
    try {
      // There is only one line for progress, and the first archive is the largest.
      await install(archive, folder, index === 0 ? options : { ...options, showProgress() {} });
      return [];
    } catch (error) {
      options.log(`Cannot install ${title}: ${/** @type {Error} */ (error).message}.`);
      options.log(`Go compiles it instead. To use a mirror of the archive, set ${variable}_URL.`);
      return own;
    }
  });
  return (await Promise.all(failed)).flat();
}

/** @type {typeof downloadArchive} */
async function install(archive, folder, options) {
  const work = await mkdtemp(join(folder, 'download-'));
  try {
    await downloadArchive(archive, work, options);
    const files = archive.paths.map((path) => join(work, path));
    for (const file of files)
      if (!(await canStart(file)))
        throw new Error(`${basename(file)} does not start on this machine`);
    for (const file of files) await rename(file, join(folder, basename(file)));
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
