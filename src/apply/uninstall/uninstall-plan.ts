import type { Problem } from '../../base/errors.ts';
import type { TerminatingClaim } from '../../checks/shared/describe-terminating.ts';
import { nameInSentence } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { Release } from '../../cluster/types.ts';
import type { OwnPipeline } from '../../release/pipelines/own.ts';
import type { SavedPipeline } from '../../release/pipelines/stash.ts';
import type { AtRiskPipelines } from '../../release/preview.ts';
import type { Target } from '../../release/target.ts';
import type { ReleaseClaim } from '../../release/volumes/claims.ts';
import { type Holder, holderKindOf, holdsOnly, isDetached } from '../../release/volumes/holders.ts';
import { findTerminating, isTerminating } from '../../release/volumes/terminating.ts';

/** The last revision that ran before the newest one failed. */
export interface RanRevision {
  readonly release: Release;
  /** The later revisions that may have run, too. */
  readonly skipped: readonly number[];
  /** Its pipeline, if the uninstall deletes that Secret. */
  readonly pipeline: OwnPipeline | undefined;
}

/** What an uninstall will do. The user confirms exactly this. */
export interface UninstallPlan {
  readonly target: Target;
  /** The release, or undefined if it is gone and only its leftovers exist. */
  readonly release: Release | undefined;
  /** Set if the newest revision failed. `ran` is absent if no earlier one ran, or if its record is unreadable. */
  readonly failure?: { readonly ran?: RanRevision } | undefined;
  /** Whether `helm uninstall --keep-history` has left records. They stay. */
  readonly keepsRecords?: boolean;
  readonly manifest: readonly ManifestObject[];
  /** The objects that helm removes. */
  readonly removes: readonly ManifestObject[];
  /** The hooks that helm runs, such as `Job/export (pre-delete)`; absent if none. */
  readonly hooks?: readonly string[];
  /** Objects that the chart tells helm to keep, without those in `claims`. */
  readonly leaves: readonly ManifestObject[];
  /** The objects that would take a volume with them. */
  readonly holders: readonly Holder[];
  /** The user's StatefulSets with the PVCs of their claim templates, whether or not they own them. */
  readonly extraSets?: readonly Holder[];
  /** The uids of those PVCs that the values name. No printed command deletes them. */
  readonly namedClaims?: readonly string[];
  /** Every PVC of the release, and what happens to it. */
  readonly claims: readonly ReleaseClaim[];
  /** The version of XERV to note on these PVCs if the data stays. */
  readonly versionNote?:
    | { readonly version: string; readonly claims: readonly string[] }
    | undefined;
  /** Secrets that this program created for the release. The uninstall deletes them. */
  readonly secrets: readonly string[];
  /** The record of the last deploy, as in `Secret NAME`, if `helm uninstall` has left it behind. */
  readonly lastDeploy?: string | undefined;
  /** The Secrets' reservations at the review. The uninstall ignores them, since a killed command leaves some. */
  readonly reservations?: readonly string[];
  /** Pipelines that would be lost. They are saved to files if the data is kept. */
  readonly atRisk: AtRiskPipelines | undefined;
  /** Pipelines that an unfinished change has saved. */
  readonly stashed: readonly SavedPipeline[];
  /** The release's own pipelines, whose Secrets are deleted. They are saved to files, too. */
  readonly ownPipelines: readonly OwnPipeline[];
  /** The names of the release's trial pods. The uninstall deletes them. */
  readonly trialPods?: readonly string[];
  /** The pods that stop. */
  readonly pods: readonly Pod[];
  /** Whether the namespace is being deleted, which deletes all PVCs in it. */
  readonly namespaceEnds: boolean;
  /** What the user should know before confirming. */
  readonly warnings: readonly string[];
  /** Set if nothing of the release exists. `problems` then says only that. */
  readonly isAbsent?: boolean;
  /** Why the uninstall is not possible. */
  readonly problems: readonly Problem[];
}

/** Returns the PVCs that belong to the release, which `--delete-data` deletes. */
export function ownClaims({ claims }: Pick<UninstallPlan, 'claims'>): ReleaseClaim[] {
  return claims.filter(({ owner }) => owner !== 'user');
}

/** Returns the PVCs that stay even with `--delete-data`. */
export function stayingClaims({ claims, namespaceEnds }: UninstallPlan): ReleaseClaim[] {
  return claims.filter(
    (claim) =>
      claim.owner === 'user' && !isTerminating(claim) && (claim.namespace || !namespaceEnds),
  );
}

/** Whether `claims` has every PVC that `--delete-data` could leave. Only helm's record leads to all of them. */
export function listsAllClaims(plan: UninstallPlan): boolean {
  const { release, leaves, holders, extraSets = [] } = plan;
  return (
    release !== undefined &&
    leaves.length === 0 &&
    ![...holders, ...extraSets].some(({ isUnsure }) => isUnsure) &&
    sortHolders(plan, true).staying.every(({ claims }) => claims.length === 0)
  );
}

/**
 * Sorts the holders that helm leaves into those that stay, and those that go with the data. It leaves out
 * the PVCs that `claims` covers.
 */
export function sortHolders(
  plan: Pick<UninstallPlan, 'target' | 'holders' | 'claims'>,
  deleteData: boolean,
): { readonly staying: Holder[]; readonly erased: Holder[] } {
  const left = plan.holders
    .filter((holder) => !isDetached(holder))
    .filter(({ object, isUnsure }) => isUnsure || holderKindOf(object) !== 'claim');
  if (!deleteData) return { staying: left, erased: [] };

  const uids = ownClaims(plan).map(({ uid }) => uid);
  const erased = left.filter((holder) => holdsOnly(holder, uids, plan.target.namespace));
  const staying = left
    .filter((holder) => !erased.includes(holder))
    .map((holder) => ({
      ...holder,
      claims: holder.claims.filter(({ metadata: { uid = '' } }) => !uids.includes(uid)),
    }));
  return { staying, erased };
}

/** Names every object that goes, besides PVCs and our Secrets. */
export function nameRemoved(plan: UninstallPlan, deleteData: boolean): string[] {
  const erased = sortHolders(plan, deleteData).erased.map(({ object }) => object);
  const names = [...plan.removes, ...erased].map((object) =>
    nameInSentence(object, plan.target.namespace),
  );
  return plan.lastDeploy ? [...names, plan.lastDeploy] : names;
}

/**
 * Returns the PVCs that go with the pods whatever the user chooses, because someone has deleted them.
 * If the whole namespace is being deleted, the uninstall says that instead.
 */
export function doomedClaims({
  claims,
  namespaceEnds,
}: Pick<UninstallPlan, 'claims' | 'namespaceEnds'>): TerminatingClaim[] {
  return namespaceEnds ? [] : findTerminating(claims);
}
