import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { root } from '../../../scripts/setup.mjs';
import { flagArguments } from '../../../src/cli/flag.ts';
import { cmd, startedAs } from '../../../src/shell/command.ts';
import { findCredentials, findPasswordsInArguments } from '../../../src/values/credentials.ts';
import { maskExpression, maskTyped } from '../../../src/values/mask.ts';
import { maskSet } from '../../../src/values/mask-set.ts';
import { maskValues } from '../../../src/values/masked-manifest.ts';
import { printPath } from '../../../src/values/path.ts';
import { redact } from '../../../src/values/redact.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const pathsIn = (values: Tree) => findCredentials(values).map(({ path }) => printPath(path));
const named = (names: string) => names.split(/\s+/).map((name) => ({ name, value: 'hunter2' }));
const valued = (...values: string[]) => values.map((value) => ({ name: 'SETTING', value }));

function flagsFor({ name, value }: { name: string; value: string }) {
  const naming = `extraEnv[0].name=${name}`;
  return Object.entries({
    '--set': `${naming},extraEnv[0].value=${value.replaceAll(',', '\\,')}`,
    '--set-literal': `extraEnv[0].value=${value}`,
    '--set-json': `extraEnv=${JSON.stringify([{ name, value }])}`,
  }).map(([flag, typed]) => ({ typed, shown: maskSet(flag, typed, [naming, typed]) }));
}

test.each([
  ...named(`DB_PASS MYSQL_PWD DB_PASSWORD_PROD ENCRYPTION_KEY ADMIN_PW SSHPASS CACHE_PASS dbPass
    API_KEY_2 TOKEN_PROD PASSWORD2 STRIPE_KEY clientSecret REDISCLI_AUTH HASH_SALT GITHUB_PAT
    STRIPE_KEY_LIVE PASSWORD_DB API_KEY_TENANT TOKEN_AUTH_DB AUTH_DB_PASS KEY_LEVEL`),
  ...valued(
    'Authorization=Bearer hunter2',
    'team=a,authorization=Basic%20hunter2',
    'Authorization: Bearer hunter2',
    'Bearer hunter2',
    'X-API-Key: hunter2',
    'Server=db;Password=hunter2;',
    'token=a,password="hunter2"',
    'UID=me;PWD=hunter2',
    "host=db password='hunter2'",
    'AccountName=a;AccountKey=hunter2==',
    '-Ddb.password=hunter2',
    'server --requirepass hunter2',
    '{"user":"me","password":"hunter2"}',
    'https://hunter2@host/a',
    'https://hunter2@dev.azure.com/acme/shop',
    '--password=hunter2',
    'args: ["--password", "hunter2"]',
    'args:\n  - --api-key\n  - hunter2',
    'https://host/a?apikey=hunter2',
    'https://hooks.slack.com/services/T/hunter2',
    'user:hunter2@tcp(db:3306)/shop',
    '-----BEGIN RSA PRIVATE KEY-----\nhunter2\n',
    'env:\n- name: DB_PASS\n  value: hunter2',
  ),
])('$name with $value holds a password', (variable) => {
  const values = { extraEnv: [variable] };
  const flags = flagsFor(variable);
  const message = variable.name === 'SETTING' ? variable.value : `${variable.name}=hunter2`;
  expect(pathsIn(values)).toEqual(['extraEnv[0].value']);
  expectNoSecret([maskValues(values), flags.map(({ shown }) => shown), redact(message)], 'hunter2');
  expect(findPasswordsInArguments(flags.map(({ typed }) => typed))).toEqual([]);
});

test.each([
  ...named(`PWD OLDPWD BYPASS_CACHE TOKEN_URL PASSWORD_FILE COMPASS PASSENGERS PASS_THROUGH KEYBOARD
    MAX_TOKENS TOKENIZER TOKEN_TTL_SECONDS PASSWORD_MIN_LENGTH PUBLIC_KEY CACHE_KEY PARTITION_KEY
    KEY_PREFIX SSH_KEY_PATH AWS_ACCESS_KEY_ID AUTH_MODE AUTHOR PATH API_KEY_HEADER tls-secret
    SSH_AUTH_SOCK AUTH_LOG_LEVEL AUTH0_TENANT AUTH_DB KAFKA_KEY_SERIALIZER`),
  { name: 'TLS_KEY', value: '/opt/tls/tls.key' },
  ...valued(
    'https://host/a@v1',
    'ssh://git@host/a',
    'https://acme@dev.azure.com/acme/shop/_git/shop',
    'postgres://me@db',
    'user@tcp(db:3306)/shop',
    'xerv:1@sha256:abc',
    'Server=db;Password=$(DB_PASSWORD);',
    'Authorization=Bearer $(TOKEN)',
    '--password-file=/a',
    'Basic settings',
    'info,xerv::auth=debug',
  ),
])('$name with $value is harmless', (variable) => {
  const values = { extraEnv: [variable] };
  expect([pathsIn(values), maskValues(values)]).toEqual([[], values]);
  for (const { typed, shown } of flagsFor(variable)) expect(shown).toBe(typed);
});

