import { createHash } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { hasRandomKey } from '../../../src/base/random-keys.ts';
import { flagArguments } from '../../../src/cli/flag.ts';
import { correctSets } from '../../../src/values/correct-sets.ts';
import { findCredentials } from '../../../src/values/credentials.ts';
import { maskField } from '../../../src/values/mask-field.ts';
import { maskSet } from '../../../src/values/mask-set.ts';
import { maskManifest, maskValues } from '../../../src/values/masked-manifest.ts';
import { notePasswords, redact } from '../../../src/values/redact.ts';
import { applySets } from '../../../src/values/set.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const bytes = (seed: string, outputLength: number): Buffer =>
  createHash('shake256', { outputLength }).update(seed).digest();
const base64 = (seed: string, length: number): string => bytes(seed, length).toString('base64');
const alphanumeric = (seed: string, length: number): string =>
  base64(seed, 2 * length)
    .replace(/\W/g, '')
    .slice(0, length);
const hex = (length: number): string => bytes('hex', length).toString('hex');

const key = alphanumeric('key', 40);
const hexKey = hex(32);
const id = alphanumeric('id', 40);
const [certificate = ''] = rootCertificates;
const encoded = (text: string): string => Buffer.from(text).toString('base64');

const configMap = (data: Tree): Tree => ({ kind: 'ConfigMap', data });
const places = (name: string, value: string): Tree[] => [
  { extraEnv: [{ name, value }] },
  { podAnnotations: { [`acme.co.id/${name}`]: value } },
  { podLabels: { [name]: value } },
  { args: ['--public', `--${name}=${value}`] },
  { args: [`--${name}`, value] },
  { args: ['-c', `run --id 1 --${name} ${value}`] },
  { extraObjects: [configMap({ [name]: value })] },
  { extraObjects: [configMap({ 'app.env': `ID=1\n${name}="${value}"\n` })] },
  { extraObjects: [`kind: ConfigMap\nname: {{ .Release.Name }}\ndata:\n  ${name}: ${value}\n`] },
  { extraObjects: [stringify({ kind: 'Pod', env: [{ name, value }] })] },
];

const flagsFor = (name: string, value: string): [string, string][] => [
  ['--set', `extraEnv[0].value=${value},extraEnv[0].name=${name}`],
  ['--set', `replicaCount=2,podAnnotations.${name}=${value}`],
  ['--set', `args={--${name},${value}}`],
  ['--set', `args[0]=--${name},args[1]=${value}`],
  ['--set-literal', `args[0]=--${name}=${value}`],
  ['--set-json', `extraEnv=${JSON.stringify([{ name, value }])}`],
  ['--set-json', JSON.stringify({ podLabels: { id: '1', [name]: value } })],
];

const changeOf = (name: string, before: string, after: string) =>
  maskField({ object: 'Deployment', path: `spec.template.env[${name}].value` }, [before, after]);

test.each([
  ['Stripe', 300, (seed: string) => `sk_live_${alphanumeric(seed, 24)}`],
  ['99 letters and digits', 300, (seed: string) => alphanumeric(seed, 99)],
  ['24 letters and digits', 290, (seed: string) => alphanumeric(seed, 24)],
  ['32 bytes in base64', 297, (seed: string) => base64(seed, 32)],
  ['16 bytes in base64', 240, (seed: string) => base64(seed, 16)],
])('of 300 keys of the shape %s, at least %i count', (_, count, generate) => {
  const keys = Array.from({ length: 300 }, (_, seed) => generate(String(seed)));
  expect(keys.filter((one) => hasRandomKey('', one)).length).toBeGreaterThanOrEqual(count);
});

test.each(places('STRIPE_SK', key))('a random value is a password in %j', (values) => {
  expect(findCredentials(values)).toMatchObject([{ kind: 'variable' }]);
  notePasswords(values);
  const shown = [maskValues(values), maskManifest(stringify(values)), redact(`${key} is invalid`)];
  expectNoSecret(shown, key);
});

