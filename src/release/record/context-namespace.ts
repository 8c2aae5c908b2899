import { checkPermissions } from '../../cluster/api/permissions.ts';
import type { ReleaseReader } from '../types.ts';
import { isInstalled } from './release-state.ts';
import type { TargetState } from './target-state.ts';

interface Reader extends Pick<ReleaseReader, 'contextNamespace'> {
  readonly releases: Pick<ReleaseReader['releases'], 'history'>;
}

/**
 * Looks for the release in the namespace of the user's context, where the default one has none or may not
 * be read.
 * @returns that namespace; undefined if the release is not there either
 */
export async function findInContextNamespace(
  { releases, contextNamespace: own }: Reader,
  release: string,
  { cut, copy, history }: TargetState,
  signal?: AbortSignal,
): Promise<string | undefined> {
  if (!own?.isLikely || cut || copy || isInstalled(history)) return undefined;
  const found = await releases.history({ namespace: own.namespace, name: release }, signal);
  return found.ok && isInstalled(found.value) ? own.namespace : undefined;
}

/** Whether the user can install only into the namespace of the context, not into the default one. */
export async function needsContextNamespace(
  { api, contextNamespace: own }: Pick<ReleaseReader, 'api' | 'contextNamespace'>,
  { namespace, problems, copy }: TargetState,
  signal?: AbortSignal,
): Promise<boolean> {
  if (!own?.isLikely || copy) return false;
  if (problems.length > 0) return true;
  if (namespace !== 'absent') return false;
  const permission = { verb: 'create', group: '', resource: 'namespaces' };
  const [granted] = await checkPermissions(api, [permission], signal);
  return granted?.ok === true && !granted.value;
}
