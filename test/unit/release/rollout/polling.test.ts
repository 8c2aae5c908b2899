import { expect, test } from 'vitest';
import { noteSpecification, redact } from '../../../../src/values/redact.ts';
import { makePod } from '../../../support/snapshots.ts';
import { ready, starting, watchTimeline } from './replay.ts';

test('a watch rests while nothing changes, and wakes up at a change', async () => {
  const moved = { pods: [makePod('xerv-0', { node: 'node-2' })] };

  const { pauses } = await watchTimeline({ 0: starting, 30: moved, 40: ready });

  expect([0, 29, 30, 39].map((round) => pauses[round])).toEqual([150, 2000, 1000, 2000]);
});

test('a pod is searched for passwords only once', () => {
  const metadata = { uid: 'a' };
  const unreadable = {
    get env() {
      throw new Error('The pod was searched again.');
    },
  };
  noteSpecification({ metadata, spec: {} });

  expect(() => noteSpecification({ metadata, spec: unreadable })).not.toThrow();
});

test.each([
  { of: 'another pod', first: { uid: 'a' }, second: { uid: 'b' } },
  {
    of: 'a new generation',
    first: { uid: 'a', generation: 1 },
    second: { uid: 'a', generation: 2 },
  },
  { of: 'an object without a uid', first: {}, second: {} },
])('a quote hides the password of $of', ({ first, second }) => {
  noteSpecification({ metadata: first, spec: {} });
  noteSpecification({
    metadata: second,
    spec: { env: [{ name: 'DB_PASSWORD', value: 'hunter22' }] },
  });

  expect(redact('refused hunter22')).toBe('refused [secret]');
});