test.each(places('CLIENT_ID', id))('an ID stays readable in %j', (values) => {
  notePasswords(values);
  expect([findCredentials(values), maskValues(values), redact(id)]).toEqual([[], values, id]);
});

test.each(['SENDGRID', 'PAID_PLAN', 'REPUBLIC', 'ID_TOKEN', 'PUBLIC_DB_PASSWORD'])(
  'the name %s exempts nothing',
  (name) => {
    expect(findCredentials({ extraEnv: [{ name, value: key }] })).toHaveLength(1);
  },
);

test.each([
  ...['AUTH0_CLIENT_ID', 'clientId', 'clientID', 'client-id', 'CLIENTID', 'oauth.app.ids'],
  ...['NEXT_PUBLIC_MAPS', 'publicKey', 'STRIPE_PUBLISHABLE_KEY', 'checksum/config', 'config-hash'],
])('the name %s exempts a random value', (name) => {
  const values = { extraEnv: [{ name, value: key }], podAnnotations: { [name]: key } };
  expect([findCredentials(values), maskValues(values)]).toEqual([[], values]);
});

test.each([
  ['a URL', `https://host.test/subscriptions/${key}.json`],
  ['a password with symbols', 'Xk3$jD9!sL#q2Zp%vB7^mW4*tR8n'],
  ['a text after a certificate', `${certificate}\n${key}`],
  ['an encoded certificate with its key', encoded(`${certificate}\n${key}`)],
  ['a text after an ARN', `arn:aws:iam::123456789012:role/xerv,${key}`],
])('%s can hold a key', (_, value) => {
  expect(hasRandomKey('SETTING', value)).toBe(true);
});

test.each(
  Object.entries({
    image: `ghcr.io/Acme/xerv:PR-1234-AddLogin-a1b2c3d@sha256:${bytes('a', 32).toString('hex')}`,
    tag: `Release-2026-01-16T16-07-38Z-${bytes('a', 20).toString('hex')}`,
    UUID: '3F2504E0-4f89-11D3-9a0c-0305E82C3301',
    ARN: `arn:aws:iam::123456789012:role/Prod-Role1-${key}`,
    'resource of Azure': `/subscriptions/1/resourceGroups/MC_rg/providers/Microsoft.Network/${key}`,
    class: 'org.apache.logging.log4j.core.Log4j2XmlHttpSslConfig2Impl',
    algorithm: 'PBKDF2WithHmacSHA256AndAES256',
    parameter: 'enableIPv6ForK8sOnEc2Nodes',
    policy: 'ELBSecurityPolicy-TLS13-1-2-Res-2021-06',
    path: `/var/run/${key}`,
    certificate,
    'certificate without PEM lines': certificate.replace(/-.*-|\n/g, ''),
    'encoded CA bundle': encoded(rootCertificates.slice(0, 3).join('\n')),
    'public key of SSH': `host.test ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${key}`,
    'sealed value': `AgB${base64('a', 540)}`,
    checksum: `sha384-${base64('a', 48)}`,
    'checksum of Go': `h1:${base64('a', 32)}`,
    picture: `data:image/png;base64,${base64('a', 48)}`,
    commit: hex(20),
    'build number': '20260116160738000000000000004711',
    digest: `sha256:${hexKey}`,
    'image with a hash as its tag': `registry.test:5000/acme/helper:${hex(16)}`,
    'line for sha256sum': `echo "${hexKey}  agent.tgz" | sha256sum -c`,
    traceparent: `00-${hex(16)}-${hex(8)}-01`,
    link: `https://${hex(16)}.host.test/${hex(16)}?v=${hex(16)}`,
    'generated Secret': `xerv-redis-${bytes('a', 16).toString('hex')}`,
  }),
)('an ordinary value stays readable: %s', (_, value) => {
  const values = { extraEnv: [{ name: 'SETTING', value }] };
  expect([findCredentials(values), maskValues(values)]).toEqual([[], values]);
});

