import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt, mapAt, textAt } from '../../cluster/objects/rendered.ts';
import { getNode } from '../../values/tree.ts';
import type { ApiService, Exposure } from './exposures.ts';
import { followPath, type PathRule, type Reach } from './path-rules.ts';

/** A path of a host that an object leads to the API's port. */
export interface Mount extends Reach {
  /** Empty for every host. */
  readonly host: string;
  /** As the object spells it. */
  readonly path: string;
}

type HostRule = PathRule & { readonly host: string };

/**
 * Where an Ingress, HTTPRoute or VirtualService publishes the API.
 * @param controller of the Ingress's class, if it is known
 */
export function mountsOf(
  { kind, object }: Exposure,
  api: ApiService | undefined,
  controller?: string,
): Mount[] {
  if (!api || kind === 'Service') return [];
  const readers = { Ingress: ingressRules, HTTPRoute: routeRules, VirtualService: istioRules };
  const mounts = readers[kind](object, api, controller).map((rule) => ({
    host: rule.host,
    path: rule.path,
    ...followPath(rule),
  }));
  const working = mounts.filter(({ reaches }) => reaches === 'api');
  // A rule for /xerv often accompanies the rule for /xerv/, which does the work. So a rule that
  // does not reach the API is left out if a working rule has the same address.
  return mounts.filter(
    (mount) => working.includes(mount) || !working.some((one) => mayShareAddress(mount, one)),
  );
}

/** An unknown base may be the same as any other. */
const mayShareAddress = (mount: Mount, other: Mount): boolean =>
  mount.host === other.host && (mount.base === undefined || mount.base === other.base);

const isApiPort = (api: ApiService, port: unknown): boolean =>
  port === undefined || port === api.port || port === 'http';

const orDefault = <T>(list: readonly T[], fallback: T): readonly T[] =>
  list.length > 0 ? list : [fallback];

const nginxRewrite = 'nginx.ingress.kubernetes.io/rewrite-target';

/** Controllers that do not read the annotations of ingress-nginx. */
const ignoresNginx = /^(traefik\.io|nginx\.org|haproxy\.org|ingress\.k8s\.aws|eks\.amazonaws)/;

/** The annotations with which Traefik, HAProxy, Kong, Azure, AWS and others may change a path. */
const mayRewrite =
  /\/(.*rewrite.*|router\.middlewares|strip-path|plugins|backend-path-prefix|transforms\..*|.*-snippets?)$/;

function ingressRules(ingress: ManifestObject, api: ApiService, controller = ''): HostRule[] {
  const annotations = Object.fromEntries(
    Object.entries(ingress.metadata.annotations).filter(
      ([key, value]) =>
        value !== 'false' &&
        !(key.startsWith('nginx.ingress.kubernetes.io/') && ignoresNginx.test(controller)),
    ),
  );
  const target = annotations[nginxRewrite];
  const usesRegex = !!target || 'nginx.ingress.kubernetes.io/use-regex' in annotations;
  const isOpaque = Object.keys(annotations).some(
    (key) => key !== nginxRewrite && mayRewrite.test(key),
  );

  const leadsToApi = (backend: unknown) =>
    textAt(backend, 'service', 'name') === api.name &&
    isApiPort(api, Object.values(mapAt(backend, 'service', 'port'))[0]);
  const toRule = (host: string, entry: unknown): HostRule => {
    const path = textAt(entry, 'path') || '/';
    const type = textAt(entry, 'pathType');
    const rule = { host, path, isOpaque, match: type === 'Exact' ? 'exact' : 'segments' } as const;
    // ingress-nginx replaces the whole path, unless the target equals the rule's path.
    if (target && target !== path)
      return { ...rule, match: 'regex', rewrite: { pattern: `^(?:${path}).*`, to: target } };
    return usesRegex || type === 'ImplementationSpecific' ? { ...rule, match: 'regex' } : rule;
  };

  const rules = listAt(ingress, 'spec', 'rules');
  const explicit = rules.flatMap((rule) =>
    listAt(rule, 'http', 'paths')
      .filter((entry) => leadsToApi(mapAt(entry, 'backend')))
      .map((entry) => toRule(textAt(rule, 'host'), entry)),
  );
  if (!leadsToApi(mapAt(ingress, 'spec', 'defaultBackend'))) return explicit;

  // The default backend gets the requests that no rule takes.
  const hosts = orDefault(rules, {})
    .filter((rule) => listAt(rule, 'http', 'paths').every((one) => textAt(one, 'path') !== '/'))
    .map((rule) => textAt(rule, 'host'));
  return [...explicit, ...hosts.map((host): HostRule => ({ host, path: '/', match: 'segments' }))];
}

