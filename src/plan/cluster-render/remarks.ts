import type { Step } from '../../apply/steps/step.ts';
import { joinWithAnd } from '../../base/text.ts';
import { describeObject } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { isJob } from '../../release/rollout/jobs.ts';
import type { Remark } from '../summary/remark.ts';
import type { ClusterRender } from './cluster-render.ts';

/** Says what the review cannot see, and why a manifest with the revision's number always changes. */
export function describeClusterRender(
  { warning, revised = [] }: ClusterRender,
  steps: readonly Step[],
  namespace: string,
): Remark[] {
  const remarks: Remark[] = warning ? [warning] : [];
  const list = (objects: readonly ManifestObject[]) =>
    joinWithAnd(objects.map((object) => describeObject(object, namespace)));
  if (revised.length > 0)
    remarks.push({
      label: 'Release',
      text: `Every upgrade is a change, because .Release.Revision is part of ${list(revised)}.`,
    });

  const jobs = revised.filter(isJob);
  // Each step that runs helm has a list of hooks, even an empty one.
  if (jobs.length > 0 && steps.filter(({ hooks }) => hooks).length > 1)
    remarks.push(
      `This change makes two revisions, so it runs ${list(jobs)} twice. The second revision replaces the first Job, even if that has not finished.`,
    );
  return remarks;
}
