import { DeployError, type Problem } from '../base/errors.ts';
import { maskMessage } from '../base/suspected-passwords.ts';
import type { Layer } from './layers.ts';
import { mergeTrees } from './merge.ts';
import { parsePath, printPath, upToList } from './path.ts';
import { fitsInt64 } from './plain-scalars.ts';
import { literalAsString, maskSet } from './set-literal.ts';
import {
  getNode,
  isList,
  isTree,
  leaves,
  type Path,
  setNode,
  type Tree,
  type TreeNode,
} from './tree.ts';

/** The flags in the order in which helm applies them, whatever their order on the command line. */
export const setKinds = ['set-json', 'set', 'set-string', 'set-file', 'set-literal'] as const;
export type SetKind = (typeof setKinds)[number];

export interface SetExpression {
  readonly kind: SetKind;
  /** The flag's value: `a.b=1,c[0]=x`. */
  readonly expression: string;
}

/** Reads a file for `--set-file`; may throw a DeployError. */
export type ReadFile = (path: string) => string;

/** Explains why an expression is invalid. Names keys, never values. */
class SetProblem extends Error {
  readonly next: string | undefined;

  constructor(message: string, next?: string) {
    super(message);
    this.next = next;
  }
}

/**
 * Applies all expressions in helm's order.
 *
 * @param base all layers below, merged
 * @returns a layer for each valid expression, and the problems of the others
 */
export function applySets(
  base: Tree,
  sets: readonly SetExpression[],
  readFile: ReadFile,
): { values: Tree; layers: readonly Layer[]; problems: readonly Problem[] } {
  const layers: Layer[] = [];
  const problems: Problem[] = [];
  let values = base;
  for (const set of setKinds.flatMap((kind) => sets.filter((given) => given.kind === kind))) {
    try {
      const applied = applySet(set, values, readFile);
      values = applied.values;
      layers.push(applied.layer);
    } catch (error) {
      problems.push(...describeFailure(set, error));
    }
  }
  return { values, layers, problems };
}

/** The files that `--set-file` expressions refer to, to be read beforehand. */
export function listSetFiles(sets: readonly SetExpression[]): readonly string[] {
  const paths = new Set<string>();
  const remember = (path: string) => {
    paths.add(path);
    return '';
  };
  applySets(
    {},
    sets.filter(({ kind }) => kind === 'set-file'),
    remember,
  );
  return [...paths];
}

/** Applies one expression to the base, and builds the layer with the same effect. */
function applySet(
  { kind, expression }: SetExpression,
  base: Tree,
  readFile: ReadFile,
): { values: Tree; layer: Layer } {
  const origin = { kind: 'set', flag: `--${kind}`, expression } as const;
  if (kind === 'set-json' && expression.trim().startsWith('{')) {
    const values = parseJson(expression) as Tree | undefined;
    if (!values) throw new SetProblem('It is not a JSON object.');
    // This form merges its maps, so an empty one sets nothing.
    const typed = [...leaves(values)]
      .map(({ path }) => upToList(path))
      .filter((path) => !isTree(getNode(values, path)));
    return { values: mergeTrees(base, values), layer: { origin, values, typed } };
  }

  const readText = {
    set: readTyped,
    'set-string': String,
    'set-file': readFile,
    'set-literal': String,
  };
  const assignments = parseAssignments(
    kind === 'set-literal' ? literalAsString(expression) : expression,
    kind === 'set-json' ? undefined : readText[kind],
  );
  const values = assignments.reduce<Tree>((tree, { path, value }) => {
    checkPath(tree, path);
    return setNode(tree, path, value);
  }, base);

  const typed = assignments.map(({ path }) => path);
  // A layer replaces a list as a whole, so the new layer needs the complete list.
  const layerPaths = typed.map(upToList);
  const layerValues = layerPaths.reduce<Tree>(
    (tree, path) => setNode(tree, path, getNode(values, path) ?? null),
    {},
  );
  const replaces = assignments.flatMap(({ path, value }, index) =>
    isTree(value) && layerPaths[index] === path ? [path] : [],
  );
  return {
    values,
    layer: { origin, values: layerValues, typed, ...(replaces.length > 0 && { replaces }) },
  };
}

interface Assignment {
  readonly path: Path;
  readonly value: TreeNode;
}

