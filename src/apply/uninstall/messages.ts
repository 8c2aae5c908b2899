import { environmentVariable } from '../../base/environment-variable.ts';
import { serverNames, servers } from '../../base/servers.ts';
import { counted } from '../../base/text.ts';
import { eraseVolumes, freeVolumes } from '../../checks/storage/released-volumes.ts';
import { ownCommand } from '../../cli/own-command.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import type { PlannedFile } from '../../release/types.ts';
import { namespaceEnding } from '../../release/volumes/claims.ts';
import { kubectlCommand, onCluster } from '../../shell/cluster-commands.ts';
import { pipelineSecretPath } from '../../values/pipeline.ts';
import { connectionPaths } from '../../values/secrets.ts';
import { getNode } from '../../values/tree.ts';
import type { Deletion } from './delete-claims.ts';
import { ownClaims, type UninstallPlan } from './uninstall-plan.ts';

/** The values that fit the kept data. */
export interface KeptValues {
  /** Their file, as the user sees its path. */
  readonly valuesFile?: string | undefined;
  /** Set unless that file has them already. */
  readonly toWrite?: PlannedFile;
  /** The user's file with the release's pipeline. If it is unchanged, no copy is written. */
  readonly pipelineFile?: string | undefined;
  /** Why they cannot be saved. */
  readonly unsaved?: string;
}

export interface UninstallChoices extends KeptValues {
  /** Whether to delete the release's PVCs. PVCs of the user always stay. */
  readonly deleteData: boolean;
  /** Whether Secrets of this program stay unless the plan names them. */
  readonly keepsOtherSecrets?: boolean;
  /**
   * How long pods, and then PVCs, may take to disappear. By default it depends on the pods' grace
   * periods.
   */
  readonly timeoutSeconds?: number;
}

/** Describes the PVCs after an interrupted uninstall. */
export function describeDeletions(deletions: readonly Deletion[]): string {
  if (deletions.length === 0) return 'No PVC was deleted.';
  const left = deletions.filter(({ fate }) => fate !== 'gone');
  return left.length === 0 ? 'All of its PVCs are deleted.' : describeLeft(left);
}

/** Lists PVCs that exist or may exist. */
export function describeLeft(left: readonly Deletion[]): string {
  const names = (wanted: Deletion['fate']) =>
    left.flatMap(({ entry, fate }) => (fate === wanted ? [entry.name] : [])).join(', ');
  return [
    ...(names('there') ? [`Still there: ${names('there')}.`] : []),
    ...(names('unknown') ? [`Possibly still there: ${names('unknown')}.`] : []),
  ].join(' ');
}

/** The command that finishes an uninstall. */
export function finishCommand({ target }: UninstallPlan, { deleteData }: UninstallChoices): string {
  return `To finish: ${ownCommand(target, 'uninstall', deleteData ? '--delete-data' : '--keep-data')}`;
}

/** Describes the data while pods still run. */
export function stateUnderPods(
  { namespaceEnds, target }: UninstallPlan,
  { deleteData }: UninstallChoices,
): string {
  if (namespaceEnds) return namespaceEnding(target, []);
  return deleteData
    ? 'All data is still there: a PVC is deleted only after its pods have stopped.'
    : 'All data is still there.';
}

/** The release's PVCs with data, and those without a volume. */
export function keptClaims(plan: Pick<UninstallPlan, 'claims'>) {
  const all = ownClaims(plan);
  const names = (isEmpty: boolean) =>
    all.filter(({ volume }) => (volume.kind === 'none') === isEmpty).map(({ name }) => name);
  return { withData: names(false), empty: names(true) };
}

/**
 * Describes what remains after the uninstall.
 * @param isBrief counts the volumes, which the review has named
 */
export function finalState(
  plan: UninstallPlan,
  { deleteData }: UninstallChoices,
  { isBrief = false } = {},
): string {
  if (plan.namespaceEnds) return namespaceEnding(plan.target, []);
  const { withData, empty } = deleteData ? { withData: [], empty: [] } : keptClaims(plan);
  const volumes = isBrief ? counted(withData.length, 'volume') : withData.join(', ');
  const retained = deleteData ? retainedVolumes(plan).map(({ name }) => name) : [];
  const deleted = isBrief && deleteData ? ownClaims(plan).length : 0;
  return [
    ...(deleted > 0 ? [`Deleted ${counted(deleted, 'PVC')}.`] : []),
    ...(retained.length > 0
      ? [`The data is still in PersistentVolume ${retained.join(', ')}.`]
      : []),
    ...(withData.length > 0 ? [`The data is kept in ${volumes}.`] : []),
    ...(empty.length > 0
      ? [
          `${empty.join(', ')} never got a volume and ${empty.length === 1 ? 'holds' : 'hold'} no data.`,
        ]
      : []),
    `Namespace ${plan.target.namespace} stays.`,
  ].join(' ');
}

