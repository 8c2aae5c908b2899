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
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { areEqual, getNode, isList, isTree, type Tree, type TreeNode } from '../tree.ts';
import { escapeUnreadable, helmYaml, maxAliasCount } from '../yaml.ts';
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

/** A further pass edits list items that moved, and writes out aliases whose anchor changed. */
const maxPasses = 20;

/**
 * Gives a YAML text other values. The yaml package would reformat the whole text, so this only
 * takes positions from it, and replaces the characters of the values that differ.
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
    if (areEqual(values === null ? {} : values, wanted)) {
      // The last line break of a block of text is part of its value.
      const endsInBlock = endOf(document.contents) === text.length;
      return lacksLastBreak && !endsInBlock ? text.replace(/\r?\n$/, '') : text;
    }
    text = applySplices(text, editRoot(source, wanted));
  }
  return undefined;
}

/** Undefined if an alias has lost its anchor. */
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
  if (!root) return [[text.length, text.length, (/#.*\r?\n$/.test(text) ? lineBreak : '') + lines]];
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

/** @param tokens those before the node, with its colon or dash */
function editValue(
  source: Source,
  parent: Collection,
  node: unknown,
  wanted: TreeNode,
  tokens: readonly CST.SourceToken[] = [],
): Splice[] {
  const { text, style, lineBreak } = source;
  if (areEqual(read(source, node), wanted)) return [];
  const start = startOf(node);
  const end = endOf(node);
  if (isCollection(node) && node.items.length > 0) {
    if (isMap(node) && isTree(wanted) && Object.keys(wanted).length > 0)
      return editMap(source, node, wanted);
    if (isSeq(node) && isList(wanted) && wanted.length > 0) {
      if (node.flow) return editFlowList(source, node, wanted);
      if (startsLine(text, start)) return editBlockList(source, node, wanted);
    }
  }
  const type = isScalar(node) ? node.type : undefined;
  const quotes = typeof wanted === 'string' && type?.startsWith('QUOTE') ? type : undefined;
  const from = tokens.find((token) => token.type === 'tag')?.offset ?? start;
  if (parent.flow) {
    const item = formatYaml([wanted], style, { flow: true, quotes });
    return [[from, end, (start === end ? ' ' : '') + withoutBrackets(item)]];
  }
  const entry = formatYaml(isMap(parent) ? { k: wanted } : [wanted], style, { quotes });
  const [, head = '', rest = ''] = /^(?:k:|-)(.*)\n([\s\S]*)$/.exec(entry) ?? [];
  const lines = indent(source, rest, startOf(parent));
  const afterSign = (tokens.find((token) => token.type.endsWith('-ind'))?.offset ?? 0) + 1;
  const below = nextLine(text, end);
  const isBlock = isCollection(node) ? !node.flow : type?.startsWith('BLOCK');
  if (isBlock) {
    const comment = /\s+#.*/.exec(text.slice(afterSign, nextLine(text, afterSign)))?.[0] ?? '';
    return [[afterSign, below, head + comment + lineBreak + lines]];
  }
  if (rest === '' && start < end) return [[from, end, head.trimStart()]];
  const gap = text[end] === '#' ? ' ' : '';
  return [[afterSign, below, head + gap + text.slice(end, below) + lines]];
}

const withoutBrackets = (flow: string): string => flow.trim().slice(1, -1).trim();
const isMerge = ({ key }: Pair): boolean => isScalar(key) && typeof key.value === 'symbol';

function editMap(source: Source, map: YAMLMap, wanted: Tree): Splice[] {
  const { text, style } = source;
  const isWanted = (key: unknown) => Object.hasOwn(wanted, String(key));
  const mergedBy = (pair: Pair) => [read(source, pair.value)].flat();
  const kept = map.items.filter((pair) =>
    isMerge(pair)
      ? mergedBy(pair).every((one) => isTree(one) && Object.keys(one).every(isWanted))
      : isWanted(pair.key),
  );
  const inherited: Tree = Object.assign({}, ...kept.filter(isMerge).flatMap(mergedBy).reverse());
  const own = new Map(
    kept.filter((pair) => !isMerge(pair)).map((pair) => [String(pair.key), pair]),
  );
  const changes = [...own].flatMap(([key, { value, srcToken }]) =>
    editValue(source, map, value, wanted[key] ?? null, srcToken?.sep),
  );
  const missing = Object.entries(wanted).filter(
    ([key, value]) => !own.has(key) && !areEqual(getNode(inherited, [key]), value),
  );
  // Add first and remove in the next pass, so that the map is never empty.
  if (missing.length > 0) {
    const added = Object.fromEntries(missing);
    if (map.flow) return [...changes, ...appendInFlow(source, map, added)];
    const below = nextLine(text, endOf(map));
    return [...changes, [below, below, indent(source, formatYaml(added, style), startOf(map))]];
  }
  if (map.flow) return [...changes, ...removeInFlow(source, map, kept)];
  const removals = map.items.flatMap((pair): Splice[] => {
    if (kept.includes(pair)) return [];
    const start = startOf(pair);
    // The first key of a list item leaves its dash to the next one.
    if (!startsLine(text, start)) return [[start, Math.max(start, startOf(kept[0])), '']];
    const above = withCommentsAbove(text, start);
    const line = lineStart(text, start);
    const below = nextLine(text, endOf(pair));
    // Comments above the first key may be about the whole file: a blank line sets them apart.
    if (start === startOf(source.document.contents))
      return [
        [line, below, above < line && /^[^\r\n]/.test(text.slice(below)) ? source.lineBreak : ''],
      ];
    return [[above, below, '']];
  });
  return [...changes, ...removals];
}

/** For each wanted item, the index of the old one with its value, name or place; else -1. */
function matchItems(source: Source, list: YAMLSeq, wanted: readonly TreeNode[]): number[] {
  const old = list.items.map((item) => read(source, item));
  const matches = wanted.map(() => -1);
  const taken = new Set<number>();
  const hasSameName = (a: unknown, b: unknown) =>
    areEqual(getNode(a, ['name']), getNode(b, ['name']));
  for (const fits of [areEqual, hasSameName])
    for (const mayMove of [false, true])
      for (const [place, value] of wanted.entries()) {
        if (matches[place] !== -1) continue;
        const index = old.findIndex(
          (item, at) => (mayMove || at === place) && !taken.has(at) && fits(item, value),
        );
        matches[place] = index;
        taken.add(index);
      }
  return matches;
}

function editBlockList(source: Source, list: YAMLSeq, wanted: readonly TreeNode[]): Splice[] {
  const { text, style } = source;
  const { items, srcToken } = list;
  const matches = matchItems(source, list, wanted);
  if (areEqual(matches, [...items.keys()])) {
    const tokens = srcToken?.type === 'block-seq' ? srcToken.items : [];
    return wanted.flatMap((value, at) =>
      editValue(source, list, items[at], value, tokens[at]?.start),
    );
  }
  // An item moves with the comments above it.
  const first = withCommentsAbove(text, startOf(list));
  const borders = [first, ...items.map((item) => nextLine(text, endOf(item)))];
  const parts = matches.map((index, place) =>
    index === -1
      ? indent(source, formatYaml([wanted[place] ?? null], style), startOf(list))
      : text.slice(borders[index], borders[index + 1]),
  );
  return [[first, nextLine(text, endOf(list)), parts.join('')]];
}

function editFlowList(source: Source, list: YAMLSeq, wanted: readonly TreeNode[]): Splice[] {
  const { items } = list;
  if (items.length < wanted.length) return appendInFlow(source, list, wanted.slice(items.length));
  if (items.length === wanted.length)
    return wanted.flatMap((value, at) => editValue(source, list, items[at], value));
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
    isJson ? escapeUnreadable(JSON.stringify(added)) : formatYaml(added, style, { flow: true }),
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
