import type { Problem } from '../../base/errors.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { writeValuesFile } from '../steps/write-values.ts';
import type { KeptValues, UninstallChoices } from './messages.ts';

/**
 * Saves the values before helm deletes its record.
 * @returns why the uninstall must stop
 */
export async function* saveValues(
  deps: ReleaseWriter,
  choices: UninstallChoices,
): AsyncGenerator<ReleaseEvent, Problem | undefined> {
  const { deleteData, ran } = choices;
  if (deleteData) return undefined;
  const problem = yield* saveFile(deps, choices, 'The values');
  if (!ran || problem) return problem;
  return yield* saveFile(deps, ran, `The values of revision ${ran.release.revision}`);
}

async function* saveFile(
  deps: ReleaseWriter,
  { toWrite }: KeptValues,
  subject: string,
): AsyncGenerator<ReleaseEvent, Problem | undefined> {
  if (!toWrite) return undefined;
  const [problem] = (yield* writeValuesFile(deps, { valuesFile: toWrite })) ?? [];
  if (!problem) {
    yield notice(`${subject} are saved in ${toWrite.shown}.`);
    return undefined;
  }

  // The review has promised this file, so the user has had no reason to keep the passwords elsewhere.
  return {
    message: `${subject} are not saved. ${problem.message} ${problem.why ?? ''}`,
    why: 'They may hold the only copy of a password.',
    next: 'Run the command in a writable directory.',
  };
}