/** Suggests what to do with the PVCs that were kept, and with the file of a saved pipeline. */
export function nextSteps(
  plan: UninstallPlan,
  { deleteData, valuesFile }: UninstallChoices,
  pipelineFile?: string,
): string[] {
  if (deleteData) return retainedSteps(plan);
  const { withData, empty } = keptClaims(plan.namespaceEnds ? { claims: [] } : plan);
  const pipeline = pipelineFile ?? (removesPipeline(plan) ? 'FILE' : undefined);
  return [
    ...(empty.length > 0
      ? [
          `Before you install with another StorageClass, delete the PVCs without data: ${kubectlCommand(plan.target, 'delete', 'pvc', ...empty)}`,
        ]
      : []),
    ...(withData.length > 0
      ? [
          `Install again on the kept data${valuesFile ? '' : ', from your values FILE'}: ${ownCommand(plan.target, 'install', '-f', valuesFile ?? 'FILE', ...(pipeline ? ['--pipeline', pipeline] : []))}`,
          ...describeRemovedUrls(plan),
          `Delete the data: ${ownCommand(plan.target, 'uninstall', '--delete-data')}`,
        ]
      : []),
    ...(withData.length === 0 && pipelineFile
      ? [`To install it with the saved pipeline, add --pipeline ${pipelineFile}`]
      : []),
  ];
}

/** The volumes that outlive their PVCs, as Released. */
const retainedVolumes = (plan: UninstallPlan) =>
  ownClaims(plan).flatMap(({ volume }) =>
    volume.kind === 'known' && volume.reclaimPolicy === 'Retain' ? [volume] : [],
  );

/** Left to the user: Retain is meant to require a second step before data is deleted. */
function retainedSteps(plan: UninstallPlan): string[] {
  const volumes = retainedVolumes(plan);
  if (volumes.length === 0) return [];
  const all = volumes.map(({ name }) => name);
  const provisioned = volumes.flatMap(({ name, isProvisioned }) => (isProvisioned ? [name] : []));
  const manual = all.filter((name) => !provisioned.includes(name));
  return [
    ...(provisioned.length > 0
      ? [`Erase the data for good: ${onCluster(plan.target, eraseVolumes(provisioned))}`]
      : []),
    ...(manual.length > 0
      ? [`To erase the data, delete the files of ${manual.join(', ')} on the storage itself.`]
      : []),
    `A Released volume takes no new PVC. To let the next install use it, with any data still on it: ${onCluster(plan.target, freeVolumes(all))}`,
  ];
}

/** Whether the uninstall deletes the Secret with the release's pipeline. */
export function removesPipeline({ release, secrets }: UninstallPlan): boolean {
  return secrets.some((name) => name === getNode(release?.values, pipelineSecretPath));
}

/** The values still name the Secrets with URLs, which an uninstall deletes. */
function describeRemovedUrls({ release, secrets }: UninstallPlan): string[] {
  return serverNames
    .filter((server) =>
      secrets.some(
        (name) => name === getNode(release?.values, connectionPaths(server).existingSecret),
      ),
    )
    .map(
      (server) =>
        `That install needs the ${servers[server].product} URL again, in ${environmentVariable({ name: `${server}-url` })}.`,
    );
}

/** Reports the deleted PVCs, and the volumes that stay. */
export function* reportDeletions(deletions: readonly Deletion[]): Generator<ReleaseEvent, void> {
  for (const { entry, problem } of deletions) {
    if (problem) continue;
    yield { type: 'removed', object: `PersistentVolumeClaim ${entry.name}` };
    if (entry.volume.kind === 'known' && entry.volume.reclaimPolicy === 'Retain')
      yield {
        type: 'kept',
        object: `PersistentVolume ${entry.volume.name}`,
        why: 'its reclaim policy is Retain: it stays as Released, with the data',
      };
  }
}

/** Reports what the uninstall keeps. */
export function* reportKept(
  { claims, leaves }: UninstallPlan,
  { deleteData }: UninstallChoices,
): Generator<ReleaseEvent, void> {
  for (const object of leaves)
    yield { type: 'kept', object, why: 'the chart tells helm to leave it' };
  for (const { name, size, owner, onKeep } of claims)
    if (!deleteData || owner === 'user')
      yield {
        type: 'kept',
        object: `PersistentVolumeClaim ${name} (${size})`,
        why: onKeep,
        brief: false,
      };
}
