import { isRetained, type TerminatingClaim } from '../../checks/shared/describe-terminating.ts';
import type { Finding } from '../../checks/types.ts';
import { allWorkloadsOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import type { PlannedData } from '../../release/preview.ts';
import {
  type ClaimSize,
  chartClaims,
  claimsInUse,
  templateClaims,
  wantedSizes,
} from '../../release/volumes/claim-sizes.ts';
import type { ReleaseClaim } from '../../release/volumes/claims.ts';
import { isSmaller } from '../../values/quantity.ts';
import { asWorkload } from './disruption.ts';
import type { WorkloadChange } from './stopping-pods.ts';

type KnownClaim = Pick<ReleaseClaim, 'name' | 'size' | 'owner' | 'volume' | 'fixedSize'>;

export interface DataInput {
  readonly wanted: readonly ManifestObject[];
  readonly running: readonly ManifestObject[];
  /** The workloads that the change writes or removes. */
  readonly workloads: readonly Pick<WorkloadChange, 'object' | 'after'>[];
  /** Existing PVCs of the release; undefined if they cannot be read. */
  readonly claims: readonly KnownClaim[] | undefined;
  readonly claimsToKeep: readonly string[];
  /** Whether new Raft members start before their StatefulSet gets the new size. */
  readonly addsMembersFirst?: boolean;
  /** The PVCs whose growth the change waits for. By default, all small ones grow. */
  readonly awaited?: readonly string[] | undefined;
}

/**
 * Plans what happens to each PVC, and lists deleted PVCs first. A StatefulSet's retention policy may
 * delete PVCs together with the StatefulSet or with a removed replica.
 */
export function planData(input: DataInput): PlannedData[] {
  const { wanted, running, claims, claimsToKeep, addsMembersFirst, awaited } = input;
  const sizes = wantedSizes(wanted);
  const used = claimsInUse(wanted);
  const usedBefore = claimsInUse(running);
  const known = claims ?? claimsOfRelease(running);

  const existing = known.map((entry): PlannedData => {
    const { name: claim, size, owner } = entry;
    const planned = (fate: PlannedData['fate'], message: string) => ({
      claim,
      size,
      fate,
      message,
    });
    const wantedSize = sizes.get(claim);
    const isLeftSmall = isSmaller(size, wantedSize ?? size) && awaited?.includes(claim) === false;
    if (isLeftSmall && !entry.fixedSize) {
      const use = describeUse(entry, size, usedBefore.has(claim));
      return { ...planned('used', `${use}; has not grown to ${wantedSize}`), staysSmall: true };
    }
    if (wantedSize !== undefined)
      return {
        ...planned('used', describeUse(entry, wantedSize, usedBefore.has(claim))),
        ...(entry.fixedSize && isSmaller(size, wantedSize) && { fixedSize: true }),
      };

    // A retention policy deletes a PVC whoever made it, and even if the new pods name it.
    const isProtected = claimsToKeep.includes(claim);
    if (!isProtected && policyFor(claim, input) === 'Delete')
      return planned(
        'deleted',
        `deleted by the StatefulSet's retention policy; its volume: ${volumeOf(entry)}`,
      );
    if (owner === 'user' && !isProtected) return planned('untouched', 'not part of the release');
    if (used.has(claim)) return planned('used', describeUse(entry, size, usedBefore.has(claim)));
    return planned('kept', `no longer used; ${isProtected ? 'kept' : 'stays'} with its data`);
  });

  const existingNames = new Set(known.map(({ name }) => name));
  const [, formerSize] = (addsMembersFirst && templateClaims(running)[0]) || [];
  const created = [...sizes].flatMap(([claim, wantedSize]): PlannedData[] => {
    // A volume that starts too small grows later, but one that starts too large cannot shrink.
    const size = formerSize && isSmaller(wantedSize, formerSize) ? formerSize : wantedSize;
    return existingNames.has(claim)
      ? []
      : [{ claim, size, fate: 'created', message: 'new and empty' }];
  });

  return [...existing, ...created].sort(byFate);
}

const order: readonly PlannedData['fate'][] = ['deleted', 'kept', 'used', 'untouched', 'created'];
const byFate = (a: PlannedData, b: PlannedData): number =>
  order.indexOf(a.fate) - order.indexOf(b.fate);

/**
 * Corrects the fate of the PVCs that are being deleted.
 * @param stopping those of them whose pods the change may stop
 */
export function withTerminating(
  data: readonly PlannedData[],
  terminating: readonly TerminatingClaim[],
  stopping: readonly TerminatingClaim[],
): PlannedData[] {
  const corrected = terminating.map((entry): PlannedData => {
    const { name: claim, size, volume } = entry;
    const end = isRetained(entry)
      ? `volume ${volume} then keeps the data, but XERV no longer finds it`
      : 'the data is then lost';
    if (stopping.includes(entry)) {
      const message = `is being deleted, and this change may stop its pod; ${end}`;
      return { claim, size, fate: isRetained(entry) ? 'kept' : 'deleted', message };
    }
    const fate = data.find((planned) => planned.claim === claim)?.fate ?? 'used';
    return {
      claim,
      size,
      fate,
      message: `is being deleted, and goes when no pod mounts it; ${end}`,
    };
  });
  const others = data.filter(({ claim }) => !terminating.some(({ name }) => name === claim));
  return [...corrected, ...others].sort(byFate);
}

/** Returns the retention policy that decides on a PVC which the change no longer uses. */
function policyFor(claim: string, { running, workloads }: DataInput) {
  const owner = claim.replace(/-\d+$/, '');
  const set = allWorkloadsOf(running).find(({ name, object }) =>
    object.spec.volumeClaimTemplates?.some(({ metadata }) => `${metadata.name}-${name}` === owner),
  );
  const change = workloads.find(({ object }) => object === `StatefulSet/${set?.name}`);
  // The user's own StatefulSet leaves its PVCs behind, because a step detaches them.
  if (!change || (set?.isExtra && !change.after)) return undefined;
  // If the StatefulSet stays, its new policy applies before its replicas are removed.
  return change.after
    ? asWorkload(change.after)?.spec.persistentVolumeClaimRetentionPolicy?.whenScaled
    : set?.object.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted;
}

/** A PVC from an earlier install still has its data: a raft member continues from there. */
function describeUse(claim: KnownClaim, wanted: string, wasUsed: boolean): string {
  const { size } = claim;
  const use = wasUsed ? 'stays in use, with its data' : 'is used again, with its old data';
  if (isSmaller(wanted, size)) return `${use}; keeps its ${size}, as volumes cannot shrink`;
  if (!isSmaller(size, wanted)) return use;
  if (claim.fixedSize) return `${use}; keeps its ${size}, as its provisioner cannot resize it`;
  return `${use}; grows to ${wanted}, and cannot shrink again`;
}

/** Says which volumes stay smaller than the values ask for. The review and the outcome both show it. */
export function describeFixedSizes(data: readonly PlannedData[]): string[] {
  const fixed = data.filter((entry) => entry.fixedSize);
  const sizes = [...new Set(fixed.map(({ size }) => size))].join(' or ');
  if (fixed.length === 0) return [];
  return fixed.length === 1
    ? [`PVC ${fixed[0]?.claim} keeps its ${sizes}, because its provisioner cannot resize it.`]
    : [
        `${fixed.length} volumes keep their ${sizes}, because their provisioner cannot resize them.`,
      ];
}

/** Says in the outcome which volumes do not follow the values. XV-903 warns of nothing else. */
export function describeKeptVolumes(
  findings: readonly Finding[],
  data: readonly PlannedData[],
): string[] {
  const kept = findings.filter(({ check, status }) => check === 'XV-903' && status === 'warn');
  return [...kept.map(({ message }) => message), ...describeFixedSizes(data)];
}

/** Returns the PVCs that a manifest implies. They stand in for live PVCs that cannot be read. */
function claimsOfRelease(manifest: readonly ManifestObject[]): KnownClaim[] {
  const claims = (sizes: readonly ClaimSize[], owner: ReleaseClaim['owner']) =>
    sizes.map(([name, size]) => ({
      name,
      size,
      owner,
      volume: { kind: 'unknown', name } as const,
    }));
  return [
    ...claims(chartClaims(manifest), 'chart'),
    ...claims(templateClaims(manifest), 'stateful-set'),
  ];
}

function volumeOf({ volume }: KnownClaim): string {
  if (volume.kind === 'none') return 'none';
  if (volume.kind === 'unknown') return 'cannot be read';
  return volume.reclaimPolicy === 'Delete' ? 'deleted, the data is lost' : 'retained';
}
