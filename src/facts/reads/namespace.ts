import * as z from 'zod/mini';
import { paths } from '../../cluster/api/paths.ts';
import { namespaceObject } from '../../cluster/objects/objects.ts';
import type { ApiResult, ReadApi } from '../../cluster/types.ts';
import { redact } from '../../values/redact.ts';
import { defineRead, unwrapOptional } from '../reads.ts';
import { labels, names } from './common-schemas.ts';

const schema = z.strictObject({
  exists: z.boolean(),
  terminating: z.boolean(),
  /** Why its deletion is stuck: conditions of its status. */
  conditions: names,
  labels,
});

export const namespace = defineRead({
  name: 'namespace',
  words: 'the namespace',
  schema,
  async find({ api, subject }) {
    const found = unwrapOptional(await readObject(api, subject.namespace));
    if (!found) return { exists: false, terminating: false, conditions: [], labels: {} };
    const { phase, conditions } = found.status;
    return {
      exists: true,
      terminating: phase === 'Terminating' || Boolean(found.metadata.deletionTimestamp),
      conditions: conditions
        .filter(({ status }) => status === 'True')
        .map(({ type, message }) => (message ? `${type}: ${redact(message)}` : type)),
      labels: found.metadata.labels,
    };
  },
});

const readObject = (api: ReadApi, name: string) => api.get(paths.namespace(name), namespaceObject);

interface NamespaceMetadata {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** Reads labels and annotations. A missing namespace gets the label that Kubernetes will set. */
export async function readNamespaceMetadata(
  api: ReadApi,
  name: string,
): Promise<ApiResult<NamespaceMetadata>> {
  const found = await readObject(api, name);
  if (found.ok) return { ok: true, value: found.value.metadata };
  if (found.failure.kind !== 'not-found') return found;
  return { ok: true, value: { labels: { 'kubernetes.io/metadata.name': name }, annotations: {} } };
}
