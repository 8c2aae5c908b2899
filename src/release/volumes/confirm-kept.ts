import type { Problem } from '../../base/errors.ts';
import { paths } from '../../cluster/api/paths.ts';
import { inNamespace } from '../../cluster/objects/identity.ts';
import type { ObjectMetadata, ReadApi } from '../../cluster/types.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';

type KeptClaim = Pick<ObjectMetadata, 'name' | 'namespace' | 'uid'>;

/** Both are absent if every PVC is still there. */
export interface KeptCheck {
  readonly loss?: Problem;
  /** A warning that names the PVCs which could not be read. */
  readonly doubt?: string;
}

/** Reads the PVCs that a change was to keep. An operator or a hook may have deleted one by its own code. */
export async function confirmKept(
  api: ReadApi,
  target: CommandTarget,
  claims: readonly KeptClaim[],
): Promise<KeptCheck> {
  const homeOf = ({ namespace }: KeptClaim) => namespace ?? target.namespace;
  const lost = new Set<string>();
  const unread = new Set<string>();
  for (const namespace of new Set(claims.map(homeOf))) {
    const read = await api.listMetadata(paths.claims(namespace));
    const present = read.ok ? read.value.filter(({ deletionTimestamp }) => !deletionTimestamp) : [];
    const uids = new Set(present.map(({ uid }) => uid));
    for (const { name } of claims.filter((one) => homeOf(one) === namespace && !uids.has(one.uid)))
      (read.ok ? lost : unread).add(
        inNamespace(name, namespace === target.namespace ? undefined : namespace),
      );
  }

  return {
    ...(lost.size > 0 && {
      loss: {
        message: `PVC ${[...lost].join(', ')} should have stayed, but is gone or being deleted.`,
        why: 'Something else has deleted it, such as an operator or a hook.',
        next: `A volume with the reclaim policy Retain still has the data. To look for it: ${kubectlCommand({ ...target, namespace: '' }, 'get', 'pv')}`,
      },
    }),
    ...(unread.size > 0 && {
      doubt: `Could not check whether PVC ${[...unread].join(', ')} is still there.`,
    }),
  };
}
