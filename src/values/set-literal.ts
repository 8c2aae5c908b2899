import { maskExpression } from './mask.ts';

/** The `--set-string` expression that sets the same value as one of `--set-literal`. */
export function literalAsString(expression: string): string {
  const [, key, text] = /^((?:\\[\s\S]|[^\\=])*)=([\s\S]*)/.exec(expression) ?? [];
  if (key === undefined || text === undefined) return expression;
  return `${key.replace(/(?<!\\),/g, '\\,')}=${text.replace(/[\\,{]/g, '\\$&')}`;
}

/**
 * Masks the secrets in the expression of a `--set` flag. A literal value does not end at a comma.
 * @param allExpressions see `maskExpression`
 */
export function maskSet(
  flag: string,
  expression: string,
  allExpressions?: readonly string[],
): string {
  if (flag !== '--set-literal') return maskExpression(expression, allExpressions);
  const escaped = literalAsString(expression);
  const masked = maskExpression(escaped, allExpressions);
  return masked === escaped ? expression : masked.replace(/\\([\\,{])/g, '$1');
}
