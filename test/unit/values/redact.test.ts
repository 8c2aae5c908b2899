import { beforeEach, expect, test } from 'vitest';
import { toApiFailure } from '../../../src/cluster/api/api-failure.ts';
import { refusalOf } from '../../../src/cluster/failures/refusal.ts';
import { refusedFields } from '../../../src/cluster/failures/refused-fields.ts';
import { parseManifest } from '../../../src/cluster/objects/manifest.ts';
import { oneLine } from '../../../src/release/rollout/causes/possible-cause.ts';
import { maskNode } from '../../../src/values/mask.ts';
import { forgetPasswords, notePasswords, redact } from '../../../src/values/redact.ts';
import { diagnose } from '../../support/diagnose.ts';
import { expectNoSecret } from '../../support/secrets.ts';
import { makeEvent, makePod, makeSnapshot } from '../../support/snapshots.ts';

beforeEach(forgetPasswords);

const password = 'Hunter2Hunter2';
const variable = (value: unknown, name = 'DB_PASSWORD') => ({ extraEnv: [{ name, value }] });
const secret = (fields: object) => ({ extraObjects: [{ kind: 'Secret', ...fields }] });

test.each([
  { what: 'a variable', values: variable(password) },
  { what: 'a suspected variable', values: variable(password, 'DB_PASS') },
  { what: 'env as a map', values: { env: { DB_PASSWORD: password } } },
  { what: 'env as a list of texts', values: { env: ['DB_PASSWORD=a b;cd'] }, quote: 'a b;cd' },
  { what: 'an argument', values: { args: ['--password', password] } },
  { what: 'a URL', values: variable(`postgres://app:${password}@db/shop`, 'DB') },
  { what: 'a script', values: { args: [`API_TOKEN=other1 DB_PASS=${password} run`] } },
  { what: 'a header', values: variable(`Bearer ${password}`, 'Authorization') },
  { what: 'a Secret', values: secret({ stringData: { login: password } }) },
  { what: 'a Secret in base64', values: secret({ data: { login: btoa(password) } }) },
  { what: 'a line of a key', values: variable(`first line\n${password}\n`) },
  { what: 'a number', values: variable(83749261), quote: '83749261' },
  { what: 'a float of Go', values: variable(83749261), quote: '8.3749261e+07' },
  { what: 'quotes of Go', values: variable('a"b\\c'), quote: 'a\\"b\\\\c' },
  { what: 'nested quotes', values: variable('ab"cd'), quote: 'ab\\\\\\"cd' },
  { what: 'JSON of Go', values: variable('a<b&c'), quote: 'a\\u003cb\\u0026c' },
  { what: 'quotes of a shell', values: variable("it's me"), quote: "it'\\''s me" },
  { what: 'a plain word', values: variable('changeme'), quote: 'changeme' },
])('masks a password from $what', ({ values, quote = password }) => {
  notePasswords(values);
  expect(redact(`mysql -p${quote} rejects ${quote}.`)).toBe('mysql -p[secret] rejects [secret].');
});

test.each([
  { value: 'true', text: 'runAsNonRoot must be true' },
  { value: 1, text: 'exit code 1' },
  { value: 'error', text: 'exec format error' },
  { value: '/etc/gcp/key.json', text: 'open /etc/gcp/key.json: no such file' },
  { value: 'redis', text: 'redis-0 cannot reach redis://redis.shop' },
  { value: 'secret', text: 'got [secret]' },
  { value: 'password', text: '.stringData.password: expected string' },
])('the value $value leaves "$text" readable', ({ value, text }) => {
  notePasswords(variable(value));
  expect(redact(text)).toBe(text);
});

test.each(['password', 'PASSWORD', 'postgresql', 'app_user', 'db.shop', 'Hunt'])(
  'the known password %s uncovers no unknown one',
  (value) => {
    notePasswords(variable(value));
    const lines = [
      `postgresql://app_user:${password}@db.shop`,
      `password: ${password} PASSWORD=${password}`,
      `DB_PASS=${password}`,
      `--token   ${password}`,
    ];
    expectNoSecret(lines.map(oneLine), password.slice(-4));
  },
);

test('learns the data of a Secret that a template has made', () => {
  parseManifest(
    `{apiVersion: v1, kind: Secret, metadata: {name: a}, stringData: {a: ${password}}}`,
  );
  expect(redact(password)).toBe('[secret]');
});

test('a number under the name of a password is masked', () => {
  const env = { DB_PASSWORD: 83749261, PORT: 5432 };
  expect(maskNode(env)).toEqual({ ...env, DB_PASSWORD: '[secret]' });
});

