import { expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';

test('check says what fails and why', async () => {
  const text = await outputOf(
    await openLab(),
    'check --preset production-raft --set storage.class=gold',
    3,
  );
  expect(text).toMatch(/^\S XV-301 Failed: The cluster has no StorageClass gold\.$/m);
  expect(text).toMatch(/^ {4}It has .*standard/m);
  expect(text).toMatch(/^\d+ checks: 1 failed/m);
});
