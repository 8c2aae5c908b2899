import { expect, test } from 'vitest';
import { createPalette } from '../../../src/plain/palette.ts';
import { formatStatus } from '../../../src/plain/status-lines.ts';
import { nothingInstalled } from '../../../src/release/record/release-state.ts';
import type { ReleaseStatus } from '../../../src/release/status/release-status.ts';
import { printed } from '../../support/printed.ts';

test('status says once that nothing is installed, and how to install it', () => {
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
  const problem = nothingInstalled(target, 'status', []);
  const status = {
    target: { ...target, server: 'https://10.0.0.1', identity: 'uid' },
    health: 'absent',
    summary: `${problem.message} An earlier one left its data: data-xerv-0.`,
    problems: [problem],
    pods: [],
    xerv: [],
    claims: [],
    ledger: [],
    diagnoses: [],
    notices: [],
    next: [],
  } as unknown as ReleaseStatus;
  const lines = formatStatus(status, createPalette({ colors: false, unicode: true }));
  expect(printed(lines.slice(1))).toEqual([
    `· ${status.summary}`,
    '',
    '  To install it: create-xerv-deploy install --context lab -n xerv',
  ]);
});

test('status also says how to install it if XERV runs elsewhere, but upgrade does not', () => {
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
  const elsewhere = [{ name: 'xerv', namespace: 'shop', chartVersion: '0.8.0' }];
  const adviceOf = (action: 'status' | 'upgrade') =>
    printed(nothingInstalled(target, action, elsewhere).next);
  expect(adviceOf('status')).toMatch(
    /status .* -n shop\nOr install it here: .* install .* -n xerv$/,
  );
  expect(adviceOf('upgrade')).not.toContain('install');
});
