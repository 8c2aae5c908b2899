import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod/mini';
import { describeTrial } from '../../apply/trial/trial.ts';
import { placementOf, type Trial } from '../../apply/trial/trial-pod.ts';
import { leftByPreHooks } from '../../cluster/helm/hooks.ts';
import { idOf, type ObjectId, workloadId } from '../../cluster/objects/identity.ts';
import {
  allWorkloadsOf,
  localObjects,
  type ManifestObject,
} from '../../cluster/objects/manifest.ts';
import { type Pod, pod as podSchema } from '../../cluster/objects/objects.ts';
import { deploymentLimits } from '../../cluster/objects/rolling-update.ts';
import { sourceOfPod } from '../../release/pipelines/own.ts';
import { ordinalOfPod } from '../../release/pods/running-pods.ts';
import type { PlannedObject } from '../../release/preview.ts';
import { allContainersOf } from '../../release/rollout/pod-state.ts';
import { isPodReady } from '../../release/rollout/snapshot.ts';
import type { InstallChange, RollbackChange } from '../../release/types.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { getNode, isList } from '../../values/tree.ts';
import { asWorkload } from './disruption.ts';
import { findSelectedLabels } from './selected-labels.ts';
import type { WorkloadChange } from './stopping-pods.ts';

type PodSpec = Pod['spec'];
type Container = PodSpec['containers'][number];

/** A ready pod that stops before its successor is ready. */
interface ExposedPod {
  readonly pod: Pod;
  /** The spec of the template that the pod was made from. */
  readonly spec: PodSpec;
  /** Set if this pod waits for its successor, and another pod of the release does not. */
  readonly stopsInstead?: Pod;
}

/** A trial that would protect a ready pod. */
export interface DueTrial {
  readonly trial: Trial;
  /** Says why there is none, if it could refuse what would work. */
  readonly exception?: string | undefined;
}

/** Finds what a change should try before it stops a pod: at most one trial for each workload. */
export function findTrials(
  change: InstallChange | RollbackChange,
  workloads: readonly WorkloadChange[],
  objects: readonly PlannedObject[],
): DueTrial[] {
  // A rollback is urgent, and returns to images that have run.
  if (change.action === 'rollback') return [];

  const { namespace } = change.target;
  const wanted = change.manifest.objects;
  const written = localObjects([...wanted, ...changedHookObjects(change)]).filter((object) =>
    isWritten(idOf(object, namespace), objects),
  );
  return allWorkloadsOf(wanted).flatMap((rendered): DueTrial[] => {
    const workload = workloads.find(({ id }) => id === workloadId(rendered, namespace));
    const template = asWorkload(workload?.after)?.spec.template;
    const own = workload ? findExposedPods(workload, workloads) : [];
    const exposed = workload && own.length === 0 ? exposedByOthers(workload, workloads) : own;
    const [first] = exposed;
    if (!template || !first) return [];

    const { spec } = template;
    const isNew = (read: (spec: PodSpec) => unknown): boolean =>
      read(spec) !== undefined &&
      exposed.some((pod) => !isDeepStrictEqual(read(pod.spec), read(spec)));
    const newImages = findNewImages(spec, exposed);
    // A Secret of the manifest does not have the new pipeline until helm has run.
    const hasNewPipeline =
      isNew(sourceOfPod) && !written.some((one) => makesSecret(one, sourceOfPod(spec)?.secret));
    if (newImages.length === 0 && !hasNewPipeline) return [];

    const trial = {
      template,
      selectedLabels: findSelectedLabels(rendered.object, [...wanted, ...change.running]),
      newImages,
      hasNewPipeline,
      exposedPod: (first.stopsInstead ?? first.pod).metadata.name,
      nodeName: isNew(placementOf) ? undefined : (first.pod.spec.nodeName ?? undefined),
    };
    return [{ trial, exception: findException(change, trial, written) }];
  });
}

/** Says which trials would be due if the pods could be read. */
export function describeMissedTrials(
  change: InstallChange | RollbackChange,
  workloads: readonly WorkloadChange[],
  objects: readonly PlannedObject[],
): string[] {
  if (workloads.every(({ pods }) => pods)) return [];
  const [due = [], assumed = []] = [workloads, workloads.map(withAssumedPod)].map((known) =>
    findTrials(change, known, objects).map(({ trial }) => describeTrial(trial)),
  );
  return assumed
    .filter((subject) => !due.includes(subject))
    .map(
      (subject) =>
        `The pods could not be read, so there is no trial. They may stop with ${subject} untried.`,
    );
}

