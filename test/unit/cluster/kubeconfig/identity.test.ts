import { expect, test } from 'vitest';
import {
  formatIdentity,
  isSameCluster,
  parseIdentity,
} from '../../../../src/cluster/kubeconfig/identity.ts';

const admin = { identity: 'ca:1', uid: '0a86' };
const user = { identity: 'ca:1' };

test.each([
  ['an admin and a user of one namespace', admin, user, true],
  ['a recreated cluster', admin, { identity: 'ca:2', uid: '63d6' }, false],
  ['clusters that share a certificate', admin, { identity: 'ca:1', uid: '63d6' }, false],
  ['a renewed certificate', admin, { identity: 'ca:2', uid: '0a86' }, true],
  ['what an admin saved with 0.2.0', admin, { identity: '0a86' }, true],
  ['what an admin saved with 0.2.0, for a user', user, { identity: '0a86' }, undefined],
  ['a server’s address', admin, { identity: 'https://10.0.0.1:6443' }, undefined],
])('%s', (_, one, other, same) => {
  expect(isSameCluster(one, other)).toBe(same);
  expect(isSameCluster(parseIdentity(formatIdentity(other)), one)).toBe(same);
});
