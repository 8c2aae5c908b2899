import * as z from 'zod/mini';
import { namespaceOf } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { listOf, objectMetadata, optionalText, text } from '../../cluster/objects/parts.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import type { ApiResult } from '../../cluster/types.ts';
import { ingressClasses } from '../../facts/reads/ingress-classes.ts';
import { servedVersion } from '../../facts/reads/served.ts';
import { defineRead, type ReadContext, unwrapOptional } from '../../facts/reads.ts';
import { readForCheck } from '../../facts/unreadable.ts';
import { pass, unknown, warn } from '../results.ts';
import type { Check } from '../types.ts';

/** Whether the host names lead to XERV alone. */
export const servedHostsCheck: Check = {
  id: 'XV-716',
  category: 'network',
  title: 'No other object serves the host',
  why: 'If two Ingresses or HTTPRoutes have the same host and path, only one of them gets the requests, usually the older one.',
  fix: 'Give XERV a host or a path of its own.',
  reads:
    'the hosts and paths of all Ingresses and HTTPRoutes, and the Services that they lead to; the IngressClasses',
  mayClose: true,
  applies: ({ objects }) => objects.some((object) => sitesOf(object, readFields).length > 0),
  run: async ({ objects, target }, cluster) => {
    const wanted = objects.flatMap((object) => sitesOf(object, readForCheck));
    const own = objects
      .filter(({ kind }) => kind === 'Service')
      .map((one) => `${namespaceOf(one, target.namespace)}/${one.metadata.name}`);
    const { sites, isComplete } = await cluster.read(servedHosts);

    // Only rules without a host are told apart by their class.
    const all = wanted.some(({ host }) => host === '') ? await cluster.ifKnown(ingressClasses) : [];
    const classes = (all ?? []).filter(({ controller }) => !ownAddress.test(controller));
    const classOf = ({ className }: Site) =>
      classes.find(({ name, isDefault }) => (className ? name === className : isDefault))?.name;

    const others = sites.filter(
      (site) =>
        !site.services.some((service) => own.includes(service)) &&
        wanted.some(
          (one) =>
            one.host === site.host &&
            one.path === site.path &&
            (one.host !== '' || (classOf(one) ?? '-') === classOf(site)),
        ),
    );
    if (others.length === 0)
      return isComplete
        ? pass('None does.')
        : unknown(`You may only see what namespace ${target.namespace} serves.`, {
            lacksPermission: true,
          });

    const hosts = [
      ...new Set(
        others.map(({ host, path }) => `${host || 'every host'}${path === '/' ? '' : path}`),
      ),
    ];
    const otherObjects = [...new Set(others.map(({ object }) => object))];
    return warn(
      `${otherObjects.join(' and ')} already ${otherObjects.length === 1 ? 'serves' : 'serve'} ${hosts.join(', ')}, so XERV may get no requests from there.`,
      {
        closes: objects.some(({ kind }) => kind === 'Ingress') ? 'Ingress' : 'HTTPRoute',
        remedies: [{ text: 'Give XERV a host or a path of its own.' }],
      },
    );
  },
};

/** The AWS load balancer controller gives each Ingress an address of its own. */
const ownAddress = /\/alb$/;

/** A host and path, and where requests for them go. */
const site = z.strictObject({
  /** Such as `Ingress shop/web`. */
  object: z.string(),
  /** Empty for every host. */
  host: z.string(),
  path: z.string(),
  /** Of an Ingress; empty for the default class. */
  className: z.string(),
  /** As `namespace/name`. */
  services: z.array(z.string()),
});
type Site = z.infer<typeof site>;

