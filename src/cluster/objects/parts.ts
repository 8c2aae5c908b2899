import * as z from 'zod/mini';

/**
 * Building blocks for schemas of API objects. They accept unknown fields, because newer servers add
 * some, and read missing or null lists and maps as empty ones.
 */
export function listOf<T>(item: z.ZodMiniType<T>) {
  return z._default(
    z.pipe(
      z.nullable(z.array(item)),
      z.transform((list): T[] => list ?? []),
    ),
    [],
  );
}

export function mapOf<T>(value: z.ZodMiniType<T>) {
  return z._default(
    z.pipe(
      z.nullable(z.record(z.string(), value)),
      z.transform((map): Record<string, T> => map ?? {}),
    ),
    {},
  );
}

export const text = z._default(z.string(), '');
export const optionalText = z.optional(z.nullable(z.string()));
export const optionalNumber = z.optional(z.nullable(z.number()));
export const optionalFlag = z.optional(z.nullable(z.boolean()));
/** Kubernetes quantities: "10Gi", "500m", or a plain number. */
export const quantities = mapOf(z.union([z.string(), z.number()]));
/** A port number or name, a count or a percentage. */
export const numberOrText = z.optional(z.nullable(z.union([z.number(), z.string()])));

/** What labels a selector or an affinity asks for. */
export const expressions = listOf(
  z.object({ key: text, operator: text, values: listOf(z.string()) }),
);

export const nodeSelector = z.looseObject({
  nodeSelectorTerms: listOf(
    z.looseObject({ matchExpressions: expressions, matchFields: expressions }),
  ),
});

const ownerReference = z.looseObject({
  apiVersion: text,
  kind: z.string(),
  name: z.string(),
  uid: z.string(),
  controller: optionalFlag,
});

export const objectMetadata = z.looseObject({
  name: text,
  namespace: z.optional(z.string()),
  uid: z.optional(z.string()),
  resourceVersion: z.optional(z.string()),
  generation: optionalNumber,
  creationTimestamp: optionalText,
  deletionTimestamp: optionalText,
  labels: mapOf(z.string()),
  annotations: mapOf(z.string()),
  ownerReferences: listOf(ownerReference),
  finalizers: listOf(z.string()),
});

const managedField = z.looseObject({
  manager: z.optional(z.string()),
  operation: z.optional(z.string()),
  time: z.optional(z.string()),
  subresource: z.optional(z.string()),
  /** The format: https://pkg.go.dev/sigs.k8s.io/structured-merge-diff/v6/fieldpath */
  fieldsV1: z.optional(z.record(z.string(), z.unknown())),
});
/** An entry of managedFields: who set which fields, and when. */
export type ManagedField = z.infer<typeof managedField>;

/** Only for objects whose managers matter: the list is long. */
export const managedMetadata = z.extend(objectMetadata, { managedFields: listOf(managedField) });

export const condition = z.looseObject({
  type: z.string(),
  /** True, False or Unknown. */
  status: z.string(),
  reason: optionalText,
  message: optionalText,
  lastTransitionTime: optionalText,
});

/** Finds a condition in an object's status. With `is`, the condition must have that status. */
export function conditionOf<C extends { readonly type: string; readonly status: string }>(
  status: { readonly conditions?: readonly C[] | null | undefined } | null | undefined,
  type: string,
  is?: 'True' | 'False',
): C | undefined {
  return status?.conditions?.find((one) => one.type === type && (!is || one.status === is));
}
