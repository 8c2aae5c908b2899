import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hasPassword, maskUrl } from '../../../src/base/url-credentials.ts';
import { redactLine } from '../../../src/release/rollout/causes/possible-cause.ts';
import { formatChanges } from '../../../src/values/diff.ts';
import { maskExpression, maskNode, maskTyped } from '../../../src/values/mask.ts';
import { noteSecret, redact } from '../../../src/values/redact.ts';
import { SecretMaterial } from '../../../src/values/secret-material.ts';

describe('a password in a URL', () => {
  it.each([
    ['redis://:hunter2@cache:6379/0', 'redis://:[secret]@cache:6379/0'],
    ['rediss://app:hunter2@cache', 'rediss://app:[secret]@cache'],
    ['redis://:hun@ter2@cache', 'redis://:[secret]@cache'],
    ['redis://:hunt/er2@cache:6379', 'redis://:[secret]@cache:6379'],
    ['redis://:123/hunter2@cache:6379', 'redis://:[secret]@cache:6379'],
    ['redis://app:1#hunter2@cache', 'redis://app:[secret]@cache'],
    ['redis://:hun ter2@cache', 'redis://:[secret]@cache'],
    ['redis://:hun"ter2@cache', 'redis://:[secret]@cache'],
    [
      'nats://app:hunter2@n1,nats://app:hunter2@n2',
      'nats://app:[secret]@n1,nats://app:[secret]@n2',
    ],
    ['nats://app:hunter2@n1,app:hunter2@n2', 'nats://app:[secret]@n2'],
    ['nats://hunter2@n1:4222', 'nats://[secret]@n1:4222'],
    [
      'cannot reach "redis://:hunter2@cache", sorry',
      'cannot reach "redis://:[secret]@cache", sorry',
    ],
    ['https://user:hunter2@charts.example.com/x', 'https://user:[secret]@charts.example.com/x'],
    ['redis://cache?password=hunter2&db=1', 'redis://cache?password=[secret]&db=1'],
    ['redis://cache?password=hun#ter2,x', 'redis://cache?password=[secret]'],
    ['redis://hun/ter2@cache', 'redis://[secret]@cache'],
    ['REDIS://:hunter2@CACHE', 'REDIS://:[secret]@CACHE'],
    ['--set=a.b=redis://:hunter2\\@cache', '--set=a.b=redis://:[secret]@cache'],
  ])('%s', (text, masked) => {
    expect(maskUrl(text)).toBe(masked);
    expect(hasPassword(text)).toBe(true);
    expect(maskUrl(masked)).toBe(masked);
  });

  it.each([
    'redis://redis-cluster:6379',
    'redis://default@cache:6379',
    'nats://n1:4222,nats://n2:4222',
    'nats://[fd00::1]:4222',
    'https://charts.example.com/a@v1',
    'https://charts.example.com:8443/a:b@v1',
    'a@b.example',
    '',
    'redis://:@cache',
    'redis://cache.databases.svc:6379 is run by ops@example.com',
    '[{"value":"redis://redis:6379"},{"image":"ghcr.io/ml-rust/xerv@sha256:0a"}]',
    'Get "https://10.0.0.1:6443/api": refused for me@example.com',
  ])('there is none in %j', (text) => {
    expect(hasPassword(text)).toBe(false);
    expect(maskUrl(text)).toBe(text);
  });
});

