import { sortHolders, type UninstallPlan } from '../../apply/uninstall/uninstall-plan.ts';
import { ownAnnotations } from '../../base/labels.ts';
import { describeObject, idOf, otherNamespaceOf } from '../../cluster/objects/identity.ts';
import { type ManifestObject, xervWorkloadsIn } from '../../cluster/objects/manifest.ts';
import type { ReadApi, Release } from '../../cluster/types.ts';
import { keptByUninstall } from '../../release/record/stored-manifest.ts';
import type { Target } from '../../release/target.ts';
import {
  describeFate,
  isFoundWithoutRecord,
  type ReleaseClaim,
  readVolumes,
  toReleaseClaim,
} from '../../release/volumes/claims.ts';
import { findHolders } from '../../release/volumes/find-holders.ts';
import {
  asObject,
  type Holder,
  holderKindOf,
  isDetached,
  ownsItsClaims,
} from '../../release/volumes/holders.ts';
import { findNamedClaims, readTemplateClaims, withTemplateClaims } from './template-claims.ts';

type Removal = Pick<
  UninstallPlan,
  'removes' | 'leaves' | 'holders' | 'claims' | 'extraSets' | 'namedClaims'
>;

/**
 * Sorts the objects of a release into those that helm removes, those that it leaves, and those that hold data.
 * @param known the PVCs that belong to the release by their names and labels
 */
export async function planRemoval(
  api: ReadApi,
  target: Target,
  release: Release | undefined,
  known: readonly ReleaseClaim[],
  signal: AbortSignal,
): Promise<Removal> {
  if (!release) return { removes: [], leaves: [], holders: [], claims: known };
  const { namespace } = target;
  const { text, objects } = release.manifest;
  const kept = keptByUninstall(text, namespace);
  const isKept = (object: ManifestObject) => kept.has(idOf(object, namespace));

  // An interrupted uninstall leaves its marks in the record. They do not say that the user wants to keep an object.
  const candidates = objects.filter(
    (object) => !isKept(object) || ownAnnotations.holdsData in object.metadata.annotations,
  );
  const holders = await findHolders(api, namespace, candidates, signal);
  const staying = holders.filter((holder) => !isDetached(holder)).map(({ object }) => object);
  const isListedAsVolume = (object: ManifestObject) =>
    holderKindOf(object) === 'claim' && !otherNamespaceOf(object, namespace);
  const others = objects.filter((object) => !staying.includes(object) && !isListedAsVolume(object));

  const xerv = xervWorkloadsIn(objects);
  const owners = holders.filter((holder) => ownsItsClaims(holder) && !xerv.includes(holder.object));
  const held = await withHeldClaims(api, target, known, owners, signal);

  const extras = objects.filter((object) => !xerv.includes(object));
  const extraSets = await readTemplateClaims(api, namespace, extras, signal);
  const claims = await withTemplateClaims(api, namespace, held, extraSets, signal);
  return {
    removes: others.filter((object) => !isKept(object)),
    leaves: others.filter(isKept),
    holders,
    extraSets,
    namedClaims: findNamedClaims(release, extraSets),
    claims: withErasedVolumes({ target, holders, claims }),
  };
}

/** Adds the PVCs that belong to the release only through their holders. */
async function withHeldClaims(
  api: ReadApi,
  { release, namespace }: Target,
  known: readonly ReleaseClaim[],
  owners: readonly Holder[],
  signal: AbortSignal,
): Promise<ReleaseClaim[]> {
  const held = owners.flatMap(({ object, claims }) => claims.map((claim) => ({ object, claim })));
  const names = held.flatMap(({ claim }) => claim.spec.volumeName || []);
  const volumes = await readVolumes(api, names, signal);

  const entries = new Map(known.map((entry) => [entry.uid, entry]));
  for (const { object, claim } of held) {
    const isItself = holderKindOf(object) === 'claim';
    const elsewhere = otherNamespaceOf(asObject(claim), namespace);
    if (isItself && !elsewhere && isFoundWithoutRecord(claim, release)) continue;

    const heldBy = describeObject(object, namespace);
    const origin = isItself ? 'made by the chart' : `owned by ${heldBy}`;
    const owner = object.kind === 'StatefulSet' ? 'stateful-set' : 'chart';
    const entry = toReleaseClaim(claim, { owner, origin }, { volumes });
    entries.set(entry.uid, {
      ...entry,
      ...(elsewhere && { namespace: elsewhere }),
      heldBy,
      deletedByHelm: isItself,
      mountedBy: entries.get(entry.uid)?.mountedBy ?? [],
    });
  }
  return [...entries.values()];
}

/** With `--delete-data`, a PersistentVolume of the release goes even if its reclaim policy is Retain. */
function withErasedVolumes(
  plan: Pick<UninstallPlan, 'target' | 'holders' | 'claims'>,
): ReleaseClaim[] {
  const names = sortHolders(plan, true)
    .erased.filter(({ object }) => holderKindOf(object) === 'volume')
    .map(({ object }) => object.metadata.name);
  return plan.claims.map((claim) => {
    if (claim.volume.kind !== 'known' || !names.includes(claim.volume.name)) return claim;
    const volume = { ...claim.volume, isOfRelease: true } as const;
    return { ...claim, volume, onDelete: describeFate(volume) };
  });
}
