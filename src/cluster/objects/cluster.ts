import * as z from 'zod/mini';
import {
  condition,
  listOf,
  mapOf,
  objectMetadata,
  optionalFlag,
  optionalNumber,
  optionalText,
  quantities,
  text,
} from './parts.ts';

export const namespaceObject = z.looseObject({
  metadata: objectMetadata,
  /** Active or Terminating. */
  status: z._default(z.looseObject({ phase: text, conditions: listOf(condition) }), {
    phase: '',
    conditions: [],
  }),
});

export const node = z.looseObject({
  metadata: objectMetadata,
  spec: z._default(
    z.looseObject({
      providerID: optionalText,
      unschedulable: optionalFlag,
      taints: listOf(z.looseObject({ key: z.string(), value: optionalText, effect: z.string() })),
    }),
    { taints: [] },
  ),
  status: z._default(
    z.looseObject({
      addresses: listOf(z.object({ type: text, address: text })),
      allocatable: quantities,
      conditions: listOf(condition),
      nodeInfo: z._default(z.looseObject({ containerRuntimeVersion: text }), {
        containerRuntimeVersion: '',
      }),
    }),
    { addresses: [], allocatable: {}, conditions: [], nodeInfo: { containerRuntimeVersion: '' } },
  ),
});

const loadBalancer = z.looseObject({
  ingress: listOf(z.looseObject({ ip: optionalText, hostname: optionalText })),
});

export const service = z.looseObject({
  metadata: objectMetadata,
  spec: z._default(
    z.looseObject({
      type: text,
      clusterIP: text,
      ports: listOf(z.looseObject({ name: text, port: z.number(), nodePort: optionalNumber })),
      healthCheckNodePort: optionalNumber,
      selector: mapOf(z.string()),
    }),
    { type: '', clusterIP: '', ports: [], selector: {} },
  ),
  status: z.optional(z.nullable(z.looseObject({ loadBalancer: z.optional(loadBalancer) }))),
});

export const resourceQuota = z.looseObject({
  metadata: objectMetadata,
  spec: z._default(
    z.looseObject({
      hard: quantities,
      scopes: listOf(z.string()),
      scopeSelector: z.optional(
        z.nullable(
          z.looseObject({
            matchExpressions: listOf(
              z.object({ scopeName: text, operator: text, values: listOf(z.string()) }),
            ),
          }),
        ),
      ),
    }),
    { hard: {}, scopes: [] },
  ),
  status: z._default(z.looseObject({ hard: quantities, used: quantities }), { hard: {}, used: {} }),
});

/** An event of the core API. */
export const event = z.looseObject({
  metadata: objectMetadata,
  /** Normal or Warning. */
  type: optionalText,
  reason: optionalText,
  message: optionalText,
  count: optionalNumber,
  lastTimestamp: optionalText,
  eventTime: optionalText,
  series: z.optional(
    z.nullable(z.looseObject({ count: optionalNumber, lastObservedTime: optionalText })),
  ),
  involvedObject: z.looseObject({
    kind: optionalText,
    namespace: optionalText,
    name: optionalText,
    uid: optionalText,
    fieldPath: optionalText,
  }),
  source: z.optional(z.looseObject({ component: optionalText })),
});

export const selfSubjectAccessReview = z.looseObject({
  status: z._default(
    z.looseObject({
      allowed: z.boolean(),
    }),
    { allowed: false },
  ),
});

/** An API that an add-on serves, or without a Service the API server itself. */
export const apiService = z.looseObject({
  metadata: objectMetadata,
  spec: z.looseObject({
    service: z.optional(z.nullable(z.looseObject({ namespace: text, name: text }))),
  }),
  status: z._default(z.looseObject({ conditions: listOf(condition) }), { conditions: [] }),
});

/** The answer to `/apis`. */
export const apiGroups = z.looseObject({
  groups: z.array(
    z.looseObject({
      name: z.string(),
      versions: z.array(z.looseObject({ groupVersion: z.string(), version: z.string() })),
      preferredVersion: z.optional(z.looseObject({ version: z.string() })),
    }),
  ),
});

/** The answer to `/apis/GROUP/VERSION`. */
export const apiResources = z.looseObject({
  resources: z.array(
    z.looseObject({ name: z.string(), kind: z.string(), namespaced: z.boolean() }),
  ),
});

/** The answer to `/version`. */
export const versionInfo = z.looseObject({
  major: z.string(),
  minor: z.string(),
  gitVersion: z.string(),
});

export type Event = z.infer<typeof event>;
export type Node = z.infer<typeof node>;
export type Service = z.infer<typeof service>;
