import type { Problem } from '../../base/errors.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { collectionOf, paths } from '../../cluster/api/paths.ts';
import {
  claimDifferences,
  type ImmutableDifference,
  isReplaceable,
  sizeField,
  workloadDifferences,
} from '../../cluster/objects/immutable-fields.ts';
import { allWorkloadsOf, claimsOf } from '../../cluster/objects/manifest.ts';
import { persistentVolumeClaim, workload } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { claims } from '../../facts/reads/claims.ts';
import { currentWorkload } from '../../facts/reads/workload.ts';
import { awaitAll, type ClusterReader } from '../../facts/reads.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { isSmaller } from '../../values/quantity.ts';
import type { Path } from '../../values/tree.ts';
import { orPass, report, unanswered } from '../results.ts';
import {
  adviseDeleting,
  type EmptyClaims,
  findEmptyStatefulSet,
  isUnbound,
} from '../shared/empty-claims.ts';
import { storageClassPath } from '../storage/claims.ts';
import { type Check, type CheckResult, type Remedy, subjects } from '../types.ts';
import {
  describeKept,
  describeMove,
  findKeptSettings,
  type KeptSetting,
  warnOfKept,
} from './kept-volumes.ts';

/**
 * Finds changes of immutable fields. The API server would refuse them in the middle of the upgrade,
 * after helm has recorded a new revision. Warns if PVCs will not follow their claim template.
 */
async function findProblems(
  input: CheckInput,
  api: ReadApi,
  cluster: ClusterReader,
): Promise<CheckResult[]> {
  const { target, objects, isRollback } = input;
  const { namespace } = target;
  const [workloads, claims, kept] = await Promise.all([
    Promise.all(
      allWorkloadsOf(objects).map(async ({ kind, name, object }) => {
        const path = `${collectionOf(kind, namespace)}/${name}`;
        const live = await optional(api.get(path, workload));
        const differences =
          live.ok && live.value ? workloadDifferences(kind, live.value, object) : [];
        return { name, live, differences };
      }),
    ),
    Promise.all(
      claimsOf(objects).map(async (wanted) => {
        const path = `${paths.claims(namespace)}/${wanted.metadata.name}`;
        const live = await optional(api.get(path, persistentVolumeClaim));
        const differences = live.ok && live.value ? claimDifferences(live.value, wanted) : [];
        return { live, differences };
      }),
    ),
    findKeptSettings(objects, cluster),
  ]);
  const compared = [...workloads, ...claims];
  const refused = compared
    .flatMap(({ differences }) => differences)
    .filter((difference) => !isReplaceable(difference) || (shrinks(difference) && !isRollback));
  const keptBy = ({ name, field }: ImmutableDifference) =>
    kept.find((one) => one.statefulSet === name && one.field === field);
  const failures = refused.map(async (difference) => {
    const object = `${difference.kind}/${difference.name}`;
    const problem = toProblem(difference, input, keptBy(difference));
    const empty = await findEmptyClaims(difference, input, api);
    if (!empty)
      return {
        ...report('fail', problem, await fix(difference, input, cluster)),
        [subjects]: [object],
      };
    const next = `No volume exists yet. Make room for new PVCs, then run this again.\n${adviseDeleting(target, empty)}`;
    return { ...report('fail', { ...problem, next }), [subjects]: [object, 'emptyClaims'] };
  });
  const warnings = kept.flatMap((setting) => {
    if (refused.some((difference) => keptBy(difference) === setting)) return [];
    const { live } = workloads.find(({ name }) => name === setting.statefulSet) ?? {};
    const isNew = live?.ok === true && !live.value;
    // Another default class changes nothing for a running release, until it adds a PVC.
    if (setting.isDefault && !isNew && setting.added === 0) return [];
    return [warnOfKept(setting, isNew && !isRollback)];
  });
  const answers = compared.map(({ live }) => live);
  return [
    ...(await Promise.all(failures)),
    ...warnings,
    ...unanswered('the live workload and PVCs', answers),
  ];
}

