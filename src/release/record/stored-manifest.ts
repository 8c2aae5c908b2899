import {
  type ManifestObject,
  parseManifest,
  resourcePolicyAnnotation,
} from '../../cluster/objects/manifest.ts';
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

/** Adds objects as JSON, which is valid YAML. */
export const addObjects =
  (objects: readonly ManifestObject[]): ManifestEdit =>
  (manifest) =>
    [manifest.trimEnd(), ...objects.map((object) => `---\n${helmJson(object)}\n`)].join('\n');

/**
 * Sets the keep policy on PVCs. `helm uninstall` only reads the stored manifest (helm 3 and 4,
 * pkg/action/resource_policy.go), so an annotation on the live PVC has no effect.
 */
export const keepClaimsOf = (names: readonly string[]): ManifestEdit =>
  editObjects({
    kind: 'PersistentVolumeClaim',
    names,
    edit: (claim) => setNode(claim, ['metadata', 'annotations', resourcePolicyAnnotation], 'keep'),
  });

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
      const body = text.replace(/^---[^\n]*\n?/, '');
      const [object] = readYaml(body);
      if (!isTree(object) || object.kind !== kind) return text;
      if (!names.includes(String(getNode(object, ['metadata', 'name'])))) return text;
      const named = getNode(object, ['metadata', 'namespace']);
      if (namespace && named && named !== namespace) return text;
      return `---\n${new ValuesDocument(body, object).with(edit(object))}`;
    })
    .join('');
}
