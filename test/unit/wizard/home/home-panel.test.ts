import { expect, test } from 'vitest';
import type { Health } from '../../../../src/release/status/health.ts';
import type { ReleaseStatus } from '../../../../src/release/status/release-status.ts';
import type { ReleaseOverview } from '../../../../src/wizard/home/overview.ts';
import { hasMovedOn, panelOf } from '../../../../src/wizard/home/panel.ts';

const statusOf = (health: Health, revision?: number) =>
  ({
    health,
    release: revision && { revision },
    summary: '',
    problems: [],
    pods: [],
    xerv: [],
    workloads: [],
    claims: [],
    ledger: [],
    diagnoses: [],
    notices: [],
  }) as unknown as ReleaseStatus;

test.each([
  ['is gone', statusOf('absent'), true],
  ['fails', statusOf('failing', 3), true],
  ['has a new revision', statusOf('healthy', 4), true],
  ['replaces a pod', statusOf('progressing', 3), false],
])('a success message is outdated or not when the release %s', (_, now, expected) => {
  expect(hasMovedOn(statusOf('healthy', 3), now)).toBe(expected);
});

test('the home says "no pods" only of a release that it has found', () => {
  const podsOf = (status: ReleaseStatus) =>
    panelOf({ status, outside: [], found: { state: {} } } as unknown as ReleaseOverview, []).pods;
  expect(podsOf(statusOf('healthy', 1))).toMatchObject([{ text: 'no pods' }]);
  expect(podsOf(statusOf('unknown'))).toEqual([]);
  expect(podsOf(statusOf('absent'))).toEqual([]);
});

test('the home says how to load an image that a local cluster lacks', () => {
  const diagnosis = { message: 'No image', evidence: [], next: '', imageLoad: ['Load it.'] };
  const status = { ...statusOf('failing', 1), diagnoses: [diagnosis], next: [] };
  const overview = { status, outside: [], found: { state: {} } };

  const { notes } = panelOf(overview as unknown as ReleaseOverview, []);

  expect(notes.map(({ text }) => text)).toContain('Load it.');
});
