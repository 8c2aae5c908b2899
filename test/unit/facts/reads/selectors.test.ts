import { describe, expect, test } from 'vitest';
import {
  type LabelSelector,
  selectorText,
  selects,
} from '../../../../src/facts/reads/selectors.ts';

describe('selectors', () => {
  const selector: LabelSelector = {
    matchLabels: { app: 'xerv' },
    matchExpressions: [
      { key: 'tier', operator: 'In', values: ['a', 'b'] },
      { key: 'old', operator: 'DoesNotExist', values: [] },
      { key: 'stage', operator: 'NotIn', values: ['test'] },
      { key: 'team', operator: 'Exists', values: [] },
    ],
  };

  test.each([
    [{ app: 'xerv', tier: 'a', team: 'x' }, true],
    [{ app: 'xerv', tier: 'c', team: 'x' }, false],
    [{ app: 'xerv', tier: 'a' }, false],
    [{ app: 'xerv', tier: 'a', team: 'x', old: '' }, false],
    [{ app: 'xerv', tier: 'a', team: 'x', stage: 'test' }, false],
    [{ tier: 'a', team: 'x' }, false],
  ])('%j: %s', (labels: Record<string, string>, expected) => {
    expect(selects(selector, labels)).toBe(expected);
  });

  test('as kubectl writes them', () => {
    expect(selectorText(selector)).toBe('app=xerv,tier in (a,b),!old,stage notin (test),team');
    expect(selectorText(null)).toBe('');
  });
});
