// Changes the values in a YAML text, and keeps its comments and layout. The yaml package would reformat
// the whole text, so it only tells us the positions. Each function compares a node with its wanted
// value, and returns splices, which replace the characters between two positions.
//
// YAML has two notations, and most edits have a function for each. In *flow* notation, a map or list
// stands in brackets, as in `[a, b]`. In *block* notation, each key or item has its own line.

import { isDeepStrictEqual } from 'node:util';
import {
  type CST,
  type Document,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Pair,
  parseDocument,
  type Scalar,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { getNode, isList, isTree, type Tree, type TreeNode } from '../tree.ts';
import { helmJson, helmYaml, maxAliasCount } from '../yaml.ts';
import { isDescription } from './descriptions.ts';
import { formatYaml, lineBreakOf, type Style, styleOf } from './format.ts';
import {
  applySplices,
  endOf,
  insert,
  lineStart,
  nextLine,
  remove,
  replace,
  type Splice,
  startOf,
  startsLine,
  withCommentsAbove,
} from './source-text.ts';

interface Source {
  readonly text: string;
  readonly document: Document;
  readonly style: Style;
  readonly lineBreak: string;
}

/** One pass may not be enough: a later pass edits moved list items and aliases of changed anchors. */
const maxPasses = 20;

/** Edits the text until it parses to exactly these values. Returns undefined if that fails. */
export function editText(original: string, wanted: Tree): string | undefined {
  const style = styleOf(original);
  const lineBreak = lineBreakOf(original);
  const lacksLastBreak = original !== '' && !original.endsWith('\n');
  let text = lacksLastBreak ? original + lineBreak : original;
  for (let pass = 0; pass < maxPasses; pass += 1) {
    const document = parseDocument(text, {
      ...helmYaml,
      keepSourceTokens: true,
      logLevel: 'error',
    });
    if (document.errors.length > 0) return undefined;
    const source = { text, document, style, lineBreak };
    const values = read(source, document.contents);
    if (isDeepStrictEqual(values === null ? {} : values, wanted)) {
      // The last line break of a block of text is part of its value.
      const endsInBlock = endOf(document.contents) === text.length;
      return lacksLastBreak && !endsInBlock ? text.replace(/\r?\n$/, '') : text;
    }
    text = applySplices(text, editRoot(source, wanted));
  }
  return undefined;
}

/** Returns the value of a node, or undefined if an alias in it has lost its anchor. */
function read({ document }: Source, node: unknown): TreeNode | undefined {
  try {
    return isNode(node) ? (node.toJS(document, { maxAliasCount }) as TreeNode) : null;
  } catch {
    return undefined;
  }
}

function editRoot(source: Source, wanted: Tree): Splice[] {
  const { text, document, style, lineBreak } = source;
  const root = document.contents;
  if (isMap(root) && root.items.length > 0) return editMap(source, root, wanted);

  const lines = indent(source, formatYaml(wanted, style), 0);
  if (!root) {
    const endsWithComment = /#.*\r?\n$/.test(text);
    return [insert(text.length, endsWithComment ? lineBreak + lines : lines)];
  }

  // The text holds a placeholder such as `{}`, which gives way to the new lines.
  const below = nextLine(text, endOf(root));
  const isAlone = startsLine(text, startOf(root)) && !text.slice(endOf(root), below).trim();
  return [remove(startOf(root), isAlone ? below : endOf(root)), insert(below, lines)];
}

/** Indents new lines to the column of an offset. */
function indent({ text, lineBreak }: Source, lines: string, offset: number): string {
  const spaces = ' '.repeat(offset - lineStart(text, offset));
  return lines.replace(/^(?=.)/gm, spaces).replaceAll('\n', lineBreak);
}

type Collection = YAMLMap | YAMLSeq;

/** A node of the text, with its surroundings. */
interface PlacedNode {
  readonly node: unknown;
  readonly parent: Collection;
  /** The tokens before the node: its colon or dash, and its tag. */
  readonly tokens?: readonly CST.SourceToken[] | undefined;
}

/** Edits a map or a list item by item where that is possible, and replaces any other node. */
function editValue(source: Source, placed: PlacedNode, wanted: TreeNode): Splice[] {
  const { node, parent } = placed;
  if (isDeepStrictEqual(read(source, node), wanted)) return [];
  const itemEdits = editItems(source, node, wanted);
  if (itemEdits) return itemEdits;
  if (parent.flow) return [replaceInFlow(source, placed, wanted)];
  return [replaceInBlock(source, placed, wanted)];
}

/** Returns undefined unless both values are maps, or both are lists, and neither is empty. */
function editItems(source: Source, node: unknown, wanted: TreeNode): Splice[] | undefined {
  if (!isCollection(node) || node.items.length === 0) return undefined;
  if (isMap(node) && isTree(wanted) && Object.keys(wanted).length > 0)
    return editMap(source, node, wanted);
  if (!isSeq(node) || !isList(wanted) || wanted.length === 0) return undefined;
  if (node.flow) return editFlowList(source, node, wanted);
  if (startsLine(source.text, startOf(node))) return editBlockList(source, node, wanted);
  // The list shares its first line with its parent, as in `- - a`, so its lines cannot move.
  return undefined;
}

/** Replaces a node that stands inside brackets. */
function replaceInFlow({ style }: Source, placed: PlacedNode, wanted: TreeNode): Splice {
  const { node } = placed;
  const item = formatYaml([wanted], style, { flow: true, quotes: quotesToKeep(node, wanted) });
  const gap = isOmitted(node) ? ' ' : '';
  return replace(startWithTag(placed), endOf(node), gap + withoutBrackets(item));
}

/** Replaces a node that stands outside brackets, and keeps the comment on its first line. */
function replaceInBlock(source: Source, placed: PlacedNode, wanted: TreeNode): Splice {
  const { text, lineBreak } = source;
  const { node } = placed;
  const { firstLine, linesBelow } = formatInBlock(source, placed, wanted);
  const start = afterColonOrDash(placed);
  const end = endOf(node);
  const below = nextLine(text, end);

  // The old value has lines of its own, so its comment stands before it.
  if (isBlock(node)) {
    const oldFirstLine = text.slice(start, nextLine(text, start));
    const comment = /\s+#.*/.exec(oldFirstLine)?.[0] ?? '';
    return replace(start, below, firstLine + comment + lineBreak + linesBelow);
  }

  // The new value fits into the place of the old one.
  if (linesBelow === '' && !isOmitted(node))
    return replace(startWithTag(placed), end, firstLine.trimStart());

  // The rest of the old line, with any comment, stays between the first line and the lines below.
  const gap = text[end] === '#' ? ' ' : '';
  return replace(start, below, firstLine + gap + text.slice(end, below) + linesBelow);
}

/** Formats a value as the text that follows its colon or dash. */
function formatInBlock(source: Source, { node, parent }: PlacedNode, wanted: TreeNode) {
  const wrapped = isMap(parent) ? { key: wanted } : [wanted];
  const entry = formatYaml(wrapped, source.style, { quotes: quotesToKeep(node, wanted) });
  const [, firstLine = '', lines = ''] = /^(?:key:|-)(.*)\n([\s\S]*)$/.exec(entry) ?? [];
  return { firstLine, linesBelow: indent(source, lines, startOf(parent)) };
}

/** A new string gets the quotes of the string that it replaces. */
function quotesToKeep(node: unknown, wanted: TreeNode): Scalar.Type | undefined {
  if (typeof wanted !== 'string' || !isScalar(node)) return undefined;
  return node.type?.startsWith('QUOTE') ? node.type : undefined;
}

/** Whether the node is a map or list without brackets, or a text that begins with `|` or `>`. */
function isBlock(node: unknown): boolean {
  if (isCollection(node)) return !node.flow;
  return isScalar(node) && node.type?.startsWith('BLOCK') === true;
}

/** Whether the node has no characters, as the value in `key:`. */
const isOmitted = (node: unknown): boolean => startOf(node) === endOf(node);

/** The yaml package calls a colon or a dash an indicator, and ends its token's type with `-ind`. */
function afterColonOrDash({ tokens }: PlacedNode): number {
  return (tokens?.find((token) => token.type.endsWith('-ind'))?.offset ?? 0) + 1;
}

/** A tag such as `!!str` describes the old value, so a replacement covers the tag too. */
function startWithTag({ node, tokens }: PlacedNode): number {
  return tokens?.find((token) => token.type === 'tag')?.offset ?? startOf(node);
}

const withoutBrackets = (flow: string): string => flow.trim().slice(1, -1).trim();

/** Whether the key is `<<`, which copies the keys of other maps. The yaml package reads it as a symbol. */
const isMerge = ({ key }: Pair): boolean => isScalar(key) && typeof key.value === 'symbol';

/** Returns the maps whose keys a `<<` copies. */
const mergedMaps = (source: Source, merge: Pair) => [read(source, merge.value)].flat();

/** A `<<` stays only if all the keys that it copies are wanted. */
function keepsPair(source: Source, pair: Pair, wanted: Tree): boolean {
  const isWanted = (key: unknown) => Object.hasOwn(wanted, String(key));
  if (!isMerge(pair)) return isWanted(pair.key);
  return mergedMaps(source, pair).every((map) => isTree(map) && Object.keys(map).every(isWanted));
}

/** Returns the values that the `<<` among these pairs copy. The first map that has a key wins. */
function inheritedBy(source: Source, pairs: readonly Pair[]): Tree {
  const maps = pairs.filter(isMerge).flatMap((merge) => mergedMaps(source, merge));
  return Object.assign({}, ...maps.reverse());
}

function editMap(source: Source, map: YAMLMap, wanted: Tree): Splice[] {
  const kept = map.items.filter((pair) => keepsPair(source, pair, wanted));
  const ownPairs = new Map(
    kept.filter((pair) => !isMerge(pair)).map((pair) => [String(pair.key), pair]),
  );
  const changes = [...ownPairs].flatMap(([key, { value, srcToken }]) =>
    editValue(source, { node: value, parent: map, tokens: srcToken?.sep }, wanted[key] ?? null),
  );

  const inherited = inheritedBy(source, kept);
  const missing = Object.entries(wanted).filter(
    ([key, value]) => !ownPairs.has(key) && !isDeepStrictEqual(getNode(inherited, [key]), value),
  );
  // One pass adds keys and the next pass removes keys, so that the map is never empty.
  if (missing.length > 0) return [...changes, ...addKeys(source, map, Object.fromEntries(missing))];
  return [...changes, ...removeKeys(source, map, kept)];
}

function addKeys(source: Source, map: YAMLMap, added: Tree): Splice[] {
  if (map.flow) return appendInFlow(source, map, added);
  const lines = indent(source, formatYaml(added, source.style), startOf(map));
  return [insert(nextLine(source.text, endOf(map)), lines)];
}

function removeKeys(source: Source, map: YAMLMap, kept: readonly Pair[]): Splice[] {
  if (map.flow) return removeInFlow(source, map, kept);
  const removed = map.items.filter((pair) => !kept.includes(pair));
  return removed.map((pair) => removeInBlock(source, pair, kept));
}

/** Removes a key with its value and the comments above it. */
function removeInBlock(source: Source, pair: Pair, kept: readonly Pair[]): Splice {
  const { text, document, lineBreak } = source;
  const start = startOf(pair);
  // The first key of a list item leaves its dash to the first key that stays.
  if (!startsLine(text, start)) return remove(start, Math.max(start, startOf(kept[0])));

  const above = withCommentsAbove(text, start);
  const below = nextLine(text, endOf(pair));
  const comments = text.slice(above, lineStart(text, start)).split(/(?<=\n)/);
  const isFollowedDirectly = /^[^\r\n]/.test(text.slice(below));

  // The user's comments above the file's first key may be about the whole file, so they stay.
  // A blank line sets them apart from the next key.
  const usersComments = comments.filter((comment) => !isDescription(comment)).join('');
  if (start === startOf(document.contents) && usersComments !== '')
    return replace(above, below, isFollowedDirectly ? usersComments + lineBreak : usersComments);

  // A block that we have described takes its blank line along, so that blank lines do not pile up.
  const takesBlankLine =
    comments.some(isDescription) && !isFollowedDirectly && text.endsWith(`\n${lineBreak}`, above);
  return remove(takesBlankLine ? above - lineBreak.length : above, below);
}

/** Two items without a name also count as having the same name. */
const hasSameName = (a: unknown, b: unknown): boolean =>
  isDeepStrictEqual(getNode(a, ['name']), getNode(b, ['name']));

/** The ways in which an old item of a list can stand for a wanted item. The best way comes first. */
const matchRules = [
  { fits: isDeepStrictEqual, mayMove: false },
  { fits: isDeepStrictEqual, mayMove: true },
  { fits: hasSameName, mayMove: false },
  { fits: hasSameName, mayMove: true },
];

/** Returns for each wanted item the index of its old item, or undefined if it is new. */
function matchItems(source: Source, list: YAMLSeq, wanted: readonly TreeNode[]) {
  const unmatched = new Map(list.items.map((item, index) => [index, read(source, item)]));
  const matches = wanted.map((): number | undefined => undefined);
  for (const { fits, mayMove } of matchRules)
    for (const [position, value] of wanted.entries()) {
      const candidates = unmatched.keys().filter((index) => mayMove || index === position);
      matches[position] ??= candidates.find((index) => fits(unmatched.get(index), value));
      if (matches[position] !== undefined) unmatched.delete(matches[position]);
    }
  return matches;
}

function editBlockList(source: Source, list: YAMLSeq, wanted: readonly TreeNode[]): Splice[] {
  const { text, style } = source;
  const { items, srcToken } = list;
  const matches = matchItems(source, list, wanted);
  const keepsPositions = isDeepStrictEqual(matches, [...items.keys()]);
  if (keepsPositions) {
    const tokens = srcToken?.type === 'block-seq' ? srcToken.items : [];
    return wanted.flatMap((value, index) =>
      editValue(source, { node: items[index], parent: list, tokens: tokens[index]?.start }, value),
    );
  }

  // This pass only adds, removes and moves items, each with the comments above it. The next pass edits them.
  const start = withCommentsAbove(text, startOf(list));
  const borders = [start, ...items.map((item) => nextLine(text, endOf(item)))];
  const parts = matches.map((oldIndex, position) =>
    oldIndex === undefined
      ? indent(source, formatYaml([wanted[position] ?? null], style), startOf(list))
      : text.slice(borders[oldIndex], borders[oldIndex + 1]),
  );
  return [replace(start, nextLine(text, endOf(list)), parts.join(''))];
}

function editFlowList(source: Source, list: YAMLSeq, wanted: readonly TreeNode[]): Splice[] {
  const { items } = list;
  if (items.length < wanted.length) return appendInFlow(source, list, wanted.slice(items.length));
  if (items.length === wanted.length)
    return wanted.flatMap((value, index) =>
      editValue(source, { node: items[index], parent: list }, value),
    );
  const matches = matchItems(source, list, wanted);
  const kept = items.filter((_, index) => matches.includes(index));
  return removeInFlow(source, list, kept);
}

function appendInFlow(source: Source, collection: Collection, added: TreeNode): Splice[] {
  const { text, style, document } = source;
  const isJson = /^\s*\{\s*"/.test(text.slice(startOf(document.contents)));
  const formatted = isJson ? helmJson(added) : formatYaml(added, style, { flow: true });
  const items = withoutBrackets(formatted);

  const last = collection.items.at(-1);
  const end = endOf(last);
  const below = nextLine(text, end);
  const lastHasOwnLine = startsLine(text, startOf(last)) && endOf(collection) > below;
  if (!lastHasOwnLine) return [insert(end, `, ${items}`)];

  // The new items get their own line, too, which ends with a comma if the line above did.
  const hasComma = /^\s*,/.test(text.slice(end, below));
  const line = indent(source, `${items}${hasComma ? ',' : ''}\n`, startOf(last));
  return [insert(end, hasComma ? '' : ','), insert(below, line)];
}

function removeInFlow({ text }: Source, { items }: Collection, kept: readonly unknown[]): Splice[] {
  const removed = items.filter((item) => !kept.includes(item));
  const removals = removed.map((item) => removeWithComma(text, item));

  // The item that becomes the last one loses its comma, unless the old last item had a comma, too.
  const [oldLast, newLast] = [items.at(-1), kept.at(-1)];
  const endsWithComma = afterComma(text, oldLast) > endOf(oldLast);
  if (!newLast || endsWithComma) return removals;
  return [...removals, remove(endOf(newLast), afterComma(text, newLast))];
}

/** An item that has a line to itself takes that line along, with any comment on it. */
function removeWithComma(text: string, item: unknown): Splice {
  const start = startOf(item);
  const end = afterComma(text, item);
  const below = nextLine(text, end);
  const isAlone = startsLine(text, start) && /^\s*(?:#|$)/.test(text.slice(end, below));
  return isAlone ? remove(lineStart(text, start), below) : remove(start, end);
}

/** Returns the end of an item with its comma, if it has one. Spaces before a comment do not count. */
function afterComma(text: string, item: unknown): number {
  const comma = /^\s*,(?: +(?=[^ #]))?/.exec(text.slice(endOf(item)))?.[0] ?? '';
  return endOf(item) + comma.length;
}
