import * as z from 'zod/mini';
import { isIstioController } from '../../checks/shared/strict-mtls.ts';
import { paths } from '../../cluster/api/paths.ts';
import { readSecret } from '../../cluster/api/read-secret.ts';
import { idOf, namespaceOf, type ObjectId } from '../../cluster/objects/identity.ts';
import { findClass, ingressClassOf } from '../../cluster/objects/ingress-class.ts';
import { isServedByAlb } from '../../cluster/objects/ingress-tls.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { type Metadata, node, service } from '../../cluster/objects/objects.ts';
import { listOf, objectMetadata, text } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import {
  type Exposure,
  externalIpsOf,
  findApi,
  findXervExposures,
} from '../../facts/access/exposures.ts';
import { mountsOf } from '../../facts/access/mounts.ts';
import { listIngressClasses } from '../../facts/reads/ingress-classes.ts';
import { readNodeDistribution } from '../../facts/reads/server.ts';
import { quoteEvent } from '../rollout/causes/possible-cause.ts';
import {
  type Address,
  bestOf,
  exists,
  missing,
  pathOf,
  type Reader,
  readNewestEvent,
  unread,
} from './address.ts';
import { explainMissingCertificate } from './cert-manager.ts';
import { requiresMtls, underStrictMtls } from './mesh-refusals.ts';
import { readRoute, readVirtualService } from './read-routes.ts';
import { balancerEndsTls, ingressEntrance, urlOf, urlsOf } from './served-urls.ts';

/** By the object that exposes the API. */
export type Addresses = ReadonlyMap<ObjectId, Address>;

