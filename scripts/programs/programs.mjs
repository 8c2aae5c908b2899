import { existsSync } from 'node:fs';
import { copyFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureFolder } from './cached-folder.mjs';
import { canStart } from './can-start.mjs';
import { compile } from './compile.mjs';
import {
  executable,
  findCondaClient,
  installFromCondaForge,
  MICROMAMBA,
  programFiles,
} from './conda-forge.mjs';
import { ensureGo } from './go.mjs';
import { HELM_3, HELM_4, installFromArchives, KUBERNETES } from './official-archives.mjs';

export const OLDEST_KUBERNETES = '1.25.3';

/** conda-forge lacks these two. `newest/go.mod` and `newest-helm/go.mod` pin them. */
export const NEWEST_KUBERNETES = '1.38.0';
export const NEWEST_HELM = '4.3.3';

/**
 * The versions that compiled programs report.
 * @param {string} kubernetes
 * @param {string} helm4
 */
const versionsOf = (kubernetes, helm4) => [
  `k8s.io/component-base/version.gitVersion=v${kubernetes}`,
  `k8s.io/component-base/version.gitMajor=1`,
  `k8s.io/component-base/version.gitMinor=${kubernetes.split('.')[1]}`,
  `helm.sh/helm/v4/internal/version.version=v${helm4}`,
  `helm.sh/helm/v3/internal/version.version=v${HELM_3}`,
  // Without a cluster, helm 3 would assume Kubernetes 1.20, which the chart refuses.
  ...['chartutil', 'lint/rules'].map(
    (name) => `helm.sh/helm/v3/pkg/${name}.k8sVersionMinor=${kubernetes.split('.')[1]}`,
  ),
];

const SERVERS = {
  'kube-apiserver': 'k8s.io/kubernetes/cmd/kube-apiserver',
  'kube-controller-manager': 'k8s.io/kubernetes/cmd/kube-controller-manager',
  'kube-scheduler': 'k8s.io/kubernetes/cmd/kube-scheduler',
};
const KUBECTL = { kubectl: 'k8s.io/kubernetes/cmd/kubectl' };
const HELM = { helm: 'helm.sh/helm/v4/cmd/helm' };
const ETCD = {
  spec: 'etcd=3.4.16',
  archive: 'ETCD',
  module: 'kubernetes',
  programs: { etcd: 'go.etcd.io/etcd/server/v3' },
};
const CLIENTS = [
  {
    spec: `kubernetes-client=${KUBERNETES}`,
    archive: 'KUBERNETES',
    module: 'kubernetes',
    programs: KUBECTL,
  },
  { spec: `kubernetes-helm=${HELM_4}`, archive: 'HELM4', module: 'helm', programs: HELM },
];

/**
 * What is installed together. Each package has three sources: `spec` on conda-forge, the maker's
 * `archive`, and for each program the package that Go compiles. `module` is the folder of the go.mod
 * that pins it: helm needs other versions of Kubernetes' libraries than Kubernetes does.
 */
const SETS = {
  playground: {
    title: `Kubernetes ${KUBERNETES} and helm ${HELM_4}`,
    megabytes: 127,
    compiling: { minutes: 13, moduleMegabytes: 250, diskGigabytes: 6.5 },
    packages: [
      {
        spec: `kubernetes-server=${KUBERNETES}`,
        archive: 'KUBERNETES',
        module: 'kubernetes',
        programs: SERVERS,
      },
      ETCD,
      ...CLIENTS,
    ],
  },
  // These sizes and times are estimates.
  clients: {
    title: `kubectl ${KUBERNETES} and helm ${HELM_4}`,
    megabytes: 35,
    compiling: { minutes: 6, moduleMegabytes: 250, diskGigabytes: 3 },
    packages: CLIENTS,
  },
  helm3: {
    title: `helm ${HELM_3}`,
    megabytes: 15,
    compiling: { minutes: 2, moduleMegabytes: 90, diskGigabytes: 1.5 },
    packages: [
      {
        spec: `kubernetes-helm=${HELM_3}`,
        archive: 'HELM3',
        module: 'helm',
        programs: { helm: 'helm.sh/helm/v3/cmd/helm' },
      },
    ],
  },
};

