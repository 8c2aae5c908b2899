import type { Problem } from '../../base/errors.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { cmd } from '../../shell/command.ts';
import { type EntryKind, withEntries } from '../kubeconfig/locate-entry.ts';
import { type Cloud, findCloud } from './clouds.ts';
import type { FailureContext } from './failure-context.ts';

/** What a hint may name. */
interface Place {
  /** " at https://…" or empty. */
  readonly server: string;
  /** " (context …)" or empty. */
  readonly context: string;
  readonly host: string;
  readonly cloud: Cloud | undefined;
  /** A kubectl command that logs in, and asks on the terminal if it has to. */
  readonly tryLogin: string;
}

interface Hint {
  /** Matches a message of Go's client, of kubectl, or of a server or proxy on the way. */
  readonly pattern: RegExp;
  /** @param names the pattern's groups */
  readonly message: (place: Place, names: readonly string[]) => string;
  readonly next: string | ((place: Place, names: readonly string[]) => string);
  /** The entries of the kubeconfig that may need a correction. */
  readonly entries?: readonly EntryKind[];
}

const refusedCertificate = /remote error: tls: .*certificate/;

/** True if the server refused the client certificate. */
export const refusesCertificate = (why: string): boolean => refusedCertificate.test(why);

/** A proxy's answer to the request for a tunnel. Go reports its status text, and nothing else. */
const refusedTunnel =
  /^(?:Unable to connect to the server: )?(Proxy Authentication Required|Forbidden|Bad Gateway|Service Unavailable|Gateway Timeout)$/;

/** True if a proxy on the way does not answer, or refuses the connection. */
export const isProxyFailure = (why: string): boolean =>
  /proxyconnect/.test(why) || refusedTunnel.test(why);

/** What a login program writes that asks for something, or notices that nobody can answer. */
export const loginQuestion =
  /cannot support interactive mode|EOF when reading|EOFError|not a (?:tty|terminal)|inappropriate ioctl|\benter (?:\S+ ){0,4}?(?:code|passcode|password|passphrase|pin|otp|token)\b|^(?:username|password|passphrase|[\w ]*code) ?:/im;

/** What to do about a clock that is behind. */
export const setClock =
  'Set the clock, then run this again. On Linux: sudo timedatectl set-ntp true. In WSL, run wsl --shutdown in Windows.';

const regenerateKubeconfig = ({ cloud }: Place) =>
  cloud
    ? `Update your cloud's CLI, then regenerate the kubeconfig:\n${cloud.kubeconfig}`
    : "Update your provider's CLI and regenerate the kubeconfig with it, or get a new one from a cluster admin.";

const time = (text = '') => text.replace(/T(\d\d:\d\d).*/, ' $1 UTC');

