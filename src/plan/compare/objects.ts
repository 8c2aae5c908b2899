import { findReplicaHandOvers } from '../../apply/steps/hand-over-replicas.ts';
import {
  findById,
  idOf,
  type ObjectId,
  objectName,
  objectsNotIn,
  workloadId,
} from '../../cluster/objects/identity.ts';
import {
  isPartOfRelease,
  type ManifestObject,
  resourcePolicyAnnotation,
} from '../../cluster/objects/manifest.ts';
import { textsAt } from '../../cluster/objects/rendered.ts';
import { objectActions, type PlannedObject } from '../../release/preview.ts';
import { claimsInUse } from '../../release/volumes/claim-sizes.ts';
import { type Holder, isDetached, whyItStays } from '../../release/volumes/holders.ts';
import { deleteNode, getNode, setNode, type Tree } from '../../values/tree.ts';
import type { ObjectDryRun } from '../dry-run/dry-run.ts';
import { dropRemoved, keepAddedPorts } from '../dry-run/helm-3-merge.ts';
import { applyLocally } from './apply-locally.ts';
import { compareObjects } from './fields.ts';

/** The result of reading an object from the cluster. */
export type LiveObject =
  | { readonly state: 'present'; readonly object: Tree }
  | { readonly state: 'absent' }
  | { readonly state: 'unknown'; readonly why: string };

export interface ObjectsInput {
  /** The release's namespace. */
  readonly namespace: string;
  readonly wanted: readonly ManifestObject[];
  /** The API server's dry-run results. */
  readonly dryRuns: readonly ObjectDryRun[];
  /** Objects in the live release's manifest. */
  readonly recorded: readonly ManifestObject[];
  readonly live: ReadonlyMap<ObjectId, LiveObject>;
  /** The holders of data among the objects that the new manifest lacks. */
  readonly holders?: readonly Holder[];
  /**
   * Whether helm uses server-side apply, which removes fields that only the recorded manifest had.
   */
  readonly serverSide: boolean;
}

/** Plans what happens to every object of the release. Removals come first. */
export function planObjects(input: ObjectsInput): PlannedObject[] {
  const wanted = input.wanted.filter(isPartOfRelease);
  const gone = objectsNotIn(input.recorded.filter(isPartOfRelease), wanted, input.namespace).filter(
    (object) => !isWantedUnderOtherId(object, input),
  );
  const planned = [
    ...gone.flatMap((object) => planRemoval(object, input)),
    ...wanted.map((object) => planObject(object, input)),
  ];
  return planned.sort((a, b) => objectActions.indexOf(a.action) - objectActions.indexOf(b.action));
}

/** A custom kind may have no namespace. Then two ids that differ in it lead to one object. */
function isWantedUnderOtherId(object: ManifestObject, input: ObjectsInput): boolean {
  const uidOf = (one: ManifestObject) => {
    const live = input.live.get(idOf(one, input.namespace));
    return live?.state === 'present' ? getNode(live.object, ['metadata', 'uid']) : undefined;
  };
  const uid = uidOf(object);
  return (
    uid !== undefined && input.wanted.filter(isPartOfRelease).some((one) => uidOf(one) === uid)
  );
}

function identify(object: ManifestObject, { namespace, live }: ObjectsInput) {
  const id = idOf(object, namespace);
  return { id, ...objectName(id, namespace, live.keys()) };
}

function planRemoval(object: ManifestObject, input: ObjectsInput): PlannedObject[] {
  const identity = identify(object, input);
  const live = input.live.get(identity.id);
  const keep = { ...identity, action: 'kept' as const, changes: [] };
  if (live?.state === 'absent') return [];

  const { name } = object.metadata;
  const isClaim = object.kind === 'PersistentVolumeClaim';
  if (
    isClaim &&
    live?.state === 'present' &&
    getNode(live.object, ['metadata', 'deletionTimestamp'])
  )
    return [{ ...keep, because: 'someone has deleted it; it goes when no pod mounts it' }];
  const isUsed = isClaim && !identity.namespace && claimsInUse(input.wanted).has(name);
  const use = isUsed ? 'stays in use' : 'no longer used';
  const holder = input.holders?.find((one) => one.object === object && !isDetached(one));
  if (holder && !isClaim) return [{ ...keep, because: whyItStays(holder, input.namespace) }];
  if (isMarkedToKeep(live)) return [{ ...keep, because: `${use}; marked to be kept` }];
  if (holder) return [{ ...keep, because: `${use}; kept with its data` }];
  return [{ ...identity, action: 'removed', changes: [] }];
}

