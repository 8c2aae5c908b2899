import { ingressTls } from '../../cluster/objects/ingress-tls.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Metadata } from '../../cluster/objects/objects.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { matchesPattern } from '../../facts/access/listeners.ts';
import type { Mount } from '../../facts/access/mounts.ts';
import { getNode } from '../../values/tree.ts';

/** The URLs of an object, each without a trailing slash. A wildcard host keeps its `*`. */
export interface Urls {
  /** The base URLs at which the object serves XERV: `${url}/api/v1/health` is a request. */
  readonly served?: readonly string[];
  /** The base URLs that lead to some endpoints only, and not to the one for health. */
  readonly partlyServed?: readonly string[];
}

/** A port on which a controller takes requests. */
export interface Entrance {
  readonly isTls: boolean;
  readonly port: number;
  /** A name or a wildcard; empty for every host. */
  readonly host: string;
}

export function urlOf({ isTls, host, port }: Entrance): string {
  const name = host.includes(':') ? `[${host}]` : host;
  return `${isTls ? 'https' : 'http'}://${name}${port === (isTls ? 443 : 80) ? '' : `:${port}`}`;
}

/** Joins lists of URLs, with the encrypted ones first. */
export function joinUrls(all: readonly Urls[]): Required<Urls> {
  const isPlain = (url: string) => Number(url.startsWith('http:'));
  const join = (key: keyof Urls) =>
    [...new Set(all.flatMap((one) => one[key] ?? []))].toSorted((a, b) => isPlain(a) - isPlain(b));
  return { served: join('served'), partlyServed: join('partlyServed') };
}

/**
 * The URLs of mounts behind their entrances.
 * @param address of the controller, which stands in where nothing names a host
 */
export function urlsOf(
  mounts: readonly Mount[],
  entrancesOf: (mount: Mount) => readonly Entrance[],
  address = '',
): Urls {
  // A path that leads nowhere is listed only if no other works, so that a test can name the fault.
  const useful = mounts.filter(({ reaches }) => reaches !== 'nothing');
  const urls = (useful.length > 0 ? useful : mounts).flatMap((mount) =>
    entrancesOf(mount).flatMap((entrance): Urls[] => {
      const shared = sharedHost(mount.host, entrance.host);
      const host = shared === '' ? address : shared;
      if (!host || mount.base === undefined) return [];
      const url = urlOf({ ...entrance, host }) + mount.base;
      return [mount.reaches === 'part' ? { partlyServed: [url] } : { served: [url] }];
    }),
  );
  return joinUrls(urls);
}

/** The narrower of two hosts; undefined if no name fits both. */
function sharedHost(one: string, other: string): string | undefined {
  if (other === '' || matchesPattern(one, other)) return one;
  return one === '' || matchesPattern(other, one) ? other : undefined;
}

export function ingressEntrance(
  ingress: ManifestObject,
  host: string,
  controller?: string,
): Entrance {
  const { by, port } = ingressTls(ingress, host, controller);
  return { isTls: by !== 'nothing', port, host };
}

/** Whether a load balancer of AWS or DigitalOcean ends TLS on the API's port. */
export function balancerEndsTls(annotations: Metadata['annotations'], port: number): boolean {
  const read = (key: string) => annotations[`service.beta.kubernetes.io/${key}`];
  const hasPort = (list: string) =>
    list.split(',').some((one) => ['*', 'http', String(port)].includes(one.trim()));
  if (read('aws-load-balancer-ssl-cert'))
    return hasPort(read('aws-load-balancer-ssl-ports') ?? '*');
  if (read('do-loadbalancer-certificate-id') || read('do-loadbalancer-certificate-name'))
    return hasPort(read('do-loadbalancer-tls-ports') ?? '443');
  return false;
}

/** The servers of an Istio Gateway that take HTTP requests from routes of the namespace. */
export function istioEntrances(gateway: unknown, namespace: string): Entrance[] {
  const isNeighbour = textAt(gateway, 'metadata', 'namespace') === namespace;
  return listAt(gateway, 'spec', 'servers').flatMap((server) => {
    const protocol = textAt(server, 'port', 'protocol').toUpperCase();
    const isTls = protocol === 'HTTPS';
    const takesRequests = isTls
      ? !textAt(server, 'tls', 'mode').includes('PASSTHROUGH')
      : ['HTTP', 'HTTP2'].includes(protocol) && !getNode(server, ['tls', 'httpsRedirect']);
    if (!takesRequests) return [];
    const port = Number(getNode(server, ['port', 'number']));
    return listAt(server, 'hosts').flatMap((entry) => {
      // A server's host has the form [NAMESPACE/]HOST.
      const [host = '', from = '*'] = String(entry).split('/').reverse();
      const isOpen = from === '*' || from === namespace || (from === '.' && isNeighbour);
      return isOpen ? [{ isTls, port, host: host === '*' ? '' : host }] : [];
    });
  });
}
