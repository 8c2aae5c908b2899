import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { writeValuesFile } from '../steps/write-values.ts';
import type { KeptValues, UninstallChoices } from './messages.ts';

/**
 * Saves the values before helm deletes its record. A read-only folder does not stop an uninstall.
 * @returns the choices, without the files that could not be written
 */
export async function* saveValues(
  deps: ReleaseWriter,
  choices: UninstallChoices,
): AsyncGenerator<ReleaseEvent, UninstallChoices> {
  const { deleteData, ran } = choices;
  if (deleteData) return choices;
  const valuesFile = yield* saveFile(deps, choices, 'The values');
  if (!ran) return { ...choices, valuesFile };
  const copy = yield* saveFile(deps, ran, `The values of revision ${ran.release.revision}`);
  return { ...choices, valuesFile, ran: { ...ran, valuesFile: copy } };
}

/** @returns the file that holds the values, or undefined if none does */
async function* saveFile(
  deps: ReleaseWriter,
  { toWrite, valuesFile }: KeptValues,
  subject: string,
): AsyncGenerator<ReleaseEvent, string | undefined> {
  if (!toWrite) return valuesFile;
  const problems = yield* writeValuesFile(deps, { valuesFile: toWrite });
  if (!problems) yield notice(`${subject} are saved in ${toWrite.shown}.`);
  for (const { message, why = '' } of problems ?? [])
    yield notice(`${subject} are not saved. ${message} ${why}`, 'warning');
  return problems ? undefined : valuesFile;
}
