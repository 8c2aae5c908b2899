import { expect, test } from 'vitest';
import { chartNote, toChartNote } from '../../../../../src/cluster/helm/storage/chart-note.ts';

test.each(['./fork#2', 'team/xerv', 'oci://example.com:5000/xerv@sha256:abc'])(
  'notes %s as it is',
  (reference) => {
    expect(toChartNote({ reference, version: '1.2.3' })).toEqual({ reference, version: '1.2.3' });
  },
);

test.each([
  'https://ann:hunter2@example.com/xerv.tgz',
  'https://hunter2@example.com/xerv.tgz',
  'https://example.com/xerv.tgz?X-Amz-Signature=hunter2',
  'https://ann:hunter2@example.com/xerv.tgz?by=ann@example.org&sig=hunter2',
])('notes %s without its credentials', (reference) => {
  expect(toChartNote({ reference })).toEqual({
    reference: 'https://example.com/xerv.tgz',
    lacksLogin: true,
  });
});

test('reads no note with control characters', () => {
  expect(chartNote.safeParse({ reference: 'fork\u001b[2J' }).success).toBe(false);
});
