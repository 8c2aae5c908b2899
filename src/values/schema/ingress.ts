import * as z from 'zod/mini';
import { section, setting, value } from './documented.ts';
import { objects, port, stringMap, strings, textMatching, urlPath } from './formats.ts';

const pathType = z.enum(['Exact', 'Prefix', 'ImplementationSpecific']);
const portOrName = z.union([port, z.string().check(z.minLength(1))]);

const host = z.union([
  z.string().check(z.minLength(1)),
  z.strictObject({
    host: z.optional(z.string()),
    paths: z.optional(
      z.array(
        z.union([
          urlPath,
          z.strictObject({
            path: z.optional(urlPath),
            pathType: z.optional(pathType),
            port: z.optional(portOrName),
          }),
        ]),
      ),
    ),
  }),
]);

/** A duration in the format of the Gateway API. */
const gatewayDuration = textMatching(
  /^(([0-9]{1,5}(h|m|s|ms)){1,4})?$/,
  'Write whole numbers of up to 5 digits with the units h, m, s or ms, such as 30s or 1m30s.',
);

/** Access to the API from outside the cluster. */
export const ingress = {
  ingress: section(
    'Publishes the API outside the cluster, through an ingress controller. Set auth.enabled, or let the controller require a login. /api/v1/metrics is reachable too, since an Ingress cannot exclude a path.',
    {
      enabled: value(z.boolean(), false, 'Create an Ingress.'),
      className: setting(
        value(
          z.string(),
          '',
          'The IngressClass of the controller that serves the API. Empty: the default one of the cluster.',
        ),
      ),
      labels: setting(value(stringMap, {}, 'Labels for the Ingress.')),
      annotations: value(stringMap, {}, 'Annotations for the Ingress.', {
        'cert-manager.io/cluster-issuer': 'letsencrypt',
      }),
      path: value(urlPath, '/', 'Path for hosts that set none.'),
      pathType: value(pathType, 'Prefix', 'Path type for paths that set none.'),
      hosts: setting(
        value(
          z.array(host),
          [],
          "The host names at which the API answers. An entry may also be a map with host and paths. A path is text, or a map with path, pathType and port (number or name of the Service's port). Empty: any host name.",
          [
            'xerv.example.com',
            {
              host: 'hooks.example.com',
              paths: [{ path: '/', pathType: 'Prefix', port: 'hooks' }],
            },
          ],
        ),
      ),
      tls: setting(
        value(
          objects,
          [],
          'The Secrets with the certificates for HTTPS, in the format of an Ingress. If exactly one entry has a secretName and no hosts, it gets the hosts that no other entry covers.',
          [{ secretName: 'xerv-tls', hosts: ['xerv.example.com'] }],
        ),
      ),
    },
  ),
  httpRoute: section(
    'Publishes the API through a Gateway (gateway.networking.k8s.io/v1). Set auth.enabled, or let the Gateway require a login.',
    {
      enabled: value(z.boolean(), false, 'Create an HTTPRoute.'),
      labels: setting(value(stringMap, {}, 'Labels for the HTTPRoute.')),
      annotations: value(stringMap, {}, 'Annotations for the HTTPRoute.'),
      parentRefs: setting(
        value(objects, [], 'Gateways to attach to. Without one nothing is published.', [
          { name: 'public', namespace: 'gateways', sectionName: 'https' },
        ]),
      ),
      hostnames: setting(
        value(
          strings,
          [],
          'The host names at which the API answers. Empty: those of the listener.',
          ['xerv.example.com'],
        ),
      ),
      matches: value(
        objects,
        [{ path: { type: 'PathPrefix', value: '/' } }],
        'Requests to route to the API.',
      ),
      filters: value(objects, [], 'Filters for these requests, in the format of an HTTPRoute.', [
        {
          type: 'RequestHeaderModifier',
          requestHeaderModifier: { set: [{ name: 'X-Forwarded-Prefix', value: '/' }] },
        },
      ]),
      timeouts: section(
        'Timeouts for these requests. They also cut off streams of logs and workflow runs.',
        {
          request: value(
            gatewayDuration,
            '',
            "Timeout of the whole request. Empty: the Gateway's.",
          ),
          backendRequest: value(gatewayDuration, '', "Timeout of XERV's response. Empty: none."),
        },
      ),
      gkeHealthCheck: value(
        z.boolean(),
        false,
        'Create a HealthCheckPolicy for a GKE Gateway. Without one, the Gateway probes / and finds no healthy pod.',
      ),
      hideMetrics: value(
        z.boolean(),
        true,
        'Hide /api/v1/metrics with a rule without a backend, which Gateways answer with an error.',
      ),
      extraRules: value(
        objects,
        [],
        "More rules, in the format of an HTTPRoute. Rules with neither backendRefs nor a redirect lead to the Service's port http.",
        [
          {
            matches: [{ path: { type: 'PathPrefix', value: '/hooks' } }],
            backendRefs: [{ name: 'xerv', port: 8081 }],
          },
        ],
      ),
    },
  ),
};
