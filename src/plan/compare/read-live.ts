import * as z from 'zod/mini';
import { readKind } from '../../cluster/api/read-kind.ts';
import { resourcePath } from '../../cluster/api/resources.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import { keyOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { type Workload, workload } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { Tree } from '../../values/tree.ts';
import type { LiveObject } from './objects.ts';

const anyTree = z.record(z.string(), z.unknown());

/** Reads the live objects in parallel. */
export async function readLiveObjects(
  api: ReadApi,
  namespace: string,
  objects: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, LiveObject>> {
  const byKey = new Map(objects.map((object) => [keyOf(object), object]));
  const lookups = shareReads(api);
  const found = await Promise.all(
    [...byKey].map(async ([key, object]): Promise<[string, LiveObject]> => {
      const kind = await readKind(lookups, object, signal);
      if (kind.state === 'not-served') return [key, { state: 'absent' }];
      if (kind.state === 'unknown') return [key, kind];
      const { metadata } = object;
      const path = resourcePath(
        kind.apiVersion,
        kind.resource,
        metadata.namespace ?? namespace,
        metadata.name,
      );
      const answer = await api.get(path, anyTree, signal);
      if (answer.ok) return [key, { state: 'present', object: answer.value as Tree }];
      return answer.failure.kind === 'not-found'
        ? [key, { state: 'absent' }]
        : [key, { state: 'unknown', why: answer.failure.message }];
    }),
  );
  return new Map(found);
}

/** Returns undefined if the workload is absent or could not be read. */
export function parseLiveWorkload(live: LiveObject | undefined): Workload | undefined {
  return live?.state === 'present' ? readFields(workload, live.object) : undefined;
}