test('a refusal is classified before it is masked', () => {
  notePasswords(variable('quota'));
  const message = 'pods "a" is forbidden: exceeded quota: small, requested: pods=1';
  const body = JSON.stringify({ kind: 'Status', message, details: { causes: [{ message }] } });
  const failure = toApiFailure({ status: 403, contentType: 'application/json', body });
  expectNoSecret(failure, 'quota');
  expect(refusalOf(failure)?.reason).toBe('quota');
});

test('a refused field is found in a container whose name is a password', () => {
  notePasswords(variable('postgres'));
  const message = redact('  .containers[name="postgres"].env: expected list');
  const [found] = refusedFields({ message }, { containers: [{ name: 'a' }, { name: 'postgres' }] });
  expect(found?.field).toEqual(['containers', 1, 'env']);
});

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const options = { target, now: Date.parse('2026-01-31T10:01:00Z') };
const podIn = (state: object) => ({ pods: [makePod('xerv-0', { container: { state } })] });
const waiting = (reason: string, message = '') => podIn({ waiting: { reason, message } });
const ended = (message: string) => podIn({ terminated: { exitCode: 1, message } });
const withEvent = (reason: string, state: object) => (text: string) => ({
  ...podIn(state),
  events: [makeEvent('xerv-0', reason, text)],
});

test.each([
  {
    what: 'a log',
    quote: (text: string) => ({ ...ended(''), logs: new Map([['xerv-0/xerv', [text]]]) }),
  },
  { what: 'a termination message', quote: ended },
  { what: 'a rejected pipeline', quote: (text: string) => ended(`Pipeline not loaded: ${text}`) },
  { what: 'a failed pull', quote: (text: string) => waiting('ErrImagePull', text) },
  { what: 'a failed start', quote: (text: string) => waiting('RunContainerError', text) },
  {
    what: 'a missing program',
    quote: (text: string) =>
      waiting('RunContainerError', `exec: "${text}": executable file not found`),
  },
  { what: 'a probe', quote: withEvent('Unhealthy', { running: {} }) },
  {
    what: 'a mount',
    quote: withEvent('FailedMount', { waiting: { reason: 'ContainerCreating' } }),
  },
])('the quote of $what is masked before it is shortened', ({ quote }) => {
  const spaced = 'Hunter2:  Hunter3';
  notePasswords(variable(spaced));
  const diagnoses = diagnose(makeSnapshot(quote(`${'x'.repeat(590)} ${spaced}`)), options);
  expect(JSON.stringify(diagnoses)).toContain('x [secret]');
  expectNoSecret(diagnoses, 'Hunter');
});

test.each([
  { word: 'found', parts: waiting('ErrImagePull', 'not found') },
  { word: 'secret', parts: waiting('CreateContainerConfigError', 'secret "db" not found') },
  { word: 'format', parts: ended('exec format error') },
])('the password $word changes no diagnosis', ({ word, parts }) => {
  const explain = () => diagnose(makeSnapshot(parts), options).map(({ message }) => message);
  const [before] = explain();
  notePasswords(variable(word));
  expect(explain()).toEqual([before]);
});

test.each(['host', 'port', 'user', 'username'])('the %s in a Secret stays readable', (key) => {
  notePasswords(secret({ stringData: { [key]: 'orders' }, data: { [key]: btoa('ghcr.io') } }));
  expect(redact('cannot pull ghcr.io/orders')).toBe('cannot pull ghcr.io/orders');
});

test.each([
  { stringData: { host: `postgres://app:${password}@db` } },
  { data: { host: btoa(`db;Password=${password}`) } },
  { stringData: { user: password, password } },
  { stringData: { url: password } },
  { stringData: { 'db-user': password } },
])('a password in or beside a readable key is masked: %j', (fields) => {
  notePasswords(secret(fields));
  expect(redact(`got ${password}`)).toBe('got [secret]');
});

test.each([
  { key: 'host', login: 'app:hunter22@db:5432' },
  { key: 'user', login: 'admin:12345' },
])('a bare login under $key is masked', ({ key, login }) => {
  notePasswords(secret({ stringData: { [key]: login }, data: { host: btoa('db:5432') } }));
  expect(redact(`got ${login} for db:5432`)).toBe('got [secret] for db:5432');
});

test('a readable key with a login is masked in base64, too', () => {
  const host = btoa(`postgres://app:${password}@db`);
  notePasswords(secret({ data: { host } }));
  expect(redact(`got ${host}`)).toBe('got [secret]');
});
