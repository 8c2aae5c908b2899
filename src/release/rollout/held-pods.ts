// With OnDelete or a partition, a StatefulSet keeps old pods. A rollout then has nothing left to
// wait for, although the new revision does not run in every pod.

import { counted } from '../../base/text.ts';
import { ownCommand } from '../../cli/own-command.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { beyondSync } from '../../shell/command.ts';
import { ordinalOfPod } from '../pods/running-pods.ts';
import type { Target } from '../target.ts';
import { versionInPod } from '../xerv-version.ts';
import { adviseKeepingPod, holdsDeletedClaim } from './pod-state.ts';
import {
  isBelowPartition,
  isCurrentPod,
  isObserved,
  type Snapshot,
  xervWorkloads,
} from './snapshot.ts';

export interface HeldPods {
  readonly reason: 'OnDelete' | 'partition';
  /** The pods that keep an older template, highest first. There is at least one. */
  readonly old: readonly Pod[];
  /** An old pod whose replacement would lose its data. */
  readonly withDeletedClaim: Pod | undefined;
  /** How many pods have the newest template. */
  readonly updated: number;
  /** The version of XERV in the newest template. */
  readonly version: string | undefined;
}

/** Finds XERV's old pods that Kubernetes will not replace on its own. */
export function findHeldPods(snapshot: Snapshot): HeldPods | undefined {
  for (const workload of xervWorkloads(snapshot)) {
    const { live } = workload;
    if (!live || !isObserved(live)) continue;
    const reason = live.spec.updateStrategy?.type === 'OnDelete' ? 'OnDelete' : 'partition';
    const pods = workload.pods.filter(({ metadata }) => !metadata.deletionTimestamp);
    const outdated = pods.filter((pod) => !isCurrentPod(workload, pod));
    const old = outdated
      .filter((pod) => reason === 'OnDelete' || isBelowPartition(workload, pod))
      .sort((one, other) => ordinalOfPod(other) - ordinalOfPod(one));
    if (workload.kind !== 'StatefulSet' || old.length === 0) continue;

    const version = versionInPod(live.spec.template?.spec);
    const withDeletedClaim = old.find((pod) => holdsDeletedClaim(pod, snapshot.claims));
    return { reason, old, withDeletedClaim, updated: pods.length - outdated.length, version };
  }
  return undefined;
}

/** Says how many pods run which version, and how to finish the rollout. */
export function describeHeldPods(held: HeldPods | undefined, target: Target): string[] {
  return held ? [`${countVersions(held)} ${adviseFinish(held, target)}`] : [];
}

/** Such as "2 pods run 0.1.0, and 1 pod runs 0.1.1." */
function countVersions({ old, updated, version }: HeldPods): string {
  const run = (count: number, what = 'XERV') =>
    `${count === 0 ? 'none' : counted(count, 'pod')} ${count > 1 ? 'run' : 'runs'} ${what}`;
  const versions = old.map(({ spec }) => versionInPod(spec));
  const groups = [...new Set(versions)].map((one) => {
    const count = versions.filter((other) => other === one).length;
    return run(count, one) + (one === version ? ' with older settings' : '');
  });
  const settings = versions.includes(version) ? ' with the new settings' : '';
  return `${groups.join(', ')}, and ${run(updated, version)}${settings}.`;
}

function adviseFinish({ reason, old, withDeletedClaim }: HeldPods, target: Target): string {
  if (withDeletedClaim) return adviseKeepingPod(withDeletedClaim);
  // A restart would not help here: a pod below the partition comes back with its old template.
  if (reason === 'partition') {
    const lift = ownCommand(target, 'upgrade', '--set', 'updateStrategy.rollingUpdate.partition=0');
    return `The partition holds the old pods back.\nFinish the rollout: ${lift}`;
  }
  const deleteNext = kubectlCommand(target, 'delete', 'pod', old[0]?.metadata.name ?? '');
  const restart = beyondSync(ownCommand(target, 'restart'), deleteNext);
  return `With OnDelete, old pods stay until you replace them.\nReplace them one at a time: ${restart}`;
}
