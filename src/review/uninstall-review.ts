import { uninstallWarnings } from '../apply/uninstall/messages.ts';
import {
  doomedClaims,
  listsAllClaims,
  nameRemoved,
  ownClaims,
  sortHolders,
  type UninstallPlan,
} from '../apply/uninstall/uninstall-plan.ts';
import { counted } from '../base/text.ts';
import { isRetained } from '../checks/shared/describe-terminating.ts';
import { inNamespace } from '../cluster/objects/identity.ts';
import { workloadsOf } from '../cluster/objects/manifest.ts';
import { apiKeySourceOf } from '../cluster/objects/xerv-workloads.ts';
import { type Line, labelled } from '../plain/line.ts';
import type { ReleaseClaim } from '../release/volumes/claims.ts';
import { describeHolder } from '../release/volumes/holders.ts';
import { apiKeySecretName } from '../values/api-key.ts';
import { hookLines } from './rows.ts';

/** The review of an uninstall: what it removes and what it keeps. */
export function uninstallLines(plan: UninstallPlan, deletesData: boolean): readonly Line[] {
  const { target, claims, ownPipelines, versionNote } = plan;
  const erased = findErased(plan, deletesData);
  const others = claims.filter((claim) => !erased.includes(claim));
  const { staying } = sortHolders(plan, deletesData);
  const pipelineFate = deletesData ? 'deleted' : 'saved to a file';

  return [
    ...labelled('Deletes', describeErased(erased, deletesData && leavesNoData(plan, others))),
    ...labelled('Removes', describeRemoved(plan, deletesData)),
    ...labelled(
      'Keeps',
      staying.map((holder) => describeHolder(holder, target.namespace)),
    ),
    ...labelled('Volumes', [
      ...describeFates(others, deletesData ? ownClaims(plan) : []),
      ...(versionNote && !deletesData
        ? [`annotated with XERV's version, ${versionNote.version}`]
        : []),
    ]),
    ...labelled(
      'Pipeline',
      ownPipelines.map(({ name }) => `${name} is ${pipelineFate}`),
    ),
    ...hookLines(target, [plan]),
    ...labelled('API key', describeApiKey(plan)),
    ...uninstallWarnings(plan, deletesData).map((text): Line => ({ text, sign: 'warning' })),
  ];
}

/** Finds the PVCs whose data is lost: someone has deleted them already, or this uninstall does, and their volume goes too. */
function findErased(plan: UninstallPlan, deletesData: boolean): readonly ReleaseClaim[] {
  const doomed = doomedClaims(plan).flatMap((claim) => (isRetained(claim) ? [] : claim.name));
  const isDoomed = ({ name, namespace }: ReleaseClaim) => !namespace && doomed.includes(name);
  const deleted = deletesData ? ownClaims(plan) : [];
  const takesVolume = ({ volume }: ReleaseClaim) =>
    volume.kind === 'known' && volume.reclaimPolicy === 'Delete';
  return plan.claims.filter(
    (claim) => isDoomed(claim) || (deleted.includes(claim) && takesVolume(claim)),
  );
}

/** @param others the PVCs that are not erased */
const leavesNoData = (plan: UninstallPlan, others: readonly ReleaseClaim[]): boolean =>
  listsAllClaims(plan) && others.every(({ volume }) => volume.kind === 'none');

function describeErased(erased: readonly ReleaseClaim[], isAllData: boolean): string[] {
  const shares = erased.filter(({ volume }) => volume.kind === 'known' && volume.mayKeepFiles);
  const disks = erased.filter((claim) => !shares.includes(claim));
  const start = isAllData && shares.length === 0 ? 'all data:' : 'the data of';
  return [
    ...(disks.length > 0 ? [`${start} ${describeVolumes(disks)}`] : []),
    ...(shares.length > 0
      ? [`${describeVolumes(shares)}, but the files may stay on the file server`]
      : []),
  ];
}

function describeRemoved(plan: UninstallPlan, deletesData: boolean): string[] {
  const names = [
    ...nameRemoved(plan, deletesData),
    ...plan.secrets.map((name) => `Secret ${name}`),
    ...(plan.trialPods ?? []).map((name) => `Pod ${name}`),
  ];
  return names.length > 0 ? [names.join(', ')] : [];
}

/** Groups the PVCs by what happens to them. */
function describeFates(
  claims: readonly ReleaseClaim[],
  deleted: readonly ReleaseClaim[],
): string[] {
  const fateOf = (claim: ReleaseClaim) => (deleted.includes(claim) ? claim.onDelete : claim.onKeep);
  return [...new Set(claims.map(fateOf))].map(
    (fate) => `${describeVolumes(claims.filter((claim) => fateOf(claim) === fate))}: ${fate}`,
  );
}

function describeApiKey({ target, secrets, manifest }: UninstallPlan): string[] {
  const name = apiKeySecretName(target.release);
  if (!secrets.includes(name)) return [];
  // The Secret outlasts a change that turns the key off, or takes it from another Secret.
  const source = apiKeySourceOf(workloadsOf(manifest)[0]?.object.spec.template?.spec);
  return source?.name === name
    ? ['is deleted; a later install generates a new one']
    : ['the key that was generated earlier is deleted'];
}

/** Returns a text such as `2 volumes (data-xerv-0 50Gi, data-xerv-1 50Gi)`. */
function describeVolumes(claims: readonly ReleaseClaim[]): string {
  const names = claims
    .map(({ name, size, namespace }) => inNamespace(`${name} ${size}`, namespace))
    .join(', ');
  return `${counted(claims.length, 'volume')} (${names})`;
}