const servedHosts = defineRead({
  name: 'servedHosts',
  words: 'the Ingresses and HTTPRoutes',
  /** Not complete where the user may see one namespace only. */
  schema: z.strictObject({ sites: z.array(site), isComplete: z.boolean() }),
  async find(context) {
    const routes = await servedVersion(context.api, 'gateway.networking.k8s.io');
    const found = await Promise.all([
      listAll(context, '/apis/networking.k8s.io/v1', 'Ingress', 'ingresses'),
      ...(routes
        ? [listAll(context, `/apis/gateway.networking.k8s.io/${routes}`, 'HTTPRoute', 'httproutes')]
        : []),
    ]);
    return {
      sites: found.flatMap(({ sites }) => sites),
      isComplete: found.every(({ isComplete }) => isComplete),
    };
  },
});

/** Of the whole cluster, or else of the release's namespace. */
async function listAll(
  { api, subject }: ReadContext,
  group: string,
  kind: string,
  resource: string,
) {
  const everywhere = await api.list(`${group}/${resource}`, anyRoute);
  const isComplete = everywhere.ok || everywhere.failure.kind !== 'forbidden';
  const found: ApiResult<z.infer<typeof anyRoute>[]> = isComplete
    ? everywhere
    : await api.list(
        `${group}/namespaces/${encodeURIComponent(subject.namespace)}/${resource}`,
        anyRoute,
      );
  const sites = (unwrapOptional(found) ?? []).flatMap((object) => sitesIn(kind, object));
  return { sites, isComplete };
}

/** An Ingress or an HTTPRoute. */
const anyRoute = z.object({
  metadata: objectMetadata,
  spec: z.object({
    ingressClassName: optionalText,
    hostnames: listOf(z.string()),
    rules: listOf(
      z.object({
        host: optionalText,
        http: z.optional(
          z.nullable(
            z.object({
              paths: listOf(
                z.object({
                  path: optionalText,
                  backend: z.object({ service: z.optional(z.nullable(z.object({ name: text }))) }),
                }),
              ),
            }),
          ),
        ),
        matches: listOf(
          z.object({
            path: z.optional(z.nullable(z.object({ value: optionalText }))),
            method: optionalText,
            headers: listOf(z.unknown()),
            queryParams: listOf(z.unknown()),
          }),
        ),
        backendRefs: listOf(z.object({ name: text, namespace: optionalText })),
      }),
    ),
  }),
});

/** The hosts of a rendered object; none for other kinds. */
function sitesOf(object: ManifestObject, read: typeof readForCheck): readonly Site[] {
  if (object.kind !== 'Ingress' && object.kind !== 'HTTPRoute') return [];
  return sitesIn(object.kind, read(anyRoute, object));
}

/**
 * Leaves out what shares a host on purpose: a canary, a redirect to HTTPS, and a route for certain
 * requests only. An HTTPRoute without a host has those of its Gateway's listener.
 */
function sitesIn(kind: string, { metadata, spec }: z.infer<typeof anyRoute>): readonly Site[] {
  const { name, namespace = '', annotations } = metadata;
  if (annotations['nginx.ingress.kubernetes.io/canary'] === 'true') return [];
  const toSite = (host: string, path: string, services: readonly string[]): Site => ({
    object: `${kind} ${namespace}/${name}`,
    host: host.toLowerCase(),
    className: spec.ingressClassName ?? annotations['kubernetes.io/ingress.class'] ?? '',
    path: path.replace(/(?<=.)\/$/, '') || '/',
    services: [...services],
  });
  return spec.rules.flatMap(({ host, http, matches, backendRefs }) => {
    if (kind === 'Ingress')
      return (http?.paths ?? []).map(({ path, backend }) =>
        toSite(host ?? '', path ?? '/', [`${namespace}/${backend.service?.name ?? ''}`]),
      );
    if (backendRefs.length === 0) return [];
    const services = backendRefs.map((one) => `${one.namespace ?? namespace}/${one.name}`);
    const paths = matches
      .filter((one) => !one.method && one.headers.length + one.queryParams.length === 0)
      .map(({ path }) => path?.value ?? '/');
    return (matches.length === 0 ? ['/'] : paths).flatMap((path) =>
      spec.hostnames.map((one) => toSite(one, path, services)),
    );
  });
}