/** Reads whether each address and its certificates exist by now, and whether Istio blocks it. */
export async function readAddresses(
  api: ReadApi,
  namespace: string,
  objects: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<Addresses> {
  const readers = {
    Service: readService,
    Ingress: readIngress,
    HTTPRoute: readRoute,
    VirtualService: readVirtualService,
  };
  const reader = { api, namespace, signal, apiService: findApi(objects) };
  const exposures = findXervExposures(objects);
  const isStrict = exposures.length > 0 && (await requiresMtls(reader, objects));
  const read = async (exposure: Exposure): Promise<[ObjectId, Address]> => {
    const home = { ...reader, namespace: namespaceOf(exposure.object, namespace) };
    const address = await readers[exposure.kind](home, exposure);
    return [
      idOf(exposure.object, namespace),
      isStrict ? underStrictMtls(address, exposure) : address,
    ];
  };
  return new Map(await Promise.all(exposures.map(read)));
}

function serviceAt(host?: string | null, port?: number | null, isTls = false): Address {
  if (!host || !port) return exists;
  const url = urlOf({ isTls, host, port });
  return { state: 'exists', url, served: [url] };
}

/** Only an event says why a controller gives an object no address. */
async function lacksAddress(
  reader: Reader,
  what: string,
  { uid }: Metadata,
  advice?: string,
): Promise<Address> {
  const newest = await readNewestEvent(reader, `involvedObject.uid=${uid},type=Warning`);
  const reason = newest && quoteEvent(newest);
  return missing([`${what} has no address.`, advice, reason].filter(Boolean).join(' '));
}

/** These clusters give a load balancer no address by themselves. */
const balancerAdvice: Readonly<Record<string, string>> = {
  kind: 'On kind, keep cloud-provider-kind running to get one.',
  minikube: 'On minikube, keep “minikube tunnel” running to get one.',
};

async function readService(reader: Reader, { name }: Exposure): Promise<Address> {
  const { api, namespace, signal } = reader;
  const live = await api.get(`${paths.services(namespace)}/${name}`, service, signal);
  if (!live.ok) return unread(`Service ${name}`, live.failure);

  const port = live.value.spec.ports.find((one) => one.name === 'http');
  const ofType = await readAddressOfType(reader, live.value, port);
  const external = externalIpsOf(live.value).map((host) => serviceAt(host, port?.port));
  return external.length > 0 ? (bestOf([ofType, ...external]) ?? ofType) : ofType;
}

type Service = z.infer<typeof service>;

/** Reads the address that a Service has as a load balancer or a node port. */
async function readAddressOfType(
  reader: Reader,
  { metadata, spec, status }: Service,
  port: Service['spec']['ports'][number] | undefined,
): Promise<Address> {
  const { api, signal } = reader;
  const { name } = metadata;
  if (spec.type === 'LoadBalancer') {
    const [balancer] = status?.loadBalancer?.ingress ?? [];
    if (!balancer) {
      const advice = balancerAdvice[(await readNodeDistribution(api)) ?? ''];
      return lacksAddress(reader, `the load balancer of Service ${name}`, metadata, advice);
    }
    const isTls = balancerEndsTls(metadata.annotations, port?.port ?? 0);
    return serviceAt(balancer.hostname || balancer.ip, port?.port, isTls);
  }
  if (spec.type !== 'NodePort') return missing(`Service ${name} is of type ${spec.type}.`);
  const found = await api.page(paths.nodes, node, { limit: 1 }, signal);
  const addresses = found.ok ? (found.value.items[0]?.status.addresses ?? []) : [];
  const addressOf = (kind: string) => addresses.find(({ type }) => type === kind)?.address;
  return serviceAt(addressOf('ExternalIP') ?? addressOf('InternalIP'), port?.nodePort);
}

const ingress = z.looseObject({
  metadata: objectMetadata,
  spec: z.looseObject({ tls: listOf(z.looseObject({ secretName: text })) }),
  status: service.shape.status,
});

async function readIngress(reader: Reader, exposure: Exposure): Promise<Address> {
  const { api, namespace, signal, apiService } = reader;
  const { name, object } = exposure;
  const [live, classes] = await Promise.all([
    api.get(pathOf(object.apiVersion, namespace, 'ingresses', name), ingress, signal),
    listIngressClasses(api, signal),
  ]);

  const controller = findClass(classes.ok ? classes.value : [], ingressClassOf(object))?.controller;
  const [balancer] = live.ok ? (live.value.status?.loadBalancer?.ingress ?? []) : [];
  const urls = urlsOf(
    mountsOf(exposure, apiService, controller),
    ({ host }) => [ingressEntrance(object, host, controller)],
    balancer?.hostname || balancer?.ip || '',
  );
  const known = { ...urls, mayBeServedByIstio: isIstioController(controller) };
  if (!live.ok) return { ...unread(`Ingress ${name}`, live.failure), ...known };

  const { metadata, spec, status } = live.value;
  // An entry without a name gets the controller's default certificate, and AWS reads no Secret.
  const secretNames = isServedByAlb(object, controller)
    ? []
    : spec.tls.flatMap(({ secretName }) => secretName || []);
  const parts = await Promise.all([
    status?.loadBalancer?.ingress.length
      ? exists
      : lacksAddress(reader, `Ingress ${name}`, metadata),
    ...secretNames.map((secretName) => judgeCertificate(reader, object, secretName)),
  ]);
  return { ...worstOf(parts), ...known };
}

/** An address needs all of its parts. */
function worstOf(parts: readonly Address[]): Address {
  const lacking = parts.flatMap((part) => (part.state === 'missing' ? [part.why] : []));
  if (lacking.length > 0) return missing([...new Set(lacking)].join(' '));
  return parts.find(({ state }) => state === 'unknown') ?? exists;
}

async function judgeCertificate(
  reader: Reader,
  ingress: ManifestObject,
  name: string,
): Promise<Address> {
  const found = await readCertificate(reader, name);
  if (found.state !== 'missing') return found;
  const cause = await explainMissingCertificate(reader, ingress, name);
  return cause ? missing(`${found.why} ${cause}`) : found;
}

async function readCertificate({ api, namespace, signal }: Reader, name: string): Promise<Address> {
  const read = await readSecret(api, namespace, name, signal);
  if (!read.ok) return unread(`Secret ${name} with the certificate`, read.failure);
  const { data } = read.value;
  return data['tls.crt'] && data['tls.key']
    ? exists
    : missing(`Secret ${name} has no certificate.`);
}
