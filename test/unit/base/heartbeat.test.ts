import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createHeartbeat } from '../../../src/base/heartbeat.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const leap = (milliseconds: number) => vi.setSystemTime(Date.now() + milliseconds);

test.each([
  { gap: 'a slow request', pass: () => vi.advanceTimersByTime(60_000), expected: 0 },
  { gap: 'a busy machine', pass: () => leap(1500), expected: 0 },
  { gap: 'a clock that is set back', pass: () => leap(-60_000), expected: 0 },
  { gap: 'a sleep', pass: () => leap(60_000), expected: 59_500 },
])('$gap counts as $expected ms asleep, before and after the next beat', ({ pass, expected }) => {
  const asleep = createHeartbeat();
  asleep();
  pass();
  expect(asleep()).toBe(expected);
  vi.advanceTimersByTime(5000);
  expect(asleep()).toBe(expected);
});

test('the heartbeat does not keep the process alive', () => {
  vi.useRealTimers();
  const before = process.getActiveResourcesInfo();
  createHeartbeat()();
  expect(process.getActiveResourcesInfo()).toEqual(before);
});
