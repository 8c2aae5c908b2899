import { idOf, objectsNotIn } from '../../cluster/objects/identity.ts';
import {
  isPartOfRelease,
  type ManifestObject,
  xervWorkloadsIn,
} from '../../cluster/objects/manifest.ts';
import { xervClaim } from '../../cluster/objects/xerv-objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { findHolders } from '../../release/volumes/find-holders.ts';
import {
  describeHolder,
  type Holder,
  holderKindOf,
  ownsItsClaims,
} from '../../release/volumes/holders.ts';
import type { Note } from '../summary/remark.ts';
import { isMarkedToKeep, type ObjectsInput } from './objects.ts';

/** The objects that leave the manifest in an upgrade or a rollback. */
export interface Departing {
  readonly objects: readonly ManifestObject[];
  readonly holders: readonly Holder[];
  /** The holders that helm would delete, unless a step prevents that. */
  readonly unprotected: readonly Holder[];
}

type DepartingInput = Pick<ObjectsInput, 'namespace' | 'wanted' | 'recorded' | 'live'>;

export async function readDeparting(
  api: ReadApi,
  { namespace, wanted, recorded, live }: DepartingInput,
  signal: AbortSignal | undefined,
): Promise<Departing> {
  const liveOf = (object: ManifestObject) => live.get(idOf(object, namespace));
  // The user chooses XERV's retention policy in the values, and confirms its deletions with the typed name.
  const xerv = xervWorkloadsIn(recorded);
  const objects = objectsNotIn(recorded, wanted.filter(isPartOfRelease), namespace)
    .filter((object) => liveOf(object)?.state !== 'absent' && !xerv.includes(object))
    .filter((object) => holderKindOf(object) !== 'workload' || !isMarkedToKeep(liveOf(object)));

  const holders = await findHolders(api, namespace, objects, signal);
  const unprotected = holders.filter(({ object }) => !isMarkedToKeep(liveOf(object)));
  return { objects, holders, unprotected };
}

/** Names each holder that stays. The row "Data" already covers XERV's own PVC. */
export function keepNotes({ holders }: Departing, { namespace, recorded }: DepartingInput): Note[] {
  return holders
    .filter(({ object }) => object !== xervClaim(recorded))
    .map((holder) => describeHolder(holder, namespace))
    .map((text) => ({ label: 'Keeps', text, fullText: `This change keeps ${text}.` }));
}

/** Names the PVCs in the release's namespace that stay only because a step protects them. */
export function keptClaimNames({ unprotected }: Departing, namespace: string): string[] {
  return unprotected
    .filter(ownsItsClaims)
    .flatMap(({ claims }) => claims)
    .flatMap(({ metadata }) => (metadata.namespace === namespace ? metadata.name : []));
}
