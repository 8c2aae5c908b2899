import { isDeepStrictEqual } from 'node:util';
import carried from '../../charts/xerv/upgrade-notes.json' with { type: 'json' };
import { isNewer, isNewerXerv } from '../base/versions.ts';
import { keyOf, type ManifestObject } from '../cluster/objects/manifest.ts';
import type { Release } from '../cluster/types.ts';
import { getNode, type Tree, type TreeNode } from '../values/tree.ts';
import { versionIn } from './xerv-version.ts';

/** What a new version changes for existing releases. */
export interface UpgradeNote {
  readonly of: 'chart' | 'server';
  readonly version: string;
  readonly note: string;
}

/** A note in the chart's file of notes. */
export interface CarriedNote extends UpgradeNote {
  /**
   * Limits the note to releases whose values match: allowed values by path, where null means not
   * set. All paths must match.
   */
  readonly when?: Readonly<Record<string, readonly TreeNode[]>>;
  /** Limits the note to releases that set this value. */
  readonly whenSet?: string;
  /** Limits the note to releases in which the new chart adds to a value, in this field of an object. */
  readonly whenCompleted?: {
    readonly value: string;
    readonly kind: string;
    readonly field: string;
  };
  /** Limits the note to releases in which an object's name gains a dot and a suffix. */
  readonly whenSuffixed?: boolean;
}

/** The notes of the chart in this package. */
export const carriedNotes = carried as readonly CarriedNote[];

/** A release before or after a change. */
export interface ReleaseVersion {
  readonly chartVersion: string;
  /** Without the chart's defaults. */
  readonly values: Tree;
  readonly objects: readonly ManifestObject[];
}

export function versionOf({ chartVersion, values, manifest }: Release): ReleaseVersion {
  return { chartVersion, values: values, objects: manifest.objects };
}

/**
 * What changes for a release between two versions, in the order of the notes; empty if the second
 * one is not newer.
 */
export function notesBetween(
  older: ReleaseVersion,
  newer: ReleaseVersion,
  notes: readonly CarriedNote[] = carriedNotes,
): readonly UpgradeNote[] {
  const versions = {
    chart: [older.chartVersion, newer.chartVersion],
    server: [older, newer].map((one) => versionIn(one.objects)),
  } as const;
  const comes = ({ of, version }: CarriedNote): boolean => {
    const [before, after] = versions[of];
    if (!before || !after) return false;
    const follows = of === 'server' ? isNewerXerv : isNewer;
    return follows(after, before) && follows(version, before) && !follows(version, after);
  };

  // The values must match before and after: what this change itself turns on or off is not news.
  const isFor = ({ when = {} }: CarriedNote): boolean =>
    [older, newer].every(({ values }) =>
      Object.entries(when).every(([path, allowed]) => {
        const given = getNode(values, path.split('.')) ?? null;
        return allowed.some((one) => isDeepStrictEqual(one, given));
      }),
    );
  const isSet = ({ whenSet }: CarriedNote): boolean =>
    !whenSet ||
    [older, newer].every(({ values }) =>
      [getNode(values, whenSet.split('.'))].flat().some(Boolean),
    );

  const found = notes
    .filter((note) => comes(note) && isFor(note) && isSet(note) && isCompleted(note, newer))
    .filter(({ whenSuffixed }) => !whenSuffixed || gainsSuffix(older, newer))
    .map(({ of, version, note }) => ({ of, version, note }));

  const [before, after] = versions.server;
  const isUndescribed =
    after && isNewerXerv(after, before) && !found.some(({ of }) => of === 'server');
  return isUndescribed ? [...found, undescribed(after)] : found;
}

function isCompleted({ whenCompleted }: CarriedNote, { values, objects }: ReleaseVersion): boolean {
  if (!whenCompleted) return true;
  const given = getNode(values, whenCompleted.value.split('.'));
  const rendered = objects
    .filter(({ kind }) => kind === whenCompleted.kind)
    .map((object) => getNode(object, whenCompleted.field.split('.')));
  return rendered.length > 0 && !rendered.some((field) => isDeepStrictEqual(field, given));
}

function gainsSuffix(older: ReleaseVersion, newer: ReleaseVersion): boolean {
  const keys = newer.objects.map(keyOf);
  return older.objects
    .map(keyOf)
    .some((old) => !keys.includes(old) && keys.some((key) => key.startsWith(`${old}.`)));
}

/** A warning for an XERV version that the chart has no notes about. */
function undescribed(version: string): UpgradeNote {
  return { of: 'server', version, note: `This chart has no notes on XERV ${version}.` };
}
