// helm ignores indentation inside quotes and brackets. Our parser does not, and loses what follows.
import { type Document, isMap, isNode, isSeq, type YAMLError } from 'yaml';
import { isTree, type Path } from './tree.ts';

const cuts = new WeakMap<object, Path>();

/** The field at which the parser lost its way in a document of `readYaml`, if it did. */
export const cutOf = (data: unknown): Path | undefined =>
  isTree(data) ? cuts.get(data) : undefined;

export function noteCut(data: unknown, field: Path | undefined): void {
  if (field && isTree(data)) cuts.set(data, field);
}

const endsOfLists = new WeakSet<object>();

/** The last item stands for a `List` that is cut short. Its path lacks `items` and the index. */
export function noteCutList(list: unknown, lastItem: unknown): void {
  const cut = cutOf(list);
  if (!cut || !isTree(lastItem)) return;
  noteCut(lastItem, cut.slice(2));
  endsOfLists.add(lastItem);
}

/** Whether the parser may have lost further objects behind this one. */
export const endsCutList = (data: object): boolean => endsOfLists.has(data);

export function findCut({ errors, contents }: Document): Path | undefined {
  const error = errors.find(losesText);
  return error && fieldBefore(contents, error.pos[0]);
}

/** Other errors leave the data whole, such as a comment without a space before it. */
const losesText = ({ code, message }: YAMLError): boolean =>
  code === 'BAD_INDENT' || code === 'UNEXPECTED_TOKEN' || message.startsWith('Missing closing');

function fieldBefore(node: unknown, offset: number): Path {
  const isBefore = (child: unknown) => isNode(child) && (child.range?.[0] ?? offset) < offset;
  if (isSeq(node) && !node.flow) {
    const index = node.items.findLastIndex(isBefore);
    return index === -1 ? [] : [index, ...fieldBefore(node.items[index], offset)];
  }
  const pair = isMap(node) && !node.flow && node.items.findLast(({ key }) => isBefore(key));
  return pair ? [String(pair.key), ...fieldBefore(pair.value, offset)] : [];
}