/** In an upgrade or a rollback, helm wants exactly this value on the live object (pkg/kube/client.go, Update). */
export const isMarkedToKeep = (live: LiveObject | undefined): boolean =>
  annotationsOf(live)[resourcePolicyAnnotation] === 'keep';

export const annotationsOf = (live: LiveObject | undefined): Readonly<Record<string, string>> =>
  live?.state === 'present' ? textsAt(live.object, 'metadata', 'annotations') : {};

function planObject(source: ManifestObject, input: ObjectsInput): PlannedObject {
  const identity = identify(source, input);
  const { id } = identity;
  const live = input.live.get(id);
  const dryRun = input.dryRuns.find(({ entry }) => entry.id === id);
  if (live?.state === 'absent') return { ...identity, action: 'created', changes: [] };
  if (live?.state !== 'present')
    return { ...identity, action: 'unknown', changes: [], because: live?.why ?? 'not checked' };

  const changes = compareObjects(live.object, objectAfter(id, input) ?? {});
  const planned = {
    ...identity,
    action: changes.length > 0 ? 'changed' : 'unchanged',
    changes,
  } as const;
  if (dryRun?.stored)
    return dryRun.needs === 'replacement'
      ? { ...planned, because: 'recreated because immutable fields change; its PVCs stay' }
      : planned;
  if (dryRun?.entry.reason === 'immutable')
    return {
      ...planned,
      action: 'replaced',
      because: 'an immutable field would change: it has to be replaced (XV-903)',
    };

  const because = 'an estimate: the API server did not dry-run it';
  if (!findById(input.recorded, id, input.namespace))
    return { ...planned, action: 'unknown', because };
  return changes.length > 0 ? { ...planned, because } : planned;
}

/** Returns an object as it will be after the change, or undefined if the change removes it. */
export function objectAfter(id: ObjectId, input: ObjectsInput): Tree | undefined {
  const [wanted, recorded] = [input.wanted, input.recorded].map(
    (objects) => findById(objects, id, input.namespace) as Tree | undefined,
  );
  if (!wanted) return undefined;
  const live = input.live.get(id);
  const dryRun = input.dryRuns.find(({ entry }) => entry.id === id);
  const stored = dryRun?.stored as Tree | undefined;
  if (live?.state !== 'present') return stored ?? wanted;
  if (stored && (input.serverSide || dryRun?.needs === 'replacement')) return stored;
  const applied = stored ?? applyLocally(live.object, wanted);
  if (!recorded) return applied;
  const merged = dropRemoved(applied, recorded, wanted);
  return input.serverSide ? merged : keepAddedPorts(merged, live.object, recorded);
}

const replicas = ['spec', 'replicas'];

/**
 * If an autoscaler takes over a workload, a step keeps its number of replicas. So the plan must not
 * show the change that helm alone would make.
 */
export function keepReplicas<
  T extends Pick<ObjectsInput, 'namespace' | 'wanted' | 'dryRuns' | 'recorded' | 'live'>,
>(input: T, before = input.recorded): T {
  const kept = findReplicaHandOvers(before, input.wanted)
    .filter(({ to }) => to === 'autoscaler')
    .map((workload) => workloadId(workload, input.namespace));
  if (kept.length === 0) return input;
  const withLiveReplicas = (dryRun: ObjectDryRun): ObjectDryRun => {
    const live = liveReplicas(input.live.get(dryRun.entry.id));
    if (!dryRun.stored || live === undefined || !kept.includes(dryRun.entry.id)) return dryRun;
    return { ...dryRun, stored: setNode(dryRun.stored as Tree, replicas, live) };
  };
  const withoutReplicas = (object: ManifestObject): ManifestObject =>
    kept.includes(idOf(object, input.namespace))
      ? (deleteNode(object as unknown as Tree, replicas) as unknown as ManifestObject)
      : object;
  return {
    ...input,
    dryRuns: input.dryRuns.map(withLiveReplicas),
    recorded: input.recorded.map(withoutReplicas),
  };
}

function liveReplicas(live: LiveObject | undefined): number | undefined {
  const count = live?.state === 'present' ? getNode(live.object, replicas) : undefined;
  return typeof count === 'number' ? count : undefined;
}
