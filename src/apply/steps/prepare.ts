import { mayHaveHappened, optional } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { idOf, idsOf } from '../../cluster/objects/identity.ts';
import { unbundledWorkloadsOf } from '../../cluster/objects/manifest.ts';
import { anyObject, workload } from '../../cluster/objects/objects.ts';
import type { ApiFailure, Release } from '../../cluster/types.ts';
import type { PlannedObject } from '../../release/preview.ts';
import { addObjects } from '../../release/record/stored-manifest.ts';
import type { PlannedSecret } from '../../values/secrets.ts';
import { disownFields, ownFields } from '../field-manager.ts';
import { createSecret } from '../secrets.ts';
import { applyAsHelm, takeOver } from '../take-over.ts';
import { type Attempt, type StepEnd, type StepResult, stepFailed, unfinished } from './step.ts';

/** Ends the change with the API server's error. */
export function stepFailure(
  { deps: { access } }: Attempt,
  failure: ApiFailure,
  doing: string,
): StepEnd {
  return stepFailed(describeApiFailure(failure, { doing, access }));
}

/**
 * Creates the namespace ourselves: `helm --create-namespace` fails without permission to create
 * namespaces, even if the namespace exists.
 */
export async function createNamespace(attempt: Attempt): Promise<StepResult> {
  const { deps, change, progress } = attempt;
  const name = change.target.namespace;
  const body = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
  const created = await deps.api.post('/api/v1/namespaces', body, anyObject);
  // Someone else may have created it meanwhile.
  if (!created.ok && created.failure.reason !== 'AlreadyExists')
    return stepFailure(attempt, created.failure, `create namespace ${name}`);
  progress.createdNamespace = created.ok;
  return undefined;
}

/** Makes objects that no helm release manages part of this release. */
export async function takeOverObjects(attempt: Attempt): Promise<StepResult> {
  const { deps, change } = attempt;
  const taker = { ...change.target, isUnrecorded: change.unrecorded !== undefined };
  const taken = await takeOver(deps.api, taker, change.manifest.objects);
  if (!taken.ok) return stepFailure(attempt, taken.failure, 'take over the objects of XERV');
  return undefined;
}

/** Applies the objects that the review showed as new or changed. */
export async function applyTakenObjects(
  attempt: Attempt,
  planned: readonly PlannedObject[],
): Promise<StepResult> {
  const { deps, change, progress } = attempt;
  progress.podsNeedCreatedSecrets = true;
  const unchanged = planned.filter(({ action }) => action === 'unchanged').map(({ id }) => id);
  const objects = change.manifest.objects.filter(
    (object) => !unchanged.includes(idOf(object, change.target.namespace)),
  );
  const applied = await applyAsHelm(deps.api, change.target, objects);
  return applied.ok
    ? undefined
    : stepFailure(attempt, applied.failure, 'apply the objects of XERV');
}

export async function removeCopiedRecord(attempt: Attempt): Promise<StepResult> {
  const { release: name, namespace } = attempt.change.target;
  const removed = await attempt.deps.releases.forget({ name, namespace });
  return removed.ok
    ? undefined
    : stepFailure(attempt, removed.failure, `remove helm’s record of release ${name}`);
}

/**
 * Changes a live Deployment's strategy to Recreate before helm does. The server has filled in
 * `rollingUpdate` settings that no field manager owns. A server-side apply (helm 4) keeps them, and
 * the server refuses them together with Recreate. This change alone replaces no pod.
 */
export async function allowRecreate(attempt: Attempt): Promise<StepResult> {
  const { deps, change } = attempt;
  let result: StepResult;
  for (const { kind, name, object } of unbundledWorkloadsOf(change.manifest.objects)) {
    if (kind !== 'Deployment' || object.spec.strategy?.type !== 'Recreate') continue;
    const path = `${paths.deployments(change.target.namespace)}/${name}`;
    const found = await optional(deps.api.get(path, workload));
    if (!found.ok) result = unfinished;
    if (!found.ok || !found.value?.spec.strategy?.rollingUpdate) continue;
    const body = { spec: { strategy: { type: 'Recreate', rollingUpdate: null } } };
    const patched = await deps.api.patch(ownFields(path), body, anyObject);
    if (!patched.ok)
      return stepFailure(attempt, patched.failure, 'change how the Deployment replaces its pods');
    await disownFields(deps.api, path);
  }
  return result;
}

export const makeSecrets = (attempt: Attempt): Promise<StepResult> =>
  createSecrets(attempt, attempt.change.secrets);

/** Creates each Secret that does not exist, unless an earlier step has created it. */
export async function createSecrets(
  attempt: Attempt,
  secrets: readonly PlannedSecret[],
): Promise<StepResult> {
  const { progress } = attempt;
  const missing = secrets.filter(
    ({ exists, name }) => !exists && !progress.createdSecrets.includes(name),
  );
  for (const secret of missing) {
    const created = await createSecret(attempt, secret);
    // If the answer was lost, the Secret may exist.
    if (created.ok || mayHaveHappened(created.failure)) {
      progress.createdSecrets = [...progress.createdSecrets, secret.name];
      progress.reservedSecrets.add(secret.name);
    }
    if (created.ok) continue;
    if (created.failure.reason !== 'AlreadyExists')
      return stepFailure(attempt, created.failure, 'create the Secret that the pods need');
    progress.foundConflict = true;
    return stepFailed({
      message: `Another command created Secret ${secret.name} after you reviewed this.`,
      next: 'Wait until that command has ended, then run this one again.',
    });
  }
  return undefined;
}

/** Gives the record of an unfinished rollback the manifest that the plan has compared with. */
export async function recordLeftObjects(attempt: Attempt, live: Release): Promise<StepResult> {
  const recorded = await attempt.deps.releases.change(live, {
    manifest: () => live.manifest.text,
    status: 'failed',
    mark: 'mixed',
    expected: live,
  });
  return recorded.ok
    ? undefined
    : stepFailure(attempt, recorded.failure, 'change helm’s record of the release');
}

/** Returns the objects of an earlier revision that still exist outside the live revision, such as kept PVCs. */
export function keptObjects(
  live: Release | undefined,
  objects: readonly PlannedObject[],
  namespace: string,
): readonly PlannedObject[] {
  const recorded = idsOf(live?.manifest.objects ?? [], namespace);
  return objects.filter(({ id, action }) => !recorded.has(id) && action !== 'created');
}

/**
 * Adds the kept objects to helm's record of the live revision. `helm rollback` fails if an object of
 * the earlier revision exists but is missing in the record (pkg/kube/client.go, Update, in helm 3 and 4).
 */
export async function recordKeptObjects(
  attempt: Attempt,
  kept: readonly PlannedObject[],
): Promise<StepEnd | undefined> {
  const { deps, change } = attempt;
  if (!change.live) return undefined;
  const objects = change.manifest.objects.filter((object) =>
    kept.some(({ id }) => id === idOf(object, change.target.namespace)),
  );
  const recorded = await deps.releases.change(change.live, { manifest: addObjects(objects) });
  if (!recorded.ok)
    return stepFailure(attempt, recorded.failure, 'change helm’s record of the release');
  return undefined;
}