/** A class that has given no volume is probably the mistake, so the fix must not return to it. */
async function findEmptyClaims(
  { kind, name, field }: ImmutableDifference,
  input: CheckInput,
  api: ReadApi,
): Promise<EmptyClaims | undefined> {
  if (!field.endsWith('storageClassName')) return undefined;
  if (kind === 'StatefulSet') {
    const empty = await findEmptyStatefulSet(input, api);
    return empty?.statefulSet === name ? empty : undefined;
  }
  const live = await api.get(
    `${paths.claims(input.target.namespace)}/${name}`,
    persistentVolumeClaim,
  );
  return live.ok && isUnbound(live.value) ? { names: [name] } : undefined;
}

function shrinks({ field, live, wanted }: ImmutableDifference): boolean {
  return field.endsWith(sizeField) && isSmaller(wanted, live);
}

function toProblem(
  difference: ImmutableDifference,
  input: CheckInput,
  kept: KeptSetting | undefined,
): Problem {
  const { kind, name, field, live, wanted } = difference;
  return {
    message: `${kind} ${name}: ${field} cannot be changed from ${live} to ${wanted}.`,
    why: 'This field of an existing object is immutable.',
    next: remedy(difference, input, kept),
  };
}

function remedy(
  { kind, name, field, live }: ImmutableDifference,
  { target, isRollback }: CheckInput,
  kept: KeptSetting | undefined,
): string {
  if (kind === 'PersistentVolumeClaim')
    return 'Set it back to the live value. Smaller or different volumes need a new PVC and a copy of the data.';
  const back = isRollback ? 'Choose another revision' : `Set the value back to ${live}`;
  if (field.endsWith('.storage')) return `${back}: volumes cannot shrink.`;
  if (kind !== 'StatefulSet')
    return `${back}, or uninstall and install again: ${ownCommand(target, 'uninstall', '--keep-data')}`;
  const orphan = kubectlCommand(target, 'delete', 'statefulset', name, '--cascade=orphan');
  const replace = `replace the StatefulSet while its pods and PVCs stay, then run this again: ${orphan}`;
  return kept
    ? `${back}: ${describeKept(kept)} in any case. ${describeMove(kept)} To give only new volumes ${kept.wanted}, ${replace}`
    : `${back}. Or ${replace}`;
}

/** Sets an immutable field back to its live value. */
async function fix(
  { kind, name, field }: ImmutableDifference,
  { live, values, isRollback }: CheckInput,
  cluster: ClusterReader,
): Promise<readonly Remedy[]> {
  // A kept PVC limits an install, too. A rollback takes no values.
  if (isRollback || (!live && kind !== 'PersistentVolumeClaim')) return [];
  const [set, found] = await awaitAll([cluster.hint(currentWorkload), cluster.hint(claims)]);
  const back = (path: Path, value: unknown): Remedy[] => [
    {
      text: `Leave it at ${value === undefined ? 'the default' : value}.`,
      changes: [{ path, value }],
    },
  ];
  if (field === 'spec.podManagementPolicy' && set)
    return back(['podManagementPolicy'], set.podManagementPolicy);
  const section = values.dispatch.backend === 'raft' ? 'storage' : 'persistence';
  const claim =
    section === 'storage' ? set?.claimTemplates.at(0) : found?.find((one) => one.name === name);
  if (!claim) return [];
  if (field.endsWith('requests.storage')) return back([section, 'size'], claim.size);
  if (field.endsWith('storageClassName'))
    return back(storageClassPath(values) ?? [section], claim.storageClass || undefined);
  if (field.endsWith('accessModes')) return back([section, 'accessMode'], claim.accessModes[0]);
  return [];
}

export const immutableFieldCheck: Check = {
  id: 'XV-903',
  category: 'release',
  title: 'No immutable field would change',
  why: 'Selectors, claim templates and some other fields of an existing object are immutable; the upgrade would fail halfway.',
  fix: 'Keep the field’s value, or uninstall with --keep-data and install again. Existing PVCs keep their class and access mode even then, which is a warning: others need new PVCs and a copy of the data.',
  reads: 'the live workload and PVCs, compared with what is rendered',
  anyChart: true,
  stopsHelm: true,
  applies: () => true,
  run: async (input, cluster) => {
    const found = await cluster.ask('the live workload and PVCs', (api) =>
      findProblems(input, api, cluster),
    );
    return orPass(found, 'No immutable field would change.');
  },
};
