// @module-tag slow
import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { parseQuantity } from '../../src/values/quantity.ts';
import { getNode, setNode, type Tree, type TreeNode } from '../../src/values/tree.ts';
import { chart, render } from '../support/render.ts';
import { changedDefaults, contexts, markers, overriding } from './support/drop-in-table.ts';

const fixture = new URL('../fixtures/upstream-values.yaml', import.meta.url);
const upstream = Object.entries(parse(await readFile(fixture, 'utf8')) as Record<string, TreeNode>);
const defaults = parse(await readFile(`${chart}/values.yaml`, 'utf8')) as Tree;
const paths = upstream.map(([path]) => path);

const noContext: Tree = {};
const contextOf = (path: string): Tree =>
  contexts.find(([prefix]) => path.startsWith(prefix))?.[1] ?? noContext;

const textFor = (path: string) => `text-${paths.indexOf(path)}-end`;

/** A value that differs from the default, and its expected effect on the rendered objects. */
function markerOf(
  path: string,
  fallback: TreeNode,
): { value: TreeNode; effect: RegExp | undefined } {
  const own = markers[path];
  if (Array.isArray(own)) return { value: own[0] as TreeNode, effect: own[1] as RegExp };
  const value = (own as TreeNode | undefined) ?? marker(path, fallback);
  if (typeof value === 'boolean') return { value, effect: undefined };
  const text = typeof value === 'object' ? textFor(path) : String(value);
  return { value, effect: new RegExp(RegExp.escape(text)) };
}

function marker(path: string, fallback: TreeNode): TreeNode {
  if (typeof fallback === 'boolean') return !fallback;
  if (typeof fallback === 'number') return 2000 + paths.indexOf(path);
  if (typeof fallback === 'string') {
    return /Duration$/.test(path) ? `${300 + paths.indexOf(path)}m` : textFor(path);
  }
  return { 'marker-key': textFor(path) };
}

test('the table has the 177 paths of the 0.1.0 chart, and no leftovers', () => {
  expect(new Set(paths).size).toBe(177);
  for (const path of [...Object.keys(markers), ...Object.keys(changedDefaults)])
    expect(paths).toContain(path);
});

describe('the default', () => {
  // Upstream defaults longer than a line are not in the table.
  const known = upstream.filter(([, fallback]) => fallback !== '…');
  test.each(known)('%s', (path, fallback) => {
    const ours = getNode(defaults, path.split('.'));
    if (path in changedDefaults) expect(ours).not.toEqual(fallback);
    // The same amount may be written in another way: 1 and 1000m.
    else if (path === 'resources.limits.cpu')
      expect(parseQuantity(String(ours))).toBe(parseQuantity(String(fallback)));
    else expect(ours).toEqual(fallback);
  });
});

const changes = upstream.map(([path, fallback]) => {
  const context = contextOf(path);
  // Invert booleans of the context, which may not be the default.
  return { path, context, ...markerOf(path, getNode(context, path.split('.')) ?? fallback) };
});

/** These share the render of their context: each appears as it is, and no other value there looks like it. */
const sharing = changes.filter(({ path, context, effect }) => {
  if (!effect || Array.isArray(markers[path]) || overriding.includes(path)) return false;
  const others = changes.filter((other) => other.context === context && other.path !== path);
  return !others.some(({ value }) => effect.test(JSON.stringify(value)));
});

describe('has an effect', () => {
  test.concurrent.each(changes.map((change) => [change.path, change] as const))(
    '%s',
    async (_, change) => {
      const { context, effect } = change;
      const together = sharing.includes(change)
        ? sharing.filter((other) => other.context === context)
        : [change];
      const values = together.reduce(
        (tree, { path, value }) => setNode(tree, path.split('.'), value),
        context,
      );
      const [without, rendering] = await Promise.all([render(context), render(values)]);
      expect(rendering.text).not.toBe(without.text);
      if (!effect) return;
      expect(without.text).not.toMatch(effect);
      expect(rendering.text).toMatch(effect);
    },
  );
});
