// What commands say about a XERV that runs without a helm record.

import type { Problem } from '../../base/errors.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { whereToEdit } from '../../cluster/objects/object-owner.ts';
import { describeDoubt } from '../../cluster/objects/owner.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import type { TargetState } from './target-state.ts';

type State = Pick<TargetState, 'unrecorded' | 'owner' | 'flux'>;

export function describeUnrecorded(
  { unrecorded, owner, flux }: State,
  target: CommandTarget,
): string {
  const { release, namespace } = target;
  const managedBy = unrecorded?.managedBy;
  if (flux?.recordIn)
    return `Release ${release} is managed by ${managedBy}, which keeps helm’s record in namespace ${flux.recordIn}.`;
  const managed = managedBy && !owner?.mayHaveGone ? `is managed by ${managedBy}, and ` : '';
  return `Release ${release} ${managed}has no helm record in namespace ${namespace}.`;
}

/** Says how to change the release. An owner would undo a take-over, so none is offered then. */
export function adviseChange({ owner }: State, target: CommandTarget): string {
  if (owner && !owner.mayHaveGone)
    return `${owner.gitTool ?? owner.name} manages it: change it ${whereToEdit(owner)}.`;
  return [
    owner
      ? `${describeDoubt(owner)} Change XERV ${whereToEdit(owner)}, or let helm take it over if the tool has gone.`
      : 'To change it, apply new manifests, or let helm take it over.',
    `A take-over needs the values that it runs with: ${ownCommand(target, 'install', '-f', 'FILE')}`,
  ].join('\n');
}

/** Stops a command that reads or changes the revisions in helm's record. */
export function noRecordProblem(state: State, target: CommandTarget): Problem {
  return {
    message: describeUnrecorded(state, target),
    why: 'This command needs helm’s record in the release’s namespace.',
    next: [
      ...(state.owner ? [adviseChange(state, target)] : []),
      `See what runs: ${ownCommand(target, 'status')}`,
    ].join('\n'),
  };
}
