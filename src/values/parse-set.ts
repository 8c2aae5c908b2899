// A job may put a generated password into `--set`. The syntax would cut or change it before any mask knows it,
// so this parser refuses what helm would mangle, and quotes no text that follows a value.
import { maskMessage } from '../base/suspected-passwords.ts';
import { hasPassword } from '../base/url-credentials.ts';
import { chartDefaults } from './chart-values.ts';
import { hasEvidentPassword, type Known, takesPassword } from './mask.ts';
import { parsePath } from './path.ts';
import { isTree, type Path, type Tree, type TreeNode } from './tree.ts';

/** `--set-literal` is first rewritten for `--set-string`. */
type ParsedKind = 'set' | 'set-string' | 'set-file' | 'set-json';

/** Explains why an expression is invalid. Names keys, never values. */
export class SetProblem extends Error {
  readonly next: string | undefined;

  constructor(message: string, next?: string) {
    super(message);
    this.next = next;
  }
}

/** Where the value of an assignment begins. */
interface Position {
  /** The path as it was typed. */
  readonly key: string;
  readonly path: Path;
  readonly start: number;
}

/** The end of a value is unknown, so no mask can be trusted from there on. */
export class SyntaxProblem extends SetProblem {
  /** Undefined if the expression does not begin with a path. */
  readonly position: Position | undefined;

  constructor(position: Position | undefined, message: string, next?: string) {
    super(message, next);
    this.position = position;
  }
}

export interface Assignment extends Position {
  /** The value as it was typed. */
  readonly text: string;
  /** JSON, or else one or several texts without their escapes. */
  readonly value: TreeNode;
}

/**
 * Parses `a.b[0]=x,c={1,2}`.
 * @param known tells which values are passwords
 * @throws SyntaxProblem
 */
export function parseAssignments(
  kind: ParsedKind,
  expression: string,
  known: Known,
): readonly Assignment[] {
  const assignments: Assignment[] = [];
  const isText = kind === 'set' || kind === 'set-string';
  let offset = 0;
  do {
    const last = assignments.at(-1);
    const position = readPosition(expression, offset);
    if (!last && !position) throw describeBadStart(expression);
    if (!position || (last && isText && isRestOfPassword(position, last, expression, known)))
      throw new SyntaxProblem(
        last,
        `A comma ends the value of ${last?.key}, and no known PATH=VALUE follows.`,
        `${isText ? 'To keep the comma, use --set-literal. ' : ''}To set another value, give it its own flag.`,
      );

    const remaining = expression.slice(position.start);
    const taken =
      kind === 'set-json'
        ? takeJson(position, remaining)
        : takeText(position, remaining, kind, known);
    if (isText && Array.isArray(taken.value) && takesPassword(position.key, known))
      throw new SyntaxProblem(
        position,
        `Braces make a list of ${position.key}, which may be a password.`,
        'To keep the braces, use --set-literal. For a list, use --set-json.',
      );
    assignments.push({ ...position, ...taken });
    offset = position.start + taken.text.length + 1;
  } while (offset < expression.length);
  return assignments;
}

const keyPattern = /^\s*((?:\\[\s\S]|[^\\=,])*)=/;

export function readPosition(expression: string, offset: number): Position | undefined {
  const [start = '', key = ''] = keyPattern.exec(expression.slice(offset)) ?? [];
  const path = parsePath(key);
  return path && { key, path, start: offset + start.length };
}

function describeBadStart(expression: string): SyntaxProblem {
  const [, key] = keyPattern.exec(expression) ?? [];
  const [text] = maskMessage(expression).split(',');
  return key === undefined
    ? new SyntaxProblem(undefined, `"${text}" has no value.`, 'Write PATH=VALUE.')
    : new SyntaxProblem(
        undefined,
        `"${key}" is not a valid path.`,
        'Write it as in a.b[0].c=VALUE.',
      );
}

export const isChartPath = ([key = '']: Path): boolean => Object.hasOwn(chartDefaults, key);

export const mayBePassword = (
  { key, text }: Pick<Assignment, 'key' | 'text'>,
  known: Known,
): boolean => takesPassword(key, known) || hasEvidentPassword(`${key}=${text}`, known);

/** The password `a,b=c` would also set a value `b`. A fork's own key counts as known if both paths begin with it. */
function isRestOfPassword(
  { path }: Position,
  last: Assignment,
  expression: string,
  known: Known,
): boolean {
  if (isChartPath(path) || path[0] === last.path[0]) return false;
  // A name such as automountServiceAccountToken only turns something on or off.
  if (['true', 'false'].includes(last.text)) return false;
  // The password of a URL shows only together with the `@` after it.
  const isInUrl = last.text.includes('://') && hasPassword(expression.slice(last.start));
  return isInUrl || mayBePassword(last, known);
}

function takeText(position: Position, remaining: string, kind: ParsedKind, known: Known) {
  const orLiteral = kind === 'set-file' ? '' : ', or use --set-literal';
  const [list, items] = /^\{((?:\\[\s\S]|[^\\}])*)\}(?=,|$)/.exec(remaining) ?? [];
  if (list === undefined && remaining.startsWith('{'))
    throw new SyntaxProblem(
      position,
      `The value of ${position.key} begins with a brace, but is not a list such as {a,b}.`,
      `To keep the brace, write \\{${orLiteral}.`,
    );

  const text = list ?? /^(?:\\[\s\S]?|[^\\,])*/.exec(remaining)?.[0] ?? '';
  // Jobs often write `\/` or `\"` without need. In `C:\data` or a password, the backslash is meant to stay.
  const needless = text.replace(/\\[\\,.=[\]{}]/g, '');
  const isPassword = () => kind !== 'set-file' && mayBePassword({ key: position.key, text }, known);
  if (/\\[\p{L}\d]/u.test(needless) || (needless.includes('\\') && isPassword()))
    throw new SyntaxProblem(
      position,
      `A backslash in the value of ${position.key} escapes nothing, and would be dropped.`,
      `To keep it, write it twice${orLiteral}. Otherwise remove it.`,
    );

  const unescaped = (escaped: string) => escaped.replace(/\\([\s\S]?)/g, '$1');
  if (items === undefined) return { text, value: unescaped(text) };
  const texts = `${items},`.match(/(?:\\[\s\S]|[^\\,])*,/g) ?? [];
  return { text, value: texts.map((item) => unescaped(item.slice(0, -1))) };
}

/** Finds the shortest valid JSON value that ends at a comma or at the end. */
function takeJson(position: Position, remaining: string) {
  for (const { index } of `${remaining},`.matchAll(/,/g)) {
    const text = remaining.slice(0, index);
    const value = parseJson(text);
    if (value !== undefined) return { text, value };
  }
  throw new SyntaxProblem(position, 'What follows "=" is not JSON.');
}

/**
 * Parses the form of `--set-json` that has no path.
 * @returns undefined for the other form
 * @throws SyntaxProblem
 */
export function parseJsonObject(expression: string): Tree | undefined {
  if (!expression.trim().startsWith('{')) return undefined;
  const values = parseJson(expression);
  if (!isTree(values)) throw new SyntaxProblem(undefined, 'It is not a JSON object.');
  return values;
}

function parseJson(text: string): TreeNode | undefined {
  try {
    return JSON.parse(text) as TreeNode;
  } catch {
    return undefined;
  }
}