/**
 * Parses `a.b[0]=x,c={1,2}`; a backslash escapes the next character.
 * @param readText converts the text of a value; if undefined, values are JSON
 */
function parseAssignments(
  expression: string,
  readText: ((text: string) => TreeNode) | undefined,
): readonly Assignment[] {
  const assignments: Assignment[] = [];
  let remaining = expression;
  do {
    const [start = '', key = ''] = /^\s*((?:\\[\s\S]|[^\\=,])*)=/.exec(remaining) ?? [];
    if (start === '') throw new SetProblem(`"${remaining}" has no value.`, 'Write PATH=VALUE.');
    const path = parsePath(key);
    if (!path)
      throw new SetProblem(`"${key}" is not a valid path.`, 'Write it as in a.b[0].c=VALUE.');
    remaining = remaining.slice(start.length);
    const { length, value } = readText ? takeText(remaining, readText) : takeJson(remaining);
    assignments.push({ path, value });
    remaining = remaining.slice(length + 1);
  } while (remaining !== '');
  return assignments;
}

function takeText(remaining: string, read: (text: string) => TreeNode) {
  const unescaped = (text: string) => read(text.replace(/\\([\s\S])/g, '$1'));
  const [list, items] = /^\{((?:\\[\s\S]|[^\\}])*)\}(?=,|$)/.exec(remaining) ?? [];
  if (list !== undefined && items !== undefined)
    return {
      length: list.length,
      value: (`${items},`.match(/(?:\\[\s\S]|[^\\,])*,/g) ?? []).map((item) =>
        unescaped(item.slice(0, -1)),
      ),
    };
  if (remaining.startsWith('{')) throw new SetProblem('A list is not closed.', 'Write {a,b}.');
  const [text = ''] = /^(?:\\[\s\S]|[^\\,])*/.exec(remaining) ?? [];
  return { length: text.length, value: unescaped(text) };
}

/** Finds the shortest valid JSON value that ends at a comma or at the end. */
function takeJson(remaining: string) {
  for (const { index } of `${remaining},`.matchAll(/,/g)) {
    const value = parseJson(remaining.slice(0, index));
    if (value !== undefined) return { length: index, value };
  }
  throw new SetProblem('What follows "=" is not JSON.');
}

function parseJson(text: string): TreeNode | undefined {
  try {
    return JSON.parse(text) as TreeNode;
  } catch {
    return undefined;
  }
}

/** Converts text as `--set` does: to an integer, a boolean or null, or else to text. */
function readTyped(text: string): TreeNode {
  const word = text.toLowerCase();
  if (word === 'true' || word === 'false' || word === 'null') return JSON.parse(word) as TreeNode;
  if (!/^(?:0|[-+]\d+|[1-9]\d*)$/.test(text) || !fitsInt64(BigInt(text))) return text;
  if (Number.isSafeInteger(Number(text))) return Number(BigInt(text));
  throw new SetProblem(
    'An integer is too large to be passed on exactly.',
    'Set it as text with --set-string.',
  );
}

/** @throws SetProblem if the path uses a map as a list, or the other way round */
function checkPath(values: Tree, path: Path): void {
  path.forEach((step, index) => {
    const parent = path.slice(0, index);
    const node = getNode(values, parent);
    // Gaps in a list are filled. Null under a key removes a default, and helm refuses to set
    // anything below it.
    if (node === undefined || (node === null && typeof parent.at(-1) === 'number')) return;
    const expected = typeof step === 'number' ? 'list' : 'map';
    if (!(expected === 'list' ? isList(node) : isTree(node)))
      throw new SetProblem(`${printPath(parent)} is not a ${expected}.`);
  });
}

function describeFailure({ kind, expression }: SetExpression, error: unknown): readonly Problem[] {
  const where = `--${kind} ${maskSet(`--${kind}`, expression)}`;
  if (error instanceof DeployError) {
    return error.problems.map((problem) => ({ ...problem, where }));
  }
  if (!(error instanceof SetProblem)) throw error;
  return [
    {
      message: `--${kind} cannot be read: ${maskMessage(error.message)}`,
      ...(error.next === undefined ? {} : { next: maskMessage(error.next) }),
      where,
    },
  ];
}
