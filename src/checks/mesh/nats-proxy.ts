// XV-542: a mesh's proxy must either leave NATS alone, or know that its port is plain TCP.

import { defaultPort } from '../../base/backends.ts';
import { ownLabels } from '../../base/labels.ts';
import { isProgram } from '../../cluster/objects/field-managers.ts';
import { workloadsOf } from '../../cluster/objects/manifest.ts';
import { type Service, service } from '../../cluster/objects/objects.ts';
import { textAt } from '../../cluster/objects/rendered.ts';
import type { ApiResult, ReadApi } from '../../cluster/types.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { ownOfKind } from '../../facts/own-objects.ts';
import { readNamespaceMetadata } from '../../facts/reads/namespace.ts';
import { readManagedService } from '../../facts/reads/service-object.ts';
import { awaitAll, type ClusterReader, ReadError, unwrap } from '../../facts/reads.ts';
import { servicesOf } from '../../values/addresses.ts';
import { endpointsOf } from '../network/endpoints.ts';
import { pass, skip, warn } from '../results.ts';
import type { CheckResult } from '../types.ts';
import type { PodMesh } from './pod-mesh.ts';

/** The annotations of a pod with ports that its proxy leaves alone. */
const bypassAnnotations = {
  istio: 'traffic.sidecar.istio.io/excludeOutboundPorts',
  linkerd: 'config.linkerd.io/skip-outbound-ports',
};

/** The `appProtocol` with which a proxy does not wait for the client. */
const plainProtocols = { istio: 'tcp', linkerd: 'linkerd.io/opaque' };

const opaquePorts = 'config.linkerd.io/opaque-ports';

export async function judgeNats(
  input: CheckInput,
  cluster: ClusterReader,
  mesh: PodMesh,
): Promise<CheckResult> {
  const { provider, cause, values } = mesh;
  const annotation = bypassAnnotations[provider];
  if (values.serviceMesh[provider].injection.bypassNats) return pass('They do.');
  if (cause && annotation in values.podAnnotations)
    return skip(`podAnnotations sets ${annotation}.`);
  if (provider === 'istio' && values.dispatch.nats.bundled.enabled)
    return pass('The bundled NATS declares its port as TCP, so the proxy does not wait.');

  // XERV may connect to any server of a list.
  const results = await awaitAll(
    natsAddresses(input).map((address) => judgeServer(address, input, cluster, mesh)),
  );
  return results.find(({ status }) => status !== 'pass') ?? results[0] ?? warnOfProxy(mesh, []);
}

interface NatsAddress {
  readonly host: string;
  readonly port: number;
}

/** The host of a URL in a Secret is unknown, and so empty. */
function natsAddresses(input: CheckInput): NatsAddress[] {
  const usualPort = defaultPort('nats');
  const named = endpointsOf(input.values)
    .filter(({ setting }) => setting === 'dispatch.nats.url')
    .map(({ host, port = usualPort }) => ({ host, port }));
  const bundled = ownOfKind(input, 'Service', service).find(
    ({ metadata }) => metadata.labels[ownLabels.bundled] === 'nats',
  );
  return named.length > 0 ? named : [{ host: bundled?.metadata.name ?? '', port: usualPort }];
}

async function judgeServer(
  { host, port }: NatsAddress,
  input: CheckInput,
  cluster: ClusterReader,
  mesh: PodMesh,
): Promise<CheckResult> {
  const { provider } = mesh;
  const annotation = bypassAnnotations[provider];
  const ofPod = workloadsOf(input.objects)[0]?.object.spec.template?.metadata.annotations;
  const inherited =
    provider === 'linkerd' ? await annotationsOf(input.target.namespace, cluster) : {};
  if (listsPort({ ...inherited, ...ofPod }[annotation], port))
    return pass(`The annotation ${annotation} lists port ${port}.`);

  const services = await findServices(host, input, cluster);
  for (const one of services)
    if (provider === 'istio' ? isTcp(one, port) : await isOpaque(one, port, cluster))
      return pass(`Service ${one.metadata.name} declares its port, so the proxy does not wait.`);
  return warnOfProxy(mesh, services);
}

