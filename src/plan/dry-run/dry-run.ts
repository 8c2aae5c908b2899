import * as z from 'zod/mini';
import { autoscalersForKeda, findReplicaHandOvers } from '../../apply/steps/hand-over-replicas.ts';
import { originalMessage } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import { crdName, readKind } from '../../cluster/api/read-kind.ts';
import { resourcePath } from '../../cluster/api/resources.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import { readConflicts } from '../../cluster/failures/refusal.ts';
import { isTestEvent } from '../../cluster/helm/hooks.ts';
import { withHelmMetadata } from '../../cluster/objects/as-helm.ts';
import { isController } from '../../cluster/objects/field-managers.ts';
import {
  describeObject,
  findById,
  idOf,
  type ObjectReference,
  otherNamespaceOf,
} from '../../cluster/objects/identity.ts';
import {
  hooksOf,
  type ManifestObject,
  workloadsElsewhere,
} from '../../cluster/objects/manifest.ts';
import { toolOfManager } from '../../cluster/objects/object-owner.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import { mayTakeOver, type Taker } from '../../cluster/objects/owner.ts';
import type { DryRunAnswer, DryRunRequest, ReadApi } from '../../cluster/types.ts';
import { comingObjects } from '../../facts/own-objects.ts';
import { type dryRun, templatePodOf } from '../../facts/reads/change.ts';
import type { ValueOf } from '../../facts/reads.ts';
import { schedulingSpec } from '../../facts/scheduling/pods.ts';
import type { TargetState } from '../../release/record/target-state.ts';
import { redact } from '../../values/redact.ts';
import { getNode, type Tree } from '../../values/tree.ts';
import { type Classified, classify } from './classify.ts';
import { dryRunGrowth } from './growth.ts';
import { mergePatchOf } from './helm-3-merge.ts';
import { admitPod, podOfTemplate } from './pod.ts';
import { dryRunReplacement } from './replacement.ts';
import { dryRunTakeOver } from './take-over.ts';

type DryRunEntry = ValueOf<typeof dryRun>[number];

/** The API server's answer for one object. */
export interface ObjectDryRun {
  readonly entry: DryRunEntry;
  /** The object as the server would store it; only if accepted in its own namespace. */
  readonly stored?: Readonly<Record<string, unknown>>;
  /** The extra step that makes the change possible, if the server refuses helm's own change. */
  readonly needs?: 'replacement' | 'growth';
  /** Set if helm must take over fields that others have set. */
  readonly isContested?: true;
}

export interface DryRunInput extends Taker {
  readonly objects: readonly ManifestObject[];
  /** The objects of pre-hooks, which exist by the time that the pods start. They are not sent. */
  readonly hookObjects?: readonly ManifestObject[];
  readonly state: TargetState['namespace'];
  /** Whether helm uses server-side apply, which must force a change to other managers' fields. */
  readonly serverSide: boolean;
  /** Objects in the live release's manifest. */
  readonly recorded: readonly ManifestObject[];
  /** Set if the tool that manages the release is paused, so that it sets no field again. */
  readonly isOwnerPaused?: boolean;
  /** Set if the caller sends pods of other templates. */
  readonly leavesOutPods?: true;
}

/** Namespace for dry runs while the release's own does not exist yet. Every cluster has it. */
const fallbackNamespace = 'default';
/** helm's field manager name, in helm 3 and 4. */
const helmManager = 'helm';

/**
 * Sends every object of the release, and a pod of each template, to the API server as a dry run.
 * Nothing is stored. Uses server-side apply for helm 3, too: a forced apply leads to the same object
 * and the same admission without a computed patch. (helm 3 alone accepts a list with a duplicate
 * key, but that is an error of the chart anyway.) One difference remains: an apply keeps fields that
 * helm 3 wrote before, and these can contradict the new ones. So an object that the server finds
 * invalid is sent once more as the patch that helm 3 would send.
 */
