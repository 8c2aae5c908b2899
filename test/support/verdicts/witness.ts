import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../../scripts/control-plane/api.mjs';
import type { Workload } from '../../../src/cluster/objects/objects.ts';

/** Follows a release's Deployment. It shares no logic with the program's watch, which it judges. */
export interface Witness {
  readonly completesWithin: (seconds: number) => Promise<boolean>;
  /** The ready pods now, and just before the Deployment's specification last changed. */
  readonly readyPods: () => { readonly now: number; readonly before: number };
  /** The time since the Deployment's specification last changed. */
  readonly secondsSinceChange: () => number;
  /** The longest time since that change in which no pod changed, and none became available. */
  readonly stillSeconds: () => number;
}

export function startWitness(client: Client, namespace: string, signal: AbortSignal): Witness {
  const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`;
  let last: Workload | undefined;
  let changed = Date.now();
  let moved = changed;
  let longestStill = 0;
  let readyBefore = 0;

  const stillSeconds = () => Math.max(longestStill, secondsSince(moved));
  const noteMovement = () => {
    longestStill = stillSeconds();
    moved = Date.now();
  };
  const noteDeployment = (_: string, live: Workload) => {
    if (live.status?.availableReplicas !== last?.status?.availableReplicas) noteMovement();
    if (live.metadata.generation !== last?.metadata.generation) {
      changed = Date.now();
      moved = changed;
      readyBefore = last?.status?.readyReplicas ?? 0;
      longestStill = 0;
    }
    last = live;
  };
  void client.watch(`/api/v1/namespaces/${namespace}/pods`, noteMovement, signal);
  void client.watch(deployments, noteDeployment, signal);

  async function completesWithin(seconds: number): Promise<boolean> {
    const start = Date.now();
    for (;;) {
      // The watch may still show the complete Deployment from before the change.
      const { status, body } = await client.send('GET', `${deployments}/xerv`, { timeout: 60_000 });
      if (status !== 200) throw new Error(body.message);
      if (isComplete(body)) return true;
      if (secondsSince(start) >= seconds) return false;
      await sleep(1000);
    }
  }

  const readyPods = () => ({ now: last?.status?.readyReplicas ?? 0, before: readyBefore });
  return {
    completesWithin,
    readyPods,
    stillSeconds,
    secondsSinceChange: () => secondsSince(changed),
  };
}

const secondsSince = (time: number): number => Math.round((Date.now() - time) / 1000);

/** The Deployment controller's own rule for a complete rollout. */
function isComplete({ metadata, spec, status = {} }: Workload): boolean {
  const counts = [status.replicas, status.updatedReplicas, status.availableReplicas];
  return (
    status.observedGeneration === metadata.generation &&
    counts.every((count) => count === spec.replicas)
  );
}
