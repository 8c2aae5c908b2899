import * as z from 'zod/mini';
import { managedByUs, ownLabels } from '../../base/labels.ts';
import { byFields, paths } from '../../cluster/api/paths.ts';
import { managedMetadata } from '../../cluster/objects/parts.ts';
import type { ObjectMetadata, ReadApi } from '../../cluster/types.ts';
import { awaitAll, defineRead, unwrap } from '../reads.ts';
import { names } from './common-schemas.ts';

/** Names of the Secrets in the namespace, by purpose. */
const schema = z.strictObject({
  opaque: names,
  /** The keys of those Secrets by name, where the server tells. Facts files of 0.2.0 lack them. */
  keys: z.optional(z.record(z.string(), names)),
  /** Those of them that this program has made, if any. */
  generated: z.optional(names),
  /** TLS certificates. */
  tls: names,
  /** Credentials of image registries. */
  registry: names,
});

/** Types of Secrets by purpose. Source: k8s.io/api/core/v1, SecretType. */
const types = {
  opaque: 'Opaque',
  tls: 'kubernetes.io/tls',
  registry: 'kubernetes.io/dockerconfigjson',
} as const;

/**
 * Lists the Secrets that users can name in the values. Reads only metadata, so the server sends no
 * secret data. The type filter leaves out the Secrets of helm and of service accounts.
 */
export const secretNames = defineRead({
  name: 'secretNames',
  words: 'the names of the Secrets',
  schema,
  async find({ api, subject }) {
    const [opaque, tls, registry] = await awaitAll([
      metadataOf(api, subject.namespace, types.opaque),
      metadataOf(api, subject.namespace, types.tls),
      metadataOf(api, subject.namespace, types.registry),
    ]);
    const keys = opaque.flatMap((one) => {
      const own = keysOf(one);
      return own.length > 0 ? [[one.name, own] as const] : [];
    });
    const generated = opaque.filter(isGenerated).map(({ name }) => name);
    return {
      opaque: opaque.map(({ name }) => name),
      keys: Object.fromEntries(keys),
      ...(generated.length > 0 && { generated }),
      tls: tls.map(({ name }) => name),
      registry: registry.map(({ name }) => name),
    };
  },
});

/** The records that 0.26.0 and older have stored lack the label `managed-by`. */
const isGenerated = ({ labels }: ObjectMetadata): boolean =>
  labels?.[managedByUs.key] === managedByUs.value ||
  [ownLabels.lastDeployOf, ownLabels.recordOf].some((key) => labels?.[key] !== undefined);

async function metadataOf(api: ReadApi, namespace: string, type: string) {
  const query = byFields(`type=${type}`);
  return unwrap(await api.listMetadata(`${paths.secrets(namespace)}${query}`));
}

/** managedFields names the keys of a Secret without their content. */
function keysOf(metadata: ObjectMetadata): string[] {
  const { managedFields } = z.parse(managedMetadata, metadata);
  const fields = managedFields.flatMap(({ fieldsV1 = {} }) =>
    Object.keys(fieldsV1['f:data'] ?? {}),
  );
  return [...new Set(fields)].flatMap((field) => (field.startsWith('f:') ? [field.slice(2)] : []));
}
