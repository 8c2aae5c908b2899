import { type WorkloadReference, workloadId } from '../../cluster/objects/identity.ts';
import { backendOf, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Workload } from '../../cluster/objects/objects.ts';
import { changesPods, type PlannedObject } from '../../release/preview.ts';
import { getNode, setNode } from '../../values/tree.ts';
import { writableRecord } from '../follow-rollout.ts';
import { dropStaleNote, noteChange } from './note-change.ts';
import { applyWithHelm } from './run-helm.ts';
import type { Attempt, StepEnd } from './step.ts';

interface GrowthInput {
  readonly change: Attempt['change'];
  /** Reads a live workload. */
  readonly live: (workload: WorkloadReference) => Workload | undefined;
  readonly objects: readonly PlannedObject[];
}

/**
 * Finds the number of replicas for a first run of helm, if the running pods must change before others join.
 * Their required anti-affinity keeps new pods away, whatever the new rules say. And a raft member that
 * joins first would start with the old rules, and restart afterwards.
 * @returns the number of running pods; undefined if helm can change and add pods at once
 */
export function findInterimReplicas({ change, live, objects }: GrowthInput): number | undefined {
  const plannedObjects = change.manifest.objects;
  const [main] = workloadsOf(plannedObjects);
  if (change.action !== 'upgrade' || !change.chart.bundled || !main) return undefined;
  const planned = objects.find(({ id }) => id === workloadId(main, change.target.namespace));
  const running = live(main);
  const [before, after] = [running, main.object].map((workload) => workload?.spec.replicas ?? 0);
  if (!planned || !changesPods(planned) || !before || !after || before >= after) return undefined;
  // Pods that were scaled down by hand need no extra step: a revision without them would change
  // more than the review says.
  const [recorded] = workloadsOf(change.recorded);
  if (before < (recorded?.object.spec.replicas ?? 0)) return undefined;
  return backendOf(plannedObjects) === 'raft' || hasRequiredAntiAffinity(running)
    ? before
    : undefined;
}

function hasRequiredAntiAffinity(running: Workload | undefined): boolean {
  const rules = getNode(running?.spec.template?.spec, [
    'affinity',
    'podAntiAffinity',
    'requiredDuringSchedulingIgnoredDuringExecution',
  ]);
  return Array.isArray(rules) && rules.length > 0;
}

/** Runs helm with every change except the new number of pods. */
export async function changePodsFirst(
  attempt: Attempt,
  replicas: number,
): Promise<StepEnd | undefined> {
  const { change, progress } = attempt;
  if (change.action !== 'upgrade' || !change.live) return undefined;
  const expected = change.live.revision + 1;
  progress.startedHelm = true;
  const finalReplicas = workloadsOf(change.manifest.objects)[0]?.object.spec.replicas ?? replicas;
  // The note is written before and after helm, because an earlier step may have removed the StatefulSet.
  await noteChange(attempt, { replicas: finalReplicas }, expected);
  const values = setNode(change.values, ['replicaCount'], replicas);
  const end = await applyWithHelm({ ...attempt, change: { ...change, values } });
  // Each failed attempt of helm adds a revision.
  const revision = progress.createdRevision?.revision ?? expected;
  await noteChange(attempt, { replicas: finalReplicas }, revision);
  if (end) {
    await dropStaleNote(attempt);
    return end;
  }
  progress.halfwayRevision = revision;
  const record = writableRecord(attempt);
  if (record) await attempt.deps.releases.mark(record, 'halfway');
  return undefined;
}
