import { DeployError, type Problem } from '../base/errors.ts';
import { maskRandomKeys } from '../base/random-keys.ts';
import { maskMessage } from '../base/suspected-passwords.ts';
import type { Layer } from './layers.ts';
import { maskExpression } from './mask.ts';
import { literalAsString, maskSet } from './mask-set.ts';
import { mergeTrees } from './merge.ts';
import {
  type Assignment,
  mayBePassword,
  parseAssignments,
  parseJsonObject,
  SetProblem,
  SyntaxProblem,
} from './parse-set.ts';
import { printPath, upToList } from './path.ts';
import { fitsInt64 } from './plain-scalars.ts';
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
): {
  values: Tree;
  layers: readonly Layer[];
  problems: readonly Problem[];
  warnings: readonly Problem[];
} {
  const layers: Layer[] = [];
  const problems: Problem[] = [];
  const warnings: Problem[] = [];
  let values = base;
  for (const set of setKinds.flatMap((kind) => sets.filter((given) => given.kind === kind))) {
    try {
      const applied = applySet(set, values, readFile);
      values = applied.values;
      layers.push(applied.layer);
      warnings.push(...(applied.warnings ?? []));
    } catch (error) {
      problems.push(...describeFailure(set, error));
    }
  }
  return { values, layers, problems, warnings };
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
): { values: Tree; layer: Layer; warnings?: readonly Problem[] } {
  const origin = { kind: 'set', flag: `--${kind}`, expression } as const;
  const object = kind === 'set-json' && parseJsonObject(expression);
  if (object) {
    // This form merges its maps, so an empty one sets nothing.
    const typed = [...leaves(object)]
      .map(({ path }) => upToList(path))
      .filter((path) => !isTree(getNode(object, path)));
    return { values: mergeTrees(base, object), layer: { origin, values: object, typed } };
  }

  const assignments = readAssignments({ kind, expression }, base, readFile);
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
    warnings: warnOfChanges({ kind, expression }, assignments, values),
  };
}

/** Parses an expression, and converts each value as its flag does. */
function readAssignments(
  { kind, expression }: SetExpression,
  base: Tree,
  readFile: ReadFile,
): readonly Assignment[] {
  const known = [base, expression];
  if (kind === 'set-literal')
    return parseAssignments('set-string', literalAsString(expression), known);
  const assignments = parseAssignments(kind, expression, known);
  if (kind === 'set-json' || kind === 'set-string') return assignments;

  const read = (text: TreeNode) => (kind === 'set' ? readTyped : readFile)(String(text));
  return assignments.map(({ value, ...assignment }) => ({
    ...assignment,
    value: isList(value) ? value.map(read) : read(value),
  }));
}

/**
 * Warns of each password that does not arrive as it was typed. Only the user knows whether `\,` is an
 * escape, or a part of a generated password.
 */
function warnOfChanges(
  { kind, expression }: SetExpression,
  assignments: readonly Assignment[],
  values: Tree,
): readonly Problem[] {
  if (kind !== 'set' && kind !== 'set-string') return [];
  const isChanged = ({ start, text, value }: Assignment) =>
    isList(value)
      ? text.includes('\\')
      : String(value) !== text || expression.slice(start) === `${text},`;
  const isMasked = ({ key, text }: Assignment) =>
    maskExpression(`${key}=${text}`, [values]) !== `${key}=${text}`;
  return assignments
    .filter(isChanged)
    .filter((assignment) => mayBePassword(assignment, [values]) || isMasked(assignment))
    .map(({ key }) => ({
      message: `--${kind} changes the text of ${key}, which may be a password. Like helm, it reads escapes, commas and numbers. To pass the text as it is, use --set-literal.`,
    }));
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
  // The cause may be a password that no mask knows, so bad syntax is quoted only up to its value.
  const where =
    error instanceof SyntaxProblem
      ? `--${kind}${error.position ? ` ${error.position.key}=…` : ''}`
      : `--${kind} ${maskSet(`--${kind}`, expression)}`;
  if (error instanceof DeployError) {
    return error.problems.map((problem) => ({ ...problem, where }));
  }
  if (!(error instanceof SetProblem)) throw error;
  return [
    {
      message: `--${kind} cannot be read: ${maskRandomKeys('', maskMessage(error.message))}`,
      ...(error.next === undefined ? {} : { next: maskMessage(error.next) }),
      where,
    },
  ];
}
