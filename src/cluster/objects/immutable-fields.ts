import { isDeepStrictEqual } from 'node:util';
import { parseQuantity } from '../../values/quantity.ts';
import { allWorkloadsOf, type ManifestObject, type WorkloadKind } from './manifest.ts';
import type { PersistentVolumeClaim, Workload } from './objects.ts';
import { growthOf, sizeOfFailedDisk } from './resizing.ts';
import { claimNames } from './stateful-set-claims.ts';

/** An immutable field that differs between the live object and the manifest. */
export interface ImmutableDifference {
  readonly kind: WorkloadKind | 'PersistentVolumeClaim';
  readonly name: string;
  readonly field: string;
  readonly live: string;
  readonly wanted: string;
  /** For a claim template: the PVCs created from it. */
  readonly claims?: readonly string[];
  /** For a size that the volumes have not reached: what they have. */
  readonly capacity?: string | undefined;
}

/**
 * Whether we can change this field by replacing the StatefulSet while its pods and PVCs stay. For a
 * larger size, we grow the PVCs; after a rollback, they stay larger than the template.
 */
export function isReplaceable({ kind, field }: ImmutableDifference): boolean {
  if (kind !== 'StatefulSet') return false;
  if (field === 'spec.podManagementPolicy') return true;
  return field.endsWith(sizeField);
}

/** Whether a rollback from `after` to `before` would have to change an immutable field. */
export const blocksRollback = (
  before: readonly ManifestObject[],
  after: readonly ManifestObject[],
): boolean =>
  allWorkloadsOf(after).some(({ kind, name, object }) =>
    allWorkloadsOf(before)
      .filter((former) => former.kind === kind && former.name === name)
      .some((former) => !workloadDifferences(kind, object, former.object).every(isReplaceable)),
  );

export const sizeField = '.spec.resources.requests.storage';

/**
 * The API server allows changes only of these fields of a StatefulSet: replicas, ordinals,
 * template, updateStrategy, revisionHistoryLimit, persistentVolumeClaimRetentionPolicy and
 * minReadySeconds (pkg/apis/apps/validation). In a Deployment, only the selector is immutable.
 * Kubernetes 1.31 still refuses revisionHistoryLimit; the dry run of XV-102 finds that.
 */
export function workloadDifferences(
  kind: WorkloadKind,
  live: Workload,
  wanted: Workload,
): ImmutableDifference[] {
  const object = { kind, name: wanted.metadata.name };
  const compare = (field: string, one: unknown, other: unknown): ImmutableDifference[] =>
    isDeepStrictEqual(one, other)
      ? []
      : [{ ...object, field, live: describe(one), wanted: describe(other) }];
  const selector = compare(
    'spec.selector.matchLabels',
    { ...live.spec.selector?.matchLabels },
    { ...wanted.spec.selector?.matchLabels },
  );
  if (kind === 'Deployment') return selector;
  return [
    ...selector,
    ...compare('spec.serviceName', live.spec.serviceName ?? '', wanted.spec.serviceName ?? ''),
    ...compare(
      'spec.podManagementPolicy',
      live.spec.podManagementPolicy ?? 'OrderedReady',
      wanted.spec.podManagementPolicy ?? 'OrderedReady',
    ),
    ...templateDifferences(object, live, wanted),
  ];
}

function templateDifferences(
  object: Pick<ImmutableDifference, 'kind' | 'name'>,
  live: Workload,
  wanted: Workload,
): ImmutableDifference[] {
  const before = live.spec.volumeClaimTemplates ?? [];
  const after = wanted.spec.volumeClaimTemplates ?? [];
  const names = [...new Set([...before, ...after].map(({ metadata }) => metadata.name))];

  return names.flatMap((name) => {
    const one = before.find(({ metadata }) => metadata.name === name);
    const other = after.find(({ metadata }) => metadata.name === name);
    const field = `spec.volumeClaimTemplates[${name}]`;
    if (!one || !other)
      return [
        {
          ...object,
          field,
          live: one ? 'present' : 'absent',
          wanted: other ? 'present' : 'absent',
        },
      ];

    return templateFields.flatMap(({ path, read, isSame }) => {
      const value = read(one);
      const next = read(other);
      if (isSame?.(value, next) ?? isDeepStrictEqual(value, next)) return [];
      return [
        {
          ...object,
          field: `${field}.${path}`,
          live: describe(value),
          wanted: describe(next),
          claims: claimNames(name, live.metadata.name, live.spec.replicas || 1),
        },
      ];
    });
  });
}

const sameQuantity = (one: unknown, other: unknown) =>
  parseQuantity(String(one)) === parseQuantity(String(other));

/** Immutable fields of a claim template. */
const templateFields: readonly {
  readonly path: string;
  readonly read: (claim: PersistentVolumeClaim) => unknown;
  readonly isSame?: (one: unknown, other: unknown) => boolean;
}[] = [
  {
    path: 'spec.resources.requests.storage',
    read: ({ spec }) => spec.resources.requests.storage ?? '',
    isSame: sameQuantity,
  },
  { path: 'spec.storageClassName', read: ({ spec }) => spec.storageClassName ?? undefined },
  { path: 'spec.accessModes', read: ({ spec }) => spec.accessModes.toSorted() },
  { path: 'metadata.labels', read: ({ metadata }) => ({ ...metadata.labels }) },
  { path: 'metadata.annotations', read: ({ metadata }) => ({ ...metadata.annotations }) },
];

/**
 * A PVC may grow. Fields that the manifest does not set stay as they are. Newer API servers also let a PVC
 * without a class get one, and let an unfinished growth aim lower, so the dry run judges those two changes.
 */
export function claimDifferences(
  live: PersistentVolumeClaim,
  wanted: PersistentVolumeClaim,
): ImmutableDifference[] {
  const object = { kind: 'PersistentVolumeClaim', name: wanted.metadata.name } as const;
  const [size, next] = [live, wanted].map(({ spec }) => spec.resources.requests.storage ?? 0);
  const capacity = live.status.capacity?.storage;
  const stillGrows = capacity !== undefined && parseQuantity(next ?? 0) > parseQuantity(capacity);
  const shrinks = parseQuantity(next ?? 0) < parseQuantity(size ?? 0) && !stillGrows;
  const difference = (field: string, one: unknown, other: unknown) => [
    { ...object, field, live: describe(one), wanted: describe(other) },
  ];
  const className = wanted.spec.storageClassName ?? undefined;
  const modes = wanted.spec.accessModes.toSorted();
  const resizes = difference(sizeField.slice(1), size, next);
  return [
    ...(shrinks
      ? resizes.map((one) => ({ ...one, capacity: sizeOfFailedDisk(growthOf(live)) }))
      : []),
    ...(className !== undefined && className !== (live.spec.storageClassName ?? className)
      ? difference('spec.storageClassName', live.spec.storageClassName, className)
      : []),
    ...(isDeepStrictEqual(live.spec.accessModes.toSorted(), modes)
      ? []
      : difference('spec.accessModes', live.spec.accessModes, modes)),
  ];
}

function describe(value: unknown): string {
  if (value === undefined || value === null || value === '') return 'not set';
  return typeof value === 'string' ? value : JSON.stringify(value);
}
