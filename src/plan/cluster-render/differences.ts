// The fields that differ from an offline render come from helm's revision or from `lookup`.

import { mentionsLookup } from '../../cluster/helm/cluster-use.ts';
import { type ManifestObject, parseManifest } from '../../cluster/objects/manifest.ts';
import type { HelmReader, Release, TemplateOptions } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { noteLookedUp } from '../../values/redact.ts';
import { leaves, type Path, type Tree } from '../../values/tree.ts';
import { helmJson } from '../../values/yaml.ts';

type Rendered = Pick<Release, 'manifest' | 'hooks' | 'revision' | 'values'>;

interface Field {
  readonly key: string;
  readonly text: string;
  readonly path: Path;
}

/**
 * Renders the manifest and the hooks without the cluster. A template may fail if `lookup` finds
 * nothing, so a second try leaves out the values that use it.
 * @returns an empty text if both fail, so that every field differs from it
 */
export async function renderBaseline(
  helm: HelmReader,
  values: Tree,
  options: Omit<TemplateOptions, 'values'>,
): Promise<string> {
  const plain = Object.entries(values).filter((entry) => !mentionsLookup(JSON.stringify(entry)));
  for (const text of new Set([helmJson(values), helmJson(Object.fromEntries(plain))])) {
    const rendered = await helm.template({ ...options, values: text, withHooks: true });
    if (rendered.ok) return rendered.value.trim();
  }
  return '';
}

/** Tells the masks about each field that differs from the baseline by more than the revision's number. */
export function hideDifferences(
  rendered: Rendered,
  baseline: string,
  chartText: string,
  { context, flags }: CommandTarget,
): void {
  const { revision, values } = rendered;
  const objects = objectsOf(rendered);
  const isOffline = matcherOf(baseline, revision);
  // The review must name each object that it changes, and a printed command its cluster.
  const names = objects.flatMap(({ kind, metadata }) => [kind, metadata.name, metadata.namespace]);
  const readable = [baseline, chartText, JSON.stringify([values, context, flags]), ...names].join(
    '\n',
  );

  for (const { key, text } of objects.flatMap(fieldsOf).filter((field) => !isOffline(field))) {
    // A log may quote one line of a file, or only the password of a URL.
    const parts = [text, ...text.split('\n'), ...text.split(/[\s"'=:@,;]+/)];
    const unknown = [...new Set(parts.map((part) => part.trim()))].filter(
      (part) => !readable.includes(part),
    );
    noteLookedUp(key, text, unknown);
  }
}

const freeTextKeys: Path = ['annotations', 'args', 'binaryData', 'command', 'data', 'value'];

/**
 * Nothing tells whether a recorded subchart has used `lookup`, and all of its fields differ from the baseline.
 * So this hides only the fields that can hold any text, and only in diffs and manifests.
 */
export function hideFreeText(rendered: Rendered, baseline: string): void {
  const isOffline = matcherOf(baseline, rendered.revision);
  for (const field of objectsOf(rendered).flatMap(fieldsOf))
    if (field.path.some((step) => freeTextKeys.includes(step)) && !isOffline(field))
      noteLookedUp(field.key, field.text, []);
}

const objectsOf = ({ manifest, hooks = [] }: Rendered): ManifestObject[] => [
  ...manifest.objects,
  ...hooks.map(({ object }) => object),
];

/** Finds the objects that hold the revision's number. */
export function findRevised({ manifest, revision }: Rendered, baseline: string): ManifestObject[] {
  const isEqual = matcherOf(baseline, 0);
  const isAlike = matcherOf(baseline, revision);
  return manifest.objects.filter((object) =>
    fieldsOf(object).some((field) => isAlike(field) && !isEqual(field)),
  );
}

function fieldsOf(object: ManifestObject): Field[] {
  return [...leaves(object as Tree)].flatMap(({ path, node }) => {
    const key = String(path.findLast((step) => typeof step === 'string'));
    const isType = path.length === 1 && ['apiVersion', 'kind'].includes(key);
    return typeof node === 'object' || isType ? [] : { key, text: String(node), path };
  });
}

/** Tests whether the baseline has a field. All numbers up to `revision` are alike, because a rollback copies an earlier one. */
function matcherOf(baseline: string, revision: number): (field: Field) => boolean {
  const isRevision = (digits: string) => Number(digits) >= 1 && Number(digits) <= revision;
  const print = ({ key, text }: Field) =>
    `${key}=${text.replace(/\d+/g, (digits) => (isRevision(digits) ? '1' : digits))}`;
  const known = new Set(parseManifest(baseline).flatMap(fieldsOf).map(print));
  return (field) => known.has(print(field));
}
