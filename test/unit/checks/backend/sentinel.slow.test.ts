// @module-tag slow
import { expect, test } from 'vitest';
import { serviceObject } from '../../../support/add-ons.ts';
import { openLab } from '../../../support/memory/lab.ts';

const withSentinel = {
  ...serviceObject('xerv', 'cache', 6379),
  spec: { ports: [{ port: 6379 }, { port: 26379 }] },
};

const inClusterMode = {
  ...serviceObject('xerv', 'shards', 6379),
  metadata: { name: 'shards', labels: { 'app.kubernetes.io/name': 'redis-cluster' } },
};

test.each([
  ['--redis-url redis+sentinel://cache:26379/main', true],
  ['--set dispatch.redis.url=redis+sentinel://cache:26379/main', true],
  ['--redis-url redis://10.0.0.9:26379', true],
  ['--redis-url redis://cache', true],
  ['--redis-url redis://primary', false],
])('for %s, the program says that XERV needs the primary: %s', async (flag, saysSo) => {
  const { api, run } = await openLab();
  api.put(serviceObject('xerv', 'primary', 6379));
  api.put(withSentinel);
  const { text } = await run(`install --backend redis ${flag} --dry-run`);
  expect(text.includes('always leads to the primary'), text).toBe(saysSo);
});

test('the wizard offers no Service with Sentinel or in cluster mode', async () => {
  const { api, wizard } = await openLab();
  api.put(withSentinel);
  api.put(inClusterMode);
  const { last } = await wizard(['Custom', 'Redis'], '--context lab -n xerv');
  expect(last?.title).toBe('Where is Redis?');
  expect(JSON.stringify(last?.options).includes('cache.xerv.svc')).toBe(false);
  expect(JSON.stringify(last?.options).includes('shards.xerv.svc')).toBe(false);
});

test.each([
  ['queue.abc.clustercfg.euw1.cache.example.com', true],
  ['clustercfg.queue.abc.euw1.cache.example.com', true],
  ['shards', true],
  ['myclustercfg.example.com', false],
])('for the host %s, the program warns of cluster mode: %s', async (host, warns) => {
  const { api, run } = await openLab();
  api.put(inClusterMode);
  const { code, text } = await run(`install --backend redis --redis-url redis://${host} --dry-run`);
  expect([code, text.includes('a Redis without cluster mode')], text).toEqual([0, warns]);
});

test('a Redis in cluster mode is not offered for a wrong host', async () => {
  const { api, run } = await openLab();
  api.put(inClusterMode);
  api.put(serviceObject('xerv', 'primary', 6379));
  const { text } = await run('install --backend redis --redis-url redis://wrong --dry-run');
  expect(text).toContain('redis://primary.xerv.svc');
  expect(text).not.toContain('shards');
});