describe('masked expressions', () => {
  it.each([
    ['auth.password=hunter2,replicaCount=3', 'auth.password=[secret],replicaCount=3'],
    ['auth.password=hun\\,ter2,b=1', 'auth.password=[secret],b=1'],
    [
      'extraEnv[0].name=DB_PASSWORD,extraEnv[0].value=hunter2',
      'extraEnv[0].name=DB_PASSWORD,extraEnv[0].value=[secret]',
    ],
    [
      'extraEnv=[{"name":"API_TOKEN","value":"hunter2"}]',
      'extraEnv=[{"name":"API_TOKEN","value":"[secret]"}]',
    ],
    [
      'dispatch.redis.url=redis://:hunter2@cache,b=1',
      'dispatch.redis.url=redis://:[secret]@cache,b=1',
    ],
    ['dispatch.redis.existingSecretKey=url', 'dispatch.redis.existingSecretKey=url'],
    [
      'extraEnv[0].name=MODE,extraEnv[0].value=fast',
      'extraEnv[0].name=MODE,extraEnv[0].value=fast',
    ],
    [
      'extraObjects[0].kind=Secret,extraObjects[0].data.a=hunter2,b=1',
      'extraObjects[0].kind=Secret,extraObjects[0].data.a=[secret],b=1',
    ],
    ['extraObjects[0].stringData={"a":"b","c":"hunter2"}', 'extraObjects[0].stringData=[secret]'],
    ['extraObjects=[{"data":{"a":"hunter2"},"kind":"Secret"}]', 'extraObjects=[secret]'],
    ['extraObjects=["kind: Secret\\ndata:\\n  a: hunter2"]', 'extraObjects=[secret]'],
    [
      'extraObjects=[{"kind":"ConfigMap","data":{"a":1}}]',
      'extraObjects=[{"kind":"ConfigMap","data":{"a":1}}]',
    ],
  ])('%s', (expression, shown) => {
    expect(maskExpression(expression)).toBe(shown);
  });

  it.each([
    ['extraEnv[0].name=API_TOKEN', 'extraEnv[0].value=x', true],
    ['extraEnv[0].name=API_TOKEN', 'extraEnv[1].value=x', true],
    ['extraEnv[1].name=MODE', 'extraEnv[1].value=x', false],
    ['extraObjects[0].kind=Secret', 'extraObjects[0].data.a=x', true],
    ['extraObjects[0].kind=ConfigMap', 'extraObjects[0].data.a=x', false],
  ])('beside another flag with %s: %s', (other, expression, isMasked) => {
    const masked = maskExpression(expression, [other, expression]);
    expect(masked).toBe(isMasked ? expression.replace(/x$/, '[secret]') : expression);
  });
});

describe('a text that is being typed', () => {
  it.each([
    ['redis://:hunter2', true, 'redis://••••••••'],
    ['redis://:hunt@er2', true, 'redis://•••••••••'],
    ['redis://cache:6379', true, 'redis://••••••••••'],
    ['nats://n1,nats://token', true, 'nats://•••••••••••••••'],
    ['hunter2', true, '•••••••'],
    ['image.pullPolicy=Always', false, 'image.pullPolicy=Always'],
    ['tracing.endpoint=http://tempo:4317', false, 'tracing.endpoint=http://tempo:4317'],
    ['dispatch.redis.url=redis://:hunt@er2', false, 'dispatch.redis.url=redis://•••••••••'],
    ['a=http://xerv:8080/orders@v1', false, 'a=http://xerv:8080/orders@v1'],
    ['https://app:12/x@er2', false, 'https://••••••••••••'],
    ['https://app:hunt@er2', false, 'https://••••••••••••'],
    ['extraObjects[0].data.a=x', false, 'extraObjects[0].data.a=•'],
    ['auth.password=hunter2', false, 'auth.password=•••••••'],
    ['auth={"password":"hunter2', false, 'auth={"password":••••••••'],
    ['env[0].name=API_TOKEN,env[0].value=x', false, 'env[0].name=API_TOKEN,env[0].value=•'],
  ])('%s (all of it secret: %s)', (text, isSecret, shown) => {
    expect(maskTyped(text, isSecret)).toBe(shown);
  });
});

function redactWith(text: string, secrets: readonly string[]): string {
  for (const secret of secrets) noteSecret(new SecretMaterial(secret));
  return redact(text);
}

describe('redaction', () => {
  it('keeps the quoted URL in a JSON line of a crash intact', () => {
    const line = (token: string) => JSON.stringify({ message: `"https://api/x?token=${token}"` });
    expect(redactLine(line('abc'))).toBe(line('[secret]'));
  });

  it('removes a secret in every encoding', () => {
    const url = 'redis://:pa%20ss-w%C3%B6rd@cache';
    const text = `${url} pa%20ss-w%C3%B6rd pa ss-wörd ${Buffer.from(url).toString('base64')}`;
    expect(redactWith(text, [url])).toBe('[secret] [secret] [secret] [secret]');
  });

  it('leaves a text without secrets unchanged', () => {
    expect(redactWith('all is well', ['', 'is', 'hunter2'])).toBe('all is well');
  });

  it('fully removes a secret that shares a prefix with another', () => {
    expect(redactWith('the key is hunter2-and-more', ['hunter2', 'hunter2-and-more'])).toBe(
      'the key is [secret]',
    );
  });
});

