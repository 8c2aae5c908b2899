import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { catalogue } from '../../../src/checks/catalogue.ts';
import { checkOutputSchema } from '../../../src/checks/output-schema.ts';
import { checksPage } from '../../../src/checks/reference.ts';
import { flagTable } from '../../../src/cli/flag-table.ts';
import { chartDefaults } from '../../../src/values/chart-values.ts';
import { hasNode } from '../../../src/values/tree.ts';

test('docs/checks.md is up to date (npm run generate)', async () => {
  const page = new URL('../../../docs/checks.md', import.meta.url);
  expect(await readFile(page, 'utf8')).toBe(checksPage());
});

test('docs/check-output.schema.json is up to date (npm run generate)', async () => {
  const page = new URL('../../../docs/check-output.schema.json', import.meta.url);
  expect(await readFile(page, 'utf8')).toBe(checkOutputSchema());
});

test('the fixes name only flags and values that exist', () => {
  const text = catalogue.map(({ fix }) => fix).join(' ');
  const flags = text.match(/(?<=--)[a-z-]+/g) ?? [];
  expect(flags.filter((flag) => flagTable.every(({ name }) => name !== flag))).toEqual([]);
  const paths = (text.match(/\w+(?:\.\w+)+/g) ?? [])
    .map((path) => path.split('.'))
    .filter(([top = '']) => top in chartDefaults);
  expect(paths.length).toBeGreaterThan(10);
  expect(paths.filter((path) => !hasNode(chartDefaults, path))).toEqual([]);
});
