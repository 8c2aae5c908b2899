import { expect, test } from 'vitest';
import { warnOfLoopback } from '../../../../src/checks/network/loopback.ts';

test('the warning of a loopback address allows for a sidecar that a webhook injects', () => {
  expect(warnOfLoopback('endpoint', []).message).toBe(
    'endpoint leads to the pod itself, so it works only with an injected sidecar.',
  );
});
