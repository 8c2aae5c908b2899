import * as z from 'zod/mini';
import { isIstioController } from '../../checks/shared/strict-mtls.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import {
  condition,
  listOf,
  optionalNumber,
  optionalText,
  text,
} from '../../cluster/objects/parts.ts';
import { listAt } from '../../cluster/objects/rendered.ts';
import type { Exposure } from '../../facts/access/exposures.ts';
import { listenersFor } from '../../facts/access/listeners.ts';
import { mountsOf } from '../../facts/access/mounts.ts';
import { gatewayObject, toGateway } from '../../facts/reads/gateways.ts';
import { getNode } from '../../values/tree.ts';
import { oneLine } from '../rollout/causes/possible-cause.ts';
import { type Address, bestOf, exists, missing, pathOf, type Reader, unread } from './address.ts';
import { istioEntrances, joinUrls, urlsOf } from './served-urls.ts';

const conditions = listOf(condition);
const parentRef = z.looseObject({
  kind: optionalText,
  name: text,
  namespace: optionalText,
  sectionName: optionalText,
  port: optionalNumber,
});
const route = z.looseObject({
  spec: z.looseObject({ parentRefs: listOf(parentRef) }),
  status: z.optional(
    z.looseObject({
      parents: listOf(z.looseObject({ parentRef, conditions, controllerName: optionalText })),
    }),
  ),
});
const gateway = z.extend(gatewayObject, {
  status: z.optional(
    z.looseObject({
      addresses: listOf(z.looseObject({ value: text })),
      conditions,
      listeners: listOf(z.looseObject({ name: text, conditions })),
    }),
  ),
});

/** The first Gateway API condition that blocks traffic. */
function blockingCondition(subject: string, all: z.infer<typeof conditions>): Address | undefined {
  const found = all.find(
    ({ type, status }) =>
      ['Accepted', 'ResolvedRefs', 'Programmed'].includes(type) && status !== 'True',
  );
  return found && missing(`${subject} is not ready: ${oneLine(found.message || found.reason)}`);
}

export async function readRoute(reader: Reader, exposure: Exposure): Promise<Address> {
  const { api, namespace, signal } = reader;
  const { name, object } = exposure;
  const path = pathOf(object.apiVersion, namespace, 'httproutes', name);
  const live = await api.get(path, route, signal);
  if (!live.ok) return { ...unread(`HTTPRoute ${name}`, live.failure), mayBeServedByIstio: true };
  const { spec, status } = live.value;
  const reports = status?.parents ?? [];
  const mayBeServedByIstio = reports.every((one) => isIstioController(one.controllerName));
  const parents = await Promise.all(
    reports.map(async (parent) => ({
      ...(await readParent(reader, exposure, parent.parentRef)),
      ...blockingCondition(`HTTPRoute ${name}`, parent.conditions),
    })),
  );
  const best = bestOf(parents);
  if (best) return { ...best, mayBeServedByIstio };
  const wanted = await Promise.all(spec.parentRefs.map((one) => readParent(reader, exposure, one)));
  return {
    ...missing(`no Gateway has accepted HTTPRoute ${name}.`),
    ...joinUrls(wanted),
    mayBeServedByIstio,
  };
}

/** The address of a route at one of its Gateways. */
async function readParent(
  { api, namespace, signal, apiService }: Reader,
  exposure: Exposure,
  parent: z.infer<typeof parentRef>,
): Promise<Address> {
  // For another parent, such as a ListenerSet, only the route's own conditions count.
  if ((parent.kind ?? 'Gateway') !== 'Gateway') return exists;

  const { object } = exposure;
  const subject = `Gateway ${parent.name}`;
  const home = parent.namespace ?? namespace;
  const read = await api.get(
    pathOf(object.apiVersion, home, 'gateways', parent.name),
    gateway,
    signal,
  );
  if (!read.ok) return unread(`Gateway ${home}/${parent.name}`, read.failure);

  const { addresses = [], conditions = [], listeners = [] } = read.value.status ?? {};
  const mounts = mountsOf(exposure, apiService);
  const atListeners = listenersFor(toGateway(read.value), {
    namespace,
    labels: undefined,
    hostnames: listAt(object, 'spec', 'hostnames').map(String),
    sectionName: parent.sectionName ?? undefined,
    port: parent.port ?? undefined,
  }).map(({ name, protocol, port, hostname: host }) => {
    // A listener reports a missing certificate.
    const reported = listeners.find((one) => one.name === name)?.conditions ?? [];
    const entrance = { isTls: protocol === 'HTTPS', port, host };
    return {
      ...(blockingCondition(`listener ${name} of ${subject}`, reported) ?? exists),
      ...urlsOf(mounts, () => [entrance], addresses[0]?.value),
    };
  });

  const blocked =
    addresses.length > 0
      ? blockingCondition(subject, conditions)
      : missing(`${subject} has no address.`);
  return { ...(bestOf(atListeners) ?? exists), ...blocked };
}

/** Istio's objects have no status, so only a missing Gateway shows. */
export async function readVirtualService(
  { api, namespace, signal, apiService }: Reader,
  exposure: Exposure,
): Promise<Address> {
  const { object } = exposure;
  const names = [getNode(object, ['spec', 'gateways'])]
    .flat()
    .map(String)
    .filter((one) => one !== 'mesh');
  const readGateway = async (reference: string): Promise<Address> => {
    // Istio accepts NAMESPACE/NAME and NAME.NAMESPACE.svc.cluster.local.
    const [name = '', where = namespace] = reference.includes('/')
      ? reference.split('/').reverse()
      : reference.split('.');
    const home = where === '.' ? namespace : where;
    const read = await api.get(
      pathOf(object.apiVersion, home, 'gateways', name),
      anyObject,
      signal,
    );
    if (!read.ok && read.failure.kind === 'not-found')
      return missing(
        `Gateway ${name} does not exist in namespace ${home}. Name it as NAMESPACE/NAME in serviceMesh.istio.virtualService.gateways.`,
      );
    if (!read.ok) return unread(`Gateway ${reference}`, read.failure);
    const entrances = istioEntrances(read.value, namespace);
    return { ...exists, ...urlsOf(mountsOf(exposure, apiService), () => entrances) };
  };
  return bestOf(await Promise.all(names.map(readGateway))) ?? exists;
}
