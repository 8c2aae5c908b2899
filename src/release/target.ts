import type { ShownTarget } from '../base/short-names.ts';
import type { ClusterIdentity } from '../cluster/kubeconfig/identity.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';

/**
 * The cluster, namespace and release to work on. Shown before every change and whenever the user
 * must confirm.
 */
export interface Target extends CommandTarget, ClusterIdentity, ShownTarget {
  readonly server: string;
  /** What the headers of the release's values files call the context. A colleague's name may reveal production. */
  readonly fileContexts?: readonly string[];
}

/** What distinguishes a release from others in its cluster. */
export type ReleaseName = Pick<Target, 'namespace' | 'release'>;

/** A release as helm's records name it. */
export const helmNameOf = ({ namespace, release }: ReleaseName) => ({ namespace, name: release });

/** A target whose cluster may be unknown, as in the wizard without a connection. */
export type PartialTarget = ReleaseName & {
  readonly [Key in 'context' | 'server' | 'identity' | 'uid']?: Target[Key] | undefined;
};
