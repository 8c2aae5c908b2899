import { expect, test } from 'vitest';
import { createPalette } from '../../../src/plain/palette.ts';
import { formatPods, layOutPods } from '../../../src/plain/pod-rows.ts';
import type { PodState } from '../../../src/release/rollout/pod-state.ts';
import { layOutRollout } from '../../../src/ui/rollout-layout.ts';
import { eksNode } from '../../support/cloud-names.ts';

const name = 'xerv-orders-85f455985d-89zl5';
const failing: PodState = {
  name,
  state: 'failing',
  reason: 'OOMKilled',
  restarts: 2,
  ageSeconds: 9,
  node: eksNode(0),
};
const ready: PodState = { ...failing, state: 'ready', restarts: 0, node: eksNode(1) };
const palette = createPalette({ colors: false, unicode: true });

test.each([
  [116, `${name}  failing  OOMKilled  2 restarts  ${eksNode(0)}`],
  [80, `${name}  failing  OOMKilled  2 restarts  ip-10-42-103-217`],
  [74, `${name}  failing  OOMKilled  2 restarts  …103-217`],
  [60, `${name}  failing  OOMKilled  2 restarts`],
  [54, `${name}  OOMKilled  2 restarts`],
  [46, '…rders-85f455985d-89zl5  OOMKilled  2 restarts'],
])('a pod’s row in %i columns', (columns, row) => {
  expect(layOutPods([failing, ready], columns)[0]).toBe(row);
});

test('a hidden pod widens no column', () => {
  const pods = [ready, ready, { ...failing, name: 'xerv-0' }];
  const layout = layOutRollout([], { startedAt: 0, pods }, 0, { columns: 78, rows: 5, gap: 1 });
  expect(layout.pods.map(({ text }) => text)).toEqual([
    'xerv-0  failing  OOMKilled  2 restarts  ip-10-42-103-217',
    '… and 2 more pods, all ready',
  ]);
});

test('a pipe keeps the whole node before the reason', () => {
  expect(formatPods([failing], palette, { columns: undefined, nameWidth: 0 })).toEqual([
    `   ✗ ${name}  failing      ${eksNode(0)}  OOMKilled  2 restarts`,
  ]);
});

test.each([
  { columns: 70, below: [`on node ${eksNode(0)}`] },
  { columns: 80, below: [] },
])('a command names a failing pod’s node once in $columns columns', ({ columns, below }) => {
  const { node: _, ...unplaced } = failing;
  const lines = formatPods([failing, ready, unplaced], palette, { columns, nameWidth: 0 });
  expect(lines.map((line) => line.trim())).toEqual([
    expect.stringContaining('OOMKilled'),
    ...below,
    expect.stringContaining('ready'),
    expect.stringContaining('OOMKilled'),
  ]);
});

test('a long answer of XERV stays whole', () => {
  const note = `pipelines: ${'orders, '.repeat(6)}returns`;
  const lines = formatPods([ready], palette, { columns: 80, nameWidth: 0, noteOf: () => note });
  expect(lines.map((line) => line.trim())).toEqual([
    `✓ ${name}  ready  9s  ip-10-42-104-216`,
    note,
  ]);
});
