import { type Document, parseDocument } from 'yaml';
import {
  type ManifestObject,
  parseManifest,
  resourcePolicyAnnotation,
} from '../../cluster/objects/manifest.ts';

/** Changes the text of a manifest. */
export type ManifestEdit = (manifest: string) => string;

interface ObjectEdit {
  readonly kind: string;
  readonly names: readonly string[];
  readonly edit: (object: Document) => void;
}

/** Changes the named objects, and keeps the text of all others. */
export const editObjects =
  (edit: ObjectEdit): ManifestEdit =>
  (manifest) =>
    editManifest(manifest, edit);

/** Adds objects as JSON, which is valid YAML. */
export const addObjects =
  (objects: readonly ManifestObject[]): ManifestEdit =>
  (manifest) =>
    [manifest.trimEnd(), ...objects.map((object) => `---\n${JSON.stringify(object)}\n`)].join('\n');

/**
 * Sets the keep policy on PVCs. `helm uninstall` only reads the stored manifest (helm 3 and 4,
 * pkg/action/resource_policy.go), so an annotation on the live PVC has no effect.
 */
export const keepClaimsOf = (names: readonly string[]): ManifestEdit =>
  editObjects({
    kind: 'PersistentVolumeClaim',
    names,
    edit: (claim) => claim.setIn(['metadata', 'annotations', resourcePolicyAnnotation], 'keep'),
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

function editManifest(manifest: string, { kind, names, edit }: ObjectEdit): string {
  return documentsOf(manifest)
    .map((text) => {
      if (!text.includes(kind)) return text;
      const document = parseDocument(text.replace(/^---[^\n]*\n?/, ''));
      const isNamed =
        document.get('kind') === kind &&
        names.includes(String(document.getIn(['metadata', 'name'])));
      if (!isNamed) return text;
      edit(document);
      return `---\n${document.toString({ lineWidth: 0 })}`;
    })
    .join('');
}
