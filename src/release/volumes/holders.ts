// A holder is an object of the release that would take a volume with it. helm must not delete one.

import { cut } from '../../base/text.ts';
import { groupOf } from '../../cluster/api/resources.ts';
import { deletePolicyKey, type Hook } from '../../cluster/helm/hooks.ts';
import {
  describeObject,
  inNamespace,
  nameForKubectl,
  namespaceOf,
  type ObjectReference,
  otherNamespaceOf,
} from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { PersistentVolumeClaim } from '../../cluster/objects/objects.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { describeClaim } from '../rollout/rollout-state.ts';

export interface Holder {
  readonly object: ManifestObject;
  /** The live PVCs that would go with it. A PVC holds itself. */
  readonly claims: readonly PersistentVolumeClaim[];
  /** Whether it may hold further PVCs, because they or their owners could not be read. */
  readonly isUnsure: boolean;
}

type HolderKind = 'claim' | 'workload' | 'owner' | 'volume' | 'namespace' | 'definition';

/** The keys are `group/Kind`. Any other kind can hold a PVC only as its owner. */
const holderKinds: Readonly<Record<string, HolderKind>> = {
  '/PersistentVolumeClaim': 'claim',
  '/PersistentVolume': 'volume',
  '/Namespace': 'namespace',
  'apiextensions.k8s.io/CustomResourceDefinition': 'definition',
  '/Pod': 'workload',
  'apps/DaemonSet': 'workload',
  'apps/Deployment': 'workload',
  'apps/ReplicaSet': 'workload',
  'apps/StatefulSet': 'workload',
  'batch/CronJob': 'workload',
  'batch/Job': 'workload',
};

export const holderKindOf = ({ apiVersion, kind }: ObjectReference): HolderKind =>
  holderKinds[`${groupOf(apiVersion)}/${kind}`] ?? 'owner';

/** The release's own Namespace also holds helm's record and the user's Secrets, so it counts even without a PVC. */
export const isOwnNamespace = (object: ObjectReference, releaseNamespace: string): boolean =>
  holderKindOf(object) === 'namespace' && object.metadata.name === releaseNamespace;

/** A workload that stayed would keep running. So it goes, and we detach its PVCs first. */
export const isDetached = ({ object }: Holder): boolean => holderKindOf(object) === 'workload';

/** Whether its PVCs are the release's. A Namespace, a PersistentVolume or a CRD may hold anyone's. */
export const ownsItsClaims = ({ object }: Holder): boolean =>
  ['claim', 'workload', 'owner'].includes(holderKindOf(object));

export const asObject = ({ metadata }: PersistentVolumeClaim): ObjectReference => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata,
});

/** Whether a holder can be deleted without harm to any PVC besides those with these uids. */
export function holdsOnly(
  { object, claims, isUnsure }: Holder,
  uids: readonly (string | undefined)[],
  releaseNamespace: string,
): boolean {
  if (isUnsure || isOwnNamespace(object, releaseNamespace)) return false;
  return claims.every(({ metadata }) => uids.includes(metadata.uid));
}

const maxNamed = 4;

/** Returns a text such as `PVC db-1 (10Gi), db-2 (10Gi)`. */
export function describeHeldClaims({ object, claims }: Holder, releaseNamespace: string): string {
  const kind = holderKindOf(object);
  const home =
    kind === 'namespace'
      ? object.metadata.name
      : namespaceOf(object, releaseNamespace) || releaseNamespace;
  const names = claims.map((claim) => {
    const { name, size } = describeClaim(claim);
    return inNamespace(`${name} (${size})`, otherNamespaceOf(asObject(claim), home));
  });
  return claims.length > 0 ? `PVC ${cut(names, maxNamed).join(', ')}` : 'the PVCs';
}

/** Says why a holder stays, as the end of a sentence. */
export function whyItStays(holder: Holder, releaseNamespace: string): string {
  const { object, claims } = holder;
  if (holderKindOf(object) === 'claim') return 'it holds data';
  if (claims.length > 0) return `it holds ${describeHeldClaims(holder, releaseNamespace)}`;
  return isOwnNamespace(object, releaseNamespace)
    ? 'it is the release’s own'
    : 'it may hold PVCs, which you cannot check';
}

/** Says what stays of a holder, for the row "Keeps" of a review. */
export function describeHolder(holder: Holder, releaseNamespace: string): string {
  const name = describeObject(holder.object, releaseNamespace);
  return isDetached(holder)
    ? `${describeHeldClaims(holder, releaseNamespace)} of ${name}`
    : `${name}: ${whyItStays(holder, releaseNamespace)}`;
}

/**
 * Advises the commands that delete what stays of these holders. A Namespace or a CRD gets none, because it
 * may hold other people's objects by then.
 */
export function adviseDeletion(holders: readonly Holder[], target: CommandTarget): string[] {
  const ofKind = (kind: HolderKind) =>
    holders.filter(({ object }) => holderKindOf(object) === kind);
  // kubectl waits until a PersistentVolume is gone, so its PVC must go first.
  const objects = [
    ...[...ofKind('owner'), ...ofKind('claim')].map(({ object }) => object),
    ...ofKind('workload').flatMap(({ claims }) => claims.map(asObject)),
    ...ofKind('volume').map(({ object }) => object),
  ];
  const homeOf = (object: ObjectReference) => namespaceOf(object, target.namespace);
  return [...new Set(objects.map(homeOf))].map((namespace) => {
    const names = objects.filter((object) => homeOf(object) === namespace).map(nameForKubectl);
    const what = namespace
      ? `To delete what stays in namespace ${namespace}, with its data`
      : 'To delete the PersistentVolumes after their PVCs';
    return `${what}: ${kubectlCommand({ ...target, namespace }, 'delete', ...names)}`;
  });
}

/** helm deletes a hook by its delete policy, whatever its resource policy says (pkg/action/hooks.go). */
export function warnOfClaimHooks(hooks: readonly Hook[], releaseNamespace: string): string[] {
  return hooks
    .filter(({ object }) => holderKindOf(object) === 'claim')
    .filter(({ object }) => object.metadata.annotations[deletePolicyKey]?.trim() !== 'hook-failed')
    .map(
      ({ object }) =>
        `${describeObject(object, releaseNamespace)} is a hook, so helm replaces it with an empty one each time it runs. Keep lasting data in a PVC that is not a hook.`,
    );
}
