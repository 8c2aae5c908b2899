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
import { awaitAll, type Cluster } from '../../facts/reads.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { isSmaller } from '../../values/quantity.ts';
import type { Path } from '../../values/tree.ts';
import { orPass, report, unanswered } from '../results.ts';
import { storageClassPath } from '../storage/claims.ts';
import { about, type Check, type CheckResult, type Remedy } from '../types.ts';

/**
 * Finds changes of immutable fields. The API server would refuse them in the middle of the upgrade,
 * after helm has recorded a new revision.
 */
async function findProblems(
  input: CheckInput,
  api: ReadApi,
  cluster: Cluster,
): Promise<CheckResult[]> {
  const { target, objects, isRollback } = input;
  const { namespace } = target;
  const [workloads, claims] = await Promise.all([
    Promise.all(
      allWorkloadsOf(objects).map(async ({ kind, name, object }) => {
        const path = `${collectionOf(kind, namespace)}/${name}`;
        const live = await optional(api.get(path, workload));
        const differences =
          live.ok && live.value ? workloadDifferences(kind, live.value, object) : [];
        return { live, differences };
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
  ]);
  const compared = [...workloads, ...claims];
  const failures = compared
    .flatMap(({ differences }) => differences)
    .filter((difference) => !isReplaceable(difference) || (shrinks(difference) && !isRollback))
    .map(async (difference) => ({
      ...report('fail', toProblem(difference, target), await fix(difference, input, cluster)),
      [about]: [`${difference.kind}/${difference.name}`],
    }));
  const answers = compared.map(({ live }) => live);
  return [...(await Promise.all(failures)), ...unanswered('the live workload and PVCs', answers)];
}

function shrinks({ field, live, wanted }: ImmutableDifference): boolean {
  return field.endsWith(sizeField) && isSmaller(wanted, live);
}

function toProblem(difference: ImmutableDifference, target: CommandTarget): Problem {
  const { kind, name, field, live, wanted } = difference;
  return {
    message: `${kind} ${name}: ${field} cannot be changed from ${live} to ${wanted}.`,
    why: 'This field of an existing object is immutable.',
    next: remedy(difference, target),
  };
}

function remedy(difference: ImmutableDifference, target: CommandTarget): string {
  const { kind, name, field, live } = difference;
  if (kind === 'PersistentVolumeClaim')
    return 'Set it back to the live value. Smaller or different volumes need a new PVC and a copy of the data.';
  const back = `Set the value back to ${live}`;
  if (field.endsWith('.storage')) return `${back}: volumes cannot shrink.`;
  if (kind !== 'StatefulSet')
    return `${back}, or uninstall and install again: ${ownCommand(target, 'uninstall', '--keep-data')}`;
  const orphan = kubectlCommand(target, 'delete', 'statefulset', name, '--cascade=orphan');
  return `${back}. Or replace the StatefulSet while its pods and PVCs stay, then run this again: ${orphan}`;
}

/** Sets an immutable field back to its live value. */
async function fix(
  { field }: ImmutableDifference,
  { live, values }: CheckInput,
  cluster: Cluster,
): Promise<readonly Remedy[]> {
  if (!live) return [];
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
  const claim = section === 'storage' ? set?.claimTemplates.at(0) : found?.at(0);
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
  fix: 'Keep the field’s value. To change it, uninstall with --keep-data and install again.',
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
