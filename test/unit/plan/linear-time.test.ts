// A plan may change thousands of values. These tests count reads instead of seconds, which vary with the machine.

import { expect, test, vi } from 'vitest';
import { applyLocally } from '../../../src/plan/compare/apply-locally.ts';
import { managersOf, readField } from '../../../src/plan/compare/field-path.ts';
import { removesValue } from '../../../src/values/diff.ts';
import { compareValues } from '../../../src/values/edits.ts';
import * as merge from '../../../src/values/merge.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { expectNoDanger, fileWith } from '../../support/memory/dangers.ts';
import { openLab } from '../../support/memory/lab.ts';

/** Wraps data so that each read of it counts. */
type Watch = <T extends object>(data: T) => T;
type Work = (names: readonly string[], watch: Watch) => void;

function countReads(size: number, work: Work): number {
  let reads = 0;
  const proxies = new WeakMap<object, object>();
  const watch: Watch = (data) =>
    proxies.getOrInsertComputed(
      data,
      () =>
        new Proxy(data, {
          get(target, key) {
            reads += 1;
            const child: unknown = Reflect.get(target, key);
            return typeof child === 'object' && child !== null ? watch(child) : child;
          },
          ownKeys(target) {
            const keys = Reflect.ownKeys(target);
            reads += keys.length;
            return keys;
          },
        }),
    ) as typeof data;

  work(
    Array.from({ length: size }, (_, index) => `key${index}`),
    watch,
  );
  return reads;
}

const mapOf = (keys: readonly string[], value: Tree | string) =>
  Object.fromEntries(keys.map((key) => [key, value]));
const listOf = (names: readonly string[], value: string) => names.map((name) => ({ name, value }));
const ownedBy = (manager: string, fieldsV1: Tree) => ({
  name: 'xerv',
  managedFields: [{ manager, fieldsV1 }],
});

test.each<[string, Work]>([
  [
    'the managers of a map’s keys',
    (names, watch) => {
      const fields = names.map((name) => `f:${name}`);
      const metadata = ownedBy('edit', { 'f:data': mapOf(fields, {}) });
      const object = watch({ metadata, data: mapOf(names, 'old') });
      for (const name of names) expect(managersOf(object, `data.${name}`)).toEqual(['edit']);
    },
  ],
  [
    'the managers of a list’s entries',
    (names, watch) => {
      const fields = names.map((name) => `k:{"name":"${name}"}`);
      const metadata = ownedBy('edit', { 'f:env': mapOf(fields, { 'f:value': {} }) });
      const object = watch({ metadata, env: listOf(names, 'old') });
      for (const name of names) expect(managersOf(object, `env[${name}].value`)).toEqual(['edit']);
    },
  ],
  [
    'the values of a list’s entries',
    (names, watch) => {
      const object = watch({ env: listOf(names, 'old') });
      for (const name of names) expect(readField(object, `env[${name}].value`)).toBe('old');
    },
  ],
  [
    'a list that is merged without a dry run',
    (names, watch) => {
      const wanted = { env: listOf(names, 'new') };
      expect(applyLocally(watch({ env: listOf(names, 'old') }), watch(wanted))).toEqual(wanted);
    },
  ],
  [
    'the items that a list loses',
    (names, watch) => {
      const items = () => watch(names.map((key) => ({ key })));
      const change = { kind: 'changed', path: [], before: items(), after: items() } as const;
      expect(removesValue(change)).toBe(false);
    },
  ],
  [
    'the differences of a file',
    (names, watch) => {
      const [live, file] = [mapOf(names, 'old'), mapOf(names, 'new')];
      expect(compareValues(watch(live), file)).toHaveLength(names.length);
    },
  ],
])('twice as many changes take twice as many reads: %s', (_, work) => {
  expect(countReads(100, work) / countReads(50, work)).toBeLessThan(2.2);
});

test('a plan does not merge all values again for each removed one', { tags: 'slow' }, async () => {
  const lab = await openLab();
  lab.env.XERV_DEPLOY_VALUES_OUT = '/dev/null';
  const names = Array.from({ length: 200 }, (_, index) => `key${index}`);
  const fileOf = (keys: readonly string[]) => fileWith(lab, { podAnnotations: mapOf(keys, 'old') });
  await expectNoDanger(lab, `install ${await fileOf(names)}`);

  const coalesce = vi.spyOn(merge, 'coalesce');
  const { code, text } = await lab.run(`plan ${await fileOf(names.slice(0, 1))}`);
  expect(code, text).toBe(0);
  expect(coalesce.mock.calls.length).toBeLessThan(names.length / 2);
});
