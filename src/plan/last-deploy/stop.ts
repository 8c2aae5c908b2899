// A job may stop XERV for a migration and start it again, but it must not end a person's emergency stop.

import { isPerson } from '../../cli/terminal.ts';
import type { Deploy } from '../../cluster/helm/storage/last-deploy.ts';
import type { Release } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { originOf } from '../../values/layers.ts';
import type { Draft } from '../draft.ts';

type Stop = Deploy['stop'];

const isStopped = ({ values }: Pick<Release, 'values'>): boolean => values.replicaCount === 0;

/**
 * Returns the recorded stop if it still lasts. Plain helm may have ended it without updating the record.
 * @param since the revisions that have run since the last deploy
 */
export const lastingStop = (stop: Stop, since: readonly Release[]): Stop =>
  stop && since.every((one) => one.revision <= stop.after || isStopped(one)) ? stop : undefined;

/** Returns the stop that the record gets with this change. A zero in a values file is an ordinary value. */
export function nextStop(
  { terminal }: CommandContext,
  draft: Draft,
  working: Release,
  lasting: Stop,
): Stop {
  if (!isStopped(draft) || originOf(draft.layers, ['replicaCount'])?.kind === 'file')
    return undefined;
  if (isStopped(working)) return lasting;
  return isPerson(terminal)
    ? { after: working.revision, isPiped: !terminal.interactive }
    : undefined;
}

export function withStop<T extends Deploy>({ stop: _, ...deploy }: T, stop: Stop): T {
  return { ...deploy, ...(stop && { stop }) } as T;
}

/** Whether the stop holds this command back. A script behind a pipe may start what it has stopped. */
export const holdsBack = (stop: Stop, { terminal }: CommandContext): boolean =>
  stop !== undefined && !(stop.isPiped && terminal.redirected === 'output');
