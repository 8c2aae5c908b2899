import { describe, expect, it } from 'vitest';
import { deleteNode, getNode, hasNode, leaves, setNode } from '../../../src/values/tree.ts';

const tree = { a: { b: [{ c: 1 }, null] }, empty: {}, none: null };

describe('a tree of values', () => {
  it('finds the value at a path, and nothing elsewhere', () => {
    expect(getNode(tree, ['a', 'b', 0, 'c'])).toBe(1);
    expect(getNode(tree, ['none'])).toBe(null);
    expect(getNode(tree, ['a', 'b', 'c'])).toBeUndefined();
    expect(getNode(tree, ['toString'])).toBeUndefined();
    expect(hasNode(tree, ['none'])).toBe(true);
    expect(hasNode(tree, ['none', 'deeper'])).toBe(false);
  });

  it('is not changed by setting and deleting', () => {
    const changed = setNode(tree, ['a', 'b', 3, 'd'], true);
    expect(changed).toEqual({ ...tree, a: { b: [{ c: 1 }, null, null, { d: true }] } });
    expect(deleteNode(changed, ['a', 'b', 0])).toEqual({
      ...tree,
      a: { b: [null, null, { d: true }] },
    });
    expect(deleteNode(tree, ['a', 'b', 0, 'c'])).toEqual({ ...tree, a: { b: [{}, null] } });
    expect(deleteNode(tree, ['nowhere', 'at', 'all'])).toBe(tree);
    expect(tree).toEqual({ a: { b: [{ c: 1 }, null] }, empty: {}, none: null });
  });

  it('keeps a list inside a list when it deletes an item', () => {
    expect(deleteNode({ a: [[1, 2]] }, ['a', 0, 0])).toEqual({ a: [[2]] });
  });

  it('creates maps and lists in place of missing or null values', () => {
    expect(setNode({ none: null }, ['none', 'list', 0], 'x')).toEqual({ none: { list: ['x'] } });
  });

  it('does not go through a scalar', () => {
    expect(() => setNode({ a: 1 }, ['a', 'b'], 2)).toThrow(/"b".*not a map/);
    expect(() => setNode({ a: {} }, ['a', 0], 2)).toThrow(/index 0.*not a list/);
  });

  it('treats a key named __proto__ as data', () => {
    const odd = setNode({}, ['__proto__', 'polluted'], true);
    expect(JSON.stringify(odd)).toBe('{"__proto__":{"polluted":true}}');
    expect(({} as { polluted?: boolean }).polluted).toBeUndefined();
  });

  it('lists its leaves with empty maps among them', () => {
    expect([...leaves(tree)].map(({ path }) => path.join('.'))).toEqual([
      'a.b.0.c',
      'a.b.1',
      'empty',
      'none',
    ]);
  });
});
