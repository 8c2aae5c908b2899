import { unbundledWorkloadsOf } from '../../cluster/objects/manifest.ts';
import { textAt } from '../../cluster/objects/rendered.ts';
import { deploymentLimits } from '../../cluster/objects/rolling-update.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { rollouts } from '../../facts/reads/change.ts';
import type { ClusterReader } from '../../facts/reads.ts';

/** Whether the change is known to stop a ready pod of XERV or of the user's, even if no new pod ever starts. */
export async function stopsReadyPod(
  { current, objects }: CheckInput,
  cluster: ClusterReader,
): Promise<boolean> {
  const changes = await cluster.hint(rollouts);
  return unbundledWorkloadsOf(current?.running ?? []).some(({ kind, name, object }) => {
    const ready = object.status?.readyReplicas ?? 0;
    if (ready === 0) return false;
    const next = unbundledWorkloadsOf(objects).find(
      (one) => one.kind === kind && one.name === name,
    );
    if (!next) return true;
    const replicas = next.object.spec.replicas ?? ready;
    if (replicas < ready) return true;
    if (!changes?.[`${kind}/${name}`]?.restarts) return false;
    if (kind === 'StatefulSet')
      return textAt(next.object, 'spec', 'updateStrategy', 'type') !== 'OnDelete';
    return ready > replicas - deploymentLimits(next.object.spec, replicas).unavailable;
  });
}
