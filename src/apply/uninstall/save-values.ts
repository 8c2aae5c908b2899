import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { writeValuesFile } from '../steps/write-values.ts';
import type { UninstallChoices } from './messages.ts';

/**
 * Saves the values before helm deletes its record. A read-only folder does not stop an uninstall.
 * @returns the file that holds the values, or undefined if none does
 */
export async function* saveValues(
  deps: ReleaseWriter,
  { deleteData, toWrite, valuesFile }: UninstallChoices,
): AsyncGenerator<ReleaseEvent, string | undefined> {
  if (deleteData || !toWrite) return valuesFile;
  const problems = yield* writeValuesFile(deps, { valuesFile: toWrite });
  if (!problems) yield notice(`The values are saved in ${toWrite.shown}.`);
  for (const { message, why = '' } of problems ?? [])
    yield notice(`The values are not saved. ${message} ${why}`, 'warning');
  return problems ? undefined : valuesFile;
}
