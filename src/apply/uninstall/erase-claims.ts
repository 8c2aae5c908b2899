import type { Problem } from '../../base/errors.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { paths } from '../../cluster/api/paths.ts';
import { coreId, type ObjectId } from '../../cluster/objects/identity.ts';
import { allWorkloadsOf } from '../../cluster/objects/manifest.ts';
import { workload } from '../../cluster/objects/objects.ts';
import { claimNames, ordinalOf } from '../../cluster/objects/stateful-set-claims.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import type { Target } from '../../release/target.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { type ReleaseClaim, readReleaseClaims } from '../../release/volumes/claims.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { type Deletion, deleteClaims } from './delete-claims.ts';
import { ownClaims, type UninstallPlan } from './uninstall-plan.ts';

/** How long the StatefulSet controller may need to notice that the StatefulSet is gone. */
const settleMilliseconds = 1000;

const claimId = ({ name, namespace }: Deletion['claim'], target: Target): ObjectId =>
  coreId('PersistentVolumeClaim', name, namespace ?? target.namespace);

/**
 * Deletes the PVCs of a release whose pods are gone. Then it looks for new ones, because a busy
 * StatefulSet controller may still create PVCs for a StatefulSet that was just deleted. It deletes
 * each name only once: a PVC that comes back may hold someone's data, so it stays and is reported.
 */
export async function* eraseClaims(
  deps: Pick<ReleaseWriter, 'api' | 'now' | 'sleep'>,
  plan: UninstallPlan,
  timeoutSeconds: number | undefined,
  signal: AbortSignal,
): AsyncGenerator<ReleaseEvent, Deletion[]> {
  const deletions = new Map<ObjectId, Deletion>();
  const add = (results: readonly Deletion[]) => {
    for (const deletion of results) deletions.set(claimId(deletion.claim, plan.target), deletion);
  };
  let claims: readonly ReleaseClaim[] = ownClaims(plan);
  do {
    add(yield* deleteClaims(deps, plan.target, claims, timeoutSeconds, signal));
    await deps.sleep(settleMilliseconds, signal);
    const { late, kept } = await findNewClaims(deps, plan, deletions);
    add(kept);
    claims = late;
  } while (claims.length > 0 && !signal.aborted);
  return [...deletions.values()];
}

/**
 * Finds the PVCs that appeared during the deletion. The `late` PVCs belong to the removed
 * StatefulSet and must be deleted, too. All others are `kept`.
 */
async function findNewClaims(
  { api }: Pick<ReleaseWriter, 'api'>,
  { target, release, manifest }: UninstallPlan,
  deletions: ReadonlyMap<ObjectId, Deletion>,
): Promise<{ readonly late: readonly ReleaseClaim[]; readonly kept: readonly Deletion[] }> {
  const claims = await readReleaseClaims(api, target, release ? manifest : undefined);
  // The StatefulSets are read after the PVCs: if one is missing by now, it does not need them.
  const statefulSets = await api.list(paths.statefulSets(target.namespace), workload);
  const expected = allWorkloadsOf(manifest).flatMap(({ name, object: { spec } }) =>
    (spec.volumeClaimTemplates ?? []).flatMap(({ metadata }) =>
      claimNames(metadata.name, name, spec.replicas ?? 1),
    ),
  );

  const late: ReleaseClaim[] = [];
  const kept: Deletion[] = [];
  for (const claim of claims.ok ? claims.value : []) {
    const { name, uid, owner } = claim;
    const earlier = deletions.get(claimId(claim, target));
    const isNew = earlier ? earlier.claim.uid !== uid : owner === 'stateful-set';
    if (!isNew) continue;

    const usedBy = (statefulSets.ok ? statefulSets.value : []).find(({ metadata, spec }) =>
      (spec.volumeClaimTemplates ?? []).some(
        (template) => ordinalOf(name, template.metadata.name, metadata.name) !== undefined,
      ),
    );
    if (!earlier && statefulSets.ok && !usedBy && expected.includes(name)) late.push(claim);
    else
      kept.push({
        claim,
        fate: 'there',
        problem: keptProblem(name, usedBy?.metadata.name, target),
      });
  }
  return { late, kept };
}

function keptProblem(name: string, statefulSet: string | undefined, target: Target): Problem {
  const message = `PVC ${name} was created while the data was being deleted, and was left alone.`;
  if (statefulSet !== undefined)
    return {
      message,
      why: `StatefulSet ${statefulSet} uses it. The StatefulSet was not removed, or was recreated.`,
      next: `See who created it: ${kubectlCommand(target, 'get', 'statefulset', statefulSet, '-o', 'yaml')}`,
    };
  return {
    message,
    why: 'It is not the one you saw, and may hold someone’s data.',
    next: `To inspect it: ${kubectlCommand(target, 'describe', 'pvc', name)}\n${advise('If it can go, uninstall again', ownCommand(target, 'uninstall', '--delete-data'))}`,
  };
}