export async function dryRunObjects(
  api: ReadApi,
  input: DryRunInput,
  signal?: AbortSignal,
): Promise<readonly ObjectDryRun[]> {
  const lookups = shareReads(api);
  const objects = input.objects
    // Without both, an object has no address in the API. XV-102 reports it as unreadable.
    .filter(({ apiVersion, kind }) => apiVersion && kind)
    .filter((object) => !hooksOf(object).some(isTestEvent));
  const accounts = comingObjects(input)
    .filter(({ kind }) => kind === 'ServiceAccount')
    .map(({ metadata }) => metadata.name);
  const withoutPod = input.leavesOutPods ? objects : workloadsElsewhere(objects);
  const sending = Promise.all([
    ...(input.state === 'absent' ? [dryRunNamespace(api, input, signal)] : []),
    ...objects.flatMap((object) => [
      dryRunObject(api, lookups, input, object, signal),
      withoutPod.includes(object) ? undefined : dryRunPod(api, input, object, accounts, signal),
    ]),
  ]);
  const [results, growth] = await Promise.all([
    sending,
    dryRunGrowth(lookups, input.namespace, objects, signal),
  ]);
  const nameOf = (name: string) =>
    identify(
      { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name } },
      input.namespace,
    );
  const refused = { outcome: 'refused', reason: 'quota', elsewhere: false } as const;
  const ofGrowth = [
    ...growth.answers.map(({ claim, ...answer }) => toResult(nameOf(claim), answer, false)),
    ...growth.shortages.map(({ claim, message }) => ({
      entry: { ...nameOf(claim), ...refused, message, warnings: [] },
    })),
  ];
  return [
    ...results.filter((result) => result !== undefined),
    ...ofGrowth.map((result): ObjectDryRun => ({ ...result, needs: 'growth' })),
  ];
}

async function dryRunNamespace(
  api: ReadApi,
  { namespace }: Pick<DryRunInput, 'namespace'>,
  signal: AbortSignal | undefined,
): Promise<ObjectDryRun> {
  const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } };
  const answer = await api.dryRun(
    { method: 'create', path: '/api/v1/namespaces', object, fieldManager: helmManager },
    signal,
  );
  return toResult(identify(object, namespace), answer, false);
}

async function dryRunObject(
  api: ReadApi,
  lookups: ReadApi,
  input: Omit<DryRunInput, 'objects'>,
  object: ManifestObject,
  signal: AbortSignal | undefined,
): Promise<ObjectDryRun> {
  const kind = await readKind(lookups, object, signal);
  const name = identify(object, input.namespace);
  if (kind.state === 'unknown') return notSent(name, 'unknown', 'failed', kind.failure.message);
  if (kind.state === 'not-served')
    return notSent(name, 'refused', 'not-served', describeUnserved(object));
  if (kind.state === 'moved') {
    const message = `The cluster does not serve ${object.kind} of ${object.apiVersion}.`;
    const { entry } = notSent(name, 'refused', 'not-served', message);
    return { entry: { ...entry, servedAs: kind.apiVersion } };
  }

  const { resource } = kind;
  const sent = withHelmMetadata(object, input, resource.namespaced);
  const moved = input.state === 'absent' && resource.namespaced;
  const body = moved ? toOtherNamespace(sent) : sent;
  const hook = hooksOf(object).length > 0;
  const { apiVersion, metadata } = body;
  const firstRequest: DryRunRequest = {
    method: hook ? 'create' : 'apply',
    path: resourcePath(
      apiVersion,
      resource,
      metadata.namespace ?? input.namespace,
      hook ? undefined : metadata.name,
    ),
    object: body,
    fieldManager: helmManager,
    force: !input.serverSide,
  };

  const { request, answer, isContested } = await dryRunPastConflicts(
    api,
    firstRequest,
    object,
    input,
    signal,
  );
  const toDryRun = (final: DryRunAnswer): ObjectDryRun => {
    const dryRun = toResult(name, withOwnName(final, metadata.name, object.metadata.name), moved);
    const { entry, stored } = dryRun;
    const isNew = stored && isNewObject(stored);
    return {
      ...dryRun,
      entry: { ...entry, ...(isNew && { isNew }) },
      ...(isContested && { isContested }),
    };
  };

  const isReplaceable = object.kind === 'StatefulSet' && !otherNamespaceOf(object, input.namespace);
  if (isReplaceable && isRefusedFor(answer, 'immutable')) {
    const replaced = await dryRunReplacement(api, request, signal);
    if (replaced) return { ...toDryRun(replaced), needs: 'replacement' };
  }

  const recorded = findById(input.recorded, name.id, input.namespace);
  const exists = answer.result.ok
    ? !isNewObject(answer.result.value)
    : isRefusedFor(answer, 'invalid');
  if (
    (input.serverSide || input.isUnrecorded) &&
    exists &&
    !recorded &&
    (await willBeTakenOver(api, firstRequest.path, input))
  )
    return toDryRun(await dryRunTakeOver(api, request, answer, signal));

  if (!input.serverSide && recorded === undefined && isRefusedFor(answer, 'forbidden')) {
    // A role may forbid patches and still let helm 3 create the object, which needs no patch.
    const path = resourcePath(apiVersion, resource, metadata.namespace ?? input.namespace);
    const created = await api.dryRun({ ...request, method: 'create', path }, signal);
    return toDryRun(isRefusedFor(created, 'exists') ? answer : created);
  }

  if (input.serverSide || recorded === undefined || !isRefusedFor(answer, 'invalid'))
    return toDryRun(answer);
  const before = withHelmMetadata(recorded, input, resource.namespaced);
  return toDryRun((await dryRunHelm3Patch(api, request, before, signal)) ?? answer);
}