test.each([hex(16), hex(24), hexKey, hex(64), hexKey.toUpperCase()])(
  'the hexadecimal key %s is a password in every place',
  (value) => {
    for (const values of places('WEBHOOK_HMAC', value)) {
      expect(findCredentials(values)).toMatchObject([{ kind: 'variable' }]);
      notePasswords(values);
      expectNoSecret([maskValues(values), maskManifest(stringify(values)), redact(value)], value);
    }
    for (const [flag, typed] of flagsFor('WEBHOOK_HMAC', value))
      expect(maskSet(flag, typed)).toBe(typed.replace(value, '[secret]'));
    expect(changeOf('WEBHOOK_HMAC', 'short', value)).toEqual(['[secret]', '[secret]']);
  },
);

test.each([
  ...['CONFIG_VERSION', 'targetRevision', 'GIT_COMMIT_FULL', 'TENANT_ID', 'traceId', 'TRACEID'],
  ...['NODE_UUID', 'ETag', 'CONTENT_MD5', 'SHA256', 'configHash', 'IMAGE_TAG', 'CI_BUILD'],
  ...['BUILD_NUMBER', 'CERT_THUMBPRINT', 'namespace', 'CF_ZONE', 'CF_ACCOUNT', 'OS_PROJECT'],
  ...['rollme', 'force-restart', 'CACHEBUST', 'RESTART_TRIGGER', 'confighash', 'gitsha'],
])('the name %s exempts a hexadecimal value', (name) => {
  for (const values of places(name, hex(16)))
    expect([findCredentials(values), maskValues(values)]).toEqual([[], values]);
  for (const [flag, typed] of flagsFor(name, hexKey)) expect(maskSet(flag, typed)).toBe(typed);
  expect(changeOf(name, 'short', hexKey)).toEqual(['short', hexKey]);
});

test.each([
  'hash/config',
  'force-update',
  'keycloak-config',
  'vault-sync',
  'kubectl.kubernetes.io/restartedAt',
])('a hash in the annotation %s stays readable', (name) => {
  const values = {
    podAnnotations: { [name]: hexKey },
    nodeSelector: { pool: hex(16) },
    tolerations: [{ key: 'pool', value: hex(16) }],
  };
  expect([findCredentials(values), maskValues(values)]).toEqual([[], values]);
  expect(maskSet('--set', `podAnnotations.${name.replaceAll('.', '\\.')}=${hexKey}`)).toContain(
    hexKey,
  );
});

test('the checksum of a config stays readable', () => {
  const values = { podAnnotations: { 'checksum/config': hexKey, 'checksum/secret-env': hex(16) } };
  expect([findCredentials(values), maskValues(values)]).toEqual([[], values]);
  expect(maskSet('--set', `podAnnotations.checksum/config=${hexKey}`)).toContain(hexKey);
});

test.each([
  ['API_TOKEN_VERSION', key],
  ['GIT_COMMIT', key],
  ['CONFIG_VERSION', `${hexKey} ${key}`],
  ['COMMIT_SIGNING_KEY', hexKey],
  ['commitSigningKey', hexKey],
  ['CONVERSION_HMAC', hexKey],
  ['BUILD_HMAC', hexKey],
  ['RELOAD_HMAC', hexKey],
  ['ACCOUNT_SK', hexKey],
  ['version.acme.test/hmac', hexKey],
  ['license-key', hexKey],
  ['newrelic.com/license', hexKey],
  ['HASHSALT', hexKey],
  ['hmacdata', hexKey],
  ['HASHICORP_VAULT', hexKey],
  ['ROLLOUT_APPKEY', hexKey],
  ['LOGIN', `admin:${hexKey}`],
  ['SETTINGS', `HMAC=${hexKey}  REGION=north`],
  ['HOOK', `https://host.test/hook?signature=${hexKey}`],
])('%s=%s is a password', (name, value) => {
  expect(findCredentials({ podAnnotations: { [name]: value } })).toHaveLength(1);
});

