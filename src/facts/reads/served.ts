import { apiGroups } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { unwrap } from '../reads.ts';

interface ServedGroup {
  /** Such as `apps`. */
  readonly name: string;
  /** Such as `v1`; the preferred version comes first. */
  readonly versions: readonly string[];
}

/** Reads the server's API groups. Only for use within `defineRead`. */
export async function readGroups(api: ReadApi): Promise<readonly ServedGroup[]> {
  const { groups } = unwrap(await api.get('/apis', apiGroups));
  return groups.map(({ name, versions, preferredVersion }) => {
    const preferred = preferredVersion?.version;
    const all = versions.map(({ version }) => version);
    return {
      name,
      versions: preferred ? [preferred, ...all.filter((version) => version !== preferred)] : all,
    };
  });
}

/** Returns the preferred version of an API group; undefined if the server lacks the group. */
export async function servedVersion(api: ReadApi, group: string): Promise<string | undefined> {
  return (await readGroups(api)).find(({ name }) => name === group)?.versions[0];
}
