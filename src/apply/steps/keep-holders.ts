import type { Problem } from '../../base/errors.ts';
import { describeObject, inNamespace, otherNamespaceOf } from '../../cluster/objects/identity.ts';
import type { PersistentVolumeClaim } from '../../cluster/objects/objects.ts';
import type { ApiResult } from '../../cluster/types.ts';
import type { Change } from '../../release/types.ts';
import { claimsInUse } from '../../release/volumes/claim-sizes.ts';
import { isFoundWithoutRecord } from '../../release/volumes/claims.ts';
import { confirmKept } from '../../release/volumes/confirm-kept.ts';
import {
  adviseDeletion,
  describeHolder,
  type Holder,
  holderKindOf,
  holdsOnly,
  isDetached,
  ownsItsClaims,
} from '../../release/volumes/holders.ts';
import { detachClaims, keepOnUpgrade } from '../keep-claims.ts';
import { stepFailure } from './prepare.ts';
import type { Attempt, Step } from './step.ts';

/** Returns the steps that keep helm from deleting data with the objects that leave the manifest. */
export function keepHoldersSteps(holders: readonly Holder[], namespace: string): Step[] {
  const objects = holders.filter((holder) => !isDetached(holder)).map(({ object }) => object);
  const names = objects.map((object) =>
    holderKindOf(object) === 'claim'
      ? inNamespace(object.metadata.name, otherNamespaceOf(object, namespace))
      : describeObject(object, namespace),
  );
  const mark = protectingStep(`mark ${names.join(', ')} to be kept`, ({ api }) =>
    keepOnUpgrade(api, namespace, objects),
  );
  const detach = (holder: Holder) =>
    protectingStep(`detach the PVCs of ${describeObject(holder.object, namespace)}`, (deps) =>
      detachClaims(deps, namespace, holder),
    );
  return [...(objects.length > 0 ? [mark] : []), ...holders.filter(isDetached).map(detach)];
}

function protectingStep(
  name: string,
  protect: (deps: Attempt['deps']) => Promise<ApiResult<void>>,
): Step {
  return {
    kind: 'supporting',
    name,
    why: 'before helm, which would delete the PVCs and their data',
    writes: true,
    run: async (attempt) => {
      const result = await protect(attempt.deps);
      return result.ok ? undefined : stepFailure(attempt, result.failure, name);
    },
  };
}

interface HoldersReport {
  readonly loss?: Problem;
  readonly lines: readonly string[];
  /** The advice to delete unused holders. A later change may use them again. */
  readonly deletion?: readonly string[];
}

/** Reads the kept PVCs again. Returns their loss, or else the outcome's lines on what stays and how to delete it. */
export async function reportHolders({ deps, change }: Attempt): Promise<HoldersReport> {
  const { target, holders = [] } = change;
  const readAgain = (claims: readonly PersistentVolumeClaim[]) =>
    confirmKept(
      deps.api,
      target,
      claims.map(({ metadata }) => metadata),
    );

  const owners = holders.filter(ownsItsClaims);
  const owned = claimsOf(owners);
  const { loss, doubt } = await readAgain(owned);
  if (loss) return { loss, lines: [] };
  if (doubt) return { lines: [doubt] };

  // Others may delete their own PVCs in a Namespace at any time, so that fails no change.
  const others = await readAgain(claimsOf(holders).filter((claim) => !owned.includes(claim)));
  const caveat = others.loss?.message ?? others.doubt;
  if (!caveat) return describeKept(holders, change);
  const kept = describeKept(owners, change);
  return { ...kept, lines: [caveat, ...kept.lines] };
}

const claimsOf = (holders: readonly Holder[]): PersistentVolumeClaim[] =>
  holders.flatMap(({ claims }) => claims);

/** Names the holders that no later command will find, and says how to delete those that nothing uses. */
function describeKept(kept: readonly Holder[], change: Change): HoldersReport {
  const { target } = change;
  const { namespace } = target;
  const untracked = kept.filter((holder) => !isFoundLater(holder, target));

  const unused = findUnusedClaims(kept, change).map(({ metadata }) => metadata.uid);
  const isDeletable = (holder: Holder) =>
    holdsOnly(holder, unused, namespace) || (holder.isUnsure && ownsItsClaims(holder));

  return {
    lines: untracked.map((holder) => `Kept ${describeHolder(holder, namespace)}.`),
    deletion: adviseDeletion(untracked.filter(isDeletable), target),
  };
}

/** Whether the holder is a PVC that later commands find without helm's record. */
function isFoundLater(
  { object, claims }: Holder,
  { namespace, release }: Change['target'],
): boolean {
  return (
    holderKindOf(object) === 'claim' &&
    claims.some(
      (claim) => claim.metadata.namespace === namespace && isFoundWithoutRecord(claim, release),
    )
  );
}

/** Finds the PVCs that these holders own, and that the new manifest does not use. */
function findUnusedClaims(
  holders: readonly Holder[],
  { target, manifest }: Change,
): PersistentVolumeClaim[] {
  const used = claimsInUse(manifest.objects);
  return claimsOf(holders.filter(ownsItsClaims)).filter(
    ({ metadata }) => metadata.namespace !== target.namespace || !used.has(metadata.name),
  );
}
