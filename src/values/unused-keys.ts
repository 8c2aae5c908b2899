// Finds the keys in a values file that this chart does not use.
import { isAlias, isMap, isNode, parseAllDocuments, visit, type Node as YamlNode } from 'yaml';
import type { Problem } from '../base/errors.ts';
import { apiKeyPath } from './api-key.ts';
import { chartDefaults } from './chart-values.ts';
import { adviceFor, isEmpty, ourNameFor } from './foreign-values.ts';
import { printPath } from './path.ts';
import { anchorKey } from './schema/other-keys.ts';
import { getNode, isTree, type Path, type Tree } from './tree.ts';
import { findUnknownPaths, suggestPath } from './validate.ts';
import { helmYaml } from './yaml.ts';

/**
 * Switches of Bitnami's charts. In our chart these sections are always on, and it would pass
 * `enabled` on to Kubernetes.
 */
const alwaysOn: readonly Path[] = [
  ['podSecurityContext', 'enabled'],
  ['securityContext', 'enabled'],
];

/**
 * Finds the keys that only hold anchors, and the unused settings of other charts.
 * @param text the whole file
 * @param name the file's name in messages
 */
export function findUnusedKeys(
  values: Tree,
  text: string,
  name: string,
): { readonly paths: readonly Path[]; readonly notices: readonly Problem[] } {
  const unknownKeys = Object.keys(values).filter((key) => !Object.hasOwn(chartDefaults, key));
  const aliased = unknownKeys.length > 0 && text.includes('&') ? findAliasedKeys(text) : [];
  // A template in extraObjects may read any value.
  const isRead = (key: string) =>
    text.includes(`.Values.${key}`) || text.includes(`.Values "${key}"`);
  const anchors = unknownKeys.filter(
    (key) => (anchorKey.test(key) || aliased.includes(key)) && key !== 'enabled' && !isRead(key),
  );
  const idle = findUnknownPaths(values).filter(
    (path) => !anchors.includes(String(path[0])) && isIdle(values, path),
  );

  const messages = anchors.flatMap((key) => {
    const meant = !anchorKey.test(key) && suggestPath([], key);
    return meant
      ? `${key} in ${name} only counts where an alias refers to it. Did you mean ${printPath(meant)}?`
      : [];
  });
  if (idle.length > 0)
    messages.push(
      `${name} has unused values of other charts, which are left out: ${idle.map(printPath).join(', ')}.`,
    );

  const switches = alwaysOn.filter((path) => typeof getNode(values, path) === 'boolean');
  for (const [section] of switches.filter((path) => !getNode(values, path)))
    messages.push(
      `${section} has no switch, so it stays on despite enabled: false in ${name}. To do without its defaults, write ${section}: null.`,
    );

  return {
    paths: [...anchors.map((key) => [key]), ...idle, ...switches],
    notices: messages.map((message) => ({ message, where: name })),
  };
}

/** Whether a value of other charts is empty, or switches off what this chart does not have. */
function isIdle(values: Tree, path: Path): boolean {
  const node = getNode(values, path) ?? null;
  // null removes the key from the layers below.
  if (node === null) return false;
  if (ourNameFor(path)) return isEmpty(node);
  const isOff = node === false || (isTree(node) && (node.enabled ?? node.create) === false);
  // Bitnami's auth has our switch, with other keys beside it.
  const isInDisabledSection =
    path[0] === 'auth' && getNode(values, apiKeyPath('enabled')) === false;
  return adviceFor(path) !== undefined && (isOff || isInDisabledSection || isEmpty(node));
}

/**
 * Finds the keys that hold an anchor for another key, at the top level or under a parent chart's
 * `xerv`.
 */
function findAliasedKeys(text: string): readonly string[] {
  const options = { ...helmYaml, uniqueKeys: false, logLevel: 'silent' } as const;
  return [...parseAllDocuments(text, options)].flatMap(({ contents }) =>
    [contents, isMap(contents) && contents.get('xerv')].flatMap(aliasedKeysOf),
  );
}

function aliasedKeysOf(map: unknown): string[] {
  if (!isMap(map)) return [];
  const marks = map.items.map(({ value }) => marksIn(isNode(value) ? value : null));
  const used = new Set(marks.flatMap(({ aliases }) => aliases));
  return map.items.flatMap(({ key }, index) =>
    marks[index]?.anchors.some((anchor) => used.has(anchor)) ? String(key) : [],
  );
}

/** The anchors in a node, and its aliases of anchors elsewhere. */
function marksIn(node: YamlNode | null): { anchors: string[]; aliases: string[] } {
  const anchors: string[] = [];
  const aliases: string[] = [];
  visit(node, {
    Node(_, child) {
      if (child.anchor) anchors.push(child.anchor);
      if (isAlias(child) && !anchors.includes(child.source)) aliases.push(child.source);
    },
  });
  return { anchors, aliases };
}