/** Stands in for the unread pods of a workload with one ready pod of its live template. */
function withAssumedPod(change: WorkloadChange): WorkloadChange {
  const [before, after] = [change.before, change.after].map((one) => asWorkload(one)?.spec);
  if (change.pods || !before?.template || !before.replicas) return change;
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const pods = [z.parse(podSchema, { metadata: { name: '' }, spec: before.template.spec, status })];
  return {
    ...change,
    pods,
    outdated: isDeepStrictEqual(before.template, after?.template) ? [] : pods,
    surplus: (after?.replicas ?? before.replicas) < before.replicas ? pods : [],
  };
}

/** Names one container for each image that an exposed pod does not have, or pulls by another policy. */
function findNewImages(spec: PodSpec, exposed: readonly ExposedPod[]): string[] {
  const pullsLike = (wanted: Container) => (other: Container) =>
    other.image === wanted.image &&
    other.imagePullPolicy === (wanted.imagePullPolicy ?? other.imagePullPolicy);
  return allContainersOf(spec)
    .filter((container, index, all) => all.findIndex(pullsLike(container)) === index)
    .filter((container) =>
      exposed.some((pod) => !allContainersOf(pod.spec).some(pullsLike(container))),
    )
    .map(({ name }) => name);
}

function findException(
  { action, values: { command } }: InstallChange,
  { template }: Trial,
  written: readonly ManifestObject[],
): string | undefined {
  if (isList(command) && command.length > 0 && !bundledServerOf(template))
    return 'with your own command, a trial cannot know how the image starts XERV';
  const login = written.find((object) => affectsPull(object, template.spec));
  return (
    login && `the pull may need ${login.kind} ${login.metadata.name}, which this ${action} writes`
  );
}

/** Finds the pods that make way for this workload's new pods, in the order in which they stop. */
function findExposedPods(
  change: WorkloadChange,
  workloads: readonly WorkloadChange[],
): ExposedPod[] {
  if (change.before) return stopsFirst(change);
  // XERV's new pods need a new server, so every pod that stops first depends on its image.
  if (bundledServerOf(asWorkload(change.after))) return workloads.flatMap(stopsFirst);
  // A new backend or name replaces the workload.
  const removed = workloads.filter(
    ({ before, after }) => !after && !bundledServerOf(asWorkload(before)),
  );
  return [...removed.flatMap(stopsFirst), ...stopsFirst(change)];
}

/**
 * Finds the pods to compare a workload's images with, if any ready pod of the release stops at once: a
 * bundled server that goes or restarts, a canary that goes, or a surplus replica.
 */
function exposedByOthers(
  change: WorkloadChange,
  workloads: readonly WorkloadChange[],
): ExposedPod[] {
  const stopsInstead = workloads
    .flatMap((workload) => [...stopsFirst(workload).map(({ pod }) => pod), ...workload.surplus])
    .find(isPodReady);
  if (!stopsInstead) return [];
  const xerv = workloads.filter(({ before }) => before && !bundledServerOf(asWorkload(before)));
  return (change.before ? [change] : xerv).flatMap(({ pods = [], templateOf }) =>
    pods.filter(isPodReady).map((pod) => ({ pod, spec: templateOf(pod), stopsInstead })),
  );
}

/** Finds the ready pods of a workload that stop without waiting for a new one. */
function stopsFirst(change: WorkloadChange): ExposedPod[] {
  const { object, after, pods = [], outdated, templateOf } = change;
  const exposed = (stopping: readonly Pod[]) =>
    stopping.filter(isPodReady).map((pod) => ({ pod, spec: templateOf(pod) }));
  // helm removes an old workload at once.
  if (!after) return exposed(pods);
  if (object.startsWith('StatefulSet/'))
    return exposed(outdated.toSorted((a, b) => ordinalOfPod(b) - ordinalOfPod(a)));
  const deployment = asWorkload(after)?.spec;
  return deployment && deploymentLimits(deployment, deployment.replicas ?? 1).unavailable > 0
    ? exposed(outdated)
    : [];
}

/** The trial runs before the pre-hooks, so it sees their objects as the live revision has left them. */
function changedHookObjects({ hooks, live }: InstallChange): ManifestObject[] {
  const content = (object: ManifestObject) => ({ ...object, metadata: object.metadata.name });
  const former = leftByPreHooks(live?.hooks).map(content);
  return leftByPreHooks(hooks).filter(
    (object) => !former.some((old) => isDeepStrictEqual(old, content(object))),
  );
}

/** Whether helm creates or alters an object. Labels do not count: they hold XERV's version. */
function isWritten(id: ObjectId, planned: readonly PlannedObject[]): boolean {
  const { action, changes = [] } = planned.find((entry) => entry.id === id) ?? {};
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
