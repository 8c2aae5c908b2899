import { expect, test } from 'vitest';
import { releaseFact } from '../../../../src/facts/reads/release.ts';

test('a missing or uninstalled release is not installed', () => {
  const none = { installed: false, revision: 0, status: '', chartVersion: '' };
  expect(releaseFact(undefined)).toEqual(none);
});
