import type { ClusterAccess } from '../types.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Variables that we remove: HELM_KUBE* and HELM_NAMESPACE could send helm to another cluster, user
 * or namespace than we showed; HELM_DEBUG prints computed values; our own may hold passwords.
 */
const removed = [/^HELM_KUBE/i, /^HELM_NAMESPACE$/i, /^HELM_DEBUG$/i, /^XERV_DEPLOY_/i];

/** Set for every child. KUBERC=off keeps kubectl's preference file from changing flag defaults. */
const fixed = {
  NO_COLOR: '1',
  HELM_COLOR: 'never',
  HELM_NO_PLUGINS: '1',
  KUBERC: 'off',
  KUBECTL_KUBERC: 'false',
};

/**
 * Settings of Go's garbage collector. It takes 10 to 20 % of the start-up time of kubectl and helm
 * (measured with helm 3.17 and 4.1, kubectl 1.35). Short commands and the proxy run it only at the
 * memory limit; long commands run it less often.
 */
const garbageCollection = {
  short: { GOGC: 'off', GOMEMLIMIT: '512MiB' },
  proxy: { GOGC: 'off', GOMEMLIMIT: '128MiB' },
  long: { GOGC: '400', GOMEMLIMIT: '512MiB' },
};

/**
 * Builds the environment of every kubectl and helm. Keeps what exec plugins, proxies and helm
 * itself (HELM_DRIVER, HELM_CACHE_HOME …) need, and sets KUBECONFIG to the files that we resolved.
 *
 * @param env our own environment
 * @param access in-cluster credentials leave KUBECONFIG unset
 * @param use `short` for commands that take seconds and read little, `proxy` for kubectl proxy
 */
export function childEnvironment(
  env: Environment,
  access: { readonly kubeconfig?: ClusterAccess['kubeconfig'] },
  use: keyof typeof garbageCollection = 'long',
): Record<string, string> {
  const kept = Object.entries(env).filter(
    (entry): entry is [string, string] =>
      entry[1] !== undefined &&
      !removed.some((pattern) => pattern.test(entry[0])) &&
      entry[0].toUpperCase() !== 'KUBECONFIG',
  );
  return {
    ...garbageCollection[use],
    ...Object.fromEntries(kept),
    ...fixed,
    ...(access.kubeconfig !== undefined && { KUBECONFIG: access.kubeconfig }),
  };
}
