import * as z from 'zod/mini';
import { keyOf, type ManifestObject } from './manifest.ts';
import { optionalText } from './parts.ts';

/** How an object reads a Secret: as values, as mounted files, as a certificate or as a registry's login. */
export type SecretUse = 'values' | 'files' | 'tls' | 'registry';

/** A Secret that objects of a manifest refer to. */
export interface UsedSecret {
  readonly name: string;
  readonly namespace: string;
  readonly uses: readonly SecretUse[];
  /** The keys that the objects name. */
  readonly keys: readonly string[];
  /** Each as `Kind/name`. */
  readonly users: readonly string[];
  /** Whether every user starts without it. */
  readonly isOptional: boolean;
}

/** The fields that references to Secrets have, in Kubernetes and in the add-ons. */
const reference = z.object({
  kind: optionalText,
  name: optionalText,
  secretName: optionalText,
  namespace: optionalText,
  key: optionalText,
  items: z.nullish(z.array(z.object({ key: z.string() }))),
  optional: z.nullish(z.boolean()),
});

type Reference = z.infer<typeof reference> & { readonly use: SecretUse };

/** Fields that hold a reference, or a list of them. cert-manager creates `privateKeySecretRef` itself. */
const referenceFields: readonly (readonly [RegExp, SecretUse])[] = [
  [/^imagePullSecrets$/, 'registry'],
  [/^(?:tls|certificateRefs)$/, 'tls'],
  [/^(?:secret|keySecret)$/, 'files'],
  [/^(?!privateKey)\w*secret(?:Key|Target)?Ref$/i, 'values'],
  [/^(?:bearerTokenSecret|clientSecret|credentials|username|password)$/, 'values'],
];

/** Fields and annotations that hold only a name, as `NAME` or `NAMESPACE/NAME`. */
const nameFields = new Map<string, Pick<Reference, 'use' | 'key'>>([
  ['credentialName', { use: 'tls' }],
  ['nginx.ingress.kubernetes.io/auth-secret', { use: 'files', key: 'auth' }],
  ['nginx.ingress.kubernetes.io/auth-tls-secret', { use: 'files', key: 'ca.crt' }],
]);

/**
 * Finds the Secrets that a manifest refers to, also in the user's own objects.
 * @param namespace for objects that name none
 */
export function usedSecrets(objects: readonly ManifestObject[], namespace: string): UsedSecret[] {
  const all = objects.flatMap((object) =>
    referencesIn(object).flatMap((one) => {
      const name = one.secretName ?? one.name;
      // The Secret of a ClusterIssuer or the like is in its controller's namespace.
      const isElsewhere = object.kind.startsWith('Cluster') && !one.namespace;
      if (!name || isElsewhere || (one.kind ?? 'Secret') !== 'Secret') return [];
      const place = one.namespace || object.metadata.namespace || namespace;
      return { ...one, name, namespace: place, user: keyOf(object) };
    }),
  );
  const distinct = new Map(all.map((one) => [`${one.namespace}/${one.name}`, one]));
  return [...distinct.values()].map(({ name, namespace }) => {
    const same = all.filter((one) => one.name === name && one.namespace === namespace);
    const keys = same.flatMap((one) => [one, ...(one.items ?? [])]).flatMap(({ key }) => key || []);
    return {
      name,
      namespace,
      uses: [...new Set(same.map(({ use }) => use))],
      keys: [...new Set(keys)],
      users: [...new Set(same.map(({ user }) => user))],
      isOptional: same.every(({ optional }) => optional),
    };
  });
}

function referencesIn(node: unknown): Reference[] {
  if (typeof node !== 'object' || node === null) return [];
  return Object.entries(node).flatMap(([field, value]) => [
    ...referencesAt(field, value),
    ...referencesIn(value),
  ]);
}

function referencesAt(field: string, value: unknown): Reference[] {
  const named = nameFields.get(field);
  if (named && typeof value === 'string') {
    const [name, namespace] = value.split('/').reverse();
    return [{ ...named, name, namespace }];
  }
  const [, use] = referenceFields.find(([pattern]) => pattern.test(field)) ?? [];
  if (!use) return [];
  return [value].flat().flatMap((one) => {
    const parsed = z.safeParse(reference, one);
    return parsed.success ? { ...parsed.data, use } : [];
  });
}
