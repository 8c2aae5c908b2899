import { expect, test } from 'vitest';
import { findUnusedKeys } from '../../../src/values/unused-keys.ts';
import { validateValues } from '../../../src/values/validate.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const unusedIn = (auth: Record<string, string | boolean>) =>
  findUnusedKeys({ auth }, '', 'mine.yaml');

test.each(['password', 'apiKey', 'key'])('auth.%s is refused, and not quoted', (name) => {
  const auth = { enabled: true, [name]: 'hunter2' };
  expect(unusedIn(auth).paths).toEqual([]);
  const problems = validateValues({ auth });
  expect(problems).toMatchObject([
    { where: `auth.${name}`, next: expect.stringContaining('--api-key-secret') },
  ]);
  expectNoSecret(problems, 'hunter2');
});

test('Bitnami’s auth is dropped with a notice if it is off', () => {
  const { paths, notices } = unusedIn({ enabled: false, sentinel: true, existingSecret: '' });
  expect(paths).toEqual([['auth', 'sentinel']]);
  expect(notices[0]?.message).toContain('left out: auth.sentinel.');
});

test('auth: true names the switch', () => {
  expect(validateValues({ auth: true })).toMatchObject([{ next: 'Set auth.enabled.' }]);
});
