import { doomedClaims, type UninstallPlan } from '../../apply/uninstall/uninstall-plan.ts';
import { terminatingNotices } from '../../checks/shared/terminating-claims.ts';
import { stayingBehind } from '../../cluster/objects/current-objects.ts';
import { describeObject } from '../../cluster/objects/identity.ts';
import type { Owner } from '../../cluster/objects/object-owner.ts';
import { describeOwner } from '../../cluster/objects/owner.ts';
import type { Release } from '../../cluster/types.ts';
import { describeUnreadableRecord } from '../../facts/unreadable.ts';
import { describeAtRisk, listIds } from '../../release/pipelines/forgotten.ts';
import { describeUnreadable } from '../../release/pipelines/stash.ts';
import { isPending } from '../../release/record/release-state.ts';
import type { TargetState } from '../../release/record/target-state.ts';
import type { Target } from '../../release/target.ts';
import { namespaceEnding } from '../../release/volumes/claims.ts';
import { warnOfClaimHooks } from '../../release/volumes/holders.ts';
import type { Affected } from './read-affected.ts';

/** Writes the warnings that the user reads before agreeing to the uninstall. */
export function warnOfUninstall(
  target: Target,
  state: TargetState,
  { release, manifest, current, claims, hooks, atRisk, stash }: Affected,
): string[] {
  const namespaceEnds = state.namespace === 'terminating';
  const staying = stayingBehind(current, manifest)
    .map((object) => describeObject(object, target.namespace))
    .join(', ');

  return [
    ...terminatingNotices(doomedClaims({ claims, namespaceEnds }), target),
    ...(state.owner ? describeReturn(state.owner, target) : []),
    ...(release ? warningsOf(release) : []),
    ...warnOfClaimHooks(hooks, target.namespace),
    ...describeUnreadableRecord(manifest),
    ...(release || state.workloads.ok ? [] : [mayStillRun]),
    ...(staying ? [`These objects stay, because helm’s record lacks them: ${staying}.`] : []),
    ...pipelineWarnings({ atRisk, stashed: stash.pipelines }),
    ...describeUnreadable(target, stash),
    ...(namespaceEnds ? [namespaceEnding(target, claims)] : []),
  ];
}

/** Warns that the tool which manages the release would bring it back. */
function describeReturn(owner: Owner, target: Target): string[] {
  const { message, next } = describeOwner(owner, target);
  return [
    message,
    'If it applies XERV again, the pods lack the Secrets that this uninstall deletes, such as the API key.',
    next,
  ];
}

const mayStillRun =
  'Could not list the workloads, so XERV may still run here without a helm record. Its new pods cannot start without the Secrets that they use.';

function pipelineWarnings({
  atRisk,
  stashed,
}: Pick<UninstallPlan, 'atRisk' | 'stashed'>): string[] {
  const warnings: string[] = [];
  if (atRisk)
    warnings.push(
      describeAtRisk(atRisk, 'all', 'They are saved to files first, unless you delete the data.'),
    );
  if (stashed.length > 0)
    warnings.push(
      `An unfinished change has saved ${listIds(stashed)}. Saved pipelines are written to files, unless you delete the data.`,
    );
  return warnings;
}

function warningsOf({ status, name, updated }: Release): string[] {
  if (isPending(status))
    return [
      `Release ${name} has been ${status} since ${updated}: if helm is still running for it, let that finish first.`,
    ];
  if (status === 'uninstalling')
    return [`Release ${name} is partly removed: an earlier uninstall did not finish.`];
  return [];
}
