import { bundledServerVersion } from '../../base/bundled-chart.ts';
import { joinWithAnd } from '../../base/text.ts';
import { hasFeature, limitsNote, unknownVersion } from '../../base/xerv-features.ts';
import { isLimit } from '../../checks/causes.ts';
import type { CheckId, Finding } from '../../checks/types.ts';
import type { Values } from '../../values/schema/index.ts';

/** Each of these checks warns only if a choice relies on the feature that XERV lacks. */
const effects: Readonly<Partial<Record<CheckId, string>>> = {
  'XV-210': 'your backend stays unused',
  'XV-607': 'you get no metrics',
  'XV-613': 'you get no traces',
};

/** Says what XERV's limits mean for these choices. Empty if they affect none. */
export function describeChosenLimits(values: Values, findings: readonly Finding[]): string {
  const { image, pipeline } = values;
  if (unknownVersion(image)) return limitsNote(values);
  const isPipelineIdle = pipeline.existingSecret && !hasFeature('triggers', image);
  const texts = [
    ...(isPipelineIdle ? ['your pipeline does not run'] : []),
    ...findings
      .filter((finding) => finding.status === 'warn' && isLimit(finding))
      .flatMap(({ check }) => effects[check] ?? []),
  ];
  return texts.length > 0 ? `With XERV ${bundledServerVersion}, ${joinWithAnd(texts)}.` : '';
}
