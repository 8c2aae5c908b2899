import type { Pod } from '../../cluster/objects/objects.ts';
import { xervContainer } from '../../cluster/objects/xerv-workloads.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { isInjectedContainer } from './injected.ts';
import { isInitContainer } from './pod-state.ts';
import type { Snapshot } from './snapshot.ts';

/** Names a container at the start of a sentence. */
export function nameContainer(pod: Pod, name: string, snapshot: Snapshot): string {
  const kind = isInitContainer(pod, name) ? 'Init container' : 'Container';
  const origin = isInjectedContainer(pod, name, snapshot) ? ', which a webhook has added,' : '';
  return `${kind} ${name} of ${pod.metadata.name}${origin}`;
}

/** Like `nameContainer`, but the pod's name is enough for its main container. */
export function nameBriefly(pod: Pod, name: string, snapshot: Snapshot): string {
  const isMain = [xervContainer, bundledServerOf(pod)].includes(name);
  return isMain ? pod.metadata.name : nameContainer(pod, name, snapshot);
}
