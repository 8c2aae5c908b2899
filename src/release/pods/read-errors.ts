import { DeployError, type Problem } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { defaultRelease } from '../../cli/flag-table/target.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import type { ApiFailure, ClusterAccess } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';

/** Ends a command that only reads. */
export function readError(
  { access, target }: { readonly access: ClusterAccess; readonly target: CommandTarget },
  doing: string,
  failure: ApiFailure,
  advice: Pick<Problem, 'next'> = {},
): DeployError {
  const problem = describeApiFailure(failure, { doing, access, target });
  return new DeployError(exitCodes.notReady, { ...problem, ...advice });
}

/** Ends a command that finds nothing to read, and points to `list`. */
export function notFoundError(target: CommandTarget, what: string): DeployError {
  return new DeployError(exitCodes.notReady, {
    message: `Found no ${what} of release ${target.release} in namespace ${target.namespace}.`,
    next: `See where XERV is installed: ${ownCommand({ ...target, namespace: '', release: defaultRelease }, 'list', '-A')}`,
  });
}