function describeUnserved(object: ManifestObject): string {
  const crd = crdName(object);
  const message = `The cluster does not serve ${object.kind} of ${object.apiVersion}`;
  return crd ? `${message}: CustomResourceDefinition ${crd} is not there.` : `${message}.`;
}

/**
 * Sends the request, and repeats it with force if helm may take over the fields in conflict.
 * @returns the last request and its answer
 */
async function dryRunPastConflicts(
  api: ReadApi,
  request: DryRunRequest,
  object: ManifestObject,
  input: Omit<DryRunInput, 'objects'>,
  signal: AbortSignal | undefined,
): Promise<{ request: DryRunRequest; answer: DryRunAnswer; isContested: boolean }> {
  const answer = await dryRunAfterSteps(api, request, object, input, signal);
  const isContested =
    input.serverSide &&
    isRefusedFor(answer, 'conflict') &&
    (mayForceConflicts(answer, object, input) || (await willBeTakenOver(api, request.path, input)));
  if (!isContested) return { request, answer, isContested };

  const forcedRequest = { ...request, force: true };
  const forcedAnswer = await dryRunAfterSteps(api, forcedRequest, object, input, signal);
  return { request: forcedRequest, answer: forcedAnswer, isContested };
}

/**
 * Sends the change as the patch that helm 3 would send.
 * @returns undefined for a value of the wrong type, because only an apply's answer names its field
 */
async function dryRunHelm3Patch(
  api: ReadApi,
  request: DryRunRequest,
  before: ManifestObject,
  signal: AbortSignal | undefined,
): Promise<DryRunAnswer | undefined> {
  const patch = mergePatchOf(before as unknown as Tree, request.object as Tree);
  const answer = await api.dryRun({ ...request, method: 'merge', object: patch }, signal);
  const hasWrongType = !answer.result.ok && /cannot unmarshal/.test(answer.result.failure.message);
  return hasWrongType ? undefined : answer;
}

/** Ignores the errors that the steps before helm will fix when another autoscaler takes over. */
async function dryRunAfterSteps(
  api: ReadApi,
  request: DryRunRequest,
  object: ManifestObject,
  { recorded }: Pick<DryRunInput, 'recorded'>,
  signal: AbortSignal | undefined,
): Promise<DryRunAnswer> {
  const answer = await api.dryRun(request, signal);
  if (answer.result.ok) return answer;
  const message = originalMessage(answer.result.failure);
  // KEDA's webhook found the live HorizontalPodAutoscaler.
  const isKedaAllowed = autoscalersForKeda(recorded, [object]).length > 0;
  if (isKedaAllowed && /already managed by the hpa/.test(message))
    return { result: { ok: true, value: request.object as Tree }, warnings: answer.warnings };
  return answer;
}

/**
 * Whether helm may take over every field in a conflict. It may take fields that people set, which
 * XV-907 asks about, and the replicas that a step hands over. It may not take a controller's fields,
 * because the controller would set them again, unless that is a paused tool.
 */
function mayForceConflicts(
  { result }: DryRunAnswer,
  object: ManifestObject,
  { recorded, isOwnerPaused }: Pick<DryRunInput, 'recorded' | 'isOwnerPaused'>,
): boolean {
  if (result.ok) return false;
  const getsReplicasBack = findReplicaHandOvers(recorded, [object]).some(({ to }) => to === 'helm');
  const conflicts = readConflicts(originalMessage(result.failure));
  return (
    conflicts.length > 0 &&
    conflicts.every(
      ({ manager, fields }) =>
        !isController(manager) ||
        (isOwnerPaused === true && toolOfManager(manager) !== undefined) ||
        (getsReplicasBack && fields.every((field) => field === '.spec.replicas')),
    )
  );
}

/** Whether a step before helm makes the object part of the release. */
async function willBeTakenOver(api: ReadApi, path: string, taker: Taker): Promise<boolean> {
  const found = await api.get(path, anyObject);
  return found.ok && mayTakeOver(found.value.metadata, taker);
}

function isRefusedFor({ result }: DryRunAnswer, reason: Classified['reason']): boolean {
  return !result.ok && classify(result.failure).reason === reason;
}

