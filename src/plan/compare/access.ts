import { questionFlag } from '../../base/question-id.ts';
import { findById, idOf } from '../../cluster/objects/identity.ts';
import { ingressClassOf } from '../../cluster/objects/ingress-class.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { xervRoutes } from '../../cluster/objects/xerv-objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { restrictionsOf } from '../../facts/access/ingress-guards.ts';
import { withLeftRoutes } from '../../facts/access/left-routes.ts';
import {
  allRequireApiKey,
  findIgnoredAnnotations,
  hasApiKey,
  judgeProtection,
  noProtection,
  type Protection,
  podTemplatesOf,
  type Surroundings,
} from '../../facts/access/protection.ts';
import { readSurroundings } from '../../release/addresses/callers.ts';
import type { Tree } from '../../values/tree.ts';
import { dropRemoved } from '../dry-run/helm-3-merge.ts';
import { type ObjectsInput, objectAfter } from './objects.ts';
import type { ClusterState, CompareInput } from './read-cluster.ts';

export interface AccessChange {
  /** One sentence for each outside address that the change opens. */
  readonly opens: readonly string[];
  /** Notices about annotations that stop working although their address does not open, and about lost hosts. */
  readonly notices: readonly string[];
}

/**
 * Compares the protection of the outside addresses before and after a change. It judges the live
 * objects and their dry runs, because a protection that someone added by hand may stay or go.
 */
export async function compareAccess(
  api: ReadApi,
  change: CompareInput['change'],
  { objects, workloads }: ClusterState,
  signal?: AbortSignal,
): Promise<AccessChange> {
  if (change.running.length === 0) return { opens: [], notices: [] };

  const { namespace } = objects;
  const before = change.running.map((object) => beforeChange(object, objects));
  const after = withLeftRoutes(
    change,
    objects.wanted.map((object) => afterChange(object, objects)),
  );
  const surroundings = await readSurroundings(api, after, change, signal);

  const pods = workloads.flatMap(({ pods = [] }) => pods.map(({ spec }) => spec));
  const hadKey = allRequireApiKey([...podTemplatesOf(before), ...pods]);
  const protectionBefore = judgeProtection(before, surroundings);
  const open = hasApiKey(after) ? [] : judgeProtection(after, surroundings).filter(isOpen);

  return {
    opens: open
      .filter((address) => wasProtected(address, protectionBefore, hadKey, namespace))
      .map(describeOpening),
    notices: after.flatMap((object) => {
      const former = findById(before, idOf(object, namespace), namespace);
      // For an open address, XV-701 names the annotations.
      const isOpened = open.some(({ exposure }) => exposure.object === object);
      return [
        ...describeLostHosts(object, former, after),
        ...(isOpened ? [] : describeLostAnnotations(object, former, surroundings)),
      ];
    }),
  };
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

const isOpen = ({ level }: Protection): boolean => level === 'open';

/**
 * A new address counts as protected before if all earlier ones were: it replaces or bypasses them.
 * XV-701 alone judges a release's first address.
 */
function wasProtected(
  { exposure }: Protection,
  protectionBefore: readonly Protection[],
  hadKey: boolean,
  namespace: string,
): boolean {
  const id = idOf(exposure.object, namespace);
  const same = protectionBefore.filter((one) => idOf(one.exposure.object, namespace) === id);
  const compared = same.length > 0 ? same : protectionBefore;
  return compared.length > 0 && (hadKey || !compared.some(isOpen));
}

const describeOpening = ({ exposure, text }: Protection): string =>
  `This opens the API at ${exposure.text}${text === noProtection ? '' : `: ${text}`}.`;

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

function describeLostAnnotations(
  after: ManifestObject,
  before: ManifestObject | undefined,
  surroundings: Surroundings,
): string[] {
  if (after.kind !== 'Ingress' || !before) return [];

  const ignoredBefore = findIgnoredAnnotations(before, surroundings) ?? [];
  const ignored = findIgnoredAnnotations(after, surroundings);
  const lost = (ignored ?? restrictionsOf(after))
    .filter((key) => key in before.metadata.annotations && !ignoredBefore.includes(key))
    .join(' and ');
  if (!lost) return [];

  const controller = `The new controller of Ingress ${after.metadata.name}`;
  if (ignored) return [`${controller} ignores ${lost}.`];
  return ingressClassOf(after) === ingressClassOf(before)
    ? []
    : [`${controller} is unknown, and may ignore ${lost}.`];
}
