import { environmentVariable } from '../../base/environment-variable.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import type { ClusterAccess } from '../types.ts';

/** What the request was for; the message to the user names it. */
export interface FailureContext {
  /** As in "could not …": "read the pods of namespace xerv". */
  readonly doing: string;
  readonly access?: Pick<ClusterAccess, 'context' | 'server'> &
    Partial<Pick<ClusterAccess, 'impersonateUser' | 'kubeconfig'>>;
  /** Where to find the kubeconfig's entries, if `access` leaves the context out. */
  readonly credentials?: Pick<ClusterAccess, 'kubeconfig' | 'context'>;
  /** What printed commands repeat. */
  readonly target?: CommandTarget;
}

/** Where the user set a flag: as an argument, or in its variable. */
export function settingOf(name: string, { target }: Pick<FailureContext, 'target'>): string {
  const typed = target?.typed?.().flags;
  return !typed || typed.has(name) ? `--${name}` : environmentVariable({ name });
}
