import * as z from 'zod/mini';
import { optional } from '../../cluster/api/api-result.ts';
import { byLabels, byName, paths } from '../../cluster/api/paths.ts';
import { configMap, type Workload } from '../../cluster/objects/objects.ts';
import { mapOf, objectMetadata, optionalText, text } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { readYaml } from '../../values/yaml.ts';
import { awaitAll, defineRead, unwrap, unwrapOptional } from '../reads.ts';
import { controller, labels } from './common-schemas.ts';
import { type Controller, readWorkloads, toController } from './controllers.ts';
import { readNamespaceMetadata } from './namespace.ts';
import { readGroups, servedVersion } from './served.ts';
import { readWebhookConfigurations } from './webhooks.ts';

const schema = z.strictObject({
  /** True if its CRDs are installed. */
  served: z.boolean(),
  revisions: z.array(
    z.strictObject({
      /** `default` for the revision without a name. */
      revision: z.string(),
      /** Null for a control plane outside the cluster. We know it only by its webhook. */
      controller: z.nullable(controller),
      /** From the mesh configuration: ALLOW_ANY or REGISTRY_ONLY; empty if unknown. */
      outboundPolicy: z.string(),
      prometheusMerge: z.boolean(),
      trustDomain: z.string(),
    }),
  ),
  /** Revisions by tag. */
  tags: labels,
  /** The revision that injects our pods because of the namespace's labels; empty for none. */
  injectsNamespace: z.string(),
  /**
   * The mTLS mode for our pods, from a PeerAuthentication of the namespace or the mesh; null if
   * unknown.
   */
  peers: z.nullable(
    z.strictObject({
      /** STRICT, PERMISSIVE or DISABLE. */
      mode: z.string(),
      /** `namespace/name` of the PeerAuthentication; empty for Istio's default. */
      source: z.string(),
    }),
  ),
  ambient: z.boolean(),
  cni: z.boolean(),
});

/** Labels for the revision of a control plane, and for a tag of a revision. */
const revisionLabel = 'istio.io/rev';
const tagLabel = 'istio.io/tag';

/** The fields of MeshConfig that we read. Source: istio.io, reference of MeshConfig. */
const meshConfig = z.object({
  outboundTrafficPolicy: z._default(z.object({ mode: z._default(z.string(), 'ALLOW_ANY') }), {
    mode: 'ALLOW_ANY',
  }),
  enablePrometheusMerge: z._default(z.boolean(), true),
  trustDomain: z._default(z.string(), 'cluster.local'),
  rootNamespace: optionalText,
});

const peerAuthentication = z.object({
  metadata: objectMetadata,
  spec: z._default(
    z.object({
      selector: z.optional(z.nullable(z.object({ matchLabels: mapOf(z.string()) }))),
      mtls: z.optional(z.nullable(z.object({ mode: text }))),
    }),
    {},
  ),
});

/** The usual namespace of the policies for the whole mesh. */
export const defaultRoot = 'istio-system';

const absent = {
  served: false,
  revisions: [],
  tags: {},
  injectsNamespace: '',
  peers: null,
  ambient: false,
  cni: false,
};

export const istio = defineRead({
  name: 'istio',
  words: 'Istio',
  schema,
  async find({ api, subject }) {
    const groups = await readGroups(api);
    if (!groups.some(({ name }) => name === 'networking.istio.io')) return absent;

    const [istiods, webhooks, ztunnels, cnis, namespace] = await awaitAll([
      readWorkloads(api, 'deployments', byLabels('app=istiod')),
      readWebhookConfigurations(api, 'mutating'),
      readWorkloads(api, 'daemonsets', byName('ztunnel')),
      readWorkloads(api, 'daemonsets', byName('istio-cni-node')),
      readNamespaceMetadata(api, subject.namespace),
    ]);

    const read = await Promise.all(istiods.map((one) => readRevision(api, one)));
    const { rootNamespace: _, ...defaultMesh } = parseMesh(undefined);
    const inCluster = read.map(({ root: _, ...one }) => one);

    // Without permission to list webhooks, we see neither tags nor external control planes.
    const injectors = webhooks.ok ? webhooks.value.map(({ metadata }) => metadata.labels) : [];
    const tags = Object.fromEntries(
      injectors.flatMap((labels) => {
        const tag = labels[tagLabel];
        const revision = labels[revisionLabel];
        return tag && revision ? [[tag, revision]] : [];
      }),
    );

    const own = new Set(inCluster.map(({ revision }) => revision));
    const external = [...new Set(injectors.flatMap((labels) => labels[revisionLabel] ?? []))]
      .filter((revision) => !own.has(revision))
      .filter((revision) => isExternalRevision(webhooks, revision));
    const revisions = [
      ...inCluster,
      // We cannot read the configuration of an external control plane.
      ...external.map((revision) => ({
        revision,
        controller: null,
        ...defaultMesh,
        outboundPolicy: '',
      })),
    ];

    const peers = await readPeerMode(api, subject.namespace, read[0]?.root ?? defaultRoot);
    const requested = requestedRevision(unwrap(namespace).labels);
    const names = new Set(revisions.map(({ revision }) => revision));
    const injects = requested === undefined ? '' : (tags[requested] ?? requested);
    // The label names a tag. If we could not read the webhooks, the whole fact is unknown.
    if (injects && !names.has(injects)) unwrap(webhooks);

    return {
      served: true,
      revisions,
      tags,
      injectsNamespace: names.has(injects) ? injects : '',
      peers,
      ambient: ztunnels.length > 0,
      cni: cnis.length > 0,
    };
  },
});

