import { type Known, maskExpression } from './mask.ts';

/** The `--set-string` expression that sets the same value as one of `--set-literal`. */
export function literalAsString(expression: string): string {
  const [, key, text] = /^((?:\\[\s\S]|[^\\=])*)=([\s\S]*)/.exec(expression) ?? [];
  if (key === undefined || text === undefined) return expression;
  return `${key.replace(/(?<!\\),/g, '\\,')}=${text.replace(/[\\,{]/g, '\\$&')}`;
}

/** Masks the secrets in the expression of a `--set` flag. A literal value does not end at a comma. */
export function maskSet(flag: string, expression: string, known?: Known): string {
  if (flag !== '--set-literal') return maskExpression(expression, known);
  const escaped = literalAsString(expression);
  const masked = maskExpression(escaped, known);
  return masked === escaped ? expression : masked.replace(/\\([\\,{])/g, '$1');
}
