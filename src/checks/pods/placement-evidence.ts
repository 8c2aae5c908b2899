import { labelPairs } from '../../cluster/api/paths.ts';
import { hasRequiredLabels } from '../../facts/scheduling/nodes.ts';
import {
  type PlaceOptions,
  repellingPods,
  requestOf,
  type Unplaced,
  volumeConflict,
} from '../../facts/scheduling/place.ts';
import { nodeResources } from '../../facts/scheduling/pods.ts';
import type { ScheduledWorkload } from '../../facts/scheduling/workloads.ts';
import { amountText } from '../shared/amounts.ts';
import { placesOf } from '../shared/lost-volumes.ts';
import type { Room } from './room.ts';

/** Says why a pod fits on no node, in the scheduler's words. */
export function evidenceOf(
  { workload, placed, reasons }: Unplaced,
  { nodes: { seen, total }, volumes }: Room,
  ownPods: PlaceOptions['ownPods'] = 'leave',
): readonly string[] {
  const why = reasons.map(([reason, count]) => `${count} ${reason}`).join(', ');
  const isBound = reasons.some(([reason]) => reason === volumeConflict);
  const bound = [...volumes].flatMap(([claim, volume]) => {
    const places = placesOf(volume).places.join(' or ');
    return places ? [`volume of PVC ${claim}: can only be used in ${places}`] : [];
  });
  const selector = labelPairs(workload.pod.nodeSelector).join(',');
  const isSelective =
    selector !== '' && !seen.some((node) => hasRequiredLabels(node, workload.pod));
  const repelling = seen
    .flatMap((node) => repellingPods(node, ownPods))
    .map(({ pod, key }) => `pod ${pod}: must not share a ${key} with these pods`);
  return [
    `replica ${placed + 1} of ${workload.replicas} of ${workload.name} (${requestText(workload)}): 0/${total} nodes are available: ${why}`,
    ...(isSelective ? [`nodeSelector of the pods: ${selector}`] : []),
    ...(isBound ? bound.slice(0, 3) : []),
    ...repelling.slice(0, 3),
  ];
}

/** Such as `500m CPU and 1Gi of memory`, including injected proxies. */
export function requestText(workload: ScheduledWorkload): string {
  const [cpu, memory, disk] = nodeResources.map((one) => amountText(one, requestOf(workload, one)));
  const proxies = workload.pod.containers.filter(({ name }) => name.endsWith('-proxy'));
  return [
    `${cpu} CPU and ${memory} of memory`,
    ...(requestOf(workload, 'ephemeral-storage') > 0 ? [` and ${disk} of scratch space`] : []),
    ...(proxies.length > 0 ? [` with ${proxies.map(({ name }) => name).join(' and ')}`] : []),
  ].join('');
}
