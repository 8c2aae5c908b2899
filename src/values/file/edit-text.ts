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
  lineStart,
  nextLine,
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

/**
 * Changes the values of a YAML text. The yaml package would reformat the whole text, so this function
 * only takes positions from the package, and replaces the characters of the values that differ.
 * @returns undefined unless the result parses to exactly these values
 */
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
    return [[text.length, text.length, endsWithComment ? lineBreak + lines : lines]];
  }
  const below = nextLine(text, endOf(root));
  const isAlone = startsLine(text, startOf(root)) && !text.slice(endOf(root), below).trim();
  return [
    [startOf(root), isAlone ? below : endOf(root), ''],
    [below, below, lines],
  ];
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
  return [startWithTag(placed), endOf(node), gap + withoutBrackets(item)];
}

/** Replaces a node that stands outside brackets, and keeps the comment on its first line. */
function replaceInBlock(source: Source, placed: PlacedNode, wanted: TreeNode): Splice {
  const { text, lineBreak } = source;
  const { node, tokens } = placed;
  const { firstLine, linesBelow } = formatInBlock(source, placed, wanted);
  // The yaml package calls a colon or a dash an indicator.
  const afterIndicator = (tokens?.find((token) => token.type.endsWith('-ind'))?.offset ?? 0) + 1;
  const end = endOf(node);
  const below = nextLine(text, end);
  if (isBlock(node)) {
    const oldFirstLine = text.slice(afterIndicator, nextLine(text, afterIndicator));
    const comment = /\s+#.*/.exec(oldFirstLine)?.[0] ?? '';
    return [afterIndicator, below, firstLine + comment + lineBreak + linesBelow];
  }
  if (linesBelow === '' && !isOmitted(node))
    return [startWithTag(placed), end, firstLine.trimStart()];
  const gap = text[end] === '#' ? ' ' : '';
  return [afterIndicator, below, firstLine + gap + text.slice(end, below) + linesBelow];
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

/** A tag such as `!!str` describes the old value, so a replacement covers the tag too. */
function startWithTag({ node, tokens }: PlacedNode): number {
  return tokens?.find((token) => token.type === 'tag')?.offset ?? startOf(node);
}

const withoutBrackets = (flow: string): string => flow.trim().slice(1, -1).trim();
/** Whether the key is `<<`, which the yaml package reads as a symbol. */
const isMerge = ({ key }: Pair): boolean => isScalar(key) && typeof key.value === 'symbol';

function editMap(source: Source, map: YAMLMap, wanted: Tree): Splice[] {
  const { text, style } = source;
  const isWanted = (key: unknown) => Object.hasOwn(wanted, String(key));
  const mergedBy = (pair: Pair) => [read(source, pair.value)].flat();
  const kept = map.items.filter((pair) =>
    isMerge(pair)
      ? mergedBy(pair).every((merged) => isTree(merged) && Object.keys(merged).every(isWanted))
      : isWanted(pair.key),
  );

  const inherited: Tree = Object.assign({}, ...kept.filter(isMerge).flatMap(mergedBy).reverse());
  const ownPairs = new Map(
    kept.filter((pair) => !isMerge(pair)).map((pair) => [String(pair.key), pair]),
  );
  const changes = [...ownPairs].flatMap(([key, { value, srcToken }]) =>
    editValue(source, { node: value, parent: map, tokens: srcToken?.sep }, wanted[key] ?? null),
  );

  const missing = Object.entries(wanted).filter(
    ([key, value]) => !ownPairs.has(key) && !isDeepStrictEqual(getNode(inherited, [key]), value),
  );
  // This pass adds keys and the next pass removes keys, so that the map is never empty.
  if (missing.length > 0) {
    const added = Object.fromEntries(missing);
    if (map.flow) return [...changes, ...appendInFlow(source, map, added)];
    const below = nextLine(text, endOf(map));
    return [...changes, [below, below, indent(source, formatYaml(added, style), startOf(map))]];
  }

  if (map.flow) return [...changes, ...removeInFlow(source, map, kept)];
  const removed = map.items.filter((pair) => !kept.includes(pair));
  return [...changes, ...removed.map((pair) => removeInBlock(source, pair, kept))];
}

/** Removes a key with its value and the comments above it. */
function removeInBlock(source: Source, pair: Pair, kept: readonly Pair[]): Splice {
  const { text, document, lineBreak } = source;
  const start = startOf(pair);
  // The first key of a list item leaves its dash to the first key that stays.
  if (!startsLine(text, start)) return [start, Math.max(start, startOf(kept[0])), ''];

  const above = withCommentsAbove(text, start);
  const below = nextLine(text, endOf(pair));
  const comments = text.slice(above, lineStart(text, start)).split(/(?<=\n)/);
  const isFollowedDirectly = /^[^\r\n]/.test(text.slice(below));

  // The user's comments above the file's first key may be about the whole file, so they stay.
  // A blank line sets them apart from the next key.
  const usersComments = comments.filter((comment) => !isDescription(comment)).join('');
  if (start === startOf(document.contents) && usersComments !== '')
    return [above, below, isFollowedDirectly ? usersComments + lineBreak : usersComments];

  // A block that we have described takes its blank line along, so that blank lines do not pile up.
  const takesBlankLine =
    comments.some(isDescription) && !isFollowedDirectly && text.endsWith(`\n${lineBreak}`, above);
  return [takesBlankLine ? above - lineBreak.length : above, below, ''];
}

/**
 * Returns for each wanted item the index of its old item, or -1 if it is new. An equal value matches
 * before an equal name, and an item at the same position matches before an item that would move.
 */
function matchItems(source: Source, list: YAMLSeq, wanted: readonly TreeNode[]): number[] {
  const oldItems = list.items.map((item) => read(source, item));
  const matches = wanted.map(() => -1);
  const taken = new Set<number>();
  for (const { fits, mayMove } of matchRules)
    for (const [position, value] of wanted.entries()) {
      if (matches[position] !== -1) continue;
      const match = oldItems.findIndex(
        (item, index) => (mayMove || index === position) && !taken.has(index) && fits(item, value),
      );
      matches[position] = match;
      taken.add(match);
    }
  return matches;
}

/** Two items without a name also count as having the same name. */
const hasSameName = (a: unknown, b: unknown): boolean =>
  isDeepStrictEqual(getNode(a, ['name']), getNode(b, ['name']));

const matchRules = [
  { fits: isDeepStrictEqual, mayMove: false },
  { fits: isDeepStrictEqual, mayMove: true },
  { fits: hasSameName, mayMove: false },
  { fits: hasSameName, mayMove: true },
];

function editBlockList(source: Source, list: YAMLSeq, wanted: readonly TreeNode[]): Splice[] {
  const { text, style } = source;
  const { items, srcToken } = list;
  const matches = matchItems(source, list, wanted);
  if (isDeepStrictEqual(matches, [...items.keys()])) {
    const tokens = srcToken?.type === 'block-seq' ? srcToken.items : [];
    return wanted.flatMap((value, index) =>
      editValue(source, { node: items[index], parent: list, tokens: tokens[index]?.start }, value),
    );
  }
  // An item moves with the comments above it.
  const start = withCommentsAbove(text, startOf(list));
  const borders = [start, ...items.map((item) => nextLine(text, endOf(item)))];
  const parts = matches.map((index, place) =>
    index === -1
      ? indent(source, formatYaml([wanted[place] ?? null], style), startOf(list))
      : text.slice(borders[index], borders[index + 1]),
  );
  return [[start, nextLine(text, endOf(list)), parts.join('')]];
}

function editFlowList(source: Source, list: YAMLSeq, wanted: readonly TreeNode[]): Splice[] {
  const { items } = list;
  if (items.length < wanted.length) return appendInFlow(source, list, wanted.slice(items.length));
  if (items.length === wanted.length)
    return wanted.flatMap((value, index) =>
      editValue(source, { node: items[index], parent: list }, value),
    );
  const matches = matchItems(source, list, wanted);
  return removeInFlow(
    source,
    list,
    items.filter((_, index) => matches.includes(index)),
  );
}

function appendInFlow(source: Source, collection: Collection, added: TreeNode): Splice[] {
  const { text, style } = source;
  const last = collection.items.at(-1);
  const isJson = /^\s*\{\s*"/.test(text.slice(startOf(source.document.contents)));
  const items = withoutBrackets(
    isJson ? helmJson(added) : formatYaml(added, style, { flow: true }),
  );
  const end = endOf(last);
  const below = nextLine(text, end);
  if (endOf(collection) <= below || !startsLine(text, startOf(last)))
    return [[end, end, `, ${items}`]];
  const hasComma = /^\s*,/.test(text.slice(end, below));
  return [
    [end, end, hasComma ? '' : ','],
    [below, below, indent(source, `${items}${hasComma ? ',' : ''}\n`, startOf(last))],
  ];
}

function removeInFlow({ text }: Source, { items }: Collection, kept: readonly unknown[]): Splice[] {
  const afterComma = (item: unknown) =>
    endOf(item) + (/^\s*,(?: +(?=[^ #]))?/.exec(text.slice(endOf(item)))?.[0].length ?? 0);
  const removals = items.flatMap((item): Splice[] => {
    if (kept.includes(item)) return [];
    const start = startOf(item);
    const end = afterComma(item);
    const below = nextLine(text, end);
    const isAlone = startsLine(text, start) && /^\s*(?:#|$)/.test(text.slice(end, below));
    return [isAlone ? [lineStart(text, start), below, ''] : [start, end, '']];
  });
  const last = kept.at(-1);
  const endsWithComma = afterComma(items.at(-1)) > endOf(items.at(-1));
  return last && !endsWithComma ? [...removals, [endOf(last), afterComma(last), '']] : removals;
}
