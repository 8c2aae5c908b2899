import { DeployError, type Problem } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { typedCommand } from '../../cli/own-command.ts';
import { writeFileAtomically } from '../../files/write-file.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { conclude, notice } from '../../release/outcome.ts';
import type { Target } from '../../release/target.ts';
import type { ChangePlan, ReleaseWriter } from '../../release/types.ts';
import type { StepContext, StepEnd } from './step.ts';

/** The first step, so that the user can repeat the change whatever happens next. */
export async function* writeValues({
  deps,
  plan,
  done,
}: StepContext): AsyncGenerator<ReleaseEvent, StepEnd | undefined> {
  const problems = yield* writeValuesFile(deps, plan);
  if (problems)
    return yield* conclude('failed', exitCodes.failure, {
      message: 'The values file could not be written.',
      state: deps.writes.describe('Nothing was changed in the cluster.'),
      problems: problems.map((problem) => ({
        ...problem,
        next: `Name another place with --values-out, or run it without the file, as in CI:\n${withoutFile(plan.target)}`,
      })),
    });
  done.wroteValues = true;
  return undefined;
}

const withoutFile = (target: Target) =>
  typedCommand({ ...target, flags: { ...target.flags, 'values-out': ['/dev/null'] } });

/** @returns the problems if it could not be written */
export async function* writeValuesFile(
  { cleanup }: Pick<ReleaseWriter, 'cleanup'>,
  { valuesFile }: Pick<ChangePlan, 'valuesFile'>,
): AsyncGenerator<ReleaseEvent, readonly Problem[] | undefined> {
  if (!valuesFile) return undefined;
  const { path, shown, text, keepsOld = true } = valuesFile;
  try {
    const written = await writeFileAtomically(path, text, {
      mode: 0o600,
      backup: keepsOld,
      keepsEncoding: true,
      cleanup,
    });
    // The backup is beside the file, and its name starts with the file's name.
    if (written.backup)
      yield notice(
        `The old content of ${shown} is kept in ${written.backup.replace(path, shown)}.`,
      );
    return undefined;
  } catch (error) {
    if (error instanceof DeployError) return error.problems;
    throw error;
  }
}