test('a random tag of an image is no password', () => {
  const values = { image: { tag: key }, extraContainers: [{ image: `acme/helper:${key}` }] };
  expect([findCredentials(values), maskValues(values)]).toEqual([[], values]);
  expect(maskSet('--set', `image.tag=${key}`)).toContain(key);
  expect(hasRandomKey('IMAGE_SK', key)).toBe(true);
});

test('a URL keeps its address if only its password is random', () => {
  const values = { url: `postgres://app:${key}@db/orders` };
  expect(maskValues(values)).toEqual({ url: 'postgres://app:[secret]@db/orders' });
});

test('a changed field shows neither side if one is a key', () => {
  expect(changeOf('STRIPE_SK', 'short', key)).toEqual(['[secret]', '[secret]']);
  expect(changeOf('CLIENT_ID', 'short', key)).toEqual(['short', key]);
});

test('a printed command masks a key, and keeps an ID', () => {
  for (const [flag, typed] of flagsFor('STRIPE_SK', `${key}==`))
    expect(maskSet(flag, typed)).toBe(typed.replace(`${key}==`, '[secret]'));
  for (const [flag, typed] of flagsFor('CLIENT_ID', key)) expect(maskSet(flag, typed)).toBe(typed);

  const endpoint = flagArguments({ name: 'tracing-endpoint' }, `https://host.test/${key}`, []);
  expect(endpoint).toContain('https://host.test/[secret]');
  expect(flagArguments({ name: 'context' }, key, [])).toContain(key);
});

test.each([
  ['--set', `args={run,--id=1,--sk,${key}}`],
  ['--set', `podLabels.id=1, podLabels.sk=${key}`],
  ['--set-json', `extraEnv=[{"name":"A","value":"a=1,id=2"},{"name":"SK","value":"${key}"}]`],
])('an ID exempts no later value in %s %s', (flag, typed) => {
  expect(maskSet(flag, typed)).toBe(typed.replace(key, '[secret]'));
});

test('a key that contains the word ID exempts nothing', () => {
  expectNoSecret(maskSet('--set', `args={--sk,${key}xId7=,--verbose}`), key);
  expectNoSecret(maskSet('--set', `podLabels.a=${key}xId7:${key}`), key);
});

test.each([`podLabels.a=${key},podLabels`, `STRIPE_SK: ${key}`, `replicaCount.a[0]=${key}`])(
  'neither the error nor a correction of --set %s shows the key',
  (expression) => {
    const sets = [{ kind: 'set', expression }] as const;
    const { problems } = applySets({ replicaCount: 1 }, sets, String);
    expect(problems).toHaveLength(1);
    expectNoSecret([problems, correctSets({}, sets) ?? []], key);
  },
);

test.each([
  [`podLabels.a=${key},fork=1`, 0],
  [`podLabels.a=${key}\\/${key}`, 1],
])('the guess does not refuse --set %s', (expression, count) => {
  const { problems, warnings } = applySets({}, [{ kind: 'set', expression }], String);
  expect([problems, warnings.length]).toEqual([[], count]);
});

test.each([
  'aB3',
  'A',
  'a1',
  `${hexKey} `,
  `a/b:${hexKey}/`,
  '-----BEGIN ',
  'AgB ',
  `--a ${key} `,
  `${key}=`,
  `name: ${key}, `,
  '\\/',
])('a large value of %j takes no quadratic time', (part) => {
  const value = part.repeat(300_000 / part.length) + key;
  const start = process.cpuUsage();
  hasRandomKey(value, value);
  expect(process.cpuUsage(start).user / 1_000).toBeLessThan(2_000);
});
