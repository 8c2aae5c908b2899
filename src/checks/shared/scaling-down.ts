// With the retention policy Delete, Kubernetes deletes the PVC of every member that it removes. Only the
// user may choose that, so all advice to run fewer members asks this file first.

import { questionFlag } from '../../base/question-id.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';

export const scalingPolicyPath = ['storage', 'retentionPolicy', 'whenScaled'] as const;

export const deletesWhenScaled = (objects: readonly ManifestObject[]): boolean =>
  workloadsOf(objects)[0]?.object.spec.persistentVolumeClaimRetentionPolicy?.whenScaled ===
  'Delete';

/** The command that sets the replicas. If the release has the policy Delete, it also sets `policy`. */
export function scaleCommand(
  target: CommandTarget,
  objects: readonly ManifestObject[],
  replicas: number,
  policy: 'Retain' | 'Delete' = 'Retain',
) {
  const set = deletesWhenScaled(objects)
    ? ['--set', `${scalingPolicyPath.join('.')}=${policy}`]
    : [];
  return ownCommand(target, 'upgrade', questionFlag('replicas'), String(replicas), ...set);
}