/**
 * @typedef {{spec: string, archive?: string, module: string,
 *   programs: Readonly<Record<string, string>>}} Package
 * @typedef {{cacheDirectory: string} & import('./download.mjs').Options} Options
 */

/**
 * The programs of a set, in a folder of the cache. They come from conda-forge where there is a conda
 * client, and otherwise from their makers' archives. Go compiles what is still missing. A program that
 * cannot start counts as missing.
 * @param {keyof typeof SETS} set playground: etcd, kube-apiserver, kube-controller-manager,
 *   kube-scheduler, kubectl and helm 4; clients: the last two; helm3: helm
 * @param {Options} options
 * @returns {Promise<string>} the folder
 * @throws MissingGo where the user has to install something first
 */
export function ensurePrograms(set, options) {
  const { title, packages } = SETS[set];
  const { log } = options;
  /** @param {string} folder */
  const fill = async (folder) => {
    const client = await findCondaClient();
    const rest = client ? await download(client, SETS[set], folder, options) : packages;
    const missing = await installFromArchives(rest, folder, options);
    if (missing.length === 0) return;
    announceCompiling(SETS[set], missing, options);
    // Only there does conda-forge have all the programs.
    if (!client && isLinuxX64()) log(`With micromamba it takes seconds: ${MICROMAMBA}`);
    const go = await ensureGo(options);
    await compileInto(folder, missing, versionsOf(KUBERNETES, HELM_4), { ...options, go });
  };
  return ensureFolder(join(options.cacheDirectory, 'programs'), folderName(packages), fill, {
    works: (folder) => allStart(packages, folder),
    onWait: () => log(`Waiting for another process that installs ${title}.`),
  });
}

const isLinuxX64 = () => process.platform === 'linux' && process.arch === 'x64';

/**
 * @param {typeof SETS[keyof typeof SETS]} set
 * @param {readonly Package[]} missing
 * @param {Options} options
 */
function announceCompiling({ title, packages, compiling }, missing, { log }) {
  const { minutes, moduleMegabytes, diskGigabytes } = compiling;
  const names = missing.flatMap(({ programs }) => Object.keys(programs)).join(', ');
  const [what, about] = missing.length === packages.length ? [title, 'about'] : [names, 'up to'];
  log(`Compiling ${what}, once: ${about} ${minutes} minutes on two cores.`);
  log(
    `Go downloads ${about} ${moduleMegabytes} MB of modules, and needs ${about} ${diskGigabytes} GB of disk space.`,
  );
}

/**
 * @param {readonly Package[]} packages
 * @param {string} folder
 */
const pathsOf = (packages, folder) =>
  packages
    .flatMap((one) => Object.keys(one.programs))
    .map((name) => join(folder, executable(name)));

/**
 * @param {readonly Package[]} packages
 * @param {string} folder
 */
async function allStart(packages, folder) {
  return (await Promise.all(pathsOf(packages, folder).map(canStart))).every(Boolean);
}

/**
 * The programs that the tests run: the playground's, or the newest for `npm run test:newest`.
 * `npm run test:quick` needs no servers, so it installs only kubectl and helm.
 * @param {Options} options
 * @returns {Promise<string>} the folder
 * @throws MissingGo where the user has to install something first
 */
export async function ensureTestedPrograms(options) {
  const parent = join(options.cacheDirectory, 'programs');
  const hasPlayground = existsSync(join(parent, folderName(SETS.playground.packages)));
  if (process.env.XERV_DEPLOY_TEST_QUICK && !hasPlayground)
    return ensurePrograms('clients', options);
  const playground = await ensurePrograms('playground', options);
  if (!process.env.XERV_DEPLOY_TEST_NEWEST) return playground;
  const programs = { ...SERVERS, ...KUBECTL };
  const packages = [
    { spec: `kubernetes=${NEWEST_KUBERNETES}`, module: 'newest', programs },
    { spec: `helm=${NEWEST_HELM}`, module: 'newest-helm', programs: HELM },
  ];
  return ensureFolder(parent, folderName([...packages, ETCD]), async (folder) => {
    await copyFile(join(playground, executable('etcd')), join(folder, executable('etcd')));
    const variables = versionsOf(NEWEST_KUBERNETES, NEWEST_HELM);
    await compileInto(folder, packages, variables, { ...options, go: await ensureGo(options) });
  });
}

