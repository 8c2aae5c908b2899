import { newestXerv } from '../base/versions.ts';
import {
  type ManifestObject,
  type ManifestWorkload,
  workloadsOf,
} from '../cluster/objects/manifest.ts';
import type { Pod } from '../cluster/objects/objects.ts';
import { isCanary, xervContainerOf } from '../cluster/objects/xerv-workloads.ts';
import { imageVersion } from '../values/image-name.ts';
import { isPodOf } from './pods/running-pods.ts';
import { isPodReady, type Snapshot, xervWorkloads } from './rollout/snapshot.ts';

export function versionInPod(spec: Pod['spec'] | undefined): string | undefined {
  const image = xervContainerOf(spec)?.image;
  return image ? imageVersion(image) : undefined;
}

/** The version of XERV that the objects of a revision ask for. The chart's `appVersion` is only the default. */
export function versionIn(objects: readonly ManifestObject[]): string | undefined {
  const image = imageIn(objects);
  return image ? imageVersion(image) : undefined;
}

export function imageIn(objects: readonly ManifestObject[]): string | undefined {
  const stable = workloadsOf(objects).find(({ object }) => !isCanary(object));
  return xervContainerOf(stable?.object.spec.template?.spec)?.image;
}

/** The version that most ready pods run. Without a ready pod, the one that their workload asks for. */
export function runningVersion(snapshot: Snapshot): string | undefined {
  const stable = xervWorkloads(snapshot).find(({ live }) => live && !isCanary(live));
  const ready = stable?.pods.filter(isPodReady).map(({ spec }) => versionInPod(spec)) ?? [];
  const count = (version: string | undefined) => ready.filter((one) => one === version).length;
  const [mostCommon] = ready.toSorted((one, other) => count(other) - count(one));
  return mostCommon ?? versionInPod(stable?.live?.spec.template?.spec);
}

/**
 * The version that has last used the data: the newest among the workload's ready pods.
 * @param ran the objects of the last revision that ran. They decide if no pod is ready.
 */
export function versionThatRan(
  workload: ManifestWorkload | undefined,
  pods: readonly Pod[],
  ran: readonly ManifestObject[],
): string | undefined {
  const ready = pods.filter((pod) => workload && isPodOf(pod, workload) && isPodReady(pod));
  const versions = ready.map(({ spec }) => versionInPod(spec));
  return newestXerv(versions) ?? versions[0] ?? versionIn(ran);
}
