import { expect, onTestFinished, test, vi } from 'vitest';
import * as http from '../../../../src/release/probe/get.ts';
import { probeAddresses } from '../../../../src/release/probe/probe.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };

function probe(url: string, isHttpsOpen: boolean) {
  // A test cannot listen on the ports 80 and 443.
  const get = vi
    .spyOn(http, 'get')
    .mockImplementation(async ({ protocol }) =>
      protocol === 'https:' && isHttpsOpen
        ? { kind: 'answer', status: 200, body: '{"service":"xerv"}' }
        : { kind: 'error', code: 'ECONNREFUSED', message: 'refused' },
    );
  onTestFinished(() => get.mockRestore());
  const outside = { urls: [url], withoutAddress: [], requiresApiKey: false, hasReadyPod: true };
  return probeAddresses(outside, target, new AbortController().signal);
}

test('tries HTTPS if port 80 is closed, and says so', async () => {
  expect((await probe('http://localhost/xerv', true)).results).toMatchObject([
    { url: 'https://localhost/xerv', xerv: 'answers', message: expect.stringContaining('port 80') },
  ]);
});

test.each([
  ['http://localhost', false],
  ['http://localhost:8080', true],
])('%s stays unreachable', async (url, isHttpsOpen) => {
  expect((await probe(url, isHttpsOpen)).results).toMatchObject([{ url, cause: 'connection' }]);
});
