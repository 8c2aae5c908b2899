import * as z from 'zod/mini';
import { discoverResources, groupOf, kindKey } from '../../cluster/api/resources.ts';
import { gitOwnerOf } from '../../cluster/objects/object-owner.ts';
import { listOf, objectMetadata, optionalText, text } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { defineRead, type ReadContext, unwrap } from '../reads.ts';
import { names } from './common-schemas.ts';
import { readNamespaceMetadata } from './namespace.ts';
import { labelSelector, selectorText, selects } from './selectors.ts';
import { readReadyEndpoints } from './service-object.ts';

const schema = z.array(
  z.strictObject({
    /** Name of the webhook configuration. */
    configuration: z.string(),
    name: z.string(),
    mutating: z.boolean(),
    failurePolicy: z.string(),
    sideEffects: z.string(),
    /** `namespace/name` of its Service, or its URL. */
    service: z.string(),
    /** True if its Service has a ready endpoint; null for a URL, or if unknown. */
    reachable: z.nullable(z.boolean()),
    /** Resources that it handles, as `group/resource`; may contain `*`. Pods are `/pods`. */
    resources: names,
    /** True if it applies to our namespace; null if unknown, such as with match conditions. */
    matchesNamespace: z.nullable(z.boolean()),
    /** In the format of kubectl. */
    objectSelector: z.string(),
    caBundle: z.boolean(),
    /** Argo CD or another tool that keeps it as its Git repository has it. */
    keptBy: z.optional(z.string()),
  }),
);

const rule = z.object({
  apiGroups: listOf(z.string()),
  resources: listOf(z.string()),
  operations: listOf(z.string()),
  scope: optionalText,
});

const webhook = z.object({
  name: z.string(),
  failurePolicy: optionalText,
  sideEffects: optionalText,
  clientConfig: z.object({
    url: optionalText,
    caBundle: optionalText,
    service: z.optional(z.nullable(z.object({ namespace: text, name: text }))),
  }),
  rules: listOf(rule),
  namespaceSelector: labelSelector,
  objectSelector: labelSelector,
  /** CEL expressions. */
  matchConditions: listOf(z.unknown()),
});
type Webhook = z.infer<typeof webhook>;

/** A mutating or validating configuration. Its labels also name revisions of Istio. */
const webhookConfiguration = z.object({
  metadata: objectMetadata,
  webhooks: listOf(webhook),
});

const configurations = '/apis/admissionregistration.k8s.io/v1';

export const readWebhookConfigurations = (api: ReadApi, kind: 'mutating' | 'validating') =>
  api.list(`${configurations}/${kind}webhookconfigurations`, webhookConfiguration);

/** Finds the admission webhooks that handle our objects or their pods. */
export const webhooks = defineRead({
  name: 'webhooks',
  words: 'the admission webhooks',
  schema,
  async find(context) {
    const { api, subject } = context;
    const [mutating, validating, resources, namespace] = await Promise.all([
      readWebhookConfigurations(api, 'mutating'),
      readWebhookConfigurations(api, 'validating'),
      ourResources(context),
      readNamespaceMetadata(api, subject.namespace),
    ]);

    const labels = namespace.ok ? namespace.value.labels : undefined;
    const matching = [
      ...unwrap(mutating).map((one) => ({ ...one, mutating: true })),
      ...unwrap(validating).map((one) => ({ ...one, mutating: false })),
    ].flatMap(({ metadata, webhooks, mutating: isMutating }) =>
      webhooks
        .filter((one) => one.rules.some((rule) => handles(rule, resources)))
        .map((one) => ({
          configuration: metadata.name,
          keptBy: gitOwnerOf(metadata),
          isMutating,
          one,
        })),
    );

    return Promise.all(
      matching.map(async ({ configuration, keptBy, isMutating, one }) => {
        const matchesNamespace = matches(one, labels);
        const { service, url, caBundle } = one.clientConfig;
        return {
          configuration,
          name: one.name,
          mutating: isMutating,
          failurePolicy: one.failurePolicy ?? 'Fail',
          sideEffects: one.sideEffects ?? 'Unknown',
          service: service ? `${service.namespace}/${service.name}` : withoutCredentials(url ?? ''),
          reachable: matchesNamespace === false ? null : await isReachable(api, one),
          resources: resourcesOf(one.rules),
          matchesNamespace,
          objectSelector: selectorText(one.objectSelector),
          caBundle: Boolean(caBundle),
          ...(keptBy && { keptBy }),
        };
      }),
    );
  },
});

/** The resources of our objects and pods: whether each is namespaced, by `group/plural`. */
type OurResources = ReadonlyMap<string, boolean>;

async function ourResources({ api, subject }: ReadContext): Promise<OurResources> {
  const { found } = await discoverResources(api, subject.kinds);
  const rendered = subject.kinds.flatMap((kind) => {
    const resource = found.get(kindKey(kind));
    const group = groupOf(kind.apiVersion);
    return resource ? [[`${group}/${resource.plural}`, resource.namespaced] as const] : [];
  });
  return new Map([...rendered, ['/pods', true]]);
}

/** Ignores API versions, because by default the API server converts objects for the webhook. */
function handles(
  { apiGroups, resources, operations, scope }: Webhook['rules'][number],
  ours: OurResources,
): boolean {
  if (!operations.some((one) => ['*', 'CREATE', 'UPDATE'].includes(one))) return false;
  return [...ours].some(([resource, isNamespaced]) => {
    return (
      (!scope || scope === '*' || scope === (isNamespaced ? 'Namespaced' : 'Cluster')) &&
      apiGroups.some((group) => resources.some((one) => matchesRule(`${group}/${one}`, resource)))
    );
  });
}

/** Drops user, password and query of a URL. */
function withoutCredentials(url: string): string {
  if (!URL.canParse(url)) return '';
  const { origin, pathname } = new URL(url);
  return `${origin}${pathname}`;
}

function resourcesOf(rules: Webhook['rules']): string[] {
  const all = rules.flatMap(({ apiGroups, resources }) =>
    apiGroups.flatMap((group) => resources.map((resource) => `${group}/${resource}`)),
  );
  return [...new Set(all)];
}

/**
 * True if the webhook applies to the namespace. A missing or empty selector matches every
 * namespace.
 */
function matches(
  { namespaceSelector, matchConditions }: Webhook,
  labels: Readonly<Record<string, string>> | undefined,
): boolean | null {
  // We do not evaluate match conditions. They could exclude our objects.
  const yes = matchConditions.length === 0 ? true : null;
  if (!namespaceSelector || selectorText(namespaceSelector) === '') return yes;
  if (!labels) return null;
  return selects(namespaceSelector, labels) ? yes : false;
}

async function isReachable(api: ReadApi, { clientConfig }: Webhook): Promise<boolean | null> {
  if (!clientConfig.service) return null;
  const ready = await readReadyEndpoints(api, clientConfig.service);
  return ready.ok ? ready.value > 0 : null;
}

/** Whether a webhook's `group/resource` covers one of ours. */
export function matchesRule(rule: string, resource: string): boolean {
  // The resource may name a subresource such as pods/status, which an install does not change.
  const [group, ...rest] = rule.split('/');
  const [ownGroup, ownPlural = ''] = resource.split('/');
  return (group === '*' || group === ownGroup) && ['*', '*/*', ownPlural].includes(rest.join('/'));
}
