import { hash } from 'node:crypto';
import * as z from 'zod/mini';
import { managedByUs } from '../../base/labels.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { managedMetadata, mapOf } from '../../cluster/objects/parts.ts';
import type { InputDigests, ReadApi } from '../../cluster/types.ts';
import { getNode, hasNode, isTree, type Tree } from '../../values/tree.ts';
import { type InputUse, inputUses } from './references.ts';

const source = z.looseObject({
  metadata: managedMetadata,
  data: mapOf(z.string()),
  binaryData: mapOf(z.string()),
});
type Source = z.infer<typeof source>;

/** `touched`: someone wrote the object after the start, but perhaps only another part of it. */
export type InputState = 'current' | 'changed' | 'touched' | 'missing' | 'unreadable';

export interface ComparedInput extends InputUse {
  readonly state: InputState;
  /** Digest of the content that the container started with, if that is known. */
  readonly startedWith: string | undefined;
}

const idOf = ({ kind, name, key = '' }: InputUse): string => `${kind}/${name}/${key}`;

/**
 * Compares what containers read at their start with what they would read now: by content if the last
 * change noted it, or else by the times of the writes.
 */
export async function compareInputs(
  api: ReadApi,
  namespace: string,
  pods: readonly Pod[],
  noted: InputDigests | undefined,
  signal?: AbortSignal,
): Promise<ComparedInput[]> {
  const shared = shareReads(api);
  return Promise.all(
    pods.flatMap(inputUses).map(async (use): Promise<ComparedInput> => {
      const runs = noted?.[idOf(use)] ?? {};
      const startedWith = runs[use.run];
      const collection = (use.kind === 'Secret' ? paths.secrets : paths.configMaps)(namespace);
      const read = await optional(shared.get(`${collection}/${use.name}`, source, signal));
      if (!read.ok) return { ...use, startedWith, state: 'unreadable' };
      const content = contentOf(read.value, use);
      const isMissing = !read.value || (use.key !== undefined && content.length === 0);
      if (isMissing && !use.isOptional) return { ...use, startedWith, state: 'missing' };
      const digest = digestOf(content);
      if (startedWith)
        return { ...use, startedWith, state: startedWith === digest ? 'current' : 'changed' };
      const state = read.value && !isMissing ? compareTimes(read.value, use) : 'current';
      // The content is as it was before this container started, so the write was to something else.
      const isCurrent =
        state === 'current' || (state === 'touched' && Object.values(runs).includes(digest));
      return isCurrent
        ? { ...use, startedWith: digest, state: 'current' }
        : { ...use, startedWith, state };
    }),
  );
}

/** What to note for the next comparison. */
export function digestsOf(inputs: readonly ComparedInput[]): InputDigests {
  const digests: Record<string, Record<string, string>> = {};
  for (const input of inputs)
    if (input.startedWith)
      digests[idOf(input)] = { ...digests[idOf(input)], [input.run]: input.startedWith };
  return digests;
}

function contentOf(object: Source | undefined, { key }: InputUse): [string, string][] {
  const all = Object.entries({ ...object?.data, ...object?.binaryData });
  return all.filter(([name]) => key === undefined || name === key).sort();
}

/** Short on purpose: enough to notice a change, while countless passwords share it. */
function digestOf(content: readonly unknown[]): string {
  return hash('sha256', JSON.stringify(content)).slice(0, 6);
}

const dataFields = ['f:data', 'f:stringData', 'f:binaryData'];

/** The API server notes when each manager last wrote any of its fields. */
function compareTimes({ metadata }: Source, { key, pod, startedAt }: InputUse): InputState {
  const writes = metadata.managedFields.map(({ time, fieldsV1 = {} }) => ({
    time: Date.parse(time ?? ''),
    fields: fieldsV1 as Tree,
  }));
  // Times have whole seconds. Within one, etcd's counter says which object was written last.
  // It says nothing for our Secrets, where the last write ends a command's reservation.
  const isLast =
    metadata.labels[managedByUs.key] !== managedByUs.value &&
    writes.every(({ time }) => time <= startedAt) &&
    Number(metadata.resourceVersion) > Number(pod.metadata.resourceVersion);
  const isLater = (time: number) => time > startedAt || (time === startedAt && isLast);
  const later = writes.filter(
    ({ time, fields }) =>
      isLater(time) &&
      dataFields.some((field) => hasNode(fields, key ? [field, `f:${key}`] : [field])),
  );
  if (Date.parse(metadata.creationTimestamp ?? '') > startedAt) return 'touched';
  if (later.length === 0) return 'current';
  return later.every(({ fields }) => ownsMore(fields, key)) ? 'touched' : 'changed';
}

/** Whether a manager also owns labels, annotations or other keys. */
function ownsMore(fields: Tree, key: string | undefined): boolean {
  const keys = dataFields
    .map((field) => getNode(fields, [field]))
    .filter(isTree)
    .flatMap(Object.keys);
  return (
    'f:metadata' in fields ||
    (key !== undefined && keys.some((one) => one !== '.' && one !== `f:${key}`))
  );
}
