// Someone changes passwords with kubectl. No description of that change shows the old or the new ones.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loseRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const [oldPassword, newPassword] = ['Walnut-7391', 'Juniper-4628'];

const object = (kind: string, name: string, content: object, annotations = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, annotations },
  ...content,
});

const objectsWith = (password: string) => [
  object('Secret', 'encoded', { data: { 'tls.key': btoa(password), login: btoa(password) } }),
  object('Secret', 'plain', { stringData: { url: `redis://:${password}@cache` } }),
  object('ConfigMap', 'settings', { data: { 'db.password': password, DB_PASS: password } }),
  object('ConfigMap', 'annotated', {}, { 'example.com/api-token': password }),
  object('ConfigMap', 'custom', { spec: { header: { name: 'X-Api-Key', value: password } } }),
];

const valuesWith = (password: string) => ({
  extraObjects: [
    ...objectsWith(password),
    object('Secret', 'emptied', { data: { login: btoa(password) } }),
  ],
  extraEnv: ['DB_PASSWORD', 'DB_PASS'].map((name) => ({ name, value: password })),
});

/** Changes an object as `kubectl apply` does, which leaves a copy in an annotation. */
function apply({ api }: Lab, change: ReturnType<typeof object>): void {
  const { kind, metadata } = change;
  const annotations = {
    'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(change),
  };
  const fieldsV1 = { 'f:metadata': {}, 'f:data': {}, 'f:spec': {} };
  api.patch(kind, metadata.name, change);
  api.patch(kind, metadata.name, {
    metadata: { annotations, managedFields: [{ manager: 'kubectl', fieldsV1 }] },
  });
}

function changePasswords(lab: Lab, password: string): void {
  for (const change of objectsWith(password)) apply(lab, change);
  const spec = lab.api.find('Deployment', 'xerv')?.spec;
  spec.template.spec.containers[0].env.splice(-2, 2, ...valuesWith(password).extraEnv);
  apply(lab, object('Deployment', 'xerv', { apiVersion: 'apps/v1', spec }));
}

test('no output shows a password that someone has changed with kubectl', async () => {
  const lab = await openLab();
  const { api, directory } = lab;
  const expectMasked = (shown: unknown) => expectNoSecret(shown, oldPassword, newPassword);
  async function run(line: string, expectedCode: number, answers?: string[]): Promise<string> {
    const { code, text, asked } = await lab.run(line, answers);
    expectMasked(text + asked);
    expect(code, `${line}\n${text}`).toBe(expectedCode);
    return text.replace(/\s+/g, ' ');
  }
  const adviceOnSecret = /update your values.*old content/is;

  await writeFile(join(directory, 'old.yaml'), JSON.stringify(valuesWith(oldPassword)));
  await writeFile(join(directory, 'new.yaml'), JSON.stringify(valuesWith(newPassword)));
  await run('install -f old.yaml --yes', 0);
  await run('upgrade --log-level warn --yes', 0);
  changePasswords(lab, newPassword);
  api.patch('Secret', 'emptied', { data: null });

  const status = await run('status', 0);
  expect(status).toMatch(adviceOnSecret);
  expect(status).not.toContain('--set');
  const { findings } = JSON.parse(await run('status -o json', 0));
  expect(findings[0].evidence).toEqual([
    'Secret/encoded: data.login differs from the release (set by kubectl)',
    'Secret/encoded: data."tls.key" differs from the release (set by kubectl)',
    'Secret/plain: data.url differs from the release (set by kubectl)',
    'Secret/emptied: data is not set',
    'ConfigMap/settings: data.DB_PASS differs from the release (set by kubectl)',
    'ConfigMap/settings: data."db.password" differs from the release (set by kubectl)',
    'ConfigMap/annotated: metadata.annotations."example.com/api-token" differs from the release (set by kubectl)',
    'ConfigMap/custom: header.value is [secret] (set by kubectl); the release has [secret]',
    'Deployment/xerv: env[DB_PASSWORD].value differs from the release (set by kubectl)',
    'Deployment/xerv: env[DB_PASS].value differs from the release (set by kubectl)',
  ]);

  for (const format of ['', '-o json']) {
    for (const line of ['check -f old.yaml', 'plan -f old.yaml', 'upgrade --yes', 'rollback --yes'])
      expect(await run(`${line} ${format}`, 3)).toMatch(adviceOnSecret);
    expect(await run(`upgrade --manual-changes keep --yes ${format}`, 3)).toMatch(adviceOnSecret);
    expect(await run(`plan -f old.yaml --manual-changes overwrite ${format}`, 0)).toContain(
      'old content',
    );
    await run(`restart --yes ${format}`, 0);
  }
  expect(await run('upgrade', 3, ['1'])).toMatch(adviceOnSecret);

  const home = await lab.wizard(['wait', 'Undo manual changes'], '--context lab');
  expectMasked(home);
  expect(JSON.stringify(home.screens)).toMatch(/Changed by hand.*old content/);

  await run('check -f old.yaml --facts-out facts.json', 3);
  await run('plan --reset-values --manual-changes overwrite --out plan.json', 0);
  for (const file of ['facts.json', 'plan.json'])
    expectMasked(await readFile(join(directory, file), 'utf8'));
  changePasswords(lab, `${newPassword}-later`);
  expect(await run('install --plan plan.json --yes', 3)).toContain('Secret/plain');

  // The advice works: once the values match, nothing is left to overwrite.
  changePasswords(lab, newPassword);
  api.patch('Secret', 'emptied', { data: { login: btoa(newPassword) } });
  await run('upgrade -f new.yaml --yes', 0);

  loseRecord(api);
  await run('install -f old.yaml --dry-run', 0);
}, 120_000);
