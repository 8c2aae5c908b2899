import { type CommandTarget, onCluster } from '../../shell/cluster-commands.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { helmAnnotations } from './helm-fields.ts';
import { identityLabels, type ManifestObject } from './manifest.ts';
import { markedOwnerOf, type Owner, whereToEdit } from './object-owner.ts';
import type { Metadata } from './objects.ts';
import { isOfXervChart, releaseLabel } from './xerv-workloads.ts';

/** A XERV that runs without a helm record, as after Argo CD, Flux or `render | kubectl apply`. */
export interface Unrecorded {
  /** The live workloads, including that of a bundled server. */
  readonly workloads: readonly ManifestObject[];
  readonly owner: Owner | undefined;
  /** The owner's name, or `kubectl apply`; undefined if the objects name no tool. */
  readonly managedBy: string | undefined;
  /** Whether only helm has written the workloads, so that just its record is missing. */
  readonly hasLostRecord: boolean;
}

/** For an owner that `mayHaveGone`. */
export const describeDoubt = ({ name }: Owner): string =>
  `${name} has applied XERV, and may still manage it.`;

/** Explains how the owner affects a change made here. */
export function describeOwner(
  owner: Owner,
  target: CommandTarget,
): { readonly message: string; readonly next: string } {
  const { name, pause, isSuspended } = owner;
  const manages = `${name} manages release ${target.release}`;
  const change = `Make the change ${whereToEdit(owner)}`;
  if (owner.mayHaveGone)
    return {
      message: describeDoubt(owner),
      next: `If it still manages release ${target.release}, it may revert changes made here. ${change} then.`,
    };
  if (isSuspended)
    return {
      message: `${manages}. It is suspended, and may revert changes made here when it resumes.`,
      next: `${change} before you resume it.`,
    };
  return {
    message: `${manages}, and may revert changes made here.`,
    next: pause
      ? `${change}, or pause it first, which affects everything it manages: ${onCluster(target, pause)}`
      : `${change}.`,
  };
}

/** Explains how to move XERV from its owner to helm; empty if the owner has no command for that. */
export function describeHandOver(
  { name, gitTool, release }: Owner,
  target: CommandTarget,
): string[] {
  if (!release) return [];
  return [
    `To move it to helm, make sure that ${name} manages nothing but XERV. Remove it from ${gitTool} without its objects. Then remove the labels and annotations that name ${gitTool}, and install again:`,
    onCluster(target, release),
  ];
}

/** The release that takes objects over. */
export interface Taker extends Pick<CommandTarget, 'namespace' | 'release'> {
  /** Set if XERV runs without a record. helm's annotations then prove nothing. */
  readonly isUnrecorded?: boolean;
}

/**
 * Whether an object belongs to nobody else, so that this release may take it over: it was applied without
 * helm (`render | kubectl apply`), has outlived helm's record, or was copied from a release of the same
 * name in another namespace.
 */
export function mayTakeOver(
  metadata: Metadata,
  { namespace, release, isUnrecorded = false }: Taker,
): boolean {
  const { labels, annotations } = metadata;
  if (markedOwnerOf(metadata)) return false;
  const manager = annotations[helmAnnotations.release];
  if (manager === undefined && (bundledServerOf({ metadata }) || isOfXervChart(metadata)))
    return labels[releaseLabel] === release;
  if (manager === undefined)
    return Object.entries(identityLabels(release, undefined)).every(
      ([key, value]) => labels[key] === value,
    );
  const origin = annotations[helmAnnotations.namespace] ?? namespace;
  return (
    manager === release &&
    metadata.namespace === namespace &&
    (isUnrecorded || origin !== namespace)
  );
}

/**
 * Whether a live object is of this release, whatever helm's record says.
 * @param label the value of the release's label, if a tool has replaced it
 */
export function belongsTo(
  { namespace, release }: Taker,
  metadata: Metadata,
  label = release,
): boolean {
  const { labels, annotations, ownerReferences } = metadata;
  // A controller may copy labels and annotations to what it makes, as KEDA does to its autoscaler.
  if (ownerReferences.some(({ controller }) => controller)) return false;
  if (helmAnnotations.release in annotations)
    return (
      annotations[helmAnnotations.release] === release &&
      annotations[helmAnnotations.namespace] === namespace
    );
  // Labels do not tell this release from one of the same name in another namespace.
  return (
    metadata.namespace === namespace && isOfXervChart(metadata) && labels[releaseLabel] === label
  );
}
