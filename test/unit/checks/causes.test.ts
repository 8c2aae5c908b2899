import { expect, test } from 'vitest';
import { byCause } from '../../../src/checks/causes.ts';
import { orElse } from '../../../src/checks/results.ts';
import type { CheckId, Finding } from '../../../src/checks/types.ts';
import { toJson } from '../../../src/plain/json.ts';
import { actionsFor } from '../../../src/wizard/review/check-fixes.ts';
import { runUnprinted } from '../../support/check-input.ts';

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
  const own = failure('XV-102', { subjects: ['networking.istio.io'] });
  const other = failure('XV-102', { subjects: ['keda.sh'] });
  expect(byCause([own, other, cause])).toEqual([other, cause]);
});

test('memory in m explains a request above that limit, but none above another limit', async () => {
  const values = { resources: { limits: { memory: '512m' } } };
  const cause = failure('XV-310', (await runUnprinted('XV-310', { values }))[0]);
  const quoting = (words: string) => failure('XV-102', { evidence: [words] });
  const cpu = quoting('must be less than or equal to cpu limit');
  const symptoms = [
    quoting('must be less than or equal to memory limit'),
    quoting('fractional byte value "512m" is invalid, must be an integer'),
  ];
  expect(byCause([...symptoms, cpu, cause])).toEqual([cpu, cause]);
});

test.each([
  { field: 'spec.rules[0].host', left: ['XV-704'] },
  { field: 'spec.tls[0].hosts[1]', left: ['XV-704'] },
  { field: 'spec.hostnames[0]', left: ['XV-703', 'XV-719'] },
  { field: 'spec.ingressClassName', left: ['XV-703', 'XV-719', 'XV-704'] },
])('beside a refusal of $field, $left still judge the hosts', ({ field, left }) => {
  const found = byCause([
    failure('XV-102', { evidence: [`${field}: Invalid value`] }),
    failure('XV-703'),
    failure('XV-719', { subjects: ['Ingress'], status: 'warn' }),
    failure('XV-704', { subjects: ['httpRoute.hostnames'] }),
  ]);
  expect(found.map(({ check }) => check)).toEqual(['XV-102', ...left]);
});

test('an alternative names its key without "Or", and adds nothing to JSON', () => {
  const changes = [{ path: ['keda', 'enabled'], value: false }];
  const fix = { ...orElse('turn KEDA off.'), changes };
  expect(actionsFor([failure('XV-405', { remedies: [fix] })])[0]?.fix?.text).toBe('turn KEDA off.');
  expect(JSON.parse(toJson({ findings: [{ remedies: [fix] }] }))).toEqual({
    findings: [{ remedies: [{ text: 'Or turn KEDA off.', changes }] }],
  });
});