const routeMatches: Readonly<Record<string, PathRule['match']>> = {
  Exact: 'exact',
  RegularExpression: 'regex',
};

/** Source: https://gateway-api.sigs.k8s.io/reference/spec/#httppathmodifier */
function routeRules(route: ManifestObject, api: ApiService): HostRule[] {
  const hosts = orDefault(listAt(route, 'spec', 'hostnames').map(String), '');
  const leadsToApi = (backend: unknown) =>
    textAt(backend, 'name') === api.name && isApiPort(api, getNode(backend, ['port']));
  return listAt(route, 'spec', 'rules')
    .filter((rule) => listAt(rule, 'backendRefs').some(leadsToApi))
    .flatMap((rule) => {
      const filters = listAt(rule, 'filters');
      const isOpaque = filters.some((one) => textAt(one, 'type') === 'ExtensionRef');
      const modifier = filters.map((one) => getNode(one, ['urlRewrite', 'path'])).find(Boolean);
      return orDefault(listAt(rule, 'matches'), {}).flatMap((one) => {
        const path = textAt(one, 'path', 'value') || '/';
        const match = routeMatches[textAt(one, 'path', 'type')] ?? 'segments';
        const rewrite = modifier ? routeRewrite(path, modifier) : undefined;
        return hosts.map((host) => ({ host, path, match, rewrite, isOpaque }));
      });
    });
}

function routeRewrite(path: string, modifier: unknown): PathRule['rewrite'] {
  if (textAt(modifier, 'type') === 'ReplaceFullPath')
    return { pattern: '.+', to: textAt(modifier, 'replaceFullPath') };
  const to = textAt(modifier, 'replacePrefixMatch');
  return { prefix: path.replace(/\/$/, ''), to: to.replace(/\/$/, '') };
}

/** Source: https://istio.io/latest/docs/reference/config/networking/virtual-service/ */
function istioRules(service: ManifestObject, api: ApiService): HostRule[] {
  const hosts = listAt(service, 'spec', 'hosts')
    .map(String)
    .filter((host) => host !== api.name && !/\.svc(\.|$)/.test(host))
    .map((host) => (host === '*' ? '' : host));
  const leadsToApi = (one: unknown) =>
    textAt(one, 'destination', 'host').split('.')[0] === api.name &&
    isApiPort(api, getNode(one, ['destination', 'port', 'number']));
  const isForGateway = (match: unknown) =>
    orDefault(listAt(match, 'gateways'), '').some((one) => one !== 'mesh');
  return listAt(service, 'spec', 'http')
    .filter((rule) => listAt(rule, 'route').some(leadsToApi))
    .flatMap((rule) =>
      orDefault(listAt(rule, 'match'), {})
        .filter(isForGateway)
        .map((match) => istioRule(mapAt(match, 'uri'), mapAt(rule, 'rewrite'))),
    )
    .flatMap((rule) => hosts.map((host) => ({ host, ...rule })));
}

function istioRule(uri: unknown, rewrite: unknown): PathRule {
  const match = (['exact', 'regex'] as const).find((key) => textAt(uri, key)) ?? 'prefix';
  const path = textAt(uri, match) || '/';
  const pattern = textAt(rewrite, 'uriRegexRewrite', 'match');
  if (pattern) {
    const to = textAt(rewrite, 'uriRegexRewrite', 'rewrite').replaceAll(/\\(?=\d)/g, '$');
    return { path, match, rewrite: { pattern, to } };
  }
  const to = textAt(rewrite, 'uri');
  if (!to) return { path, match };
  return {
    path,
    match,
    rewrite: match === 'prefix' ? { prefix: path, to } : { pattern: '.+', to },
  };
}
