import { expect, test } from 'vitest';
import { restoreValuesFile } from '../../../../src/plan/values-file/restored-file.ts';

const place = { path: '/project/xerv-values.yaml', shown: 'xerv-values.yaml' };
const failed = {
  ...place,
  before: 'mine',
  text: 'failed',
  recordAsApplied: (text: string, revision: number) => `${text} at ${revision}`,
};
const plain = (before: string) => ({
  file: { ...place, before, text: 'rolled back', keepsOld: false },
  remarks: [],
  editFiles: [],
});

test.each(['failed', 'failed at 2'])('the file "%s" returns to the user’s text', (current) => {
  expect(restoreValuesFile(failed, plain(current), 2).file).toMatchObject({ text: 'mine' });
});

test('a file that was saved during the rollout is rolled back as usual, with a copy', () => {
  expect(restoreValuesFile(failed, plain('edited'), 2).file).toMatchObject({
    text: 'rolled back',
    keepsOld: true,
  });
});

test('a file that the failed change created gets the values that run', () => {
  const { file } = restoreValuesFile({ ...failed, before: '' }, plain('failed'), 2);
  expect(file?.text).toBe('rolled back');
});

test('the rollback writes no file if the change wrote none', () => {
  expect(restoreValuesFile(undefined, plain('mine'), 2).file).toBeUndefined();
});
