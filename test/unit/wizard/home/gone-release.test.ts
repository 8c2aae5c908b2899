import { expect, test } from 'vitest';
import { menuOptions, type Situation } from '../../../../src/wizard/home/entries.ts';

test('the home of a release that is gone offers only another release', () => {
  const gone = { status: { health: 'absent', pods: [], xerv: [], diagnoses: [] }, hasDraft: true };
  const labels = menuOptions(gone as unknown as Situation).map(({ label }) => label);
  expect(labels).toEqual(['Another release']);
});
