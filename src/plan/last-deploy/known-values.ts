// A rollback returns to the values of an earlier deploy, so the record remembers where those came from.

import { isDeepStrictEqual } from 'node:util';
import { unnamedFile } from '../../cluster/helm/storage/files-note.ts';
import type { Deploy, KnownValue, LastDeploy } from '../../cluster/helm/storage/last-deploy.ts';
import { checksumsByPath } from '../../values/file/drift.ts';
import { hasNode } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';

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

/** Adds the values of `--set-file`, so that no rollback takes them for typed ones. */
export function withSetFiles<T extends Deploy>(
  record: T,
  checksums: Readonly<Record<string, string>>,
): T {
  const known = listKnownValues(record);
  const added = Object.entries(checksums)
    .map(([name, checksum]): KnownValue => ({ name, checksum, file: unnamedFile, isSetFile: true }))
    .filter(
      ({ name, checksum, file }) =>
        !known.some((one) => one.name === name && one.checksum === checksum && one.file === file),
    );
  if (added.length === 0) return record;
  return { ...record, earlier: [...(record.earlier ?? []), ...added].slice(-maxEarlier) };
}
