import { type Command, cmd } from '../../shell/command.ts';
import type { Remedy } from '../types.ts';

/** Whether any version of the Gateway API is among the served APIs. */
export const hasGatewayApi = (apis: readonly string[]): boolean =>
  apis.some((one) => one.startsWith('gateway.networking.k8s.io/'));

/**
 * Only for a cluster without the Gateway API: it silently replaces any other version.
 * No version suits every controller, so the command is only an example.
 * Linkerd 2.18 and 2.19 support at most 1.2.1. Source: linkerd.io, "Gateway API support".
 */
export function installGatewayApi(
  users: readonly ('Gateway controller' | 'Linkerd')[],
): Remedy & { readonly command: Command } {
  const version = users.includes('Linkerd') ? 'v1.2.1' : 'v1.5.1';
  const verb = users.length === 1 ? 'names' : 'name';
  return {
    text: `Install the Gateway API version that your ${users.join(' and ')} ${verb}, such as ${version}.`,
    command: cmd`kubectl apply --server-side -f https://github.com/kubernetes-sigs/gateway-api/releases/download/${version}/standard-install.yaml`,
  };
}
