import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import type { Release } from '../../../../src/cluster/types.ts';
import { describeFormerPassword } from '../../../../src/plan/summary/former-password.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const env = [{ name: 'XERV_DISPATCH_BACKEND', value: 'redis' }];
const objects = [
  {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'xerv' },
    spec: { selector: {}, template: { spec: { containers: [{ name: 'xerv', env }] } } },
  },
];
const using = (existingSecret: string) =>
  ({
    namespace: 'xerv',
    revision: 1,
    values: { dispatch: { redis: { existingSecret } } },
    manifest: { objects },
  }) as unknown as Release;

test.each([
  ['redis://:new/word@cache', 'redis://:old/word@cache', /returns to the previous Redis password/],
  ['redis://cache?password=new', 'redis://cache?password=old', /returns to the previous/],
  ['redis://:word@cache', 'redis://app@cache', /connects to Redis without a password/],
  ['redis://:a/b@cache', 'redis://:a/b@other:6380', /^$/],
])('a rollback from %s to %s', async (current, former, warning) => {
  const transport = fakeTransport(({ path }) => {
    const url = btoa(path.endsWith('/current') ? current : former);
    return { json: { metadata: { name: 'url' }, data: { url } } };
  });
  const warnings = await describeFormerPassword(
    createApi(transport, 1_000),
    using('current'),
    using('former'),
    new AbortController().signal,
  );
  expect(warnings.join()).toMatch(warning);
});
