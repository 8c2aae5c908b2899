import { expect, test } from 'vitest';
import type { LiveProgress } from '../../../src/plain/live-progress.ts';
import { layOutRollout } from '../../../src/ui/rollout-layout.ts';

const next = 'Wait.\nOr build it:\n  build\n  push\nOn kind, load it:\n  load';
const trouble = { message: 'The image cannot be pulled', evidence: [], next };
const progress = { startedAt: 0, pods: [], trouble } as unknown as LiveProgress;

test.each([
  [11, '  load'],
  [9, '  push'],
  [7, 'If it stays: Wait.'],
])('advice in %i rows keeps the paragraphs that fit whole', (rows, last) => {
  const layout = layOutRollout([], progress, 0, { columns: 78, rows, gap: 1 });
  expect(layout.trouble.at(-1)?.text).toBe(last);
});
