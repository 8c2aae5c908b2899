// Kubernetes changes neither the class nor the access mode of a PVC. A new claim template applies
// only to PVCs that do not exist yet.

import { counted } from '../../base/text.ts';
import { allWorkloadsOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { claimNames } from '../../cluster/objects/stateful-set-claims.ts';
import { claims } from '../../facts/reads/claims.ts';
import { storageClasses } from '../../facts/reads/storage-classes.ts';
import { awaitAll, type ClusterReader } from '../../facts/reads.ts';
import type { Path } from '../../values/tree.ts';
import { warn } from '../results.ts';
import type { CheckResult } from '../types.ts';

/** A setting in which existing PVCs differ from the claim template of their StatefulSet. */
export interface KeptSetting {
  readonly statefulSet: string;
  /** As an `ImmutableDifference` names it. */
  readonly field: string;
  readonly noun: 'class' | 'access mode';
  readonly path: Path;
  /** What each of the differing PVCs has. */
  readonly kept: readonly string[];
  readonly wanted: string;
  /** Set if the template leaves it to the cluster. */
  readonly isDefault: boolean;
  /** How many PVCs the change creates. */
  readonly added: number;
  /** The value that matches all existing PVCs, if new ones can have it, too. */
  readonly matching: string | undefined;
}

export async function findKeptSettings(
  objects: readonly ManifestObject[],
  cluster: ClusterReader,
): Promise<readonly KeptSetting[]> {
  const templates = allWorkloadsOf(objects).flatMap(({ name, object: { spec } }) =>
    (spec.volumeClaimTemplates ?? []).map((template) => ({
      statefulSet: name,
      template,
      names: claimNames(template.metadata.name, name, spec.replicas ?? 1),
    })),
  );
  if (templates.length === 0) return [];

  const [found = [], classes = []] = await awaitAll([
    cluster.hint(claims),
    cluster.hint(storageClasses),
  ]);
  const defaults = classes.filter(({ isDefault }) => isDefault).map(({ name }) => name);

  return templates.flatMap(({ statefulSet, template: { metadata, spec }, names }) => {
    const existing = found.filter(({ name }) => names.includes(name));
    const field = `spec.volumeClaimTemplates[${metadata.name}].spec`;
    const shared = { statefulSet, added: names.length - existing.length };
    const compare = (all: string[], wanted: string[], isUsable: (one: string) => boolean) => ({
      kept: wanted.length === 0 ? [] : all.filter((one) => !wanted.includes(one)),
      wanted: wanted.join(' or '),
      matching: new Set(all).size === 1 ? all.find(isUsable) : undefined,
    });

    const named = spec.storageClassName ?? undefined;
    // A PVC that still waits without a class gets the default one.
    const classed = existing.filter(
      (one) => named !== undefined || one.storageClass !== '' || one.phase !== 'Pending',
    );
    const settings: KeptSetting[] = [
      {
        ...shared,
        field: `${field}.storageClassName`,
        noun: 'class',
        path: ['storage', 'class'],
        isDefault: named === undefined,
        ...compare(
          classed.map(({ storageClass }) => storageClass || noClass),
          named === undefined ? defaults : [named || noClass],
          (one) => classes.some(({ name }) => name === one),
        ),
      },
      {
        ...shared,
        field: `${field}.accessModes`,
        noun: 'access mode',
        path: ['storage', 'accessMode'],
        isDefault: false,
        ...compare(
          existing.map(({ accessModes }) => modesText(accessModes)),
          spec.accessModes.length > 0 ? [modesText(spec.accessModes)] : [],
          (one) => /^ReadWriteOnce(Pod)?$/.test(one),
        ),
      },
    ];
    return settings.filter(({ kept }) => kept.length > 0);
  });
}

const noClass = '(none)';
const modesText = (modes: readonly string[]): string => modes.toSorted().join('+');

/** `3 existing volumes keep class standard`. */
export function describeKept({ noun, kept }: KeptSetting): string {
  const verb = kept.length === 1 ? 'keeps' : 'keep';
  const values = [...new Set(kept)].join(' or ');
  return `${counted(kept.length, 'existing volume')} ${verb} ${noun} ${values}`;
}

export const describeMove = ({ noun }: KeptSetting): string =>
  `Another ${noun} needs new PVCs and a copy of the data.`;

/**
 * @param canChange whether the values may still change the claim template
 * @param replacement how to replace the PVCs, if they hold no data
 */
export function warnOfKept(
  setting: KeptSetting,
  canChange: boolean,
  replacement?: string,
): CheckResult {
  const { added, wanted, matching, path } = setting;
  const gets =
    added === 0
      ? 'new volumes get'
      : `the ${counted(added, 'new volume')} get${added === 1 ? 's' : ''}`;
  return warn(`${describeKept(setting)}. Only ${gets} ${wanted}.`, {
    remedies: [
      { text: replacement ?? describeMove(setting) },
      ...(canChange && matching
        ? [{ text: `Stay with ${matching}.`, changes: [{ path, value: matching }] }]
        : []),
    ],
  });
}
