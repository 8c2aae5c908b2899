import { createHash } from 'node:crypto';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import * as z from 'zod/mini';
import { withUnixLineEnds } from '../../base/line-ends.ts';
import { managedObject } from '../../cluster/objects/objects.ts';
import type { HelmReader } from '../../cluster/types.ts';
import { portablePath } from '../../files/stored-path.ts';
import type { Chart } from '../../release/types.ts';
import { maskNode } from '../../values/mask.ts';
import { isTree, type Tree, type TreeNode } from '../../values/tree.ts';
import { plannable } from '../compare/fields.ts';
import type { LiveObject } from '../compare/objects.ts';
import type { Fingerprint } from './schema.ts';

/** `sha256:…` of a text. */
export function digestOf(text: string | Uint8Array): string {
  return `sha256:${createHash('sha256').update(text).digest('hex')}`;
}

/**
 * Fingerprint to detect changes of an object. The resourceVersion is enough for kinds without a
 * status. Controllers update a status all the time, so for other kinds we also store generation and
 * content. Possible secrets are masked before hashing, because a hash would let readers test
 * guesses.
 * @returns null if the object does not exist
 */
export function fingerprintOf(live: LiveObject | undefined): Fingerprint | null {
  if (live?.state !== 'present') return null;
  const { object } = live;
  const { uid, resourceVersion, generation } =
    z.safeParse(managedObject, object).data?.metadata ?? {};
  if (uid === undefined || resourceVersion === undefined) return null;
  return {
    uid,
    resourceVersion,
    ...(typeof generation === 'number' ? { generation } : {}),
    ...(object.status === undefined
      ? {}
      : { content: digestOf(JSON.stringify(sorted(maskNode(plannable(object) as TreeNode)))) }),
  };
}

/** Whether both fingerprints are of the same, unchanged object, apart from its status. */
export function isSameObject(one: Fingerprint, other: Fingerprint): boolean {
  if (one.uid !== other.uid) return false;
  if (one.resourceVersion === other.resourceVersion) return true;
  return (
    one.content !== undefined &&
    one.content === other.content &&
    one.generation === other.generation
  );
}

/**
 * Who changed an object last, and when, according to its managedFields; changes of the status do
 * not count.
 * @param since RFC 3339; if the last dated change is older, it prefers entries without a time, as
 *   the server writes them for changes of `replicas`
 * @returns such as "by kubectl-edit at 2026-01-31T12:00:00Z"; undefined if unknown
 */
export function lastChange(object: Tree, since: string): string | undefined {
  const noted = (z.safeParse(managedObject, object).data?.metadata.managedFields ?? [])
    .filter(({ subresource }) => subresource !== 'status')
    .map(({ manager = '', time = '', subresource }) => ({ manager, time, subresource }))
    .sort((a, b) => b.time.localeCompare(a.time));
  const newest = noted.find(({ time }) => time !== '');
  const untimed = noted.find(({ time }) => time === '');
  if (newest && (!untimed || Date.parse(newest.time) > Date.parse(since)))
    return `by ${newest.manager} at ${newest.time}`;
  return (
    untimed && `by ${untimed.manager}${untimed.subresource ? ` (${untimed.subresource})` : ''}`
  );
}

/** Sorts all keys, so that equal trees have equal text. */
function sorted(node: TreeNode): TreeNode {
  if (Array.isArray(node)) return node.map(sorted);
  if (!isTree(node)) return node;
  // The keys of a map are never equal.
  const entries = Object.entries(node).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(entries.map(([key, value]) => [key, sorted(value)]));
}

/**
 * A hash that identifies a chart: of an archive its bytes, of a directory the names and contents of
 * its files. For a chart that helm downloads, the output of `helm show`; its templates are covered
 * by the hash of the rendered manifest.
 */
export async function chartDigest(
  helm: HelmReader,
  chart: Chart,
  signal: AbortSignal,
): Promise<string> {
  const found = await stat(chart.reference).catch(() => undefined);
  if (found?.isDirectory()) return directoryDigest(chart.reference);
  if (found?.isFile()) return digestOf(await readFile(chart.reference));
  const [metadata, values] = await Promise.all([
    helm.showChart(chart, { signal }),
    helm.showValues(chart, { signal }),
  ]);
  return digestOf(
    JSON.stringify([metadata.ok ? metadata.value : null, values.ok ? values.value : null]),
  );
}

/** Every checkout of the same commit has the same digest. */
async function directoryDigest(directory: string): Promise<string> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const names = entries
    .filter((entry) => entry.isFile())
    .map((entry) => portablePath(relative(directory, join(entry.parentPath, entry.name))))
    .filter((name) => !/^\.git(?:\/|$)/.test(name))
    .sort();
  // latin1 keeps every byte, also of a file that is not text.
  const contents = await Promise.all(
    names.map((name) => readFile(join(directory, name), 'latin1')),
  );
  const hash = createHash('sha256');
  for (const [index, name] of names.entries()) {
    const content = withUnixLineEnds(contents[index] ?? '');
    hash.update(`${name}\0${content.length}\0`).update(content, 'latin1');
  }
  return `sha256:${hash.digest('hex')}`;
}
