import { type DocumentOptions, parseAllDocuments, type ScalarTag, type SchemaOptions } from 'yaml';
import type { Tree } from './tree.ts';

/** Types of YAML 1.1 that helm does not support; it reads them as text. */
const unknownToHelm = /:(?:timestamp|binary|omap|pairs|set)$/;

/** Text that only helm reads as a number, and YAML's value key `=`. Writing quotes it. */
const ambiguousText: ScalarTag = {
  tag: 'tag:yaml.org,2002:odd',
  default: true,
  test: /^(?:[-+]?0(?:[oOXB]|b[-+]).*|[-+]_.*|=)$/,
  resolve: (text) => text,
};

/** Options with which the yaml package reads and writes like helm. */
export const helmYaml: DocumentOptions & SchemaOptions = {
  version: '1.1',
  customTags: (tags) => [
    ...tags.filter(
      (tag) => typeof tag === 'string' || (!unknownToHelm.test(tag.tag) && tag.format !== 'TIME'),
    ),
    ambiguousText,
  ],
};

/** The limit for aliases. Only nested aliases exceed it, as in a "billion laughs" attack. */
export const maxAliasCount = 10_000;

/** Parses machine-written YAML, such as manifests, leniently. */
export function readYaml(text: string): readonly unknown[] {
  const documents = parseAllDocuments(text, { ...helmYaml, uniqueKeys: false, logLevel: 'silent' });
  return Array.isArray(documents)
    ? documents.map((document) => document.toJS({ maxAliasCount: -1 }) as unknown)
    : [];
}

/** Characters that must be escaped, because helm refuses them or reads them as line breaks. */
export const unreadableCharacter =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are the characters looked for
  /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/;

/** Escapes the characters that helm cannot read. They must occur only inside double quotes. */
export function escapeUnreadable(text: string): string {
  return text.replace(
    new RegExp(unreadableCharacter, 'g'),
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Values as a file for helm. JSON is valid YAML and avoids all questions of quoting. */
export function helmJson(values: Tree): string {
  return escapeUnreadable(JSON.stringify(values));
}
