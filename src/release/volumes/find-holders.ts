import pMap from 'p-map';
import type { Problem } from '../../base/errors.ts';
import { findAddress } from '../../cluster/api/address.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import { groupOf } from '../../cluster/api/resources.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import { isChartKind } from '../../cluster/objects/chart-kinds.ts';
import {
  idOf,
  namespaceOf,
  type ObjectId,
  type ObjectReference,
} from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import {
  anyObject,
  type Metadata,
  type PersistentVolumeClaim,
  persistentVolume,
  persistentVolumeClaim,
} from '../../cluster/objects/objects.ts';
import { textAt } from '../../cluster/objects/rendered.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { describeHolder, type Holder, holderKindOf, isOwnNamespace } from './holders.ts';

const parallelReads = 8;
const allNamespaces = '';

interface Search {
  readonly api: ReadApi;
  readonly releaseNamespace: string;
  readonly signal: AbortSignal | undefined;
  readonly deleted: ReadonlyMap<ObjectId, ManifestObject>;
  /** Whether a deleted object may own a Namespace or a PersistentVolume. */
  readonly isClusterWide: boolean;
}

/** The deleted objects that take an object with them, and whether an owner could not be read. */
interface Fate {
  readonly holders: readonly ManifestObject[];
  readonly isUnsure?: boolean;
}

type ClaimFate = Fate & { readonly claim: PersistentVolumeClaim };

/** The PVCs that an object could hold. */
interface NearbyClaims {
  /** Their namespace, or `allNamespaces`. It is absent if not even that could be read. */
  readonly scope?: string;
  readonly claims: readonly PersistentVolumeClaim[];
  readonly isUnreadable: boolean;
}

/**
 * Finds the objects that would take a volume with them. From each PVC, it follows the live cluster to all that
 * the PVC depends on: its Namespace, its PersistentVolume, its owners, and their owners and CRDs.
 * @param deleted the objects that helm deletes. Without any, it reads nothing.
 */
