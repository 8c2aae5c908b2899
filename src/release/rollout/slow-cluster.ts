// A cloud's troubles pass, but that takes minutes. So a change explains them early, and gives up late.

import { isDeepStrictEqual } from 'node:util';
import { majorityOf } from '../../base/backends.ts';
import {
  allWorkloadsOf,
  type ManifestObject,
  workloadsOf,
} from '../../cluster/objects/manifest.ts';
import { getNode, type Path } from '../../values/tree.ts';
import type { Diagnosis } from '../events.ts';
import type { AdviceContext, PossibleCause } from './causes/possible-cause.ts';
import { changesAmong, namesChangedValue, type ValuesContext } from './name-values.ts';
import { allContainersOf } from './pod-state.ts';
import { readyXervPods, type Snapshot } from './snapshot.ts';

type Objects = readonly ManifestObject[];

/** What decides how long a change waits for a trouble of the cluster. */
export interface TroubleRule extends Pick<AdviceContext, 'failing' | 'wasUp'> {
  readonly seconds: number;
  /** The manifests of the last revision that ran and of this change, if it is an upgrade. */
  readonly upgrade?: { readonly before: Objects; readonly after: Objects } | undefined;
  /** The Raft members that stay while others leave. */
  readonly staying?: readonly string[];
}

/** Gives each trouble of the cluster its longer wait. */
export function extendWaits(
  causes: readonly PossibleCause[],
  snapshot: Snapshot,
  rule: TroubleRule | undefined,
): PossibleCause[] {
  return causes.map((cause) =>
    rule && cause.isTrouble && !givesUpEarly(cause, snapshot, rule)
      ? { ...cause, extendedSeconds: rule.seconds }
      : cause,
  );
}

/** Whether a trouble gets only its grace period, because a longer wait would do more harm than good. */
function givesUpEarly(cause: PossibleCause, snapshot: Snapshot, rule: TroubleRule): boolean {
  const { upgrade, failing, wasUp } = rule;
  if (skipsUnreadyMember(snapshot, rule)) return true;
  if (!upgrade) return false;

  // The change is the likely cause. But a new image is not the reason why its registry fails.
  if (!cause.unpulledContainer && blamesChange(cause, { snapshot, failing })) return true;

  // Each second prolongs an outage that a rollback may end.
  if (!wasUp || readyXervPods(snapshot).length > 0) return false;
  const differs = (read: (objects: Objects) => unknown[]) =>
    !isDeepStrictEqual(read(upgrade.before), read(upgrade.after));
  return (
    differs(demandsOf) ||
    differs((objects) => imagesOf(objects, cause.unpulledContainer)) ||
    changesAmong(failing, valuesThatCanCause(cause, upgrade.after)).length > 0
  );
}

/** While members leave Raft, a ready majority lets the change continue when a wait ends: see `scale-members.ts`. */
export function skipsUnreadyMember(snapshot: Snapshot, rule: TroubleRule | undefined): boolean {
  const ready = readyXervPods(snapshot).map(({ metadata }) => metadata.name);
  return hasMajority(rule?.staying ?? [], ready);
}

/** A trouble of the cluster that a revision waits for. */
export interface AwaitedTrouble {
  readonly diagnosis: Diagnosis;
  /** The changed values that can be behind it. With any, it may not pass by itself. */
  readonly suspects: readonly Path[];
}

/** Returns the main cause, if all causes are troubles of the cluster that point to no changed value. */
export function findAwaitedTrouble(
  causes: readonly PossibleCause[],
  context: ValuesContext,
  objects: Objects,
): AwaitedTrouble | undefined {
  const [main] = causes;
  if (!main || causes.some((cause) => !cause.isTrouble || blamesChange(cause, context)))
    return undefined;
  const candidates = causes
    .filter(({ diagnosis }) => !diagnosis.isClusterFault)
    .flatMap((cause) => valuesThatCanCause(cause, objects));
  return { diagnosis: main.diagnosis, suspects: changesAmong(context.failing, candidates) };
}

/** Whether a cause points to a value that differs from the last revision that ran. */
const blamesChange = (cause: PossibleCause, context: ValuesContext): boolean =>
  namesChangedValue(cause, context) ||
  changesAmong(context.failing, cause.decidingValues).length > 0;

/** Webhooks and network plugins act on these. */
const podMetadata = [['serviceMesh'], ['podLabels'], ['commonLabels'], ['podAnnotations']];
const registryLogin = [['serviceAccount'], ['imagePullSecrets'], ['global', 'imagePullSecrets']];

/** The values that can cause a trouble without showing in its diagnosis. */
function valuesThatCanCause(
  { diagnosis: { cause }, unpulledContainer }: PossibleCause,
  objects: Objects,
): Path[] {
  if (cause === 'no-sandbox' || cause === 'pods-refused') return podMetadata;
  if (cause !== 'image-pull') return [];
  const isInjected = imagesOf(objects, unpulledContainer).length === 0;
  return [...registryLogin, ...(isInjected ? podMetadata : [])];
}

export const hasMajority = (members: readonly string[], ready: readonly string[]): boolean =>
  members.filter((name) => ready.includes(name)).length >= majorityOf(members.length);

const placementFields = [
  'nodeSelector',
  'affinity',
  'tolerations',
  'topologySpreadConstraints',
  'priorityClassName',
  'runtimeClassName',
  'schedulerName',
];

/** What XERV's pods demand of a node and of the storage. */
function demandsOf(objects: Objects): unknown[] {
  return workloadsOf(objects).map(({ object: { spec } }) => {
    const pod = spec.template?.spec;
    return {
      placement: placementFields.map((field) => getNode(pod, [field])),
      resources: pod && allContainersOf(pod).map(({ resources }) => resources),
      volumes: [pod?.volumes, spec.volumeClaimTemplates?.map((claim) => claim.spec)],
    };
  });
}

/** Reads the manifest instead of the pod, because webhooks rewrite images and add containers. */
function imagesOf(objects: Objects, container: string | undefined): unknown[] {
  return allWorkloadsOf(objects)
    .flatMap(({ object: { spec } }) => (spec.template ? allContainersOf(spec.template.spec) : []))
    .filter(({ name }) => name === container)
    .map(({ image, imagePullPolicy }) => [image, imagePullPolicy]);
}
