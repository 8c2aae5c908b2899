import { workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Workload } from '../../cluster/objects/objects.ts';
import { textAt } from '../../cluster/objects/rendered.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { rollouts } from '../../facts/reads/change.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { getNode } from '../../values/tree.ts';

/** Whether the change is known to stop a ready pod of XERV, even if no new pod ever starts. */
export async function stopsReadyPod(
  { current, objects }: CheckInput,
  cluster: ClusterReader,
): Promise<boolean> {
  const changes = await cluster.hint(rollouts);
  return workloadsOf(current?.running ?? []).some(({ kind, name, object }) => {
    const ready = object.status?.readyReplicas ?? 0;
    if (ready === 0) return false;
    const next = workloadsOf(objects).find((one) => one.kind === kind && one.name === name);
    if (!next) return true;
    const replicas = next.object.spec.replicas ?? ready;
    if (replicas < ready) return true;
    if (!changes?.[`${kind}/${name}`]?.restarts) return false;
    if (kind === 'StatefulSet')
      return textAt(next.object, 'spec', 'updateStrategy', 'type') !== 'OnDelete';
    return ready > replicas - mostUnavailable(next.object, replicas);
  });
}

/** How many pods a Deployment may lack during a rollout. Kubernetes rounds a percentage down. */
function mostUnavailable(deployment: Workload, replicas: number): number {
  const strategy = getNode(deployment, ['spec', 'strategy']);
  if (textAt(strategy, 'type') === 'Recreate') return replicas;
  const read = (key: string) => String(getNode(strategy, ['rollingUpdate', key]) ?? '25%');
  const amount = Number.parseInt(read('maxUnavailable'), 10);
  const most = read('maxUnavailable').endsWith('%')
    ? Math.floor((replicas * amount) / 100)
    : amount;
  // Without a surge, the rollout could never start otherwise.
  return Number.parseInt(read('maxSurge'), 10) === 0 ? Math.max(most, 1) : most;
}
