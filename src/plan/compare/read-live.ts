import * as z from 'zod/mini';
import { findAddress } from '../../cluster/api/address.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import { idOf, type ObjectId } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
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
): Promise<ReadonlyMap<ObjectId, LiveObject>> {
  const byKey = new Map(objects.map((object) => [idOf(object, namespace), object]));
  const lookups = shareReads(api);
  const found = await Promise.all(
    [...byKey].map(async ([key, object]): Promise<[ObjectId, LiveObject]> => {
      const address = await findAddress(lookups, namespace, object, signal);
      if (address.state === 'not-served') return [key, { state: 'absent' }];
      if (address.state === 'unknown')
        return [key, { state: 'unknown', why: address.failure.message }];
      const answer = await api.get(address.path, anyTree, signal);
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
