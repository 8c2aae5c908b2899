import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { hasPassword, maskUrl } from '../../../src/base/url-credentials.ts';
import { formatLog, formatRawLog } from '../../../src/plain/log-lines.ts';
import { createPalette } from '../../../src/plain/palette.ts';
import { redact } from '../../../src/values/redact.ts';

const palette = createPalette({ colors: false, unicode: true });
const line = (text: string) => ({ pod: 'xerv-0', time: '', text });
const piped = (text: string) => formatRawLog(line(text)).replace('[xerv-0] ', '');
const event = (message: string) =>
  JSON.stringify({ level: 'WARN', message, pipeline_id: 'orders@v1', by: 'ops@example.com' });

test.each([
  'http://xerv:8080/api/v1/pipelines/orders@v1',
  'http://grafana:3000/d/xerv?user=ops@example.com',
  'http://$(XERV_HOST):8080/users/ops@example.com',
  'ws://xerv:8080/api/v1/pipelines/orders@v1/logs',
  'oci://registry:5000/charts/xerv@sha256:0a',
  'file:///C:/Users/me@corp/values.yaml',
  'docs=http://xerv:8080,owner=ops@example.com',
  'redis://redis:6379 user=root@node-1',
  'postgres://db:5432 is run by ops@example.com',
])('%s has no password', (text) => {
  expect(maskUrl(text)).toBe(text);
});

test.each([
  ['https://app:123,abc@charts', 'https://app:[secret]@charts'],
  ['https://john.doe:1234)abc@charts', 'https://john.doe:[secret]@charts'],
  ['https://app:12/abc@charts.example.com', 'https://app:[secret]@charts.example.com'],
  ['https://app:1234/abc@example.com/charts', 'https://app:[secret]@example.com/charts'],
  ['redis://app:2024 summer@cache.example.com', 'redis://app:[secret]@cache.example.com'],
  ['redis://:me@home.com rocks@cache.example.com', 'redis://:[secret]@cache.example.com'],
  ['redis://app: a://b@cache', 'redis://app:[secret]@cache'],
  ['redis://:orders@v1@cache', 'redis://:[secret]@cache'],
  ['redis://:word@v1', 'redis://:[secret]@v1'],
  ['redis://:word@cache:6379 user=root@node-1', 'redis://:[secret]@cache:6379 user=root@node-1'],
  ['get \\"https://api/x?token=abc\\" failed', 'get \\"https://api/x?token=[secret]\\" failed'],
  ['{"url":"redis:\\/\\/:word@cache", "n":1.0}', '{"url":"redis://:[secret]@cache", "n":1.0}'],
])('%s shows as %s', (text, masked) => {
  expect(maskUrl(text)).toBe(masked);
});

/** Any printable ASCII, and more often what ends a URL, a part of it or a string. */
const passwords = fc
  .string({
    unit: fc.oneof(
      fc.string({ minLength: 1, maxLength: 1 }),
      fc.constantFrom(...'@/#?:%, "\'\\)', ...'äß密🔑', '%40', '12', '@v1', '://'),
    ),
    minLength: 1,
    maxLength: 16,
  })
  // A login, a host and the next URL: nobody can tell that from a list of URLs.
  .filter((password) => !/@.*[a-z].*:\/\//i.test(password));

const hosts = fc.constantFrom('xerv', 'xerv.flows.svc', 'example.com', '10.0.0.7', '[fd00::1]');

/** The text before and after a URL's password. */
const logins = fc
  .tuple(
    fc.constantFrom('redis', 'rediss', 'nats', 'postgres', 'http', 'https'),
    fc.constantFrom('', 'app', 'default'),
    hosts,
    fc.constantFrom('', ':6379', ':8443/2', ':8080/api/v1/pipelines/orders@v1'),
  )
  .map(([scheme, user, host, rest]) => [`${scheme}://${user}:`, `@${host}${rest}`] as const);

const urlsWithoutPassword = fc
  .tuple(
    fc.constantFrom('http', 'https', 'ws', 'redis', 'nats', 'postgres'),
    hosts,
    fc.oneof(
      fc.constant(''),
      fc.integer({ min: 1024, max: 65_535 }).map((port) => `:${port}`),
    ),
    fc.constantFrom('', '/', '/2', '/api/v1/pipelines/orders@v1', '/pipelines/a@v2/logs?limit=5'),
  )
  .map(([scheme, host, port, path]) => `${scheme}://${host}${port}${path}`);

/** Texts around a URL. */
const places = fc.constantFrom<(url: string) => string>(
  (url) => url,
  (url) => `could not connect to ${url}: connection refused`,
  (url) => `WARN no answer url=${url} pipeline_id=orders@v1`,
  (url) => `image=xerv@sha256:0a,url=${url}`,
  (url) => `url: ${url}\nowner: ops@example.com`,
  (url) => event(url),
  (url) => event(`request to ${url} failed`),
  (url) => event(JSON.stringify({ url })),
);

test('the mask replaces a password of any form, and nothing else', async () => {
  await fc.assert(
    fc.property(logins, passwords, places, ([before, after], password, place) => {
      const [text = '', masked = ''] = [password, '[secret]'].map((one) =>
        place(before + one + after),
      );
      expect(maskUrl(text)).toBe(masked);
      expect(piped(text)).toBe(masked);
      expect(formatLog(line(text), palette)).toBe(formatLog(line(masked), palette));
    }),
    { numRuns: 1000 },
  );
});

test('a text without a password stays as it is', async () => {
  await fc.assert(
    fc.property(urlsWithoutPassword, places, fc.boolean(), (url, place, namesOwner) => {
      const text = place(namesOwner ? `${url}, ask ops@example.com` : url);
      expect(hasPassword(text), maskUrl(text)).toBe(false);
      expect(piped(text)).toBe(text);
    }),
    { numRuns: 1000 },
  );
});

test('a masked JSON line is still JSON, with all its other fields', async () => {
  const pieces = fc.constantFrom('redis://:', 'https://api/x?token=', '&password=', '"', '\\', '@');
  const texts = fc.string({ unit: fc.oneof(pieces, fc.string({ maxLength: 4 })) });
  await fc.assert(
    fc.property(texts, texts, (first, second) => {
      expect(JSON.parse(piped(JSON.stringify({ first, id: 'orders@v1', second })))).toEqual({
        first: redact(first),
        id: 'orders@v1',
        second: redact(second),
      });
    }),
    { numRuns: 500 },
  );
});
