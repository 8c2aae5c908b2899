import { describe, expect, test } from 'vitest';
import {
  findCredentials,
  findPasswordsInArguments,
  findPasswordsInSets,
  mayHoldPassword,
} from '../../../src/values/credentials.ts';
import { maskExpression, maskNode } from '../../../src/values/mask.ts';
import { maskManifest, maskValues } from '../../../src/values/masked-manifest.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { openLab } from '../../support/memory/lab.ts';

const braces = (name: string) => `\${${name}}`;
const url = (password: string) => `postgres://orders:${password}@127.0.0.1:5432/orders`;
const variable = (name: string, value: string) => ({ extraEnv: [{ name, value }] });
const job = (value: string) => ({
  extraObjects: [`kind: Job\nenv:\n  - name: API_TOKEN\n    value: ${value}\nimage: x\n`],
});

function expectNoPassword(values: Tree): void {
  expect(mayHoldPassword(values)).toBe(false);
  expect(maskValues(values)).toEqual(values);
  expect(maskNode(values)).toEqual(values);
}

/** A password stays out of the values file, of a saved plan and of the review. */
function expectPassword(values: Tree): void {
  expect(findCredentials(values)).toHaveLength(1);
  expect(maskNode(values)).not.toEqual(values);
  expect(JSON.stringify(maskValues(values))).not.toContain('hunter2');
}

describe('a reference', () => {
  test.each([
    ['DB_PASSWORD', '$(LOGIN)'],
    ['DB_PASSWORD', braces('LOGIN')],
    ['DB', url('$(DB_PASSWORD)')],
    ['DB', url(braces('DB_PASSWORD'))],
    ['DB', 'postgres://$(USER):$(db.password)@$(HOST):$(PORT)/orders'],
    ['DB', 'postgres://$(USER)@db/orders'],
    ['CACHE', 'redis://:$(REDIS_PASSWORD)@cache'],
    ['CACHE', 'rediss://cache?password=$(LOGIN)'],
    ['BUS', 'nats://$(TOKEN)@bus'],
    ['DB', 'postgres://orders@server:$(LOGIN)@db/orders'],
    ['DB', 'jdbc:postgresql://db/orders?password=$(LOGIN)&ssl=true'],
  ])('is not a password: %s=%s', (name, value) => {
    expectNoPassword(variable(name, value));
    const set = `extraEnv[0].name=${name},extraEnv[0].value=${value}`;
    expect(findPasswordsInArguments(['--set', set])).toEqual([]);
    expect(maskExpression(set)).toBe(set);
  });

  test('stays in the JSON of a printed command, unlike a password beside it', () => {
    const set = (password: string) =>
      `extraEnv=[{"name":"API_TOKEN","value":"$(A)"},{"name":"DB_PASSWORD","value":"${password}"}]`;
    expect(maskExpression(set('hunter2'))).toBe(set('[secret]'));
  });

  test.each([
    '$(A)hunter2',
    'hunter2$(A)',
    '$(A)@hunter2',
    'hunter2:$(A)',
    '$(A)hunter2$(B)',
    '$$(hunter2)',
    '$(hunter2}',
    '$hunter2',
    braces('A:-hunter2'),
    braces('A-hunter2'),
  ])('must be the whole password: %s', (text) => {
    expectPassword(variable('DB_PASSWORD', text));
    expectPassword(variable('DB', url(text)));
    expectPassword(variable('CACHE', `redis://:${text}@cache`));
    expectPassword(variable('DB', `https://db/?token=${text}`));
    expect(findCredentials(job(text))).toHaveLength(1);
    expect(maskExpression(`env[0].name=API_TOKEN,env[0].value=${text}`)).not.toContain('hunter2');
  });

  test.each([
    `${url('$(A)')}?password=hunter2`,
    `${url('$(A)')} ${url('hunter2')}`,
    'postgres://hunter2!:$(A)@db',
    'nats://hunter2@$(HOST)',
    'nats://hunter2$(A)@bus',
    'nats://$(A)@one,nats://hunter2@two',
    'nats://$(HOST),hunter2@two',
  ])('hides no password beside it: %s', (text) => expectPassword(variable('DB', text)));

  test('is not a password in an object that is given as text', () => {
    for (const value of ['$(A)', '"$(A)"', "'$(A)'"]) expectNoPassword(job(value));
    for (const value of ['$(A)\n      hunter2', "'$(A)''hunter2'", '$(A) hunter2'])
      expect(findCredentials(job(value))).toHaveLength(1);
  });

  test('is not a password under a key with the name of one', () => {
    expectNoPassword({ extraObjects: [{ kind: 'ConfigMap', data: { password: '$(A)' } }] });
  });

  test('counts if the values spell out its variable under a harmless name', () => {
    const beside = (name: string, value: string) => ({
      extraEnv: [
        { name: 'LOGIN', value: 'plain' },
        { name, value },
      ],
    });
    expectPassword(beside('DB', url('$(LOGIN)')));
    expectPassword(beside('DB_PASSWORD', '$(LOGIN)'));
    expectNoPassword(beside('DB', 'postgres://$(LOGIN):$(OTHER)@$(LOGIN)/orders'));
  });

  test('counts if an extra ConfigMap spells out its variable', () => {
    const extraObjects = [{ kind: 'ConfigMap', data: { LOGIN: 'plain' } }];
    expectPassword({ ...variable('DB_PASSWORD', '$(LOGIN)'), extraObjects });
  });

  test('counts in the data of a Secret', () => {
    for (const stringData of [{ password: '$(hunter2)' }, { db: url('$(hunter2)') }] as Tree[])
      expectPassword({ extraObjects: [{ kind: 'Secret', stringData }] });
    expect(maskExpression('extraObjects[0].stringData.a=$(hunter2)')).not.toContain('hunter2');
  });

  test.each(['redis://:$(A)@redis', 'nats://$(A)@nats', 'rediss://redis?password=$(A)'])(
    'counts in the backend’s URL %s',
    (url) => expectPassword({ dispatch: { redis: { url } } }),
  );
});

