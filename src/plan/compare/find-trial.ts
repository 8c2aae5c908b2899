import { isDeepStrictEqual } from 'node:util';
import { placementOf, type Trial } from '../../apply/trial/trial-pod.ts';
import { keyOf, type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import {
  authContainerOf,
  requiresApiKey,
  xervContainerOf,
} from '../../cluster/objects/xerv-workloads.ts';
import { sourceOfPod } from '../../release/pipelines/own.ts';
import { ordinalOfPod } from '../../release/pods/running-pods.ts';
import type { PlannedObject } from '../../release/preview.ts';
import { isPodReady } from '../../release/rollout/snapshot.ts';
import type { InstallPlan, RollbackPlan } from '../../release/types.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { getNode, isList } from '../../values/tree.ts';
import { asWorkload, unavailablePods } from './disruption.ts';
import type { WorkloadChange } from './stopping-pods.ts';

type PodSpec = Pod['spec'];

/** A ready pod that stops before its successor is ready. */
interface ExposedPod {
  readonly nodeName: string | undefined;
  /** The spec of the template that the pod was made from. */
  readonly spec: PodSpec;
}

/**
 * Finds what an upgrade should try before it stops a pod.
 * @returns undefined if nothing is new, no pod is at risk, or a trial could refuse what would work
 */
export function findTrial(
  plan: InstallPlan | RollbackPlan,
  workloads: readonly WorkloadChange[],
  objects: readonly PlannedObject[],
): Trial | undefined {
  if (plan.action !== 'upgrade') return undefined;
  // With the user's own command, a trial cannot know how the image starts XERV.
  const { command } = plan.values;
  if (isList(command) && command.length > 0) return undefined;
  const wanted = plan.manifest.objects;
  const written = wanted.filter((object) => isWritten(object, objects));
  for (const { kind, name } of workloadsOf(wanted)) {
    const change = workloads.find(({ object }) => object === `${kind}/${name}`);
    const spec = asWorkload(change?.after)?.spec.template?.spec;
    if (!change || !spec || written.some((object) => affectsPull(object, spec))) continue;
    const trial = compareSpecs(spec, findExposedPods(change, workloads), written);
    if (trial.hasNewImage || trial.hasNewProxyImage || trial.hasNewPipeline) return trial;
  }
  return undefined;
}

function compareSpecs(
  spec: PodSpec,
  exposed: readonly ExposedPod[],
  written: readonly ManifestObject[],
): Trial {
  const isNew = (read: (spec: PodSpec) => unknown): boolean =>
    read(spec) !== undefined &&
    exposed.some((pod) => !isDeepStrictEqual(read(pod.spec), read(spec)));
  const pipelineSecret = sourceOfPod(spec)?.secret;
  return {
    spec,
    hasNewImage: isNew((podSpec) => xervContainerOf(podSpec)?.image),
    hasNewProxyImage: isNew(proxyImageOf),
    // A Secret of the manifest does not have the new pipeline until helm has run.
    hasNewPipeline:
      isNew(sourceOfPod) && !written.some((object) => makesSecret(object, pipelineSecret)),
    nodeName: isNew(placementOf) ? undefined : exposed[0]?.nodeName,
  };
}

const proxyImageOf = (spec: PodSpec): string | undefined =>
  requiresApiKey(spec) ? authContainerOf(spec)?.image : undefined;

/** Finds the pods that make way for this workload's new pods, in the order in which they stop. */
function findExposedPods(
  change: WorkloadChange,
  workloads: readonly WorkloadChange[],
): ExposedPod[] {
  const exposed = ({ templateOf }: WorkloadChange, pods: readonly Pod[]): ExposedPod[] =>
    pods.filter(isPodReady).map((pod) => ({
      nodeName: pod.spec.nodeName ?? undefined,
      spec: templateOf(pod),
    }));
  // A new backend or name replaces the workload, and helm removes the old one at once.
  const replaced = workloads
    .filter(({ before, after }) => !change.before && !after && !bundledServerOf(asWorkload(before)))
    .flatMap((removed) => exposed(removed, removed.pods ?? []));
  if (change.object.startsWith('StatefulSet/')) {
    const highestFirst = change.outdated.toSorted((a, b) => ordinalOfPod(b) - ordinalOfPod(a));
    return [...replaced, ...exposed(change, highestFirst)];
  }
  const deployment = asWorkload(change.after)?.spec;
  const stopsFirst = deployment && unavailablePods(deployment, deployment.replicas ?? 1) > 0;
  return [...replaced, ...exposed(change, stopsFirst ? change.outdated : [])];
}

/** Whether helm creates or alters an object. Labels do not count: they hold XERV's version. */
function isWritten(object: ManifestObject, planned: readonly PlannedObject[]): boolean {
  const { action, changes = [] } = planned.find((entry) => entry.object === keyOf(object)) ?? {};
  if (action === 'changed') return changes.some(({ path }) => !path.startsWith('metadata.labels'));
  return action !== 'unchanged';
}

/** Whether an object may give the pods a login to their registry. */
function affectsPull(object: ManifestObject, spec: PodSpec): boolean {
  if (object.kind === 'ServiceAccount') return object.metadata.name === spec.serviceAccountName;
  // The ServiceAccount can name more pull Secrets than the pod does.
  if (String(getNode(object, ['type'])).startsWith('kubernetes.io/docker')) return true;
  return spec.imagePullSecrets.some(({ name }) => makesSecret(object, name));
}

/** Whether an object is this Secret, or asks a controller for it, as an ExternalSecret does. */
function makesSecret(object: ManifestObject, name: string | undefined): boolean {
  const { kind, metadata, spec } = object;
  if (name === undefined || !kind.includes('Secret')) return false;
  return metadata.name === name || JSON.stringify(spec ?? {}).includes(JSON.stringify(name));
}
