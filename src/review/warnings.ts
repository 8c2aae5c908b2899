import type { Plan } from '../plan/plan.ts';
import { type Warning, warningsIn } from '../plan/summary/remark.ts';
import { describeAtRisk } from '../release/pipelines/forgotten.ts';
import { describeVolumeFates } from './rows.ts';

/**
 * Returns every warning of a plan, the gravest first. Each output prints this whole list, and then
 * the findings of the checks.
 */
export function warningsOf({ preview, review }: Plan): readonly Warning[] {
  const { lostMajority, data, forgotten, disruption } = preview;
  const remarkd = warningsIn(review.remarks);
  return warningsIn([
    ...remarkd.filter(opensReview),
    ...(lostMajority ? [{ text: lostMajority.message, kind: 'outage' } as const] : []),
    ...describeVolumeFates(data.filter(({ fate }) => fate === 'deleted')),
    ...(forgotten ? [describeAtRisk(forgotten, disruption)] : []),
    ...remarkd.filter((warning) => !opensReview(warning)),
  ]);
}

/** Whether a warning stands above the table, so that the user reads it first. */
export const opensReview = ({ kind }: Warning): boolean => kind === 'reset' || kind === 'outage';
