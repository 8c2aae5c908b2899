import type { ClusterAccess } from '../types.ts';

/** The part of an access that kubectl and helm take as flags. */
export type AccessArguments = Pick<
  ClusterAccess,
  'context' | 'impersonateUser' | 'impersonateGroups'
>;

/** kubectl's flags for context and identity. The kubeconfig goes into its environment. */
export function kubectlAccessArguments(access: AccessArguments): string[] {
  return [
    ...(access.context === undefined ? [] : [`--context=${access.context}`]),
    ...(access.impersonateUser ? [`--as=${access.impersonateUser}`] : []),
    ...access.impersonateGroups.map((group) => `--as-group=${group}`),
  ];
}

/** helm's flags for context and identity. */
export function helmAccessArguments(access: AccessArguments): string[] {
  return [
    ...(access.context === undefined ? [] : [`--kube-context=${access.context}`]),
    ...(access.impersonateUser ? [`--kube-as-user=${access.impersonateUser}`] : []),
    ...access.impersonateGroups.map((group) => `--kube-as-group=${group}`),
  ];
}

/** Whether a helm or kubectl with these arguments would contact the cluster of a context. */
export function passesContext(args: readonly string[]): boolean {
  return args.some((argument) => /^--(?:kube-)?context=/.test(argument));
}
