import { delimiter } from 'node:path';
import type { ClusterAccess } from '../types.ts';
import { type KubeconfigFile, readKubeconfigFile } from './kubeconfig-files.ts';

export type EntryKind = 'context' | 'cluster' | 'user';

const lists = { context: 'contexts', cluster: 'servers', user: 'users' } as const;

/** Names the entry that kubectl uses for a context: `the user "me" in /home/me/.kube/config`. */
export function locateEntry(
  files: readonly KubeconfigFile[],
  context: string,
  kind: EntryKind,
): string | undefined {
  const chosen = files.map(({ config }) => config.contexts.get(context)).find(Boolean);
  if (!chosen) return undefined;
  const name = kind === 'context' ? context : chosen[kind];
  const file = files.find(({ config }) => config[lists[kind]].has(name));
  return file && `the ${kind} "${name}" in ${file.path}`;
}

/** Adds the entries that an advice is about, because KUBECONFIG may list many files. */
export function withEntries(
  advice: string,
  kinds: readonly EntryKind[],
  { kubeconfig, context }: Partial<Pick<ClusterAccess, 'kubeconfig' | 'context'>> = {},
): string {
  if (!kubeconfig || !context || kinds.length === 0) return advice;
  const files = kubeconfig
    .split(delimiter)
    .map(readKubeconfigFile)
    .filter((file) => file.state === 'read');
  // If the context names no such entry, the context itself needs the correction.
  const entries = kinds.flatMap(
    (kind) => locateEntry(files, context, kind) ?? locateEntry(files, context, 'context') ?? [],
  );
  return entries.length > 0 ? `${advice}\nSee ${entries.join(', and ')}.` : advice;
}
