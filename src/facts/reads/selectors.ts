import * as z from 'zod/mini';
import { labelPairs } from '../../cluster/api/paths.ts';
import { expressions, mapOf } from '../../cluster/objects/parts.ts';

export interface Expression {
  readonly key: string;
  readonly operator: string;
  readonly values: readonly string[];
}

/** Schema of a label selector in the Kubernetes API. */
export const labelSelector = z.pipe(
  z.optional(
    z.nullable(
      z.object({
        matchLabels: mapOf(z.string()),
        matchExpressions: expressions,
      }),
    ),
  ),
  z.transform((selector): LabelSelector | null => selector ?? null),
);

/** Null selects nothing and an empty one everything, unless a field defines it otherwise. */
export interface LabelSelector {
  matchLabels: Record<string, string>;
  matchExpressions: { key: string; operator: string; values: string[] }[];
}

export interface Selector {
  readonly matchLabels: Readonly<Record<string, string>>;
  readonly matchExpressions: readonly Expression[];
}

/**
 * True if the selector matches the labels. An unknown operator never matches.
 * Source: https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/
 */
export function selects(
  { matchLabels, matchExpressions }: Selector,
  labels: Readonly<Record<string, string>>,
): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every((expression) => meetsExpression(expression, labels))
  );
}

/**
 * True if the labels meet the expression. An unknown operator never matches.
 * Source: https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/#operators
 */
export function meetsExpression(
  { key, operator, values }: Expression,
  labels: Readonly<Record<string, string>>,
): boolean {
  const value = labels[key];
  switch (operator) {
    case 'In':
      return value !== undefined && values.includes(value);
    case 'NotIn':
      return value === undefined || !values.includes(value);
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'Gt':
      return Number(value) > Number(values[0]);
    case 'Lt':
      return Number(value) < Number(values[0]);
    default:
      return false;
  }
}

/** Formats a selector like kubectl: `app=x,tier in (a,b),!old`. Empty if it selects everything. */
export function selectorText(selector: LabelSelector | null): string {
  if (!selector) return '';
  const expressions = selector.matchExpressions.map(({ key, operator, values }) => {
    if (operator === 'Exists') return key;
    if (operator === 'DoesNotExist') return `!${key}`;
    return `${key} ${operator === 'In' ? 'in' : 'notin'} (${values.join(',')})`;
  });
  return [...labelPairs(selector.matchLabels), ...expressions].join(',');
}
