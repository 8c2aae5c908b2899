import { joinWithAnd } from '../../base/text.ts';
import { idOf } from '../../cluster/objects/identity.ts';
import { isWorkload } from '../../cluster/objects/manifest.ts';
import { type CheckInput, takesValues } from '../../facts/check-input.ts';
import { templatePodOf } from '../../facts/reads/change.ts';
import { findUnreadable, nameUnreadable, type Unreadable } from '../../facts/unreadable.ts';
import { locateValue, nameValue } from '../../values/name-value.ts';
import { fail } from '../results.ts';
import type { CheckResult } from '../types.ts';
import type { DryRunResult } from './refusals.ts';
import { findValue } from './refused-values.ts';

/**
 * Stops an install or upgrade whose safeguards cannot read an object. If the API server refuses that
 * object or its pod, its own answer says more.
 */
export function describeUnreadableObjects(
  results: readonly DryRunResult[],
  input: CheckInput,
): CheckResult[] {
  if (!takesValues(input)) return [];
  const { namespace } = input.target;
  const refused = results.flatMap(({ id, outcome }) => (outcome === 'refused' ? id : []));
  return findUnreadable(input.objects)
    .filter(({ object }) => !refused.includes(idOf(object, namespace)))
    .filter(
      ({ object }) =>
        !(isWorkload(object) && refused.includes(idOf(templatePodOf(object.metadata), namespace))),
    )
    .map((unreadable) =>
      fail(`Could not read ${nameUnreadable(unreadable)}, so the change cannot be checked.`, {
        evidence: ['A field is missing or has the wrong type, or a list has an empty item.'],
        remedies: [{ text: `Correct ${nameSource(unreadable, input)}.` }],
      }),
    );
}

function nameSource({ object, fields }: Unreadable, input: CheckInput): string {
  const { layers } = input;
  const values = fields.flatMap((field) => {
    const path = layers && findValue(object, field, input);
    return path ? nameValue(locateValue(path, layers)) : [];
  });
  return values.length > 0 ? joinWithAnd([...new Set(values)]) : 'the value behind that field';
}
