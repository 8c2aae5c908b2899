// @module-tag slow
// @module-tag extended
import { readdir, readFile } from 'node:fs/promises';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { describeValues, leavesOf } from '../../src/values/schema/describe.ts';
import { arbitraryValues } from '../support/arbitrary-values.ts';
import { type RenderOptions, render, renderError } from '../support/render.ts';
import { readUpstreamReadme, readValuesBlocks } from './support/upstream-readme.ts';

// All other tests of the chart render with helm 4.

const presets = new URL('../../presets/', import.meta.url);
const examples = [
  ...(await Promise.all(
    (
      await readdir(presets)
    ).map(async (file) => [file, await readFile(new URL(file, presets), 'utf8')] as const),
  )),
  ...readValuesBlocks(await readUpstreamReadme()).map(({ name, text }) => [name, text] as const),
];

async function expectSame(values: object | string, options: RenderOptions = {}): Promise<void> {
  const renderWith = (helm: 'helm3' | 'helm4') =>
    render(values, { ...options, helm }).then(
      ({ objects }) => objects,
      () => 'refused',
    );
  const [three, four] = await Promise.all([renderWith('helm3'), renderWith('helm4')]);
  expect(three).toEqual(four);
}

describe('helm 3 renders the same as helm 4', () => {
  test.concurrent.each(examples)('%s', async (_, text) => {
    await expectSame(text);
  });

  test('random values', async () => {
    const values = await arbitraryValues();
    await fc.assert(
      fc.property(values, (tree) => expectSame(tree)),
      { numRuns: 8 },
    );
  });

  test('defaults that --set key=null removes', async () => {
    const leaves = leavesOf(describeValues().flatMap(({ values }) => values))
      .map(({ path }) => path)
      .filter((path) => path !== 'dispatch.backend');
    for (const paths of [['resources.limits.cpu', 'executor'], ['dispatch'], leaves])
      await expectSame({}, { args: ['--set', paths.map((path) => `${path}=null`).join()] });
  });
});

test('helm 3 refuses values that the schema does not know, and names them', async () => {
  expect(await renderError({ replicasCount: 3 }, { helm: 'helm3' })).toMatch(/replicasCount/);
  expect(await renderError({ dispatch: { backend: 'redis' } }, { helm: 'helm3' })).toContain(
    'dispatch.redis.url is empty',
  );
});
