// A rollback returns to the values of an earlier deploy, so the record remembers where those came from.

import { isDeepStrictEqual } from 'node:util';
import { unnamedFile } from '../../cluster/helm/storage/files-note.ts';
import type { Deploy, KnownValue, LastDeploy } from '../../cluster/helm/storage/last-deploy.ts';
import type { CommandContext } from '../../command-context.ts';
import {
  checksumOf,
  checksumsByPath,
  compareValues,
  valueAfter,
  valueBefore,
} from '../../values/file/drift.ts';
import { printPath } from '../../values/path.ts';
import { getNode, hasNode, isList } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';
import type { PlanRequest } from '../input/request.ts';
import { readSavedFile } from '../values-file/saved-file.ts';
import type { Typed } from '../values-file/typed-values.ts';

/** Keeps the record small. helm prunes old revisions, so a rollback needs only the newest entries. */
const maxEarlier = 500;

/** Lists the values whose source the record knows, from the oldest to the newest. */
export function listKnownValues(record: Deploy & Pick<LastDeploy, 'isInferred'>): KnownValue[] {
  const { files, presets, ofFiles, earlier = [], isInferred } = record;
  const current = Object.entries(ofFiles).flatMap(([name, { checksum, source }]) => {
    if (source === undefined) return files.length === 0 && !isInferred ? { name, checksum } : [];
    return presets.includes(source) ? { name, checksum } : { name, checksum, file: source };
  });
  return [...earlier, ...current];
}

/** Adds the known values of the last deploy that the new one no longer has. */
export function withEarlierValues(deploy: Deploy, last: Deploy | undefined): Deploy {
  const current = listKnownValues(deploy);
  const byName = Map.groupBy(current, ({ name }) => name);
  const earlier = (last ? listKnownValues(last) : []).filter(
    (value) => !byName.get(value.name)?.some((other) => isDeepStrictEqual(other, value)),
  );
  return earlier.length > 0 ? { ...deploy, earlier: earlier.slice(-maxEarlier) } : deploy;
}

/** Returns the checksums of the values that a command sets with `--set-file`, by their paths. */
export function checksumsOfSetFiles({ layers, values }: Draft): Record<string, string> {
  const given = layers.filter(
    ({ origin }) => origin.kind === 'set' && origin.flag === '--set-file',
  );
  if (given.length === 0) return {};
  return checksumsByPath(values, (path) => given.some((layer) => hasNode(layer.values, path)));
}

/**
 * Lists what a command shows of its values' sources, beside what the record of a deploy holds anyway.
 * A rollback may write a typed value into the saved file, but never the text of `--set-file`.
 */
export async function learnValues(
  context: CommandContext,
  { saved }: PlanRequest,
  draft: Draft,
  typed: Typed,
): Promise<KnownValue[]> {
  const ofSetFiles = Object.entries(saved?.ofSetFiles ?? checksumsOfSetFiles(draft)).map(
    ([name, checksum]): KnownValue => ({ name, checksum, file: unnamedFile, isSetFile: true }),
  );
  const changes = draft.live ? compareValues(draft.live.values, draft.values) : [];
  if (typed.kind === 'none' || changes.length === 0) return ofSetFiles;

  const inFile = (await readSavedFile(context, draft.session.target))?.document?.toTree();
  if (!inFile) return ofSetFiles;
  const ofTyped = changes.flatMap((change) => {
    const wasSaved = isDeepStrictEqual(getNode(inFile, change.path), valueBefore(change));
    const isTyped = typed.kind === 'all' || typed.mayWrite(change, inFile);
    return (
      [wasSaved ? valueBefore(change) : undefined, isTyped ? valueAfter(change) : undefined]
        // Without a file of the user's, a rollback doubts only lists. That spares most changes a write.
        .filter((node) => (typed.kind === 'all' ? isList(node) : node !== undefined))
        .map((node) => ({ name: printPath(change.path), checksum: checksumOf(node) }))
    );
  });
  return [...ofSetFiles, ...ofTyped];
}

/** Returns the same record if it knows all of these values. */
export function withKnownValues<T extends Deploy>(record: T, values: readonly KnownValue[]): T {
  const keyOf = ({ name, checksum, file }: KnownValue) => JSON.stringify([name, checksum, file]);
  const known = new Set(listKnownValues(record).map(keyOf));
  const added = values.filter((value) => !known.has(keyOf(value)));
  if (added.length === 0) return record;
  return { ...record, earlier: [...(record.earlier ?? []), ...added].slice(-maxEarlier) };
}
