import type { gateways } from '../reads/gateways.ts';
import { selectorText, selects } from '../reads/selectors.ts';
import type { ValueOf } from '../reads.ts';

type Gateway = ValueOf<typeof gateways>['gateways'][number];
type Listener = Gateway['listeners'][number];

/** The parts of an HTTPRoute that decide whether a Gateway accepts it. */
export interface Route {
  readonly namespace: string;
  /** Labels of its namespace; undefined if they could not be read. */
  readonly labels: Readonly<Record<string, string>> | undefined;
  readonly hostnames: readonly string[];
  /** Listener named in the parentRef; undefined means any. */
  readonly sectionName?: string | undefined;
  readonly port?: number | undefined;
}

/** Why no listener accepts a route. */
type Rejection =
  | { readonly why: 'no-listener' }
  | { readonly why: 'kind' }
  | { readonly why: 'namespace'; readonly listeners: readonly Listener[] }
  | { readonly why: 'unseen' }
  | { readonly why: 'hostname'; readonly listeners: readonly Listener[] };

/**
 * Finds out why a Gateway does not accept an HTTPRoute.
 * @returns undefined if it accepts the route
 * Source: https://gateway-api.sigs.k8s.io/reference/spec/#allowedroutes
 */
export function rejectionOf(
  { listeners, namespace }: Gateway,
  route: Route,
): Rejection | undefined {
  const targeted = listeners.filter((listener) => isTargeted(listener, route));
  if (targeted.length === 0) return { why: 'no-listener' };
  const able = targeted.filter(acceptsHttp);
  if (able.length === 0) return { why: 'kind' };
  const answers = able.map((listener) => acceptsNamespace(listener, namespace, route));
  const open = able.filter((_, index) => answers[index] === true);
  if (open.length === 0)
    return answers.includes(undefined) ? { why: 'unseen' } : { why: 'namespace', listeners: able };
  return open.some((listener) => acceptsHostname(listener, route.hostnames))
    ? undefined
    : { why: 'hostname', listeners: open };
}

/** The listeners that may serve a route. */
export function listenersFor({ listeners, namespace }: Gateway, route: Route): readonly Listener[] {
  return listeners.filter(
    (listener) =>
      isTargeted(listener, route) &&
      acceptsHttp(listener) &&
      acceptsNamespace(listener, namespace, route) !== false &&
      acceptsHostname(listener, route.hostnames),
  );
}

const isTargeted = ({ name, port }: Listener, route: Route): boolean =>
  (route.sectionName === undefined || name === route.sectionName) &&
  (route.port === undefined || port === route.port);

/** Such as `listener https: accepts routes from every namespace, for *.example.com`. */
export function listenerText({ name, from, selector, hostname }: Listener): string {
  const sources = {
    All: 'from every namespace',
    Same: 'from its own namespace only',
    Selector: `from namespaces with ${selectorText(selector)}`,
  } as Readonly<Record<string, string>>;
  return `listener ${name}: accepts routes ${sources[from] ?? 'from no namespace'}${hostname ? `, for ${hostname}` : ''}`;
}

const acceptsHttp = ({ kinds, protocol }: Listener): boolean =>
  kinds.length > 0 ? kinds.includes('HTTPRoute') : ['HTTP', 'HTTPS'].includes(protocol);

function acceptsNamespace(
  { from, selector }: Listener,
  own: string,
  { namespace, labels }: Route,
): boolean | undefined {
  switch (from) {
    case 'All':
      return true;
    case 'Same':
      return namespace === own;
    case 'Selector':
      // An absent selector selects nothing.
      if (!selector) return false;
      return labels && selects(selector, labels);
    default:
      return false;
  }
}

const acceptsHostname = ({ hostname }: Listener, hostnames: readonly string[]): boolean =>
  hostname === '' ||
  hostnames.length === 0 ||
  hostnames.some((one) => matchesPattern(one, hostname) || matchesPattern(hostname, one));

/** `*.` matches one or more leading DNS labels. */
export const matchesPattern = (host: string, pattern: string): boolean =>
  pattern.startsWith('*.') ? host.endsWith(pattern.slice(1)) : host === pattern;
