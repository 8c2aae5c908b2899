import { expect, test } from 'vitest';
import { byCause } from '../../../src/checks/causes.ts';
import { orElse } from '../../../src/checks/results.ts';
import { type CheckId, type Finding, subjects } from '../../../src/checks/types.ts';
import { actionsFor } from '../../../src/wizard/review/check-fixes.ts';

const failure = (check: CheckId, fields: Partial<Finding> = {}): Finding => ({
  check,
  category: 'cluster',
  title: '',
  status: 'fail',
  message: '',
  ...fields,
});

test('a missing add-on explains only the refusals of its own API groups', () => {
  const cause = failure('XV-501');
  const own = failure('XV-102', { [subjects]: ['networking.istio.io'] });
  const other = failure('XV-102', { [subjects]: ['keda.sh'] });
  expect(byCause([own, other, cause])).toEqual([other, cause]);
});

test('an alternative names its key without "Or", and adds nothing to JSON', () => {
  const changes = [{ path: ['keda', 'enabled'], value: false }];
  const fix = { ...orElse('turn KEDA off.'), changes };
  expect(actionsFor([failure('XV-405', { remedies: [fix] })])[0]?.fix?.text).toBe('turn KEDA off.');
  expect(JSON.parse(JSON.stringify(fix))).toEqual({ text: 'Or turn KEDA off.', changes });
});
