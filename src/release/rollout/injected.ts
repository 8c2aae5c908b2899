// We know neither the program nor the settings of a container that a webhook has added. So we say
// where it comes from and quote it, but do not explain it.

import type { Pod } from '../../cluster/objects/objects.ts';
import { containerField, workloadOf } from './pod-fields.ts';
import { isCurrentPod, type Snapshot } from './snapshot.ts';

/** An older pod proves nothing: its own template may have had the container. */
export function isInjectedContainer(pod: Pod, name: string, snapshot: Snapshot): boolean {
  const workload = workloadOf(pod, snapshot);
  if (!workload || !isCurrentPod(workload, pod)) return false;
  return containerField(pod, name, snapshot) === undefined;
}

/** @param setting what to change, such as `memory` */
export const adviseOnInjected = (setting: string): string =>
  `Set its ${setting} in podAnnotations if that webhook has an annotation for it, or ask a cluster admin.`;
