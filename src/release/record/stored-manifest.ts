import { ownAnnotations } from '../../base/labels.ts';
import { idOf, idsOf, type ObjectId } from '../../cluster/objects/identity.ts';
import {
  asWritten,
  isKeptByHelm,
  type ManifestObject,
  parseManifest,
  resourcePolicyAnnotation,
  toObjects,
} from '../../cluster/objects/manifest.ts';
import { textsAt } from '../../cluster/objects/rendered.ts';
import { ValuesDocument } from '../../values/file/document.ts';
import { getNode, isTree, setNode, type Tree } from '../../values/tree.ts';
import { helmJson, readYaml } from '../../values/yaml.ts';

/** Changes the text of a manifest. */
export type ManifestEdit = (manifest: string) => string;

interface ObjectEdit {
  readonly kind: string;
  readonly names: readonly string[];
  /** Set to leave alone the objects that name another namespace. */
  readonly namespace?: string | undefined;
  readonly edit: (object: Tree) => Tree;
}

/** Changes the named objects, and keeps the text of every other value. */
export const editObjects =
  (edit: ObjectEdit): ManifestEdit =>
  (manifest) =>
    editManifest(manifest, edit);

/** JSON is valid YAML. */
const asDocument = (object: object): string => `---\n${helmJson(object)}\n`;

const bodyOf = (document: string): string => document.replace(/^---[^\n]*\n?/, '');

export const addObjects =
  (objects: readonly ManifestObject[]): ManifestEdit =>
  (manifest) =>
    [manifest.trimEnd(), ...objects.map(asDocument)].join('\n');

export const keepAnnotations = {
  [resourcePolicyAnnotation]: 'keep',
  [ownAnnotations.holdsData]: 'true',
} as const;

/**
 * Finds the objects that `helm uninstall` leaves. helm reads the policy of each stored document, and ignores
 * that of a live object or of an item in a `List` (helm 3 and 4, pkg/action/resource_policy.go).
 */
export function keptByUninstall(manifest: string, namespace: string): ReadonlySet<ObjectId> {
  const kept = documentsOf(manifest)
    .filter((text) => text.includes(resourcePolicyAnnotation))
    .flatMap((text) => readYaml(text))
    .filter((document) => isKeptByHelm(textsAt(document, 'metadata', 'annotations')));
  return idsOf(kept.flatMap(toObjects), namespace);
}

/** Makes `helm uninstall` leave these objects. An item of a `List` becomes a document of its own. */
export function keepObjects(ids: ReadonlySet<ObjectId>, namespace: string): ManifestEdit {
  const isKept = (object: ManifestObject) => ids.has(idOf(object, namespace));
  const marked = (object: Tree) =>
    Object.entries(keepAnnotations).reduce(
      (tree, [key, value]) => setNode(tree, ['metadata', 'annotations', key], value),
      object,
    );

  const edit = (text: string) => {
    const objects = parseManifest(text);
    if (!objects.some(isKept)) return text;
    const body = bodyOf(text);
    const [document] = readYaml(body);
    if (isTree(document) && document.kind === objects[0]?.kind)
      return `---\n${new ValuesDocument(body, document).with(marked(document))}`;

    const items = objects.filter((object) => !isKept(object)).map(asWritten);
    const rest = items.length > 0 ? [{ apiVersion: 'v1', kind: 'List', items }] : [];
    return [...rest, ...objects.filter(isKept).map(asWritten).map(marked)].map(asDocument).join('');
  };
  return (manifest) => documentsOf(manifest).map(edit).join('');
}

/** Removes objects. */
export const withoutObjects =
  (isRemoved: (object: ManifestObject) => boolean): ManifestEdit =>
  (manifest) =>
    documentsOf(manifest)
      .filter((text) => !parseManifest(text).some(isRemoved))
      .join('');

/** Splits the text, so that unchanged documents keep their formatting. */
export const documentsOf = (manifest: string): string[] => manifest.split(/^(?=---)/m);

function editManifest(manifest: string, { kind, names, namespace, edit }: ObjectEdit): string {
  return documentsOf(manifest)
    .map((text) => {
      if (!text.includes(kind)) return text;
      const body = bodyOf(text);
      const [object] = readYaml(body);
      if (!isTree(object) || object.kind !== kind) return text;
      if (!names.includes(String(getNode(object, ['metadata', 'name'])))) return text;
      const named = getNode(object, ['metadata', 'namespace']);
      if (namespace && named && named !== namespace) return text;
      return `---\n${new ValuesDocument(body, object).with(edit(object))}`;
    })
    .join('');
}
