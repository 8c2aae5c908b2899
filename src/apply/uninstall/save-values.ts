import type { Problem } from '../../base/errors.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { writeValuesFile } from '../steps/write-values.ts';
import type { KeptValues, UninstallChoices } from './messages.ts';

/**
 * Saves the values before helm deletes its record. A read-only folder does not stop an uninstall.
 * @returns the choices, without the files that could not be written, and why the uninstall must stop
 */
export async function* saveValues(
  deps: ReleaseWriter,
  choices: UninstallChoices,
): AsyncGenerator<ReleaseEvent, { saved: UninstallChoices; problem?: Problem | undefined }> {
  const { deleteData, ran } = choices;
  if (deleteData) return { saved: choices };
  const { valuesFile, problem } = yield* saveFile(deps, choices, 'The values');
  if (!ran || problem) return { saved: { ...choices, valuesFile }, problem };

  const copy = yield* saveFile(deps, ran, `The values of revision ${ran.release.revision}`);
  const saved = { ...choices, valuesFile, ran: { ...ran, valuesFile: copy.valuesFile } };
  return { saved, problem: copy.problem };
}

/** @returns the file that holds the values, if one does */
async function* saveFile(
  deps: ReleaseWriter,
  { toWrite, valuesFile }: KeptValues,
  subject: string,
): AsyncGenerator<ReleaseEvent, { valuesFile?: string | undefined; problem?: Problem }> {
  if (!toWrite) return { valuesFile };
  const [problem] = (yield* writeValuesFile(deps, { valuesFile: toWrite })) ?? [];
  if (!problem) {
    yield notice(`${subject} are saved in ${toWrite.shown}.`);
    return { valuesFile };
  }

  const message = `${subject} are not saved. ${problem.message} ${problem.why ?? ''}`;
  // The review has promised this file, so the user has had no reason to keep the passwords elsewhere.
  if (toWrite.isPrivate) {
    const why = 'They may hold the only copy of a password.';
    return { problem: { message, why, next: 'Run the command in a writable directory.' } };
  }
  yield notice(message, 'warning');
  return {};
}
