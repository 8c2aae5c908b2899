import { randomUUID } from 'node:crypto';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { testHome } from './home.ts';
import type { Stored } from './memory/api.ts';
import { type Lab, openLab } from './memory/lab.ts';

/**
 * Runs `prepare` once for each list of arguments. Later calls get a new lab with a copy of the objects
 * and files. Variables and hooks such as `onRequest` are not copied, so set them afterwards.
 */
export function cacheLab<Arguments extends unknown[]>(
  prepare: (...input: Arguments) => Promise<Lab>,
): (...input: Arguments) => Promise<Lab> {
  const snapshots = new Map<string, { objects: Stored[]; folder: string }>();

  return async (...input) => {
    const key = JSON.stringify(input);
    const snapshot = snapshots.get(key);
    if (snapshot) {
      const copy = await openLab();
      copy.api.load(snapshot.objects);
      await cp(snapshot.folder, copy.directory, { recursive: true });
      return copy;
    }

    const lab = await prepare(...input);
    const folder = join(testHome, randomUUID());
    await cp(lab.directory, folder, { recursive: true });
    snapshots.set(key, { objects: structuredClone(lab.api.objects), folder });
    return lab;
  };
}
