import { expect, test } from 'vitest';
import { serverAddressProblems } from '../../../../src/checks/backend/server-address.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { SecretMaterial } from '../../../../src/values/secret-material.ts';
import type { GivenSecret } from '../../../../src/values/secrets.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { expectNoSecret } from '../../../support/secrets.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

/** The results in a namespace with Service `here`, and with this value in Secret `login`. */
function judge(backend: string, server: Tree, stored = '', planned = '') {
  const transport = fakeTransport(({ path }) => {
    const data = { url: Buffer.from(stored).toString('base64') };
    if (path.endsWith('/secrets/login')) return { json: { metadata: { name: 'login' }, data } };
    if (path.endsWith('/namespaces/flows')) return { json: { metadata: { name: 'flows' } } };
    if (path.endsWith('/services/here')) return { json: { metadata: { name: 'here' } } };
    return { status: 404, json: { kind: 'Status', reason: 'NotFound' } };
  });
  const effective = { dispatch: { backend, [backend]: server } };
  const material = new SecretMaterial(planned);
  const pending = { backend, name: 'new', key: 'url', material } as GivenSecret;
  const plannedSecrets = [{ name: 'new', pending, exists: false }];
  const target = { context: 'kind', namespace: 'flows', release: 'xerv', flags: undefined };
  const input = { target, effective, objects: [], plannedSecrets };
  return serverAddressProblems(input, createApi(transport, 1_000));
}

test.each([
  ['redis', 'redis'],
  ['nats', 'nats'],
])('XV-201 reports a missing Service of %s', async (backend, scheme) => {
  expect(await judge(backend, { url: `${scheme}://here` })).toEqual([]);
  expect(await judge(backend, { url: `${scheme}://mine.example.com` })).toEqual([]);
  expect(await judge(backend, { url: `${scheme}://may-be.outside` })).toEqual([]);
  for (const host of ['gone', 'gone.flows', 'gone.flows.svc', `here,${scheme}://gone`])
    expect(await judge(backend, { url: `${scheme}://${host}` })).toMatchObject([
      ...(host.includes(',') ? [{ message: expect.stringContaining('is a list of URLs') }] : []),
      { message: expect.stringContaining('Service gone, which does not exist') },
    ]);
});

test.each([
  ['redis://:hunter2@here:6379', undefined],
  ['redis://:hunter2@here:6379\n', 'ends with a line break'],
  [' redis://:hunter2@here:6379', 'has white space around it'],
  ['', 'is empty'],
  ['nats://hunter2@here', 'is not a Redis URL'],
  ['redis://:hunter2/x@here', 'has a /, ? or # in its password'],
  ['redis://:hunter2@gone', 'names Service gone, which does not exist'],
  ['redis://gone?password=a,hunter2', 'names Service gone,'],
  ['redis://:a,hunter2,b@gone', 'names Service gone,'],
])(
  'XV-201 checks the URL %j in a Secret, and hides its password (problem: %s)',
  async (stored, problem) => {
    const found = await judge('redis', { existingSecret: 'login' }, stored);
    expect(found.map(({ message }) => message)).toEqual(
      problem === undefined ? [] : [expect.stringContaining(problem)],
    );
    if (problem) expectNoSecret(found, 'hunter2');
    const isWrong = /empty|is not a|has a/.test(problem ?? '');
    expect(found.every(({ status }) => status === 'warn')).toBe(!isWrong);
  },
);

test.each([
  ['redis', 'redis://:hunter2@here', undefined],
  ['redis', 'redis://:hunter2@here:99999', 'dispatch.redis.url is not a Redis URL'],
  ['nats', 'nats://app:hunter2@here', 'a login that XERV cannot use'],
  ['nats', 'nats://hunter2@here', 'a login that XERV cannot use'],
  ['nats', 'nats://here', undefined],
  ['redis', 'redis://:$(hunter2)@here', 'nothing fills it in'],
  ['redis', 'redis://here?password=$(hunter2)', 'nothing fills it in'],
  ['redis', 'redis://:a$(hunter2)@here', undefined],
  ['nats', 'nats://here:4222, nats://here:4222', 'is a list of URLs'],
  ['redis', 'redis://here,redis://:hunter2@here', 'is a list of URLs'],
  ['redis', 'redis://:a,hunter2@here', undefined],
])(
  'XV-201 checks the %s URL %s before it goes into a Secret (problem: %s)',
  async (backend, url, problem) => {
    const found = await judge(backend, { existingSecret: 'new' }, '', url);
    expect(found.map(({ message }) => message)).toEqual(
      problem === undefined ? [] : [expect.stringContaining(problem)],
    );
    if (problem) expectNoSecret(found, 'hunter2');
  },
);

test('a list of URLs gets only a warning', async () => {
  const found = await judge('nats', { url: 'nats://here,nats://here' }, '');
  expect(found).toMatchObject([{ status: 'warn' }]);
});

test('a missing Service fails only a plain URL, which may be a preset’s example', async () => {
  const url = 'redis://:hunter2@gone';
  expect(await judge('redis', { url: 'redis://gone' })).toMatchObject([{ status: 'fail' }]);
  expect(await judge('redis', { existingSecret: 'new' }, '', url)).toMatchObject([
    { status: 'warn' },
  ]);
  expect(await judge('redis', { url })).toMatchObject([{ status: 'warn' }]);
});

test.each([
  ['redis', 'rediss', 'no TLS'],
  ['nats', 'ws', 'no WebSocket'],
  ['nats', 'wss', 'no WebSocket'],
  ['redis', 'redis', undefined],
  ['nats', 'tls', undefined],
])(
  'XV-201 checks whether the %s client supports %s:// (warning: %s)',
  async (backend, scheme, why) => {
    const url = `${scheme}://${backend === 'redis' ? ':hunter2@' : ''}here`;
    const expected = why ? [{ status: 'warn', evidence: [expect.stringContaining(why)] }] : [];
    expect(await judge(backend, { url })).toMatchObject(expected);
    expect(await judge(backend, { existingSecret: 'login' }, url)).toMatchObject(expected);
  },
);
