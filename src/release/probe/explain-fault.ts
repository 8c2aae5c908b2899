import { ownCommand } from '../../cli/own-command.ts';
import { isLocalContext } from '../../cluster/local-clusters.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { oneLine } from '../rollout/causes/possible-cause.ts';
import type { Reply } from './get.ts';
import { identify } from './identify.ts';

/** Why XERV cannot be reached at an address. */
export interface ProbeFailure {
  readonly cause:
    | 'name'
    | 'connection'
    | 'certificate'
    | 'not-routed'
    | 'path'
    | 'no-pod'
    | 'other-application';
  readonly message: string;
  readonly next: string;
}

/** Explains a reply to /api/v1/health that comes from neither XERV nor a login. */
export function explainFault(
  base: URL,
  reply: Reply,
  target: CommandTarget,
  hasReadyPod: boolean,
): ProbeFailure {
  if (reply.kind === 'error') return explainError(base, reply, target);
  const { status, location } = reply;
  const check = `Check the route’s settings: ${ownCommand(target, 'check', '--reuse-values')}`;

  // The key's proxy lets the health path pass, so it asks for the key only under another path.
  if (identify(reply) === 'xerv-not-found' || identify(reply) === 'key')
    return {
      cause: 'path',
      message: 'The request reaches XERV with a path that XERV does not serve.',
      next:
        base.pathname === '/'
          ? 'Remove the rewrite of the route: XERV needs paths that begin with /api/v1.'
          : `Let the route strip ${base.pathname} with a rewrite, or give XERV a host name of its own.`,
    };

  const isGatewayError = status >= 502 && status <= 504;
  // By default Traefik drops a route whose Service has no pod, and then answers 404.
  if (!hasReadyPod && (status === 404 || isGatewayError))
    return {
      cause: 'no-pod',
      message: `The load balancer answers ${status}, and no pod of XERV is ready.`,
      next: 'Test the address again once a pod is ready.',
    };
  if (status === 404)
    return {
      cause: 'not-routed',
      message: 'The load balancer answers 404: it has no route for this host and path.',
      next: `Make sure that ${base.hostname} leads to the controller that serves XERV’s route.\n${check}`,
    };
  if (isGatewayError)
    return {
      cause: 'no-pod',
      message: `The load balancer answers ${status}: it reaches no ready pod.`,
      next: `Let its health check ask /api/v1/health, and let network policies admit it.\n${check}`,
    };
  // The Gateway API prescribes this status for a route with an invalid backend.
  if (status === 500)
    return {
      cause: 'no-pod',
      message: 'The address answers 500, as a gateway does if its route has an invalid backend.',
      next: `Make sure that the route names XERV’s Service and its port.\n${check}`,
    };

  // A query may hold a token.
  const answer = location
    ? `redirects to ${location.origin}${location.pathname}`
    : `answers with status ${status}`;
  return {
    cause: 'other-application',
    message: `Something other than XERV ${answer}.`,
    next: `Make sure that ${base.hostname} leads to this cluster, and that no other route claims this host and path.`,
  };
}

const untrusted = /SELF_SIGNED|UNABLE_TO_(?:VERIFY|GET)|CERT_UNTRUSTED/;

function explainError(
  { hostname, host }: URL,
  { code, message }: Extract<Reply, { kind: 'error' }>,
  target: CommandTarget,
): ProbeFailure {
  const certificate = (what: string, next: string): ProbeFailure => ({
    cause: 'certificate',
    message: `The certificate ${what}.`,
    next,
  });

  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return {
      cause: 'name',
      message: `The name ${hostname} does not resolve on this machine.`,
      next: 'Create a DNS record that points to the load balancer. A new record can take minutes.',
    };

  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return certificate(`is not for ${hostname}`, 'Give the route a certificate for this host.');
  if (code === 'CERT_HAS_EXPIRED')
    return certificate(
      'has expired',
      'Renew it. If it should be valid, check this machine’s clock.',
    );
  if (untrusted.test(code))
    return certificate(
      `is not trusted (${oneLine(message)})`,
      `A controller serves its own certificate while it has none for ${hostname}: check the route’s TLS Secret.\nTo trust a private authority, name its certificate in NODE_EXTRA_CA_CERTS.`,
    );
  if (code.includes('CERT'))
    return certificate(`is not valid (${oneLine(message)})`, 'Give the route a valid certificate.');

  return {
    cause: 'connection',
    message: `This machine gets no connection to ${host}: ${code === 'EPROTO' ? 'TLS fails on that port' : oneLine(message)}.`,
    next: isLocalContext(target.context)
      ? `This machine may not reach the nodes of a local cluster. Forward a port instead: ${ownCommand(target, 'port-forward')}`
      : 'Check that the load balancer listens on this port, and that no allow-list, firewall or missing VPN is in the way. This test uses no HTTP proxy.',
  };
}
