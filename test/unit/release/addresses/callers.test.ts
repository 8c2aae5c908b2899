import { expect, test } from 'vitest';
import { callersOf, describeCallers } from '../../../../src/release/addresses/callers.ts';
import { balancerFor, deploymentOf, podWithKey, podWithoutKey } from '../../../support/api-key.ts';
import { ingress, object } from '../../../support/network-situations.ts';

const keyed = deploymentOf(podWithKey);
const plain = deploymentOf(podWithoutKey);
const office = balancerFor('192.0.2.0/24');
const login = object('Ingress', {}, { 'nginx.ingress.kubernetes.io/auth-url': 'https://auth' });
const listed = 'from outside unverified (192.0.2.0/24).';
const probe = 'Test it with “status --probe” from an address outside the allow-list.';
const open = expect.stringContaining('anyone who reaches it controls XERV');

test.each([
  ['nothing', [plain], []],
  ['the key inside the cluster', [keyed], ['Callers need the API key.']],
  ['both', [keyed, office], [`Callers need the API key; ${listed}`]],
  ['known addresses', [plain, office], [`Callers need no key; ${listed}`, probe]],
  ['all addresses', [plain, balancerFor('0.0.0.0/0')], [open]],
  ['known addresses beside an Ingress', [plain, office, ingress], [open]],
  ['a second workload without the key', [keyed, plain, ingress], [open]],
  ['a login annotation', [plain, login], [expect.stringContaining('protection is unverified')]],
])('the last screen names %s', (_, objects, said) => {
  expect(describeCallers(objects)).toEqual(said);
});

test('the key counts only once every pod requires it', () => {
  expect(callersOf([keyed, ingress], [podWithKey, podWithoutKey])).toEqual({
    warning: 'Old pods still answer without the API key.',
  });
  expect(callersOf([keyed, ingress], [podWithKey])).toEqual({ protection: 'need the API key' });
});
