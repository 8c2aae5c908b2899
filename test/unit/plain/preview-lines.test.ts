import { expect, test } from 'vitest';
import { createPalette } from '../../../src/plain/palette.ts';
import { formatPreview } from '../../../src/plain/preview-lines.ts';
import type { FieldChange, Preview } from '../../../src/release/preview.ts';

const palette = createPalette({ colors: false } as never);

/** The lines that describe one change, joined. */
function describe(change: FieldChange): string {
  const plan: Preview = {
    action: 'upgrade',
    target: {} as never,
    objects: [{ object: 'ConfigMap/a', action: 'changed', changes: [change] }],
    data: [],
    disruption: [],
    steps: [],
  };
  const lines = formatPreview(plan, [], palette);
  const start = lines.indexOf('  ~ ConfigMap/a') + 1;
  const end = lines.findIndex((line, index) => index > start && !line.startsWith('        '));
  const mine = lines.slice(start, end === -1 ? undefined : end);
  return mine
    .filter((line) => line !== '')
    .map((line) => line.trim())
    .join(' ');
}

test('shows both sides of a change', () => {
  expect(describe({ kind: 'changed', path: 'spec.replicas', before: 3, after: 5 })).toBe(
    'spec.replicas: 3 -> 5',
  );
});

test('cuts long texts', () => {
  const output = describe({
    kind: 'added',
    path: 'data.rules',
    after: `groups:\n${'x'.repeat(99)}`,
  });
  expect(output).toBe(`+ data.rules: groups: ${'x'.repeat(49)}...`);
});

test('shows long texts with a common prefix from where they differ', () => {
  const start = `{"title":"XERV","panels":[${'0,'.repeat(40)}`;
  const output = describe({
    kind: 'changed',
    path: 'data.json',
    before: `${start}"old title"]}`,
    after: `${start}"new title"],"more":"${'y'.repeat(80)}"}`,
  });
  expect(output).toContain('"old title"]}');
  expect(output).toContain('-> ...,0,0,0,0,"new title"],"more":"yyyy');
  expect(output.length).toBeLessThan(160);
});

test('shows a text that is a prefix of the other', () => {
  const start = 'a'.repeat(90);
  const output = describe({ kind: 'changed', path: 'data.a', before: start, after: `${start}b` });
  expect(output).toBe(`data.a: ...${'a'.repeat(10)} -> ...${'a'.repeat(10)}b`);
});

test.each([
  ['1:a\n2:b\n3:c\n', '1:a\n', 'loses 2 lines - 2:b - 3:c'],
  ['1:a\n3:c', '1:a\n2:b\n3:c', 'gains 1 line + 2:b'],
  ['1:a\n2:b', '1:c', '1:a 2:b -> 1:c'],
])('lists the lines that come or go, if no other changes: %j to %j', (before, after, text) => {
  expect(describe({ kind: 'changed', path: 'data.a', before, after })).toBe(`data.a: ${text}`);
});
