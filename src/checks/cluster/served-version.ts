import { groupOf } from '../../cluster/api/resources.ts';
import { findById } from '../../cluster/objects/identity.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { locateValue, nameValue } from '../../values/name-value.ts';
import { fail } from '../results.ts';
import { findExtraIndex } from '../shared/find-value.ts';
import type { CheckResult } from '../types.ts';
import { findExtraObject } from './extra-objects.ts';
import type { DryRunResult } from './refusals.ts';

/** Explains the refusal if the cluster serves the object's kind in another version. */
export function describeOtherVersion(
  { id, object: name, message, servedAs }: DryRunResult,
  input: CheckInput,
): CheckResult | undefined {
  const object = findById(input.objects, id, input.target.namespace);
  if (!servedAs || !object) return undefined;
  const refuse = (text: string, about: readonly string[]) =>
    fail(`${name}: the cluster serves this kind as ${servedAs}, not as ${object.apiVersion}.`, {
      evidence: [message],
      remedies: [{ text }],
      subjects: about,
    });

  if (input.isRollback)
    return refuse('Let the program repair helm’s record, or choose another revision.', [
      'recordedVersion',
    ]);
  if (!findExtraObject(id, input))
    return refuse(
      `Install a version of the add-on that serves ${object.apiVersion}, or turn off what needs it in the values.`,
      [groupOf(object.apiVersion)],
    );

  const index = findExtraIndex(object, input);
  const path = index === undefined ? ['extraObjects'] : ['extraObjects', index, 'apiVersion'];
  const value = locateValue(path, input.layers ?? []);
  return refuse(
    `Write ${servedAs} in ${nameValue(value)}, and check that the object’s fields suit that version.`,
    // A value without a source comes from the live release, so the repair of its record corrects it.
    value.source ? [] : ['recordedVersion'],
  );
}
