import { collectionOf, paths } from '../../cluster/api/paths.ts';
import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import {
  allWorkloadsOf,
  localObjects,
  Manifest,
  type ManifestObject,
  type ManifestWorkload,
  workloadsOf,
} from '../../cluster/objects/manifest.ts';
import { anyObject, workload } from '../../cluster/objects/objects.ts';
import {
  autoscalersOf,
  scaleTargetOf,
  xervAutoscalers,
} from '../../cluster/objects/xerv-objects.ts';
import { editObjects } from '../../release/record/stored-manifest.ts';
import { helmNameOf } from '../../release/target.ts';
import { deleteNode, setNode } from '../../values/tree.ts';
import { freeReplicas, ownFields } from '../field-manager.ts';
import { stepFailure } from './prepare.ts';
import type { Attempt, StepEnd } from './step.ts';

/** A workload whose number of replicas gets a new owner: helm or an autoscaler. */
export type HandOver = ManifestWorkload & { readonly to: 'autoscaler' | 'helm' };

/** The objects that say whether helm sets the number of replicas. A take-over gives helm the live number. */
export const replicasBefore = ({ recorded, running }: CurrentObjects): readonly ManifestObject[] =>
  recorded.length > 0 ? recorded : running;

/** A manifest without `replicas` leaves the number to an autoscaler. */
export function findReplicaHandOvers(
  former: readonly ManifestObject[],
  planned: readonly ManifestObject[],
): HandOver[] {
  const before = allWorkloadsOf(former);
  return allWorkloadsOf(planned).flatMap((current): HandOver[] => {
    const previous = before.find(
      ({ kind, name }) => kind === current.kind && name === current.name,
    );
    if (!previous) return [];
    const [hadReplicas, hasReplicas] = [previous, current].map(
      ({ object }) => typeof object.spec.replicas === 'number',
    );
    return hadReplicas === hasReplicas
      ? []
      : [{ ...current, to: hasReplicas ? 'helm' : 'autoscaler' }];
  });
}

/**
 * Hands `replicas` from helm to an autoscaler or back, without changing the number. If a field is
 * in helm's last manifest and not in the new one, helm removes it, and Kubernetes then sets
 * replicas to 1. This step therefore takes the field from its field managers and out of helm's record.
 */
export async function handOverReplicas(attempt: Attempt): Promise<StepEnd | undefined> {
  const { deps, change } = attempt;
  const { live, target } = change;
  const read = await deps.releases.history(helmNameOf(target));
  if (!read.ok) return stepFailure(attempt, read.failure, 'read helm’s record');
  const handOvers = findReplicaHandOvers(replicasBefore(change), change.manifest.objects);
  for (const { kind, name, to } of handOvers) {
    const path = `${collectionOf(kind, target.namespace)}/${name}`;
    const freed = await freeReplicas(deps.api, path);
    if (!freed.ok && freed.failure.kind !== 'not-found')
      return stepFailure(attempt, freed.failure, `hand over the number of pods of ${name}`);
    if (to === 'helm' || !live) continue;
    const removeReplicas = editObjects({
      kind,
      names: [name],
      namespace: target.namespace,
      edit: (object) => deleteNode(object, ['spec', 'replicas']),
    });
    // helm compares a rollback with the newest revision, and an upgrade with the deployed one if
    // there is one (pkg/action/rollback.go and upgrade.go).
    const deployed = change.action === 'rollback' ? undefined : read.value?.deployedRevision;
    const revision = deployed ?? live.revision;
    const changed = await deps.releases.change({ ...live, revision }, { manifest: removeReplicas });
    if (!changed.ok) return stepFailure(attempt, changed.failure, 'change helm’s record');
  }
  return undefined;
}

/**
 * Returns the manifest of a revision with its number of pods, which {@link handOverReplicas} may have taken
 * out of helm's record.
 */
