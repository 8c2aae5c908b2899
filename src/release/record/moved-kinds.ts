// An upgrade of the cluster or of an operator may drop an API version. The kind and its objects stay,
// under another version, but helm no longer understands a record that names the old one.

import { isMap, isSeq, parseDocument, type YAMLMap } from 'yaml';
import { joinWithAnd } from '../../base/text.ts';
import type { KindReference } from '../../cluster/api/resources.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { RecordChange } from '../../cluster/types.ts';
import { isList, isTree, type TreeNode } from '../../values/tree.ts';
import { documentsOf } from './stored-manifest.ts';

/** A kind that the cluster serves, but not in this `apiVersion`. */
export interface MovedKind extends KindReference {
  /** The API version to use instead. */
  readonly servedAs: string;
}

export type MovedObject = ManifestObject & MovedKind;

/** Such as `Gauge xerv as example.com/v1, not as example.com/v1beta1`. */
export function describeMoved(objects: readonly MovedObject[]): string {
  const versionsOf = ({ servedAs, apiVersion }: MovedKind) =>
    `as ${servedAs}, not as ${apiVersion}`;
  return [...new Set(objects.map(versionsOf))]
    .map((versions) => {
      const same = objects.filter((one) => versionsOf(one) === versions);
      const names = same.map(({ kind, metadata }) => `${kind} ${metadata.name}`);
      return `${joinWithAnd(names)} ${versions}`;
    })
    .join('; ');
}

/**
 * Writes the served versions into a revision. helm applies its manifest and its hooks in a rollback,
 * and renders its values again in an upgrade that keeps them.
 */
export function withServedVersions(kinds: readonly MovedKind[]): RecordChange {
  const manifest = (text: string) => kinds.reduce(rewriteText, text);
  return {
    manifest,
    hook: manifest,
    extraObject: (item) => kinds.reduce(rewriteData, item),
  };
}

/** An item of `extraObjects` is an object, a `List` of objects, or a text. */
function rewriteData(item: TreeNode, moved: MovedKind): TreeNode {
  if (typeof item === 'string') return rewriteText(item, moved);
  if (!isTree(item)) return item;
  if (String(item.kind).endsWith('List') && isList(item.items))
    return { ...item, items: item.items.map((one) => rewriteData(one, moved)) };
  const isMoved = item.kind === moved.kind && item.apiVersion === moved.apiVersion;
  return isMoved ? { ...item, apiVersion: moved.servedAs } : item;
}

/** Keeps all other text as it is. The text may be a template, which is not valid YAML. */
function rewriteText(text: string, moved: MovedKind): string {
  return documentsOf(text)
    .map((document) => {
      if (!document.includes(moved.apiVersion)) return document;
      return rewriteYaml(document, moved) ?? rewriteTemplate(document, moved);
    })
    .join('');
}

/** @returns undefined if the document is not valid YAML */
function rewriteYaml(text: string, { apiVersion, kind, servedAs }: MovedKind): string | undefined {
  const { contents, errors } = parseDocument(text);
  if (errors.length > 0) return undefined;
  const ranges = objectsIn(contents).flatMap((object) => {
    const version = object.get('apiVersion', true);
    const isMoved = object.get('kind') === kind && version?.value === apiVersion;
    return isMoved && version.range ? [version.range] : [];
  });
  return ranges.reduceRight(
    (edited, [start, end]) =>
      edited.slice(0, start) +
      edited.slice(start, end).replace(apiVersion, servedAs) +
      edited.slice(end),
    text,
  );
}

function objectsIn(node: unknown): YAMLMap[] {
  if (!isMap(node)) return [];
  const items = node.get('items');
  const isObjectList = String(node.get('kind')).endsWith('List') && isSeq(items);
  return isObjectList ? items.items.flatMap(objectsIn) : [node];
}

function rewriteTemplate(text: string, { apiVersion, kind, servedAs }: MovedKind): string {
  if (!new RegExp(`^kind: *["']?${kind}\\b`, 'm').test(text)) return text;
  return text.replace(/^(apiVersion: *["']?)([\w./-]+)/m, (line, key: string, version: string) =>
    version === apiVersion ? key + servedAs : line,
  );
}
