import { findValue } from '../../checks/shared/find-value.ts';
import { readRefusal } from '../../cluster/failures/refusal.ts';
import { findQuotedFields } from '../../cluster/failures/refused-fields.ts';
import type { HelmFailure } from '../../cluster/types.ts';
import { describeValues } from '../../release/rollout/name-values.ts';
import type { InstallChange } from '../../release/types.ts';
import { locateValue } from '../../values/name-value.ts';

/**
 * Names the values behind the fields that the API server has refused in helm. Some refusals come only
 * then, because a dry run allocates no node port and no address.
 */
export function withRefusedValues(
  failure: HelmFailure,
  change: Pick<InstallChange, 'chart' | 'manifest' | 'notes' | 'target' | 'values'>,
): HelmFailure {
  const { chart, manifest, notes, target, values } = change;
  // Another chart makes its fields from other values.
  if (!chart.bundled) return failure;

  const input = { objects: manifest.objects, target, given: values, effective: values };
  const named = findQuotedFields(failure.detail, input.objects).flatMap(({ object, field }) => {
    const path = findValue(object, field, input);
    return path ? [locateValue(path, notes.layers ?? [])] : [];
  });
  if (named.length === 0) return failure;

  const distinct = [...new Map(named.map((one) => [one.path, one])).values()];
  // The advice on an invalid field only tells users to find its value.
  const advice = readRefusal(failure.detail)?.reason === 'invalid' ? [] : [failure.next];
  return { ...failure, next: [...describeValues({ values: distinct }), ...advice].join('\n') };
}
