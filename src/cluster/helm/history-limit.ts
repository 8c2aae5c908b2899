// helm prunes the oldest revisions and spares only the last `deployed` one. Without `--wait`, a
// revision whose pods never start is `deployed`, too. So helm alone does not keep the way back.
import type { Environment } from '../process/child-environment.ts';
import type { ReleaseHistory } from '../types.ts';

export const defaultLimit = 10;

/**
 * How many of the stored revisions helm must keep, so that it does not prune this one.
 * @param history undefined if it cannot be read: then helm must keep all
 */
export function revisionsToKeep(
  history: Pick<ReleaseHistory, 'revisions' | 'deployedRevision'> | undefined,
  oldest: number,
): number {
  if (!history) return Number.POSITIVE_INFINITY;
  return history.revisions.filter(
    ({ revision }) => revision >= oldest || revision === history.deployedRevision,
  ).length;
}

/** How many revisions the user lets helm keep; infinite for all. */
export function historyLimitOf(env: Environment): number {
  const given = env.HELM_MAX_HISTORY ?? '';
  // helm ignores a value that is not an integer, and takes 0 or less for no limit.
  const limit = /^[+-]?\d+$/.test(given) ? Number(given) : defaultLimit;
  return limit > 0 ? limit : Number.POSITIVE_INFINITY;
}

/**
 * The value for `--history-max` that leaves room for this many revisions.
 * @returns undefined if the user's limit is enough
 */
export function raisedLimit(env: Environment, needed: number): number | undefined {
  if (historyLimitOf(env) >= needed) return undefined;
  return Number.isFinite(needed) ? needed : 0;
}
