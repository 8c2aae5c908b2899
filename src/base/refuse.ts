import { DeployError, type Problem } from './errors.ts';
import type { ExitCode } from './exit-codes.ts';

/**
 * Stops the command if there are problems.
 * @throws DeployError with all of them
 */
export function throwIfProblems(exitCode: ExitCode, problems: readonly Problem[]): void {
  if (problems.length > 0) throw new DeployError(exitCode, problems);
}

/**
 * Runs a step and adds its problems to a list, so that the user sees those of all steps together.
 * @throws errors other than DeployError
 */
export async function collect<T>(
  step: () => Promise<T>,
  problems: Problem[],
): Promise<T | undefined> {
  try {
    return await step();
  } catch (error) {
    if (!(error instanceof DeployError)) throw error;
    problems.push(...error.problems);
    return undefined;
  }
}
