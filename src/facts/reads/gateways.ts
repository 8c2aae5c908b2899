import * as z from 'zod/mini';
import { conditionOf } from '../../cluster/objects/objects.ts';
import {
  condition,
  listOf,
  objectMetadata,
  optionalText,
  text,
} from '../../cluster/objects/parts.ts';
import { ownOfKind, replacing } from '../own-objects.ts';
import { defineRead, unwrap } from '../reads.ts';
import { names, selector } from './common-schemas.ts';
import { labelSelector } from './selectors.ts';
import { servedVersion } from './served.ts';

const schema = z.strictObject({
  served: z.boolean(),
  classes: z.array(
    z.strictObject({ name: z.string(), controller: z.string(), accepted: z.boolean() }),
  ),
  gateways: z.array(
    z.strictObject({
      namespace: z.string(),
      name: z.string(),
      class: z.string(),
      listeners: z.array(
        z.strictObject({
          name: z.string(),
          port: z.number(),
          /** HTTP, HTTPS, TLS, TCP … */
          protocol: z.string(),
          /** Empty for any. */
          hostname: z.string(),
          /** Namespaces whose routes it accepts: All, Same, Selector or None. */
          from: z.string(),
          selector,
          /** Kinds of routes; empty for the default of the protocol. */
          kinds: names,
        }),
      ),
    }),
  ),
});

const group = 'gateway.networking.k8s.io';

const gatewayClass = z.object({
  metadata: objectMetadata,
  spec: z.object({ controllerName: text }),
  status: z._default(z.object({ conditions: listOf(condition) }), { conditions: [] }),
});
const allowedRoutes = z.object({
  kinds: listOf(z.object({ kind: text })),
  namespaces: z.optional(
    z.nullable(z.object({ from: z._default(text, 'Same'), selector: labelSelector })),
  ),
});
export const gatewayObject = z.object({
  metadata: objectMetadata,
  spec: z.object({
    gatewayClassName: text,
    listeners: listOf(
      z.object({
        name: text,
        port: z._default(z.number(), 0),
        protocol: text,
        hostname: optionalText,
        allowedRoutes: z.optional(z.nullable(allowedRoutes)),
      }),
    ),
  }),
});
type Gateway = z.infer<typeof gatewayObject>;

export const gateways = defineRead({
  name: 'gateways',
  words: 'the Gateways',
  schema,
  async find({ api }) {
    const version = await servedVersion(api, group);
    if (!version) return { served: false, classes: [], gateways: [] };
    const [classes, gateways] = await Promise.all([
      api.list(`/apis/${group}/${version}/gatewayclasses`, gatewayClass),
      api.list(`/apis/${group}/${version}/gateways`, gatewayObject),
    ]);
    return {
      served: true,
      classes: unwrap(classes).map(({ metadata, spec, status }) => ({
        name: metadata.name,
        controller: spec.controllerName,
        accepted: conditionOf(status, 'Accepted', 'True') !== undefined,
      })),
      gateways: unwrap(gateways).map(toGateway),
    };
  },
  withRelease(live, input) {
    // A controller can accept a new class only once it exists.
    const classes = ownOfKind(input, 'GatewayClass', gatewayClass).map(({ metadata, spec }) => ({
      name: metadata.name,
      controller: spec.controllerName,
      accepted: true,
    }));
    const own = ownOfKind(input, 'Gateway', gatewayObject).filter(
      ({ spec }) => spec.gatewayClassName,
    );
    return {
      ...live,
      classes: replacing(classes, live.classes),
      gateways: replacing(live.gateways, own.map(toGateway)),
    };
  },
});

export const toGateway = ({ metadata, spec }: Gateway) => ({
  namespace: metadata.namespace ?? '',
  name: metadata.name,
  class: spec.gatewayClassName,
  listeners: spec.listeners.map(toListener),
});

/** Fills in the defaults: routes of the Gateway's own namespace, of every kind. */
function toListener({
  name,
  port,
  protocol,
  hostname,
  allowedRoutes: allowed,
}: Gateway['spec']['listeners'][number]) {
  return {
    name,
    port,
    protocol,
    hostname: hostname ?? '',
    from: allowed?.namespaces?.from ?? 'Same',
    selector: allowed?.namespaces?.selector ?? null,
    kinds: (allowed?.kinds ?? []).map(({ kind }) => kind),
  };
}
