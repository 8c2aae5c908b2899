import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { forgetPasswords } from '../../../src/values/redact.ts';
import type { Stored } from '../../support/memory/api.ts';
import { editRecord, loseRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const password = 'Hunter2Hunter2';
const quote = `login ${password} failed`;
const maskedQuote = /login\s+\[secret\]\s+failed/;
const variable = `--set extraEnv[0].name=DB_PASSWORD,extraEnv[0].value=${password}`;

/** Runs a command as a new process would, and expects the quote without its password. */
async function expectMasked({ run }: Lab, line: string): Promise<void> {
  forgetPasswords();
  const { text } = await run(line);
  expect(text, line).toMatch(maskedQuote);
  expectNoSecret(text, password);
}

function answerWith({ api }: Lab, path: RegExp, status: number, body: string): void {
  const send = api.send.bind(api);
  const answer = { status, contentType: 'application/json', body };
  api.send = async (request) =>
    path.test(request.path) ? { answered: true, answer } : send(request);
}

/** Lets every pod crash, with the password in its log and in its termination message. */
function crash(lab: Lab): void {
  answerWith(lab, /\/log\?/, 200, quote);
  const state = { terminated: { exitCode: 1, message: quote } };
  lab.api.onRequest = () => {
    for (const { status } of lab.api.all('Deployment'))
      Object.assign(status, { readyReplicas: 0, availableReplicas: 0 });
    for (const { status } of lab.api.all('Pod')) {
      status.conditions = [];
      for (const container of status.containerStatuses as Stored[])
        Object.assign(container, { ready: false, restartCount: 3, state });
    }
  };
}

const openRelease = () => openLab(`install ${variable}`, 'upgrade --set podLabels.team=a');

test('a failed install masks the password in its diagnosis', async () => {
  const lab = await openLab();
  crash(lab);
  await expectMasked(lab, `install --yes -o json ${variable}`);
});

test.each([
  'upgrade --confirm=xerv --set-json extraEnv=[]',
  'rollback --confirm=xerv',
  'restart --confirm=xerv',
  'status',
  'status -o json',
])('%s masks the password of the running revision', { tags: 'slow' }, async (line) => {
  const lab = await openRelease();
  crash(lab);
  await expectMasked(lab, line);
});

test('without a record, status learns the password from the pods', async () => {
  const lab = await openRelease();
  loseRecord(lab.api);
  crash(lab);
  await expectMasked(lab, 'status');
});

test('the wizard masks the password after a failed install', { tags: 'slow' }, async () => {
  const lab = await openLab();
  crash(lab);
  forgetPasswords();
  const keys = ['y'];
  const { screens, text } = await lab.wizard(
    ({ verb }) => (verb || keys.length === 0 ? keys.pop() : 'tab'),
    `--context lab ${variable}`,
  );
  const shown = [text, ...screens.map((screen) => screen.text)].join('\n');
  expect(shown).toMatch(maskedQuote);
  expectNoSecret(shown, password);
});

test('history masks the password in a description', async () => {
  const lab = await openRelease();
  editRecord(lab.api, 2, ({ info }) => Object.assign(info, { description: quote }));
  await expectMasked(lab, 'history -o json');
});

test('a refusal of the API server shows the password in no report', async () => {
  const lab = await openLab();
  answerWith(lab, /dryRun/, 422, JSON.stringify({ kind: 'Status', message: quote }));
  for (const line of ['check -o junit --facts-out facts.json', 'plan -o json', 'install --yes'])
    await expectMasked(lab, `${line} ${variable}`);
  expectNoSecret(await readFile(join(lab.directory, 'facts.json'), 'utf8'), password);
});

test('a refusal of a Secret masks the password that has moved there', async () => {
  const lab = await openLab();
  answerWith(lab, /dryRun/, 422, JSON.stringify({ kind: 'Status', message: quote }));
  await expectMasked(lab, `XERV_DEPLOY_REDIS_URL=redis://:${password}@cache check --backend redis`);
});

test('a masked name does not turn an object that helm will create into a missing one', {
  tags: 'slow',
}, async () => {
  const lab = await openLab();
  const message = 'pods "a" is forbidden: no PriorityClass with name shop-app was found';
  answerWith(lab, /pods\?dryRun/, 403, JSON.stringify({ kind: 'Status', message }));
  const metadata = { name: 'shop-app' };
  const extraObjects = [
    { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata },
    { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { user: 'shop-app' } },
  ];
  await writeFile(join(lab.directory, 'my.yaml'), JSON.stringify({ extraObjects }));
  const { text } = await lab.run('check -f my.yaml');
  expect(text).toContain('it depends on another object of the release');
});

test('a refusal of helm is masked without a cluster, too', async () => {
  const lab = await openLab();
  await writeFile(join(lab.directory, 'my.yaml'), `extraObjects: ['{{ fail "${quote}" }}']`);
  await expectMasked(lab, `render -f my.yaml ${variable}`);
});

test('what holds a terminating namespace is quoted without the password', async () => {
  const lab = await openLab();
  const answer = (path: RegExp, status: Stored) =>
    answerWith(lab, path, 200, JSON.stringify({ metadata: { name: 'xerv' }, status }));
  const message = `metrics.k8s.io/v1beta1: ${quote}`;
  answer(/namespaces\/xerv$/, {
    phase: 'Terminating',
    conditions: [{ type: 'NamespaceDeletionDiscoveryFailure', status: 'True', message }],
  });
  answer(/apiservices\//, { conditions: [{ type: 'Available', status: 'False', message }] });
  await expectMasked(lab, `check ${variable}`);
});
