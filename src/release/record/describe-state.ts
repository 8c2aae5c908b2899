import { advise, ownCommand } from '../../cli/own-command.ts';
import type { Release, ReleaseHistory } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { findOpenRollback } from './destination.ts';
import { skippedRevisions, withSkipped } from './skipped-revisions.ts';
import { noWorkingRevision, type Revisions, ranBefore } from './working-revisions.ts';

/** Whether helm's record is the same as when the plan was made. */
export function isUntouched(
  history: ReleaseHistory | undefined,
  live: Release | undefined,
): boolean {
  return history?.newest.revision === live?.revision && history?.newest.status === live?.status;
}

/**
 * Describes the release's state according to helm's record, in one or two sentences.
 * @param ran the newest revision whose pods were ready; by default taken from the record
 */
export function describeState(
  history: ReleaseHistory | undefined,
  target: CommandTarget,
  ran = history && ranBefore(history),
): string {
  if (!history) return `There is no release ${target.release} in namespace ${target.namespace}.`;
  const { newest } = history;
  const name = `Release ${target.release}`;
  const earlier =
    ran !== undefined && ran !== newest.revision
      ? `Revision ${ran} ran before.`
      : noWorkingRevision(newest);
  const rollback = earlier ? ` ${earlier}` : '';
  switch (newest.status) {
    case 'deployed':
      return `${name} is deployed at revision ${newest.revision}.`;
    case 'failed':
      return `${name} is marked failed at revision ${newest.revision}; some of its objects may have been changed.${rollback}`;
    case 'uninstalling':
      return `${name} is partly removed.`;
    case 'uninstalled':
      return `${name} is uninstalled.`;
    default:
      return `${name} is ${newest.status} at revision ${newest.revision}.${rollback}`;
  }
}

/** Commands that repair the state in {@link describeState}; empty if the release is fine. */
export function recoveryCommands(
  history: Revisions | undefined,
  target: CommandTarget,
  ran = history && ranBefore(history),
  skipped: readonly number[] | undefined = history && skippedRevisions(history, ran),
): string[] {
  if (!history || history.newest.status === 'deployed') return [];
  const { newest } = history;
  if (newest.status === 'uninstalling')
    return [advise('Finish the uninstall', ownCommand(target, 'uninstall'))];
  const destination = findOpenRollback(history)?.attempted;
  if (destination !== undefined) return [finishRollback(target, destination)];
  return [
    // The record has the values of the change, so nothing needs to be typed again.
    ...(wasStopped(newest)
      ? [advise('Finish the stopped change', ownCommand(target, 'upgrade'))]
      : []),
    ...(ran === undefined || ran === newest.revision ? [] : [rollBackTo(target, ran, skipped)]),
  ];
}

/** Whether helm was asked to stop, such as with Ctrl+C. Those are Go's words for it. */
export function wasStopped({ status, description }: ReleaseHistory['newest']): boolean {
  return status === 'failed' && description.includes('context canceled');
}

/** Without the number, `rollback` could return to the revision that the unfinished one was to leave. */
export function finishRollback(target: CommandTarget, destination: number): string {
  return advise(
    `Finish the rollback to revision ${destination}`,
    ownCommand(target, 'rollback', String(destination)),
  );
}

export function rollBackTo(
  target: CommandTarget,
  revision: number,
  skipped: readonly number[] | undefined,
): string {
  return advise(
    withSkipped(`Roll back to revision ${revision}, which ran`, skipped),
    ownCommand(target, 'rollback', String(revision)),
  );
}

/** Such as "Revision 3 failed; revision 2 still serves." */
export function describeFailure({ newest, serving }: Revisions): string {
  return `Revision ${newest.revision} failed${serving === undefined ? '' : `; revision ${serving} still serves`}.`;
}
