import { questionFlag } from '../../base/question-id.ts';
import { findById, idOf } from '../../cluster/objects/identity.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { xervRoutes } from '../../cluster/objects/xerv-objects.ts';
import { isPolicyFor } from '../../facts/access/istio-guards.ts';
import { withLeftRoutes } from '../../facts/access/left-routes.ts';
import {
  allRequireApiKey,
  hasApiKey,
  isWeaker,
  judgeProtection,
  type Protection,
  podTemplatesOf,
} from '../../facts/access/protection.ts';
import type { PlannedObject } from '../../release/preview.ts';
import type { Tree } from '../../values/tree.ts';
import { dropRemoved } from '../dry-run/helm-3-merge.ts';
import { type ObjectsInput, objectAfter } from './objects.ts';
import type { ClusterState, CompareInput } from './read-cluster.ts';

export interface AccessChange {
  /** One sentence for each outside address without the API key that the change adds, changes or weakens. */
  readonly opens: readonly string[];
  /** Remarks about lost hosts. */
  readonly remarks: readonly string[];
}

/**
 * Compares the outside addresses before and after a change. It judges the live objects and their
 * dry runs, because a protection that someone added by hand may stay or go.
 */
export function compareAccess(
  { change, undoesOwnChange }: CompareInput,
  { objects, workloads }: ClusterState,
  planned: readonly PlannedObject[],
): AccessChange {
  const { namespace } = objects;
  const before = change.running.map((object) => beforeChange(object, objects));
  const after = withLeftRoutes(
    change,
    objects.wanted.map((object) => afterChange(object, objects)),
  );
  const remarks = after.flatMap((object) =>
    describeLostHosts(object, findById(before, idOf(object, namespace), namespace), after),
  );
  if (hasApiKey(after)) return { opens: [], remarks };

  const pods = workloads.flatMap(({ pods = [] }) => pods.map(({ spec }) => spec));
  const hadKey = allRequireApiKey([...podTemplatesOf(before), ...pods]);
  // A route that an uninstall has left leads nowhere, so an install opens it again.
  const earlier =
    workloadsOf(before).length > 0 ? judgeProtection(before, { current: change }) : [];
  const changed = new Map(planned.filter(isCreatedOrChanged).map((one) => [one.id, one]));
  const changesPolicy = after.some(
    (object) => isPolicyFor(object, after) && changed.has(idOf(object, namespace)),
  );

  const opens = judgeProtection(after, { current: change }).flatMap((now) => {
    const id = idOf(now.exposure.object, namespace);
    const former = earlier.find(({ exposure }) => idOf(exposure.object, namespace) === id);
    // A change of the pods alone can take them out of Istio's policy.
    const isOpened = former ? isWeaker(now, former) : !now.isForeign;
    // An automatic rollback may end an outage, and restores what has just run. Only a sure opening stops it.
    if (undoesOwnChange && !((isOpened || hadKey) && now.level === 'open')) return [];
    if (isOpened || hadKey) return describeOpening(now);

    // Nobody can tell what a change does to an unverified protection.
    const [field] = changed.get(id)?.changes.filter(mayMatter) ?? [];
    if (changed.has(id))
      return `This changes ${now.exposure.text}${field ? ` (${field.path})` : ''}, and the API asks for no key.`;
    return changesPolicy && now.level === 'unverified'
      ? `This changes Istio’s policy for ${now.exposure.text}, and the API asks for no key.`
      : [];
  });
  return { opens, remarks };
}

/**
 * Labels change with every chart version, and the session affinity with the number of pods.
 * Kubernetes reserves annotations without a prefix for users, so no controller acts on them.
 */
const harmlessFields = /^(metadata\.labels|metadata\.annotations[^/]+$|spec\.sessionAffinity)/;

const mayMatter = ({ path }: { readonly path: string }): boolean => !harmlessFields.test(path);

function isCreatedOrChanged({ action, changes }: PlannedObject): boolean {
  if (action === 'unchanged' || action === 'kept' || action === 'removed') return false;
  return action !== 'changed' || changes.some(mayMatter);
}

/** Overlays an object of a manifest with the fields that it has, or will have, in the cluster. */
const withClusterFields = (
  object: ManifestObject,
  inCluster: Tree | undefined,
): ManifestObject => ({
  ...object,
  ...(inCluster && readFields(anyObject, inCluster)),
});

function beforeChange(object: ManifestObject, objects: ObjectsInput): ManifestObject {
  const live = objects.live.get(idOf(object, objects.namespace));
  return live?.state === 'present' ? withClusterFields(object, live.object) : object;
}

/** A setting that the values drop counts as gone, even if the dry run keeps it for another owner. */
function afterChange(object: ManifestObject, objects: ObjectsInput): ManifestObject {
  const id = idOf(object, objects.namespace);
  const dryRun = objectAfter(id, objects);
  const inOldManifest = findById(objects.recorded, id, objects.namespace) ?? {};
  return withClusterFields(
    object,
    dryRun && dropRemoved(dryRun, inOldManifest as Tree, object as Tree),
  );
}

const describeOpening = ({ exposure, text, hasGuard }: Protection): string =>
  `This opens the API at ${exposure.text}, without a key${hasGuard ? `: ${text}` : ''}.`;

const hostsOf = (ingress: ManifestObject): string[] =>
  listAt(ingress, 'spec', 'rules').map((rule) => textAt(rule, 'host'));

/** A rule without a host matches every host, so removing the last one widens an Ingress. */
function describeLostHosts(
  after: ManifestObject,
  before: ManifestObject | undefined,
  objects: readonly ManifestObject[],
): string[] {
  if (after.kind !== 'Ingress' || !before || !xervRoutes(objects).includes(after)) return [];
  if (hostsOf(before).includes('') || !hostsOf(after).includes('')) return [];
  return [
    `Ingress ${after.metadata.name} loses its last host, so it now serves every host name. To turn it off instead, use ${questionFlag('expose')} none.`,
  ];
}
