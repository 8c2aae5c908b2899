import { secretMask } from '../base/url-credentials.ts';
import { type Known, maskExpression, takesPassword } from './mask.ts';
import {
  isChartPath,
  parseAssignments,
  parseJsonObject,
  readPosition,
  SyntaxProblem,
} from './parse-set.ts';
import { upToList } from './path.ts';
import { hasText } from './schema/look-up.ts';
import { getNode, leaves } from './tree.ts';

/** The `--set-string` expression that sets the same value as one of `--set-literal`. */
export function literalAsString(expression: string): string {
  const [, key, text] = /^((?:\\[\s\S]|[^\\=])*)=([\s\S]*)/.exec(expression) ?? [];
  if (key === undefined || text === undefined) return expression;
  return `${key.replace(/(?<!\\),/g, '\\,')}=${text.replace(/[\\,{]/g, '\\$&')}`;
}

/** Masks the secrets in the expression of a `--set` flag. A literal value does not end at a comma. */
export function maskSet(flag: string, expression: string, known: Known = [expression]): string {
  if (flag !== '--set-literal') return maskAssignments(flag === '--set-json', expression, known);
  const escaped = literalAsString(expression);
  const masked = maskExpression(escaped, known);
  return masked === escaped ? expression : masked.replace(/\\([\\,{])/g, '$1');
}

/** Masks the free text in the expression of a `--set` flag, for a job's log. */
export function maskFreeText(flag: string, expression: string): string {
  const isJson = flag === '--set-json';
  const escaped = flag === '--set-literal' ? literalAsString(expression) : expression;
  const object = isJson && parseJsonObject(expression);
  if (object) {
    const paths = [...leaves(object)].map(({ path }) => upToList(path));
    return paths.some((path) => hasText(path, getNode(object, path))) ? secretMask : expression;
  }
  if (findSyntaxProblem(isJson, escaped, [])) return expression.replace(/=.*/s, `=${secretMask}`);

  const assignments = parseAssignments(isJson ? 'set-json' : 'set', escaped, []);
  const hidden = assignments.filter(({ path, value }) => value !== 'null' && hasText(path, value));
  if (hidden.length === 0) return expression;
  return assignments
    .map((one) => `${one.key}=${hidden.includes(one) ? secretMask : one.text}`)
    .join();
}

/** A password that breaks the syntax has no sure end, so its mask reaches to the next value of the chart. */
function maskAssignments(isJson: boolean, expression: string, known: Known): string {
  const problem = findSyntaxProblem(isJson, expression, known);
  if (!problem) return maskExpression(expression, known);

  const { key = '', start = 0 } = problem.position ?? {};
  const end = [...expression.matchAll(/,/g)].find(
    ({ index }) => index >= start && isChartPath(readPosition(expression, index + 1)?.path ?? []),
  )?.index;
  const broken = `${key}=${expression.slice(start, end)}`;
  const masked =
    takesPassword(key, known) || maskExpression(broken, known) !== broken
      ? maskExpression(`${expression.slice(0, start)}${secretMask}`, known)
      : maskExpression(expression.slice(0, end), known);
  if (end === undefined) return masked;
  const rest = expression.slice(end + 1);
  return `${masked},${findSyntaxProblem(isJson, rest, known) ? secretMask : maskExpression(rest, known)}`;
}

function findSyntaxProblem(isJson: boolean, expression: string, known: Known) {
  try {
    if (!isJson) parseAssignments('set', expression, known);
    else if (!parseJsonObject(expression)) parseAssignments('set-json', expression, known);
    return undefined;
  } catch (error) {
    if (error instanceof SyntaxProblem) return error;
    throw error;
  }
}
