import { expect, test } from 'vitest';
import type { Finding } from '../../../src/checks/types.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { mayBeEarlier } from '../../../src/plan/summary/earlier-warnings.ts';
import type { Preview } from '../../../src/release/preview.ts';
import { reviewLines, reviewScreen } from '../../../src/review/layout.ts';

const warning = (check: string, more: object = {}) =>
  ({ check, title: 'All is well', status: 'warn', message: `about ${check}`, ...more }) as Finding;
const steps = [
  { kind: 'create-secrets', name: 'create Secret xerv-redis', writes: true },
  { kind: 'helm', name: 'helm upgrade', writes: true, stops: ['xerv-0'] },
];
const preview = {
  objects: [{ object: 'StatefulSet/xerv', action: 'changed', changes: [] }],
  data: [],
  disruption: [{ restarts: 1, message: '1 pod restarts' }],
  wayBack: 'rollback 4',
  steps,
} as unknown as Preview;

const manifest = { objects: [] };
const change = {
  action: 'upgrade',
  target: {},
  live: { manifest },
  running: [],
  recorded: [],
  manifest,
  steps,
  notes: {},
};

test('the screen of a change ends with every new risk, and names the earlier warnings', () => {
  const earlier = warning('XV-205');
  const fresh = ['XV-1', 'XV-2', 'XV-3', 'XV-4', 'XV-5', 'XV-6'].map((check) => warning(check));
  const plan = {
    change: { ...change, workingRevision: 4 },
    findings: [earlier, ...fresh, warning('XV-7', { status: 'pass' })],
    preview,
    review: {
      choices: [],
      otherValues: [],
      remarks: ['Volumes cannot shrink again.'],
      summary: [{ label: 'Volumes', before: '50Gi', after: '80Gi' }],
      earlierWarnings: [earlier],
    },
  } as unknown as Plan;
  expect(reviewScreen(plan).map(({ text }) => text)).toEqual([
    ...['50Gi → 80Gi', 'StatefulSet/xerv', 'create Secret xerv-redis', '1 pod restarts', 'xerv-0'],
    ...['roll back to revision 4', '', 'about XV-205 (XV-205, as before)'],
    'Volumes cannot shrink again.',
    ...fresh.map(({ check }) => `about ${check} (${check})`),
    '1 check passed. Nothing else changes.',
  ]);
});

test('the screen of a change does not open with "Also"', () => {
  const plan = {
    change,
    review: { choices: [], remarks: [] },
    findings: [],
    preview: { ...preview, objects: [] },
  } as unknown as Plan;
  expect(reviewScreen(plan)[0]).toEqual({ label: 'Changes', text: 'create Secret xerv-redis' });
});

test('the loss of Raft’s majority opens the screen and the review of a command', () => {
  const lostMajority = { unready: [], stops: [], ready: 1, members: 3, message: 'No majority.' };
  const plan = {
    change: { ...change, action: 'restart' },
    review: { choices: [], summary: [], otherValues: [], remarks: [] },
    findings: [],
    preview: { ...preview, lostMajority },
  } as unknown as Plan;
  for (const [first] of [reviewScreen(plan), reviewLines(plan)])
    expect(first).toEqual({ text: 'No majority.', sign: 'warning' });
});

test('a warning is never an earlier one if it is about this change, or needs the typed name', () => {
  expect(mayBeEarlier(warning('XV-210'), preview)).toBe(true);
  expect(mayBeEarlier(warning('XV-210', { status: 'unknown' }), preview)).toBe(false);
  expect(mayBeEarlier(warning('XV-206'), preview)).toBe(false);
  expect(mayBeEarlier(warning('XV-905', { category: 'release' }), preview)).toBe(false);
  // The only Raft member: its restart is the outage that the warning mentions.
  expect(mayBeEarlier(warning('XV-205'), preview)).toBe(false);
  expect(mayBeEarlier(warning('XV-205'), { ...preview, steps: [] })).toBe(true);
});