export async function findHolders(
  reader: ReadApi,
  releaseNamespace: string,
  deleted: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<Holder[]> {
  const base = { api: shareReads(reader), releaseNamespace, signal };
  const candidates = await pMap(
    deleted,
    async (object) => {
      const { id, isNamespaced } = await locate(base, object);
      return { object, id, ...(await listClaimsNear(base, object, isNamespaced)) };
    },
    { concurrency: parallelReads },
  );

  const search = {
    ...base,
    deleted: new Map(candidates.map(({ id, object }) => [id, object])),
    isClusterWide: candidates.some(({ scope }) => scope === allNamespaces),
  };
  const listed = candidates.flatMap(({ claims }) => claims).filter(holdsData);
  const claims = [...new Map(listed.map((claim) => [claim.metadata.uid, claim])).values()];
  const fates = await pMap(
    claims,
    async (claim) => ({
      claim,
      ...(await fateOfClaim(search, claim)),
    }),
    { concurrency: parallelReads },
  );

  return candidates
    .map(({ object, ...nearby }) => judgeObject(object, nearby, fates))
    .filter(
      ({ object, claims, isUnsure }) =>
        claims.length > 0 || isUnsure || isOwnNamespace(object, releaseNamespace),
    );
}

/** Says which PVCs an object holds, and whether a failed read may hide some. */
function judgeObject(
  object: ManifestObject,
  { scope, isUnreadable }: NearbyClaims,
  fates: readonly ClaimFate[],
): Holder {
  const claims = fates.filter(({ holders }) => holders.includes(object)).map(({ claim }) => claim);
  if (isUnreadable) return { object, claims, isUnsure: mayHoldClaims(object) };
  if (claims.length > 0) return { object, claims, isUnsure: false };

  // An owner that could not be read may itself belong to this object.
  const hasUnreadOwner = fates
    .filter(({ claim }) => scope === allNamespaces || claim.metadata.namespace === scope)
    .some(({ isUnsure }) => isUnsure);
  return { object, claims, isUnsure: hasUnreadOwner && mayOwnClaims(object) };
}

/** Stops a change if one of the objects that helm deletes has begun to hold data since the review. */
export async function findNewHolders(
  api: ReadApi,
  releaseNamespace: string,
  deleted: readonly ManifestObject[],
  reviewed: readonly Holder[],
): Promise<Problem | undefined> {
  const others = deleted.filter((object) => !reviewed.some((holder) => holder.object === object));
  const holders = await findHolders(api, releaseNamespace, others);
  if (holders.length === 0) return undefined;
  return {
    message: 'This would delete volumes that the review did not show.',
    why: holders.map((holder) => describeHolder(holder, releaseNamespace)).join('\n'),
    next: 'Run this again: it shows what would happen now.',
  };
}

/** Only the server knows whether a custom kind has a namespace. */
async function locate(
  { api, releaseNamespace, signal }: Pick<Search, 'api' | 'releaseNamespace' | 'signal'>,
  object: ObjectReference,
) {
  const address = await findAddress(api, releaseNamespace, object, signal);
  const isNamespaced =
    address.path === undefined
      ? namespaceOf(object, releaseNamespace) !== ''
      : address.resource.namespaced;
  const metadata = isNamespaced ? object.metadata : { name: object.metadata.name };
  return { address, isNamespaced, id: idOf({ ...object, metadata }, releaseNamespace) };
}

async function listClaimsNear(
  { api, releaseNamespace, signal }: Pick<Search, 'api' | 'releaseNamespace' | 'signal'>,
  object: ManifestObject,
  isNamespaced: boolean,
): Promise<NearbyClaims> {
  const list = async (scope: string) => {
    const path = scope === allNamespaces ? paths.allClaims : paths.claims(scope);
    const read = await api.list(path, persistentVolumeClaim, signal);
    return { scope, claims: read.ok ? read.value : [], isUnreadable: !read.ok };
  };
  const kind = holderKindOf(object);
  const { name } = object.metadata;

  if (kind === 'namespace') return list(name);
  if (kind === 'volume') {
    const read = await optional(api.get(paths.volume(name), persistentVolume, signal));
    if (!read.ok) return { claims: [], isUnreadable: true };
    return list(read.value?.spec.claimRef?.namespace || releaseNamespace);
  }
  if (isNamespaced) return list(namespaceOf(object, releaseNamespace));
  return list(mayHoldClaims(object) ? allNamespaces : releaseNamespace);
}

/** A pod's ephemeral volume is scratch space, and no annotation saves a PVC that is being deleted. */
function holdsData({ metadata }: PersistentVolumeClaim): boolean {
  const isEphemeral = metadata.ownerReferences.some(
    ({ kind, name }) => kind === 'Pod' && metadata.name.startsWith(`${name}-`),
  );
  return !isEphemeral && !metadata.deletionTimestamp;
}

/** Any operator may make its object the owner of a PVC, except those of the add-ons that our chart uses. */
function mayOwnClaims(object: ManifestObject): boolean {
  const group = groupOf(object.apiVersion);
  return group.includes('.') && !group.endsWith('.k8s.io') && !isChartKind(object);
}

/** Judges an object by its manifest, if the PVCs cannot be listed. */
function mayHoldClaims(object: ManifestObject): boolean {
  const kind = holderKindOf(object);
  if (kind === 'workload')
    return (
      textAt(object, 'spec', 'persistentVolumeClaimRetentionPolicy', 'whenDeleted') === 'Delete'
    );
  return kind !== 'owner' || mayOwnClaims(object);
}

const core = (kind: string, metadata: ObjectReference['metadata']): ObjectReference => ({
  apiVersion: 'v1',
  kind,
  metadata,
});

async function fateOfClaim(search: Search, { metadata, spec }: PersistentVolumeClaim) {
  const own = (object: ObjectReference): Fate => ({
    holders: [search.deleted.get(idOf(object, search.releaseNamespace)) ?? []].flat(),
  });
  const surroundings = [
    core('Namespace', { name: metadata.namespace ?? search.releaseNamespace }),
    ...(spec.volumeName ? [core('PersistentVolume', { name: spec.volumeName })] : []),
  ];
  const fates = await Promise.all([
    own(core('PersistentVolumeClaim', metadata)),
    fateThroughOwners(search, metadata, []),
    ...surroundings.map((one) => (search.isClusterWide ? fateOf(search, one, []) : own(one))),
  ]);
  return combine(fates);
}

/** @param visited the way from the PVC to this object, because owners can form a cycle */
async function fateOf(
  search: Search,
  object: ObjectReference,
  visited: readonly ObjectId[],
): Promise<Fate> {
  const { id, address, isNamespaced } = await locate(search, object);
  if (visited.includes(id)) return { holders: [] };
  const holders = [...search.deleted].flatMap(([deletedId, deleted]) =>
    deletedId === id || defines(deleted, object) ? deleted : [],
  );
  if (address.path === undefined) return { holders, isUnsure: address.state === 'unknown' };

  const read = await optional(search.api.get(address.path, anyObject, search.signal));
  // An object in a namespace cannot own a cluster-wide one.
  const mayBeOwned = isNamespaced || search.isClusterWide;
  if (!read.ok || !read.value) return { holders, isUnsure: !read.ok && mayBeOwned };
  const above = await fateThroughOwners(search, read.value.metadata, [...visited, id]);
  return combine([{ holders }, above]);
}

/** Each of several owners counts, because the others may be gone by the time it goes. */
async function fateThroughOwners(
  search: Search,
  { namespace, ownerReferences }: Metadata,
  visited: readonly ObjectId[],
): Promise<Fate> {
  const fates = await Promise.all(
    ownerReferences.map(({ apiVersion, kind, name }) =>
      fateOf(search, { apiVersion, kind, metadata: { name, namespace } }, visited),
    ),
  );
  return combine(fates);
}

/** Kubernetes deletes every object of a custom kind with its CRD. */
const defines = (definition: ManifestObject, { apiVersion, kind }: ObjectReference): boolean =>
  holderKindOf(definition) === 'definition' &&
  textAt(definition, 'spec', 'group') === groupOf(apiVersion) &&
  textAt(definition, 'spec', 'names', 'kind') === kind;

const combine = (fates: readonly Fate[]): Fate => ({
  holders: fates.flatMap(({ holders }) => holders),
  isUnsure: fates.some(({ isUnsure }) => isUnsure),
});
