// @module-tag slow
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { coalesce, mergeTrees } from '../../../src/values/merge.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { fuzzRuns, type HelmValues, startHelms } from '../../support/helm-values.ts';

describe('merging files', () => {
  it('merges maps, replaces lists and scalars, and keeps null', () => {
    expect(
      mergeTrees(
        { a: { x: 1, y: 2 }, list: [1, 2], gone: { z: 1 }, scalar: 1 },
        { a: { y: null, z: 3 }, list: [3], gone: null, scalar: { now: 'a map' } },
      ),
    ).toEqual({
      a: { x: 1, y: null, z: 3 },
      list: [3],
      gone: null,
      scalar: { now: 'a map' },
    });
  });
});

describe('values over defaults', () => {
  it('lose a default to null, and keep a null that has no default', () => {
    const defaults = { a: { x: 1, y: 2 }, b: 1 };
    const values = { a: { x: null, own: null }, b: null, own: null };
    expect(coalesce(defaults, values)).toEqual({ a: { own: null, y: 2 }, own: null });
  });
});

describe('a stack of defaults and files', () => {
  let helms: readonly HelmValues[];
  let stop: () => void;
  beforeAll(async () => {
    ({ helms, stop } = await startHelms());
  });
  afterAll(() => stop());

  it('is merged as helm 3 and helm 4 merge it', { timeout: 600_000 }, async () => {
    const key = fc.constantFrom('a', 'b', 'c');
    const treeOf = (...scalars: readonly unknown[]) => {
      const { node } = fc.letrec((tie) => ({
        node: fc.oneof(
          { maxDepth: 3 },
          fc.constantFrom<unknown>(...scalars, 1, 'x', false, [], [null], [{ a: null }], {}),
          { arbitrary: fc.dictionary(key, tie('node'), { maxKeys: 3 }), weight: 2 },
        ),
      }));
      return fc.dictionary(key, node, { maxKeys: 3 }) as fc.Arbitrary<Tree>;
    };
    const values = treeOf(null, null);
    const cases = await fc.sample(fc.tuple(treeOf('y'), values, values), { numRuns: fuzzRuns(30) });
    const differences: unknown[] = [];
    await Promise.all(
      helms.map(async (helm) => {
        for (const [defaults, weaker, stronger] of cases) {
          const files = [weaker, stronger].flatMap((values, index) => [
            '-f',
            helm.write(`${index}.json`, JSON.stringify(values)),
          ]);
          const theirs = await helm.template(JSON.stringify(defaults), files);
          const ours = coalesce(defaults, mergeTrees(weaker, stronger));
          if (!theirs.ok || !sameJson(theirs.values, ours)) {
            differences.push({ helm: helm.major, defaults, weaker, stronger, ours, theirs });
          }
        }
      }),
    );
    expect(differences).toEqual([]);
  });
});

function sameJson(a: unknown, b: unknown): boolean {
  try {
    expect(a).toEqual(JSON.parse(JSON.stringify(b)));
    return true;
  } catch {
    return false;
  }
}
