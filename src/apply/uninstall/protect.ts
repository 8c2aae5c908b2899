import type { Problem } from '../../base/errors.ts';
import { isRetained, terminatingProblems } from '../../checks/shared/terminating-claims.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { checkPermissions } from '../../cluster/api/permissions.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import type { ReleaseReader, ReleaseWriter } from '../../release/types.ts';
import { readReleaseClaims } from '../../release/volumes/claims.ts';
import { keepOnUninstall, keepWithStatefulSet } from '../keep-claims.ts';
import type { UninstallChoices } from './messages.ts';
import { doomedClaims, ownClaims, type UninstallPlan } from './uninstall-plan.ts';

/**
 * Checks the permission to delete PVCs before anything is removed.
 * @returns the problem if the permission is missing, or undefined if it is granted or unknown
 */
export async function missingDeletePermission(
  { api }: Pick<ReleaseReader, 'api'>,
  { target: { namespace }, ...plan }: UninstallPlan,
): Promise<Problem | undefined> {
  if (ownClaims(plan).length === 0) return undefined;
  const resource = 'persistentvolumeclaims';
  const [granted] = await checkPermissions(api, [
    { verb: 'delete', group: '', resource, namespace },
  ]);
  if (!granted?.ok || granted.value) return undefined;
  return {
    message: `You have no permission to delete PVCs in namespace ${namespace}.`,
    next: 'Uninstall with --keep-data, or ask a cluster admin to grant it.',
  };
}

/** Finds the PVCs that the review has listed as kept, but that would now go with the pods. */
export async function findNewlyDeleted(
  { api }: Pick<ReleaseReader, 'api'>,
  plan: UninstallPlan,
  deleteData: boolean,
): Promise<Problem | undefined> {
  const { target, release, manifest } = plan;
  if (!release || plan.claims.length === 0) return undefined;
  const read = await readReleaseClaims(api, target, manifest);
  const claims = (read.ok ? read.value : []).filter(({ owner }) => !deleteData || owner === 'user');
  const reviewed = doomedClaims(plan);
  const deleted = doomedClaims({ ...plan, claims }).filter((claim) => {
    const before = reviewed.find(({ name }) => name === claim.name);
    return !before || (isRetained(before) && !isRetained(claim));
  });
  const [problem] = terminatingProblems(deleted, target);
  return problem && { ...problem, next: `${problem.next}\nOr uninstall again, with a new review.` };
}

/**
 * Makes sure that neither helm nor Kubernetes deletes PVCs with the release.
 * @returns the problem if that fails, in which case nothing may be removed
 */
export async function protectClaims(
  deps: ReleaseWriter,
  { release, manifest, target, claims }: UninstallPlan,
  { deleteData }: UninstallChoices,
): Promise<Problem | undefined> {
  if (!release) return undefined;
  const { access } = deps;

  const unprotected = claims.filter(({ deletedByHelm }) => deletedByHelm).map(({ name }) => name);
  if (unprotected.length > 0) {
    const kept = await keepOnUninstall(deps, release, unprotected);
    if (!kept.ok && !deleteData)
      return {
        ...describeApiFailure(kept.failure, {
          doing: `make sure that helm keeps ${unprotected.join(', ')}`,
          access,
        }),
        next: advise(
          'The chart of this release does not protect its PVCs, so helm would delete it. Copy its data first, then uninstall',
          ownCommand(target, 'uninstall', '--delete-data'),
        ),
      };
  }

  const attached = claims.filter(({ deletedWithStatefulSet }) => deletedWithStatefulSet);
  if (attached.length === 0) return undefined;
  // The PVCs are detached even with `--delete-data`: they must go last, and never in an interrupted uninstall.
  const detached = await keepWithStatefulSet(deps, target.namespace, manifest);
  if (detached.ok || deleteData) return undefined;
  return describeApiFailure(detached.failure, {
    doing: `detach ${attached.map(({ name }) => name).join(', ')} from a StatefulSet that would delete them`,
    access,
  });
}
