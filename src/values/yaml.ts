import {
  type Document,
  type DocumentOptions,
  parseAllDocuments,
  type ScalarTag,
  type SchemaOptions,
  type Tags,
  visit,
} from 'yaml';
import { findCut, noteCut } from './cut-short.ts';
import { resolveKey, resolveValue } from './plain-scalars.ts';

/** Types of YAML 1.1 that helm does not support; it reads them as text. */
const unknownToHelm = /:(?:timestamp|binary|omap|pairs|set)$/;

/** Matches text that may be a number only to helm, and YAML's value key `=`. */
const ambiguousText: ScalarTag = {
  tag: 'tag:yaml.org,2002:int',
  default: true,
  test: /^(?:[-+]?0(?:[oOXB]|b[-+]).*|(?=.*_)[-+.\d][-+.\da-fA-FoOxX_]*|=)$/,
  resolve: resolveValue,
};

/**
 * Fits a tag of YAML 1.1 to helm. A number's pattern only finds candidates, and helm's rule decides.
 * Writing quotes every text that matches a pattern, so other parsers read it as text, too.
 */
function fitToHelm(tag: Tags[number]): Tags {
  if (typeof tag === 'string') return [tag];
  if (unknownToHelm.test(tag.tag) || tag.format === 'TIME') return [];
  // The yaml package would write the text `<<` without quotes, which makes it a merge.
  if (tag.tag.endsWith(':merge')) return [{ ...tag, identify: () => false }];
  if (tag.collection || !tag.test || !/:(?:int|float)$/.test(tag.tag)) return [tag];
  return [
    { tag: 'numeric-key', default: 'key', test: tag.test, resolve: resolveKey },
    { ...tag, resolve: resolveValue },
  ];
}

/** Options with which the yaml package reads and writes like helm. */
export const helmYaml: DocumentOptions & SchemaOptions = {
  version: '1.1',
  customTags: (tags) => [...tags, ambiguousText].flatMap(fitToHelm),
};

/** The limit for the aliases of one anchor. The parser takes quadratic time for them, however small they are. */
export const maxAliasCount = 10_000;

/** Parses machine-written YAML, such as manifests, leniently. By default, aliases have no limit. */
export function readYaml(text: string, aliasLimit = -1): readonly unknown[] {
  const documents = parseAllDocuments(text, { ...helmYaml, uniqueKeys: false, logLevel: 'silent' });
  // A document that is cut short can swallow the later ones, so each is then read alone.
  const parts = documents.some(findCut) ? text.split(/(?<=\n)(?=---\s)/) : [];
  if (parts.length > 1) return parts.flatMap((part) => readYaml(part, aliasLimit));

  if (/[\u2028\u2029]/.test(text)) documents.forEach(unindentAfterSeparators);
  return documents.map((document) => {
    const data: unknown = document.toJS({ maxAliasCount: aliasLimit });
    noteCut(data, findCut(document));
    return data;
  });
}

/** helm takes Unicode's separators for line breaks, and indents what follows them in single quotes. */
function unindentAfterSeparators(document: Document): void {
  visit(document, {
    Scalar(_, node) {
      if (node.type === 'QUOTE_SINGLE' && typeof node.value === 'string')
        node.value = node.value.replace(/([\u2028\u2029]) +/g, '$1');
    },
  });
}

/** Characters that must be escaped, because helm refuses them or reads them as line breaks. */
export const unreadableCharacter =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are the characters looked for
  /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/;

/** The spaces that YAML treats as text. Users paste them from web pages and chats. */
export const oddSpace = '[\\u00a0\\u1680\\u2000-\\u200f\\u202f\\u205f\\u2060\\u3000]';

/** Escapes the characters that helm cannot read. They must occur only inside double quotes. */
export function escapeUnreadable(text: string): string {
  return text.replace(
    new RegExp(unreadableCharacter, 'g'),
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Data for the YAML parser of helm or Kubernetes. JSON is valid YAML and avoids all questions of quoting. */
export function helmJson(data: unknown): string {
  return escapeUnreadable(JSON.stringify(data));
}

/**
 * Ends values for helm with a line break. Without one, helm 4.0 to 4.2 drops a last line whose length is a
 * multiple of 4,096 bytes. Source: github.com/helm/helm/issues/32506.
 */
export const withLineBreak = (values: string): string => `${values}\n`;
