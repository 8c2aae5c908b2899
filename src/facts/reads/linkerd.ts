import * as z from 'zod/mini';
import { byLabels, byName, paths } from '../../cluster/api/paths.ts';
import { configMap } from '../../cluster/objects/objects.ts';
import { optionalFlag, text } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { readYaml } from '../../values/yaml.ts';
import { awaitAll, defineRead, unwrap, unwrapOptional } from '../reads.ts';
import { controller, labels } from './common-schemas.ts';
import { readControllers, readWorkloads } from './controllers.ts';
import { readNamespaceMetadata } from './namespace.ts';
import { readGroups } from './served.ts';

const schema = z.strictObject({
  served: z.boolean(),
  controllers: z.array(controller),
  clusterDomain: z.string(),
  opaquePorts: z.string(),
  /** Of the whole mesh. */
  defaultInboundPolicy: z.string(),
  /** The namespace's own, if set. Facts files of earlier releases lack it. */
  namespaceInboundPolicy: z.optional(z.string()),
  /** Requests of each proxy (cpu, memory), if set. */
  proxyRequests: labels,
  /** Its limits, if any are set. Facts files of earlier releases lack them. */
  proxyLimits: z.optional(labels),
  /** The namespace's annotations for the proxy's resources, if it has any. */
  proxyAnnotations: z.optional(labels),
  cni: z.boolean(),
  /** True if the namespace's annotation makes Linkerd inject our pods. */
  injectsNamespace: z.boolean(),
});

/** Linkerd reads it from the pod first, then from the namespace. */
export const inboundPolicyAnnotation = 'config.linkerd.io/default-inbound-policy';

const groups = ['linkerd.io', 'policy.linkerd.io'];

const amount = z.nullish(z.union([z.string(), z.number()]));
const requested = z.nullish(z.object({ request: amount, limit: amount }));

const resourceAnnotation = /^config\.linkerd\.io\/proxy-(cpu|memory)-(request|limit)$/;

/** The values of Linkerd's installation, from the ConfigMap linkerd-config. */
const linkerdValues = z.object({
  clusterDomain: z._default(z.string(), 'cluster.local'),
  cniEnabled: optionalFlag,
  proxy: z._default(
    z.object({
      opaquePorts: text,
      defaultInboundPolicy: text,
      resources: z.optional(z.nullable(z.object({ cpu: requested, memory: requested }))),
    }),
    { opaquePorts: '', defaultInboundPolicy: '' },
  ),
});

export const linkerd = defineRead({
  name: 'linkerd',
  words: 'Linkerd',
  schema,
  async find({ api, subject }) {
    const served = (await readGroups(api)).some(({ name }) => groups.includes(name));
    const namespace = await readNamespaceMetadata(api, subject.namespace);
    if (!served)
      return {
        served,
        controllers: [],
        clusterDomain: '',
        opaquePorts: '',
        defaultInboundPolicy: '',
        proxyRequests: {},
        cni: false,
        injectsNamespace: false,
      };

    const [controllers, cnis] = await awaitAll([
      readControllers(api, [byLabels('linkerd.io/control-plane-component')]),
      readWorkloads(api, 'daemonsets', byName('linkerd-cni')),
    ]);
    const values = parseLinkerdValues(await readConfig(api, controllers[0]?.namespace));
    const { annotations } = unwrap(namespace);
    const inject = annotations['linkerd.io/inject'] ?? '';
    const ownPolicy = annotations[inboundPolicyAnnotation];
    const proxyLimits = proxyResourcesOf(values, 'limit');
    const ownResources = Object.entries(annotations).filter(([key]) =>
      resourceAnnotation.test(key),
    );

    return {
      served,
      controllers,
      clusterDomain: values.clusterDomain,
      opaquePorts: values.proxy.opaquePorts,
      defaultInboundPolicy: values.proxy.defaultInboundPolicy,
      ...(ownPolicy !== undefined && { namespaceInboundPolicy: ownPolicy }),
      proxyRequests: proxyResourcesOf(values, 'request'),
      ...(Object.keys(proxyLimits).length > 0 && { proxyLimits }),
      ...(ownResources.length > 0 && { proxyAnnotations: Object.fromEntries(ownResources) }),
      cni: cnis.length > 0 || values.cniEnabled === true,
      injectsNamespace: ['enabled', 'ingress'].includes(inject),
    };
  },
});

async function readConfig(
  api: ReadApi,
  namespace: string | undefined,
): Promise<string | undefined> {
  if (!namespace) return undefined;
  const path = `${paths.configMaps(namespace)}/linkerd-config`;
  return unwrapOptional(await api.get(path, configMap))?.data.values;
}

/** @param text YAML; missing fields get Linkerd's defaults */
export function parseLinkerdValues(text: string | undefined) {
  return z.parse(linkerdValues, (text && readYaml(text)[0]) || {});
}

/** Returns the proxy's requests or limits, without empty ones. */
export function proxyResourcesOf(
  { proxy: { resources } }: ReturnType<typeof parseLinkerdValues>,
  what: 'request' | 'limit',
): Record<string, string> {
  return Object.fromEntries(
    (['cpu', 'memory'] as const).flatMap((of) => {
      const given = resources?.[of]?.[what] ?? '';
      return given === '' ? [] : [[of, String(given)]];
    }),
  );
}