/** The causes of a failed connection, the most specific first. */
const hints: readonly Hint[] = [
  {
    pattern: /Please enter (Username|Password)/,
    message: ({ server, context }) =>
      `The kubeconfig gives no credentials for the cluster${server}${context}.`,
    next: 'Give its user a certificate, a token or a login program, or get a new kubeconfig from a cluster admin.',
    entries: ['user'],
  },
  {
    pattern:
      /invalid apiVersion "client\.authentication|registered for version "client\.authentication|auth plugin has been removed|no Auth Provider found|must be specified for .* to use exec auth/,
    message: () => 'The kubeconfig is too old for this kubectl.',
    next: regenerateKubeconfig,
    entries: ['user'],
  },
  {
    pattern: /configured to use API version \S+, plugin returned version (?!\S*__internal)/,
    message: () => 'The kubeconfig and its login program use different API versions.',
    next: regenerateKubeconfig,
    entries: ['user'],
  },
  {
    pattern: /getting credentials: [\s\S]*?(?:executable (\S+) not found|exec (\S+): no such file)/,
    message: ({ server, context }, [program]) =>
      `The login program ${program} is not installed, so it gives no credentials for the cluster${server}${context}.`,
    next: 'Install it, or add it to PATH.',
    entries: ['user'],
  },
  {
    pattern: loginQuestion,
    message: ({ server, context }) =>
      `The login program in your kubeconfig asks a question that cannot be answered here, so it gives no credentials for the cluster${server}${context}.`,
    next: ({ tryLogin }) =>
      `Answer it in a terminal, then run this again:\n${tryLogin}\nWhere nobody can answer, as in CI, use the kubeconfig of a ServiceAccount.`,
    entries: ['user'],
  },
  {
    pattern: /getting credentials: /,
    message: ({ server, context }) =>
      `The login program in your kubeconfig gives no credentials for the cluster${server}${context}.`,
    next: ({ cloud, tryLogin }) =>
      `Log in again${cloud ? ` (${cloud.login})` : " with your provider's CLI"}. This shows whether it works:\n${tryLogin}`,
    entries: ['user'],
  },
  {
    pattern: /unable to read (certificate-authority|client-cert|client-key)|any PEM data/,
    message: ({ server }) =>
      `The kubeconfig holds no usable certificate or key for the cluster${server}.`,
    next: 'Fix the file that it names, or get a new kubeconfig from a cluster admin.',
    entries: ['cluster', 'user'],
  },
  {
    pattern: /proxyconnect/,
    message: ({ server, context }) =>
      `The proxy in front of the cluster${server} does not answer${context}.`,
    next: 'Check HTTPS_PROXY and NO_PROXY, and proxy-url in the kubeconfig.',
    entries: ['cluster'],
  },
  {
    pattern: refusedTunnel,
    message: ({ server, context }, [answer]) =>
      `The proxy in front of the cluster${server} refuses the connection: ${answer}${context}.`,
    next: 'Check HTTPS_PROXY and NO_PROXY, and proxy-url in the kubeconfig.',
    entries: ['cluster'],
  },
  {
    pattern: /^HTTP \d+ with a web page/,
    message: ({ server, context }) =>
      `Something other than Kubernetes answers for the cluster${server}${context}: a proxy, a firewall or a login page.`,
    next: ({ host }) =>
      `Connect to the VPN, or add ${host} to NO_PROXY. If that does not help, ask whoever runs the network or the load balancer of the cluster.`,
  },
  {
    pattern: refusedCertificate,
    message: ({ server, context }) =>
      `The cluster${server} does not accept your certificate${context}.`,
    next: 'It may have expired: get a new kubeconfig, or log in again.',
    entries: ['user'],
  },
  {
    pattern: /x509: .*current time (\S+) is before (\S+)/,
    message: ({ server, context }, [now, from]) =>
      `This machine's clock is behind: it says ${time(now)}, but the certificate of the server${server} is valid from ${time(from)}${context}.`,
    next: setClock,
  },
  {
    pattern: /x509: .*current time \S+ is after (\S+)/,
    message: ({ server, context }, [until]) =>
      `The certificate of the server${server} expired at ${time(until)}${context}.`,
    next: "Ask a cluster admin to renew it. On a kubeadm cluster: kubeadm certs renew all. If that time has not come yet, this machine's clock is ahead.",
  },
  {
    pattern:
      /x509: .*(?:certificate is (?:not )?valid for|doesn't contain any IP SANs|legacy Common Name)/,
    message: ({ server, context }) =>
      `The certificate of the server${server} is not valid for this address${context}.`,
    next: 'Write an address that the certificate names into the kubeconfig, or add one as tls-server-name to its cluster.',
    entries: ['cluster'],
  },
  {
    pattern: /x509: |failed to verify certificate/,
    message: ({ server, context }) =>
      `The certificate of the server${server} is not trusted${context}.`,
    next: 'Get a new kubeconfig from a cluster admin. A proxy in between may present its own certificate: if so, check NO_PROXY.',
    entries: ['cluster'],
  },
  {
    pattern:
      /no Host in request URL|unsupported protocol scheme|invalid (port|character) .*(host|URL)/,
    message: ({ server }) => `The server${server} in the kubeconfig is not a valid address.`,
    next: 'Write it as https://HOST:PORT.',
    entries: ['cluster'],
  },
  {
    pattern: /HTTP request to an HTTPS server|HTTP response to HTTPS client/,
    message: ({ server }) =>
      `The server${server} speaks a different protocol than its address in the kubeconfig says.`,
    next: 'Check whether it should begin with https:// or http://.',
    entries: ['cluster'],
  },
];

/** Explains a failed connection by its message; undefined if there is no better explanation. */
export function explainConnection(
  why: string,
  { access, target, credentials }: Omit<FailureContext, 'doing'>,
): Problem | undefined {
  for (const { pattern, message, next, entries = [] } of hints) {
    const match = pattern.exec(why);
    if (!match) continue;

    const names = match.slice(1).filter(Boolean);
    const server = access?.server ?? '';
    const context = access?.context ?? target?.context ?? '';
    const place: Place = {
      server: server && ` at ${server}`,
      context: access?.context ? ` (context ${access.context})` : '',
      host: URL.canParse(server) ? new URL(server).hostname : 'its address',
      cloud: findCloud(`${context} ${server} ${why}`, target?.flags?.kubeconfig?.[0]),
      tryLogin: target
        ? kubectlCommand({ ...target, namespace: '' }, 'get', 'namespaces')
        : cmd`kubectl get namespaces`,
    };

    return {
      message: message(place, names),
      why,
      next: withEntries(
        typeof next === 'string' ? next : next(place, names),
        entries,
        credentials ?? access,
      ),
    };
  }
  return undefined;
}
