import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../../../scripts/cache.mjs';
import { ensureFolder } from '../../../scripts/programs/cached-folder.mjs';
import {
  findCondaClient,
  installFromCondaForge,
  programFiles,
} from '../../../scripts/programs/conda-forge.mjs';
import { KUBERNETES } from '../../../scripts/programs/official-archives.mjs';
import { run } from '../../../scripts/run.mjs';

/** From conda-forge. */
const packages = [
  { spec: `kubernetes-node=${KUBERNETES}`, files: programFiles(['kubelet', 'kube-proxy']) },
  { spec: 'coredns=1.8.4', files: programFiles(['coredns']) },
  { spec: 'traefik=3.7.1', files: programFiles(['traefik']) },
];

/** Why this machine cannot have real nodes, or undefined if it can. */
export async function findUnmetPrecondition(): Promise<string | undefined> {
  if (process.platform !== 'linux') return 'real nodes need Linux';
  if (process.getuid?.() !== 0) return 'real nodes need root';
  if (!existsSync('/etc/debian_version')) return 'real nodes need Debian or Ubuntu';
  const { stderr } = await run('unshare', ['--net', '--mount', '--pid', '--fork', 'true'], {
    capture: true,
    env: { ...process.env, LC_ALL: 'C' },
  });
  const isForbidden = /not permitted|permission denied/i.test(stderr);
  return isForbidden ? 'real nodes need the right to create Linux namespaces' : undefined;
}

/** The programs that must be installed first; undefined if all are there. */
export async function findMissingPrograms(): Promise<string | undefined> {
  const list = await readFile(join(import.meta.dirname, '../debian-packages.txt'), 'utf8');
  const names = list.trim().split('\n');
  const { code, stdout } = await run('dpkg-query', ['--show', ...names], { capture: true });
  const missing = names.filter((name) => !new RegExp(`^${name}\\b`, 'm').test(stdout));
  if (code !== 0) return `real nodes need the Debian packages ${missing.join(' ')}`;
  return (await findCondaClient()) ? undefined : 'real nodes need micromamba';
}

/**
 * Installs kubelet, kube-proxy, CoreDNS and Traefik into the cache folder, unless they are there.
 * @returns their folder
 */
export async function ensureNodePrograms(log: (line: string) => void): Promise<string> {
  const name = packages.map(({ spec }) => spec.replace('=', '-')).join('+');
  return ensureFolder(join(cacheDirectory(), 'programs'), name, async (folder) => {
    log('Downloading the programs of real nodes from conda-forge (145 MB, once)');
    const client = (await findCondaClient()) ?? 'micromamba';
    const { missing, reason } = await installFromCondaForge(client, packages, folder);
    if (missing.length > 0) throw new Error(reason);
  });
}
