import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureFolder } from './cached-folder.mjs';
import { compile } from './compile.mjs';
import {
  executable,
  findCondaClient,
  installFromCondaForge,
  MICROMAMBA,
  programFiles,
} from './conda-forge.mjs';
import { ensureGo } from './go.mjs';

export const KUBERNETES = '1.34.3';
export const OLDEST_KUBERNETES = '1.25.3';
const HELM_4 = '4.2.0';
const HELM_3 = '3.19.0';

/** The version that the programs report. */
const VERSIONS = [
  `k8s.io/component-base/version.gitVersion=v${KUBERNETES}`,
  `k8s.io/component-base/version.gitMajor=1`,
  `k8s.io/component-base/version.gitMinor=${KUBERNETES.split('.')[1]}`,
  `helm.sh/helm/v4/internal/version.version=v${HELM_4}`,
  `helm.sh/helm/v3/internal/version.version=v${HELM_3}`,
];

/**
 * What is installed together: packages of conda-forge, and for each program the package that Go
 * compiles where conda-forge lacks it. `module` is the folder of the go.mod that pins it: helm needs
 * other versions of Kubernetes' libraries than Kubernetes does.
 */
const SETS = {
  playground: {
    title: `Kubernetes ${KUBERNETES} and helm ${HELM_4}`,
    megabytes: 127,
    minutes: 12,
    packages: [
      {
        spec: `kubernetes-server=${KUBERNETES}`,
        module: 'kubernetes',
        programs: {
          'kube-apiserver': 'k8s.io/kubernetes/cmd/kube-apiserver',
          'kube-controller-manager': 'k8s.io/kubernetes/cmd/kube-controller-manager',
          'kube-scheduler': 'k8s.io/kubernetes/cmd/kube-scheduler',
        },
      },
      {
        spec: 'etcd=3.4.16',
        module: 'kubernetes',
        programs: { etcd: 'go.etcd.io/etcd/server/v3' },
      },
      {
        spec: `kubernetes-client=${KUBERNETES}`,
        module: 'kubernetes',
        programs: { kubectl: 'k8s.io/kubernetes/cmd/kubectl' },
      },
      {
        spec: `kubernetes-helm=${HELM_4}`,
        module: 'helm',
        programs: { helm: 'helm.sh/helm/v4/cmd/helm' },
      },
    ],
  },
  helm3: {
    title: `helm ${HELM_3}`,
    megabytes: 15,
    minutes: 2,
    packages: [
      {
        spec: `kubernetes-helm=${HELM_3}`,
        module: 'helm',
        programs: { helm: 'helm.sh/helm/v3/cmd/helm' },
      },
    ],
  },
};

/**
 * @typedef {{spec: string, module: string, programs: Readonly<Record<string, string>>}} Package
 * @typedef {{cacheDirectory: string} & import('./compile.mjs').Progress} Options
 */

/**
 * The programs of a set, in a folder of the cache. They come from conda-forge; Go compiles what it
 * lacks for this system, or all of them where there is no conda client.
 * @param {keyof typeof SETS} set playground: etcd, kube-apiserver, kube-controller-manager,
 *   kube-scheduler, kubectl and helm 4; helm3: helm
 * @param {Options} options
 * @returns {Promise<string>} the folder
 * @throws MissingGo where the user has to install something first
 */
export function ensurePrograms(set, options) {
  const { title, packages } = SETS[set];
  return ensureFolder(
    join(options.cacheDirectory, 'programs'),
    folderName(packages),
    async (folder) => {
      const missing = await download(SETS[set], folder, options);
      if (missing.length > 0) await compileInto(folder, missing, options);
    },
    () => options.log(`Waiting for another process that installs ${title}.`),
  );
}

/**
 * A control plane and a kubectl of the oldest Kubernetes that we support. Go never compiles them.
 * @param {string} cacheDirectory
 * @returns {Promise<string | undefined>} their folder; undefined without Linux x64 or a conda client
 */
export async function ensureOldestKubernetes(cacheDirectory) {
  const client = await findCondaClient();
  if (!client || process.platform !== 'linux' || process.arch !== 'x64') return undefined;
  const packages = SETS.playground.packages
    .filter(({ module }) => module === 'kubernetes')
    .map(({ spec, programs }) => ({
      spec: spec.replace(KUBERNETES, OLDEST_KUBERNETES),
      files: programFiles(Object.keys(programs)),
    }));
  return ensureFolder(join(cacheDirectory, 'programs'), folderName(packages), async (folder) => {
    const { missing, reason } = await installFromCondaForge(client, packages, folder);
    if (missing.length > 0)
      throw new Error(`Cannot install Kubernetes ${OLDEST_KUBERNETES}: ${reason}`);
  });
}

/** @param {readonly {spec: string}[]} packages */
function folderName(packages) {
  const pins = packages.map(({ spec }) => spec.replace('=', '-')).join('+');
  return `${process.platform}-${process.arch}+${pins}`;
}

/**
 * @param {typeof SETS[keyof typeof SETS]} set
 * @param {string} folder
 * @param {Options} options
 * @returns {Promise<readonly Package[]>} the programs that conda-forge lacks
 */
async function download({ title, megabytes, minutes, packages }, folder, { log }) {
  const client = await findCondaClient();
  if (!client) {
    log(`Compiling ${title}, once: about ${minutes} minutes on two cores.`);
    log(`It takes seconds with micromamba. Install it and start again: ${MICROMAMBA}`);
    return packages;
  }
  log(`Downloading ${title} from conda-forge (${megabytes} MB)`);
  const files = (/** @type {Package} */ one) => programFiles(Object.keys(one.programs));
  const wanted = packages.map((one) => ({ ...one, files: files(one) }));
  const { missing, reason } = await installFromCondaForge(client, wanted, folder);
  const names = missing.map(({ spec }) => spec).join(', ');
  if (names) log(`conda-forge did not give ${names}, so Go compiles it. ${client} said: ${reason}`);
  return missing;
}

/**
 * @param {string} folder
 * @param {readonly Package[]} packages
 * @param {Options} options
 */
async function compileInto(folder, packages, { cacheDirectory, ...progress }) {
  const go = await ensureGo({ cacheDirectory, ...progress });
  for (const module of new Set(packages.map((one) => one.module))) {
    const own = packages.filter((one) => one.module === module);
    await compile({
      go,
      module: join(import.meta.dirname, module),
      packages: own.flatMap(({ programs }) => Object.values(programs)),
      output: folder,
      name: own.flatMap(({ programs }) => Object.keys(programs)).join(', '),
      variables: VERSIONS,
      ...progress,
    });
  }
  // Go names a program after its package.
  if (packages.some(({ programs }) => 'etcd' in programs))
    await rename(join(folder, executable('server')), join(folder, executable('etcd')));
}
