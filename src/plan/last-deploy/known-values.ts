// A rollback returns to the values of an earlier deploy, so the record remembers where those came from.

import { isDeepStrictEqual } from 'node:util';
import type { Deploy, KnownValue, LastDeploy } from '../../cluster/helm/storage/last-deploy.ts';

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