describe('a template', () => {
  const key = 'vault.hashicorp.com/agent-inject-template-db';
  const vault = (text: string) => `{{- with secret "db/creds/orders" -}}\n${text}\n{{- end }}\n`;
  const login = 'postgres://{{ .Data.username }}:{{ .Data.password }}@db:5432/orders';

  test.each([login, url('{{.Data.data.pw}}'), url('{{ index .Data.data "db-pw" }}')])(
    'that reads a field is not a password in an annotation of a pod: %s',
    (text) => {
      const annotations = { [key]: vault(text) };
      const manifest = JSON.stringify({ spec: { template: { metadata: { annotations } } } });
      const set = `podAnnotations=${JSON.stringify(annotations)}`;

      expectNoPassword({ podAnnotations: annotations });
      expect(maskManifest(manifest)).toBe(manifest);
      expect(findPasswordsInArguments(['--set-json', set])).toEqual([]);
    },
  );

  test('may be all that an annotation with the name of a password holds', () => {
    expectNoPassword({ podAnnotations: { [`${key}-password`]: vault('{{ .Data.password }}') } });
  });

  test.each(['{{ "hunter2" }}', '{{ .Data.pw | default "hunter2" }}', '{{ .Data.pw }}hunter2'])(
    'that does more counts: %s',
    (text) => expectPassword({ podAnnotations: { [key]: vault(url(text)) } }),
  );

  test.each<Tree>([
    variable('DB', login),
    { service: { annotations: { [key]: login } } },
    { extraObjects: [{ spec: { template: { metadata: { annotations: { [key]: login } } } } }] },
  ])('counts elsewhere: %j', (values) => {
    expectPassword(values);
    expect(findPasswordsInSets([{ flag: '--set', values }])).toHaveLength(1);
  });
});

test('a switch of Vault’s agent is not a password', () => {
  expectNoPassword({ podAnnotations: { 'vault.hashicorp.com/agent-inject-token': 'true' } });
});

test.each([
  { name: 'GOOGLE_APPLICATION_CREDENTIALS', value: '/etc/key/account.json', count: 0 },
  { name: 'GOOGLE_APPLICATION_CREDENTIALS', value: '/app/serviceAccountKey.json', count: 0 },
  { name: 'GOOGLE_APPLICATION_CREDENTIALS', value: '/key.json', count: 0 },
  { name: 'OAUTH2_PROXY_PASS_ACCESS_TOKEN', value: 'true', count: 0 },
  { name: 'DB_CREDENTIALS', value: 'hunter22', count: 1 },
  { name: 'DB_CREDENTIALS', value: '/aHVudGVy/MjI', count: 1 },
  { name: 'DB_PASSWORD', value: '/hunter/22', count: 1 },
])('$name=$value holds $count passwords', ({ name, value, count }) => {
  expect(findCredentials(variable(name, value))).toHaveLength(count);
  expect(mayHoldPassword(variable(name, value))).toBe(count > 0);
});

test('a reference in extraEnv does not excuse one in the backend’s URL', async () => {
  const { run } = await openLab();
  const variable = 'extraEnv[0].name=CACHE,extraEnv[0].value=redis://:$(A)@cache';
  expect(await run(`install --yes --set ${variable}`)).toMatchObject({ code: 0 });
  const both = await run(`upgrade --yes --set ${variable},dispatch.redis.url=redis://:$(A)@cache`);
  expect(both).toMatchObject({ code: 2, text: expect.stringContaining('password') });
});
