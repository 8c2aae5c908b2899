import { expect, test } from 'vitest';
import { showTyped } from '../../../src/ui/typed-url.ts';

test.each([
  ['redis://cache:6379', 'redis://cache:6379'],
  ['redis://QQ@cache.data.svc', 'redis://••@cache.data.svc'],
  ['redis://:Q@Q:Q@cache:6379/1', 'redis://••••••@cache:6379/1'],
  ['nats://QQ.QQ@nats:4222', 'nats://•••••@nats:4222'],
])('%s shows its host, but never its password', (url, shown) => {
  expect(showTyped(url, true)).toBe(shown);
  for (let end = 0; end < url.length; end += 1)
    expect(showTyped(url.slice(0, end), true)).not.toContain('Q');
});