/**
 * Finds a host's Service. If the release renders it, helm is about to change the live one.
 * That one then counts only if a person has edited it, because helm keeps what kubectl has added.
 */
async function findServices(
  host: string,
  input: CheckInput,
  cluster: ClusterReader,
): Promise<Service[]> {
  const [address] = servicesOf(host, input.target.namespace);
  if (!address) return [];
  const rendered = ownOfKind(input, 'Service', service).filter(
    ({ metadata }) => metadata.name === address.name && metadata.namespace === address.namespace,
  );
  const live = await ifReadable(cluster, (api) => readManagedService(api, address));
  if (!live) return rendered;
  const isEdited = live.metadata.managedFields.some(
    ({ manager = '', subresource }) => !subresource && !isProgram(manager),
  );
  return rendered.length === 0 || isEdited ? [...rendered, live] : rendered;
}

/** An object that cannot be read only turns the warning into a condition. */
async function ifReadable<T>(
  cluster: ClusterReader,
  read: (api: ReadApi) => Promise<ApiResult<T>>,
): Promise<T | undefined> {
  try {
    return unwrap(await cluster.ask('the port of NATS', read));
  } catch (error) {
    if (error instanceof ReadError) return undefined;
    throw error;
  }
}

const annotationsOf = async (namespace: string, cluster: ClusterReader) =>
  (await ifReadable(cluster, (api) => readNamespaceMetadata(api, namespace)))?.annotations;

/** @param list such as `25,4000-4500` */
const listsPort = (list: string | undefined, port: number): boolean =>
  (list ?? '').split(',').some((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return first <= port && port <= last;
  });

const entryOf = ({ spec }: Service, port: number) => spec.ports.find((one) => one.port === port);

/** Istio takes the protocol from `appProtocol`, or else from the start of the port's name. */
function isTcp(nats: Service, port: number): boolean {
  const entry = entryOf(nats, port);
  return /^(?:tcp|tls)(?:-|$)/i.test(textAt(entry, 'appProtocol') || textAt(entry, 'name'));
}

/** Clients of such a Service connect to its pods, so Linkerd ignores what the Service declares. */
const isHeadless = ({ spec }: Service): boolean => spec.clusterIP === 'None';

async function isOpaque(nats: Service, port: number, cluster: ClusterReader): Promise<boolean> {
  if (isHeadless(nats)) return false;
  if (/^linkerd\.io\/(?:opaque|tcp)$/.test(textAt(entryOf(nats, port), 'appProtocol'))) return true;
  const { annotations, namespace } = nats.metadata;
  return listsPort(
    annotations[opaquePorts] ?? (await annotationsOf(namespace ?? '', cluster))?.[opaquePorts],
    port,
  );
}

function warnOfProxy(
  { provider, cause, values }: PodMesh,
  services: readonly Service[],
): CheckResult {
  // Linkerd can also learn of the port from its own settings, from the server's pods or from a Server.
  const isCertain = provider === 'istio' && services.length > 0;
  const condition = isCertain ? '' : ', unless the mesh knows that port as plain TCP';
  const turnOn = (key: string) => ({
    path: ['serviceMesh', provider, 'injection', key],
    value: true,
  });
  const { enabled } = values.serviceMesh[provider].injection;
  return warn(
    `Connections to NATS go through the proxy, which waits for the client to speak${condition}.`,
    {
      evidence: [
        cause
          ? `podAnnotations: no ${bypassAnnotations[provider]}`
          : `serviceMesh.${provider}.injection.bypassNats: false`,
      ],
      remedies: [
        {
          text: 'Bypass the proxy.',
          changes: [...(enabled ? [] : [turnOn('enabled')]), turnOn('bypassNats')],
        },
        {
          text:
            provider === 'linkerd' && services.some(isHeadless)
              ? `Or annotate the NATS pods with ${opaquePorts}.`
              : `Or set appProtocol: ${plainProtocols[provider]} on the NATS Service’s port.`,
        },
      ],
    },
  );
}
