// The fields that differ from an offline render come from helm's revision or from `lookup`.

import { isDeepStrictEqual } from 'node:util';
import { mentionsLookup } from '../../cluster/helm/cluster-use.ts';
import { type ManifestObject, parseManifest } from '../../cluster/objects/manifest.ts';
import type { HelmReader, Release, TemplateOptions } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { minLength, noteLookedUp } from '../../values/redact.ts';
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

/**
 * Tells the masks about each field that differs from the baseline by more than the revision's number.
 * @param ofSubcharts objects that differ even without `lookup`, because the baseline lacks their chart
 */
export function hideDifferences(
  rendered: Rendered,
  baseline: string,
  chartText: string,
  { context, flags }: CommandTarget,
  ofSubcharts: readonly ManifestObject[] = [],
): void {
  const { revision, values } = rendered;
  const objects = objectsOf(rendered);
  const isOffline = matcherOf(baseline, revision);
  // The review must name each object that it changes, and a printed command its cluster.
  const names = objects.flatMap(({ kind, metadata }) => [kind, metadata.name, metadata.namespace]);
  const readable = [baseline, chartText, JSON.stringify([values, context, flags]), ...names].join(
    '\n',
  );

  const differing = (some: readonly ManifestObject[]) =>
    some.flatMap(fieldsOf).filter((field) => !isOffline(field));
  const lookedUp = differing(
    objects.filter((object) => !ofSubcharts.some((one) => isDeepStrictEqual(one, object))),
  );
  for (const { key, text } of lookedUp) noteLookedUp(key, text, unknownParts(text, readable));
  if (ofSubcharts.length > 0) hideSubchartFields(differing(ofSubcharts), lookedUp, readable);
}

/** A log may quote one line of a file, or only the password of a URL. */
function unknownParts(text: string, readable: string): string[] {
  const parts = [text, ...text.split('\n'), ...text.split(/[\s"'=:@,;]+/)];
  return [...new Set(parts.map((part) => part.trim()))].filter((part) => !readable.includes(part));
}

/** A subchart repeats the name and version of its product in many fields, as in `PGUSER=postgres`. */
const productWord = /^(?:[a-z]{1,15}|v?\d+(?:\.\d+)+)$/;

/** Hides all fields except the images and container names that repeat nothing which `lookup` may have read. */
function hideSubchartFields(
  fields: readonly Field[],
  lookedUp: readonly Field[],
  readable: string,
): void {
  const partsOf = ({ text, path }: Field) => [
    ...unknownParts(text, readable),
    ...(path[0] === 'data' ? unknownParts(Buffer.from(text, 'base64').toString(), readable) : []),
  ];
  const suspects = [
    ...lookedUp.flatMap(partsOf),
    ...fields
      .filter(isFreeText)
      .flatMap(partsOf)
      .filter((part) => !productWord.test(part)),
  ].filter(({ length }) => length >= minLength);
  const shown = fields.filter(
    (field) => namesContainer(field) && !suspects.some((part) => field.text.includes(part)),
  );

  // The masks match by text, so a label that repeats an image's tag would hide that image.
  const known = [readable, ...shown.map(({ text }) => text)].join('\n');
  for (const { key, text } of fields)
    if (!shown.some((one) => one.key === key && one.text === text))
      noteLookedUp(key, text, unknownParts(text, known));
}

const namesContainer = ({ path }: Field): boolean =>
  /\.(?:containers|initContainers)\.\d+\.(?:image|name)$/.test(path.join('.'));

const freeTextKeys: Path = [
  'annotations',
  'args',
  'binaryData',
  'command',
  'data',
  'stringData',
  'value',
];

const isFreeText = ({ path }: Field): boolean => path.some((step) => freeTextKeys.includes(step));

/**
 * Nothing tells whether a recorded subchart has used `lookup`, and all of its fields differ from the baseline.
 * So this hides only the fields that can hold any text, and only in diffs and manifests.
 */
export function hideFreeText(rendered: Rendered, baseline: string): void {
  const isOffline = matcherOf(baseline, rendered.revision);
  for (const field of objectsOf(rendered).flatMap(fieldsOf))
    if (isFreeText(field) && !isOffline(field)) noteLookedUp(field.key, field.text, []);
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
