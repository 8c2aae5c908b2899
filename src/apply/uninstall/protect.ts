import type { Problem } from '../../base/errors.ts';
import { isRetained, terminatingProblems } from '../../checks/shared/describe-terminating.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { checkPermissions } from '../../cluster/api/permissions.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { nameInSentence } from '../../cluster/objects/identity.ts';
import { resourcePolicyAnnotation } from '../../cluster/objects/manifest.ts';
import type { ReleaseReader, ReleaseWriter } from '../../release/types.ts';
import { readReleaseClaims } from '../../release/volumes/claims.ts';
import { describeHolder, holdsOnly, isDetached } from '../../release/volumes/holders.ts';
import { detachClaims, keepOnUninstall } from '../keep-claims.ts';
import type { UninstallChoices } from './messages.ts';
import { doomedClaims, ownClaims, sortHolders, type UninstallPlan } from './uninstall-plan.ts';

/**
 * Checks the permission to delete PVCs before anything is removed.
 * @returns the problem if the permission is missing, or undefined if it is granted or unknown
 */
export async function missingDeletePermission(
  { api }: Pick<ReleaseReader, 'api'>,
  plan: UninstallPlan,
): Promise<Problem | undefined> {
  const namespaces = [
    ...new Set(ownClaims(plan).map(({ namespace }) => namespace ?? plan.target.namespace)),
  ];
  const resource = 'persistentvolumeclaims';
  const answers = await checkPermissions(
    api,
    namespaces.map((namespace) => ({ verb: 'delete', group: '', resource, namespace })),
  );
  const denied = namespaces.filter((_, index) => answers[index]?.ok && !answers[index].value);
  if (denied.length === 0) return undefined;
  return {
    message: `You have no permission to delete PVCs in namespace ${denied.join(', ')}.`,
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
  plan: UninstallPlan,
  { deleteData }: UninstallChoices,
): Promise<Problem | undefined> {
  const { release, target, holders } = plan;
  if (!release) return undefined;
  const { access } = deps;

  // Even with `--delete-data`, helm deletes no data: it must go last, and never in an interrupted uninstall.
  const objects = holders.filter((holder) => !isDetached(holder)).map(({ object }) => object);
  const kept = objects.length > 0 ? await keepOnUninstall(deps, release, objects) : undefined;
  const mayAllGo = sortHolders(plan, true).staying.length === 0;
  if (kept && !kept.ok && !(deleteData && mayAllGo)) {
    const names = objects.map((object) => nameInSentence(object, plan.target.namespace)).join(', ');
    const annotate = `helm would delete the data. In your values or chart, annotate each of these objects with “${resourcePolicyAnnotation}: keep”. Then upgrade, and uninstall again.`;
    const erase = advise(
      'Or copy the data first, then uninstall',
      ownCommand(target, 'uninstall', '--delete-data'),
    );
    return {
      ...describeApiFailure(kept.failure, { doing: `make sure that helm keeps ${names}`, access }),
      next: mayAllGo ? `${annotate}\n${erase}` : annotate,
    };
  }

  const erased = deleteData ? ownClaims(plan).map(({ uid }) => uid) : [];
  for (const holder of holders.filter(isDetached)) {
    const detached = await detachClaims(deps, target.namespace, holder);
    if (detached.ok || holdsOnly(holder, erased, target.namespace)) continue;
    const doing = `detach ${describeHolder(holder, target.namespace)}`;
    return describeApiFailure(detached.failure, { doing, access });
  }
  return undefined;
}