test.each(['', 'true', '$(OTHER)', '/etc/tls/tls.key'])(
  'the value %j is not a password',
  (value) => {
    expect(pathsIn({ extraEnv: [{ name: 'TLS_KEY', value }] })).toEqual([]);
  },
);

test.each(['/Ab3+xY/Zq', '/hunter2', '/opt/Hunter2', 'opt/tls'])('%s is not a path', (value) => {
  const variable = { name: 'TLS_KEY', value };
  expect(pathsIn({ extraEnv: [variable] })).toHaveLength(1);
  for (const { shown } of flagsFor(variable)) expect(shown).not.toContain(value);
});

test.each([
  ['--password', 'hunter2'],
  ['--db.password', '-hunter2 x'],
  ['-token', ';hunter2'],
  ['--client-secret', 20242024],
])('the item after %s is a password', (flag, password) => {
  const args = ['--verbose', flag, password, 'last'];
  const values = { sidecar: { args } };
  expect(pathsIn(values)).toEqual(['sidecar.args[2]']);
  expect(maskValues(values)).toEqual({ sidecar: { args: args.with(2, '[secret]') } });
  const shown = [
    maskExpression(`args={${args}}`),
    maskExpression(`command=${JSON.stringify(args, null, 1)}`),
    maskExpression(`args[1]=${flag},args[2]=${password}`),
    maskExpression(`args[2]=${password}`),
    maskExpression(`sidecar.args[2]=${password}`, [values]),
  ];
  expect(shown.join()).not.toContain(String(password));
  expect(maskExpression('sidecar.args[3]=last', [values])).toBe('sidecar.args[3]=last');
});

test('the item after a flag is hidden while the user types it', () => {
  expect(maskTyped('args={--password,hun', false)).toBe('args={--password,•••');
});

test.each([
  ['--password-file', 'login.txt'],
  ['--password', '$(PASSWORD)'],
  ['--ask-password', '--verbose'],
  ['password', 'reset'],
])('%s %s holds no password', (...args) => {
  expect([pathsIn({ args }), maskValues({ args })]).toEqual([[], { args }]);
  expect(maskExpression(`args={${args}}`)).toBe(`args={${args}}`);
});

test.each([
  'extraEnv=[{"name":"TLS_KEY","value":"/opt/tls.key"},{"name":"A","value":"b"}]',
  'env[0].name=TLS_KEY,env[0].value=/opt/tls.key,env[1].name=A,env[1].value=b',
  'env.TLS_KEY="/opt/tls.key"',
])('%s stays as it is', (typed) => {
  expect(maskExpression(typed)).toBe(typed);
});

test.each([
  ['extraEnv[0].value=a,b=1', 'extraEnv[0].value=[secret],b=1'],
  ['extraEnv[0].value="a,b"', 'extraEnv[0].value=[secret]'],
  ['extraContainers[0].env[1].value=a', 'extraContainers[0].env[1].value=[secret]'],
  ['args={a,me:pw@tcp(db)}', 'args=[secret]'],
  ['env.DB_PASS=a', 'env.DB_PASS=[secret]'],
  ['tolerations[0].value=a', 'tolerations[0].value=a'],
  ['tracing.headersSecretKey=a', 'tracing.headersSecretKey=a'],
])('%s shows as %s', (typed, shown) => {
  expect(maskExpression(typed)).toBe(shown);
});

test('other arguments of a printed command are masked, apart from the path of --set-file', () => {
  const url = 'https://hunter2@host';
  const description = flagArguments({ name: 'description' }, 'DB_PASS=hunter2', []);
  expectNoSecret([cmd`curl ${url}`, startedAs(undefined, url), description], 'hunter2');
  expect(flagArguments({ name: 'set-file' }, 'password=a.txt', [])).toContain('password=a.txt');
});

const presets = readdirSync(join(root, 'presets')).filter((name) => name.endsWith('.yaml'));
test.each(['charts/xerv/values.yaml', ...presets.map((name) => `presets/${name}`)])(
  'nothing in %s counts as a password',
  (path) => {
    const values = parse(readFileSync(join(root, path), 'utf8'));
    expect([pathsIn(values), maskValues(values)]).toEqual([[], values]);
  },
);

test.each([
  'a',
  'A_',
  'a=',
  'a:@',
  ' ',
  'pass=$(',
  'name: ',
  'https://a',
  'password: ',
  '\\"',
  ',a={',
  ',--a',
  '-',
  'name=a,value="',
])('a large value of %j takes no quadratic time', (part) => {
  const value = part.repeat(200_000 / part.length);
  const start = process.cpuUsage();
  pathsIn({ name: value, value });
  maskExpression(`a=b,${value}`);
  expect(process.cpuUsage(start).user / 1_000).toBeLessThan(4_000);
});