/**
 * Moves an object to a namespace that exists. It gets a new name there, because its own may be
 * taken.
 */
function toOtherNamespace(object: ManifestObject): ManifestObject {
  const suffix = Math.floor(Math.random() * 2 ** 32).toString(36);
  const name = `${object.metadata.name.slice(0, 40)}-${suffix}`;
  return { ...object, metadata: { ...object.metadata, name, namespace: fallbackNamespace } };
}

/** Restores an object's name in messages, because the user does not know its temporary name. */
function withOwnName(
  { result, warnings }: DryRunAnswer,
  sentName: string,
  ownName: string,
): DryRunAnswer {
  const restore = (text: string) => text.replaceAll(sentName, () => ownName);
  return {
    result: result.ok
      ? result
      : { ok: false, failure: { ...result.failure, message: restore(result.failure.message) } },
    warnings: warnings.map(restore),
  };
}

/** Sends a pod of the workload's template as a dry run. Returns undefined if the object creates no pods. */
export async function dryRunPod(
  api: ReadApi,
  input: Pick<DryRunInput, 'namespace' | 'state'>,
  source: ManifestObject,
  /** Names of ServiceAccounts that the release will create. */
  missing: readonly string[],
  signal: AbortSignal | undefined,
): Promise<ObjectDryRun | undefined> {
  const moved = input.state === 'absent';
  const namespace = moved ? fallbackNamespace : (source.metadata.namespace ?? input.namespace);
  const pod = podOfTemplate(source, namespace, missing);
  if (!pod) return undefined;
  const path = paths.pods(namespace);
  const answer = await admitPod(pod, (object) =>
    api.dryRun({ method: 'create', path, object, fieldManager: helmManager }, signal),
  );
  const dryRun = toResult(identify(templatePodOf(source.metadata), input.namespace), answer, moved);
  const { outcome, message } = dryRun.entry;
  const admitted = z.safeParse(schedulingSpec, dryRun.stored?.spec).data;
  if (dryRun.stored && admitted) return { ...dryRun, entry: { ...dryRun.entry, admitted } };
  // The pod was sent with another ServiceAccount than it will have.
  if (pod.hasOtherAccount && outcome === 'refused' && /account/i.test(message))
    return { ...dryRun, entry: { ...dryRun.entry, outcome: 'unknown' } };
  // The controller creates the pods, so the user needs no permission for it.
  if (dryRun.entry.reason !== 'forbidden') return dryRun;
  return { ...dryRun, entry: { ...dryRun.entry, outcome: 'unknown' } };
}

type EntryName = Pick<DryRunEntry, 'id' | 'object'>;

const identify = (object: ObjectReference, namespace: string): EntryName => ({
  id: idOf(object, namespace),
  object: describeObject(object, namespace),
});

function notSent(
  name: EntryName,
  outcome: 'refused' | 'unknown',
  reason: string,
  message: string,
): ObjectDryRun {
  return { entry: { ...name, outcome, reason, message, warnings: [], elsewhere: false } };
}

function toResult(
  name: EntryName,
  { result, warnings }: DryRunAnswer,
  moved: boolean,
): ObjectDryRun {
  const relevant = warnings
    // The Pod Security level of the other namespace does not apply.
    .filter((text) => !(moved && text.includes('PodSecurity')))
    .map((text) => redact(text));
  const entry = { ...name, warnings: relevant, elsewhere: moved };
  if (result.ok)
    return {
      entry: { ...entry, outcome: 'accepted', reason: '', message: '' },
      ...(moved ? {} : { stored: result.value }),
    };

  const { outcome, reason } = classify(result.failure);
  const { message, original } = result.failure;
  // The other namespace has its own rules, so most of its refusals say nothing about the release.
  const skipped = moved && !namespaceIndependent.has(reason);
  const causes = result.failure.causes?.flatMap(({ field, message }) =>
    field && result.failure.kind === 'invalid' ? { field, message } : [],
  );
  const answer = {
    reason,
    message,
    ...(original && { original }),
    ...(causes?.length ? { causes } : {}),
  };
  return { entry: { ...entry, outcome: skipped ? 'skipped' : outcome, ...answer } };
}

/** Whether the object is new: only stored objects have a resourceVersion. */
function isNewObject(answer: Readonly<Record<string, unknown>>): boolean {
  return !getNode(answer, ['metadata', 'resourceVersion']);
}

/** Errors that do not depend on the namespace. */
const namespaceIndependent: ReadonlySet<string> = new Set([
  'invalid',
  'unknown-field',
  'not-served',
]);
