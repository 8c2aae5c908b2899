import { joinWithAnd } from '../../base/text.ts';
import { idOf } from '../../cluster/objects/identity.ts';
import { asWritten, isWorkload, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { type CheckInput, takesValues } from '../../facts/check-input.ts';
import { templatePodOf } from '../../facts/reads/change.ts';
import {
  findUnreadable,
  isCutShort,
  nameUnreadable,
  type Unreadable,
} from '../../facts/unreadable.ts';
import { endsCutList } from '../../values/cut-short.ts';
import { locateValue, nameValue } from '../../values/name-value.ts';
import { overlap } from '../../values/path.ts';
import { fail, unknown, warn } from '../results.ts';
import { findValue } from '../shared/find-value.ts';
import type { CheckResult } from '../types.ts';
import type { DryRunResult } from './refusals.ts';

/**
 * Stops an install or upgrade whose safeguards cannot read an object. If the API server refuses that
 * object or its pod, its own answer says more.
 */
export function describeUnreadableObjects(
  results: readonly DryRunResult[],
  input: CheckInput,
): CheckResult[] {
  const found = findUnreadable(input.objects);
  const cutShort = found
    .filter(({ object }) => isCutShort(object))
    .map((unreadable) => describeCut(unreadable, input));
  if (!takesValues(input)) return cutShort;

  const refused = results.filter(({ outcome }) => outcome === 'refused');
  const mistyped = found
    .filter(
      ({ object }) => !isCutShort(object) && !refused.some((one) => isAbout(one, object, input)),
    )
    .map((unreadable) =>
      fail(`Could not read ${nameUnreadable(unreadable)}, so the change cannot be checked.`, {
        evidence: ['A field is missing or has the wrong type, or a list has an empty item.'],
        remedies: [{ text: `Correct ${nameSource(unreadable, input)}.` }],
      }),
    );
  return [...cutShort, ...mistyped];
}

/** The API server got only a part of an object that is cut short, so its answer means nothing. */
export function withoutCutObjects(
  results: readonly DryRunResult[],
  input: CheckInput,
): DryRunResult[] {
  const cutShort = input.objects.filter(isCutShort);
  return results.filter((one) => !cutShort.some((object) => isAbout(one, object, input)));
}

/** Whether an answer is about an object or its pod. */
function isAbout({ id }: DryRunResult, object: ManifestObject, { target }: CheckInput): boolean {
  return (
    id === idOf(object, target.namespace) ||
    (isWorkload(object) && id === idOf(templatePodOf(object.metadata), target.namespace))
  );
}

function describeCut(unreadable: Unreadable, input: CheckInput): CheckResult {
  const message = `Could not read ${nameUnreadable(unreadable)}, or what follows it.`;
  const evidence = [
    'A line inside quotes or brackets has too little indentation. helm accepts that, but this program cannot check the object.',
  ];
  if (!takesValues(input)) return unknown(message, { evidence });
  const text =
    'Indent each further line of that field deeper than its key, in extraObjects or in the chart’s template.';
  const result = losesOnlyConfig(unreadable) ? warn : fail;
  return result(message, { evidence, remedies: [{ text }] });
}

/** The safeguards need only the name of a ConfigMap. */
function losesOnlyConfig({ object, fields }: Unreadable): boolean {
  const hasName =
    object.metadata.name !== '' && !fields.some((field) => overlap(field, ['metadata', 'name']));
  return object.kind === 'ConfigMap' && hasName && !endsCutList(asWritten(object));
}

function nameSource({ object, fields }: Unreadable, input: CheckInput): string {
  const { layers } = input;
  const values = fields.flatMap((field) => {
    const path = layers && findValue(object, field, input);
    return path ? nameValue(locateValue(path, layers)) : [];
  });
  return values.length > 0 ? joinWithAnd([...new Set(values)]) : 'the value behind that field';
}