/**
 * A control plane and a kubectl of the oldest Kubernetes that we support. Go never compiles them.
 * @param {string} cacheDirectory
 * @returns {Promise<string | undefined>} their folder; undefined without Linux x64 or a conda client
 */
export async function ensureOldestKubernetes(cacheDirectory) {
  const client = await findCondaClient();
  if (!client || !isLinuxX64()) return undefined;
  const packages = SETS.playground.packages
    .filter(({ module }) => module === 'kubernetes')
    .map((one) => ({
      ...one,
      spec: one.spec.replace(KUBERNETES, OLDEST_KUBERNETES),
      files: programFiles(Object.keys(one.programs)),
    }));
  /** @param {string} folder */
  const fill = async (folder) => {
    const { missing, reason } = await installFromCondaForge(client, packages, folder);
    if (missing.length > 0)
      throw new Error(`Cannot install Kubernetes ${OLDEST_KUBERNETES}: ${reason}`);
  };
  return ensureFolder(join(cacheDirectory, 'programs'), folderName(packages), fill, {
    works: (folder) => allStart(packages, folder),
  });
}

/** @param {readonly {spec: string}[]} packages */
function folderName(packages) {
  const pins = packages.map(({ spec }) => spec.replace('=', '-')).join('+');
  return `${process.platform}-${process.arch}+${pins}`;
}

/**
 * @param {string} client
 * @param {typeof SETS[keyof typeof SETS]} set
 * @param {string} folder
 * @param {Options} options
 * @returns {Promise<readonly Package[]>} the programs that conda-forge lacks for this machine
 */
async function download(client, { title, megabytes, packages }, folder, { log }) {
  log(`Downloading ${title} from conda-forge (${megabytes} MB)`);
  const files = (/** @type {Package} */ one) => programFiles(Object.keys(one.programs));
  const wanted = packages.map((one) => ({ ...one, files: files(one) }));
  const { missing, reason } = await installFromCondaForge(client, wanted, folder);
  const names = missing.map(({ spec }) => spec).join(', ');
  if (names) log(`conda-forge did not give ${names}. ${client} said: ${reason}`);
  for (const one of wanted) {
    if (missing.includes(one) || (await allStart([one], folder))) continue;
    log(`${one.spec} from conda-forge does not start on this machine.`);
    // Go overwrites only files that it recognises as programs.
    for (const path of pathsOf([one], folder)) await rm(path);
    missing.push(one);
  }
  return missing;
}

/**
 * @param {string} folder
 * @param {readonly Package[]} packages
 * @param {readonly string[]} variables
 * @param {Options & {go: import('./go.mjs').Go}} options
 */
async function compileInto(folder, packages, variables, { go, ...progress }) {
  for (const module of new Set(packages.map((one) => one.module))) {
    const own = packages.filter((one) => one.module === module);
    await compile({
      go,
      module: join(import.meta.dirname, module),
      packages: own.flatMap(({ programs }) => Object.values(programs)),
      output: folder,
      name: own.flatMap(({ programs }) => Object.keys(programs)).join(', '),
      variables,
      // Without inlining and debugging data, etcd compiles in 174 instead of 237 CPU seconds, and
      // leaves 228 instead of 315 MB in Go's cache.
      flags: ['-gcflags=all=-l -dwarf=false'],
      ...progress,
    });
  }
  // Go names a program after its package.
  if (packages.some(({ programs }) => 'etcd' in programs))
    await rename(join(folder, executable('server')), join(folder, executable('etcd')));
}