/** An external control plane injects through a webhook with a URL instead of a Service. */
function isExternalRevision(
  webhooks: Awaited<ReturnType<typeof readWebhookConfigurations>>,
  revision: string,
): boolean {
  return (
    webhooks.ok &&
    webhooks.value.some(
      ({ metadata, webhooks: calls }) =>
        metadata.labels[revisionLabel] === revision && calls.some((one) => one.clientConfig.url),
    )
  );
}

async function readRevision(api: ReadApi, istiod: Workload) {
  const controller: Controller = toController(istiod);
  const revision = istiod.metadata.labels[revisionLabel] || 'default';
  const name = revision === 'default' ? 'istio' : `istio-${revision}`;
  const path = `${paths.configMaps(controller.namespace)}/${name}`;
  const config = unwrapOptional(await api.get(path, configMap));
  const { rootNamespace, ...mesh } = parseMesh(config?.data.mesh);
  return { revision, controller, ...mesh, root: rootNamespace || controller.namespace };
}

/**
 * Reads the mTLS mode of pods that no PeerAuthentication selects: the namespace's mode, else the
 * mesh's.
 * Source: https://istio.io/latest/docs/concepts/security/#peer-authentication
 */
async function readPeerMode(api: ReadApi, namespace: string, root: string) {
  const version = await servedVersion(api, 'security.istio.io');
  if (!version) return null;
  const read = (space: string) => {
    const path = `/apis/security.istio.io/${version}/namespaces/${encodeURIComponent(space)}/peerauthentications`;
    return optional(api.list(path, peerAuthentication));
  };
  const [own, all] = await Promise.all([read(namespace), read(root)]);
  if (!own.ok || !all.ok) return null;
  const first = [...(own.value ?? []), ...(all.value ?? [])].find(
    ({ spec }) => !selectsPods(spec.selector) && !['', 'UNSET'].includes(spec.mtls?.mode ?? ''),
  );
  return first
    ? {
        mode: first.spec.mtls?.mode ?? '',
        source: `${first.metadata.namespace}/${first.metadata.name}`,
      }
    : { mode: 'PERMISSIVE', source: '' };
}

const selectsPods = (selector: z.infer<typeof peerAuthentication>['spec']['selector']) =>
  Object.keys(selector?.matchLabels ?? {}).length > 0;

/** @param text YAML; missing fields get Istio's defaults */
export function parseMesh(text: string | undefined) {
  const mesh = z.parse(meshConfig, (text && readYaml(text)[0]) || {});
  return {
    outboundPolicy: mesh.outboundTrafficPolicy.mode,
    prometheusMerge: mesh.enablePrometheusMerge,
    trustDomain: mesh.trustDomain,
    rootNamespace: mesh.rootNamespace,
  };
}

/**
 * Returns the revision or tag that the namespace's labels ask for. The label istio-injection wins
 * over istio.io/rev. Source: istio.io, "Installing the Sidecar".
 */
export function requestedRevision(labels: Readonly<Record<string, string>>): string | undefined {
  const injection = labels['istio-injection'];
  if (injection !== undefined) return injection === 'enabled' ? 'default' : undefined;
  return labels[revisionLabel];
}