export function withReplicas(manifest: Manifest, count: number): Manifest {
  const { objects } = manifest;
  const [main] = workloadsOf(objects);
  const isScaled = xervAutoscalers(objects).length > 0;
  if (!main || isScaled || typeof main.object.spec.replicas === 'number') return manifest;
  const { kind, name } = main;
  const edit = editObjects({
    kind,
    names: [name],
    namespace: main.object.metadata.namespace,
    edit: (object) => setNode(object, ['spec', 'replicas'], count),
  });
  return new Manifest(edit(manifest.text));
}

/** Adds the number of pods to helm's record of the revision that a rollback restores. */
export async function recordReplicas(attempt: Attempt): Promise<StepEnd | undefined> {
  const { deps, change } = attempt;
  if (change.action !== 'rollback') return undefined;
  const { live, revision, manifest } = change;
  const changed = await deps.releases.change(
    { ...live, revision },
    { manifest: () => manifest.text },
  );
  return changed.ok ? undefined : stepFailure(attempt, changed.failure, 'change helm’s record');
}

/** KEDA refuses workloads with a HorizontalPodAutoscaler, unless it has this annotation. */
const allowKedaAnnotation = { 'validations.keda.sh/hpa-ownership': 'false' };

/** Returns the HorizontalPodAutoscalers of the release that a ScaledObject replaces. */
export function autoscalersForKeda(
  former: readonly ManifestObject[],
  planned: readonly ManifestObject[],
): string[] {
  const targets = localObjects(planned)
    .filter(({ kind }) => kind === 'ScaledObject')
    .map(scaleTargetOf);
  return localObjects(former)
    .filter((one) => one.kind === 'HorizontalPodAutoscaler' && targets.includes(scaleTargetOf(one)))
    .map(({ metadata }) => metadata.name);
}

/**
 * Allows KEDA's ScaledObject while the old autoscaler still exists, because helm removes old objects last.
 */
export async function allowKeda(attempt: Attempt): Promise<StepEnd | undefined> {
  const { deps, change } = attempt;
  for (const name of autoscalersForKeda(change.recorded, change.manifest.objects)) {
    const path = `${paths.autoscalers(change.target.namespace)}/${name}`;
    const body = { metadata: { annotations: allowKedaAnnotation } };
    const patched = await deps.api.patch(ownFields(path), body, anyObject);
    if (!patched.ok && patched.failure.kind !== 'not-found')
      return stepFailure(
        attempt,
        patched.failure,
        `prepare HorizontalPodAutoscaler ${name} for KEDA`,
      );
  }
  return undefined;
}

/** Returns the workloads whose ScaledObject a HorizontalPodAutoscaler replaces. */
export function takenFromKeda(
  former: readonly ManifestObject[],
  planned: readonly ManifestObject[],
): ManifestWorkload[] {
  return allWorkloadsOf(planned).filter(
    (one) =>
      autoscalersOf(former, one, ['ScaledObject']).length > 0 &&
      autoscalersOf(planned, one, ['HorizontalPodAutoscaler']).length > 0,
  );
}

/**
 * Starts the first pod. KEDA may have scaled to zero, and a HorizontalPodAutoscaler never starts
 * from there.
 */
export async function startFirstPods(attempt: Attempt): Promise<StepEnd | undefined> {
  const { deps, change } = attempt;
  for (const { kind, name } of takenFromKeda(change.recorded, change.manifest.objects)) {
    const path = `${collectionOf(kind, change.target.namespace)}/${name}`;
    const live = await deps.api.get(path, workload);
    if (!live.ok) return stepFailure(attempt, live.failure, `read ${kind} ${name}`);
    if (live.value.spec.replicas !== 0) continue;
    const started = await deps.api.patch(ownFields(path), { spec: { replicas: 1 } }, anyObject);
    if (!started.ok) return stepFailure(attempt, started.failure, `start a pod of ${name}`);
    await freeReplicas(deps.api, path);
  }
  return undefined;
}