describe('masked values', () => {
  it('has its secrets masked by key and by variable name', () => {
    expect(
      maskNode({
        extraEnv: [
          { name: 'DB_PASSWORD', value: 'hunter2' },
          { name: 'DB_URL', value: 'postgres://app:hunter2@db/x' },
          { name: 'PLAIN', value: 'yes' },
          { name: 'API_TOKEN', valueFrom: { secretKeyRef: { name: 'tokens', key: 'api' } } },
        ],
        auth: { password: 'hunter2', existingSecret: 'mine', existingSecretKey: 'url' },
      }),
    ).toEqual({
      extraEnv: [
        { name: 'DB_PASSWORD', value: '[secret]' },
        { name: 'DB_URL', value: 'postgres://app:[secret]@db/x' },
        { name: 'PLAIN', value: 'yes' },
        { name: 'API_TOKEN', valueFrom: { secretKeyRef: { name: 'tokens', key: 'api' } } },
      ],
      auth: { password: '[secret]', existingSecret: 'mine', existingSecretKey: 'url' },
    });
  });
});

/** Random passwords, with the characters that end a part of a URL. */
const passwords = fc.string({
  unit: fc.constantFrom(...'abcdefgh23456789ABCDEFGH', ...'@/#?:% ', ...'@/#?:% '),
  minLength: 6,
  maxLength: 20,
});

const urlsWith: readonly ((password: string) => string)[] = [
  (password) => `redis://:${password}@cache:6379`,
  (password) => `rediss://app:${password}@cache.databases.svc/2`,
  (password) => `nats://app:${password}@n1:4222,nats://app:${password}@n2:4222`,
  (password) => `nats://${password.replaceAll(':', '')}@n1:4222`,
  (password) => `postgres://app:${password}@db/xerv`,
  (password) => `https://app:${password}@charts.example.com/xerv`,
];

const outputs: readonly ((url: string) => string)[] = [
  (url) => maskUrl(url),
  (url) => maskUrl(`could not connect to ${url}: connection refused`),
  (url) => maskUrl(`parsing "${url}" failed`),
  (url) => maskUrl(`  redis:\n    url: ${url}\n    poolSize: 3`),
  (url) => maskExpression(`dispatch.redis.url=${url}`),
  (url) => JSON.stringify(maskNode({ extraEnv: [{ name: 'STORE', value: url }] })),
  (url) => formatChanges([{ kind: 'added', path: ['url'], after: url }]).join(),
  (url) => redactLine(`time=12:30 level=error url=${url} attempt=3`),
];

it.each(urlsWith)('no piece of a random password is shown: %s', async (urlWith) => {
  const showAll = (password: string) => outputs.map((show) => show(urlWith(password))).join('\n');
  // A piece may also appear in the text around the password.
  const around = showAll('x');
  await fc.assert(
    fc.property(passwords, (password) => {
      const shown = showAll(password);
      const pieces = Array.from(password, (_, at) => password.slice(at, at + 4));
      expect(
        pieces.filter((one) => one.length === 4 && shown.includes(one) && !around.includes(one)),
        shown,
      ).toEqual([]);
    }),
    { seed: 20, numRuns: 100 },
  );
});

it.each([
  'extraObjects[0]=env:\n- name: API_TOKEN\n  value: hunter2',
  'extraObjects[0]=env: [{name:  TOKEN, value: "hunter2"}]',
  'extraObjects[0]=env: [{"name":"TOKEN","value":hunter2}]',
  'extraObjects[0].stringData= ["a","hunter2"]',
  'extraEnv[0].name=API_TOKEN,extraEnv[0].value=hunter2',
  'values[0].name=API_TOKEN,values[0].value=hunter2',
  'password=a\\ hunter2',
  'login={"password":"a\\"\\ hunter2"}',
])('%j shows no password', (expression) => {
  expect(maskExpression(expression)).not.toContain('hunter2');
});

it('redacts a password of four letters', () => {
  expect(redactWith('login s3cr', ['s3cr'])).toBe('login [secret]');
});

it('does not pretend that an empty password is set', () => {
  const values = { password: '', env: [{ name: 'TOKEN', value: '' }] };
  expect(maskNode(values)).toEqual(values);
  expect(maskExpression('password=')).toBe('password=');
});
