import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../../scripts/setup.mjs';
import { forgetPasswords, redact } from '../../../src/values/redact.ts';
import { claim } from '../../support/holders.ts';
import { openLab } from '../../support/memory/lab.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const [first, second] = ['zq7-first-4k2x', 'wv9-second-8m3j'];
const source = '(lookup `v1` `Secret` .Release.Namespace `source`)';
const read = `{{ dig \`data\` \`word\` \`bm9uZQ==\` ${source} | b64dec }}`;
const labels = { 'app.kubernetes.io/managed-by': 'Helm' };
const configMap = (name: string, data: object = {}) =>
  JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels }, data });
const numbered = configMap('run-{{ .Release.Revision }}');
const podWith = (container: object) => ({
  metadata: { labels: { app: 'worker' } },
  spec: { containers: [{ name: 'worker', image: 'busybox:1.37', ...container }] },
});
const worker = (container: object) =>
  JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'worker' },
    spec: {
      replicas: 1,
      selector: { matchLabels: { app: 'worker' } },
      template: podWith(container),
    },
  });

async function open(...extraObjects: string[]) {
  const lab = await openLab();
  const setWord = (word: string) =>
    lab.api.put({ kind: 'Secret', metadata: { name: 'source' }, stringData: { word } });
  const save = (...objects: string[]) =>
    writeFile(join(lab.directory, 'own.yaml'), JSON.stringify({ extraObjects: objects }));
  /** Like a new process, each command starts without the passwords of the last one. */
  const run = async (line: string, expected = 0) => {
    forgetPasswords();
    const { code, text } = await lab.run(line);
    expect(code, text).toBe(expected);
    expectNoSecret(text, first, second);
    return text.replace(/\s+/g, ' ');
  };
  setWord(first);
  await save(...extraObjects);
  return { ...lab, run, save, setWord };
}

const install = 'install --backend memory -f own.yaml --yes';

test.for([
  ['has a default', read],
  ['fails offline', `{{ ${source}.data.word | b64dec }}`],
])(
  'no side of a diff shows the result of a lookup that %s',
  { tags: 'slow' },
  async ([, greeting]) => {
    const { run, save, setWord } = await open(configMap('copy', { greeting }));
    await run(install);
    await run('plan --reuse-values --detailed-exitcode');
    await run('get manifest');
    expect(redact(`invalid value "${first}"`)).toBe('invalid value "[secret]"');

    setWord('k#');
    expect(await run('plan --reuse-values')).not.toContain('k#');
    setWord(second);
    await run('upgrade --yes');
    await save(configMap('copy', { greeting: 'hello', colour: 'green' }));
    expect(await run('plan -f own.yaml -o json')).toMatch(/green.*data\.greeting/);
    await run('upgrade -f own.yaml --yes');
    await run('rollback 1 --dry-run -o json');
  },
);

test('checks, facts files and steps hide what lookup has read', async () => {
  const { run, save, setWord, directory } = await open(worker({ image: `busybox:${read}` }));
  await run(install);
  setWord(second);
  await run('plan --reuse-values -o json');
  await run('upgrade --dry-run');
  await run('upgrade --yes -o json');
  await run('status -o json');

  await save(worker({ envFrom: [{ secretRef: { name: read } }] }));
  expect(await run('check -f own.yaml --facts-out facts.json', 3)).toContain('[secret]');
  expectNoSecret(await readFile(join(directory, 'facts.json'), 'utf8'), first, second);
});

test('a saved plan depends on the objects that lookup adds, but not on the text that it reads', {
  tags: 'slow',
}, async () => {
  const optional = `{{ if ${source} }}${configMap('copy', { greeting: read })}{{ end }}`;
  const { run, setWord, api } = await open(optional);
  await run('plan --backend memory -f own.yaml --out plan.json');
  api.remove('Secret', 'source');
  expect(await run('install --plan plan.json --yes', 3)).toContain('renders different objects');
  setWord(second);
  await run('install --plan plan.json --yes');
});

test('a PVC stays if lookup drops it from the manifest', { tags: 'slow' }, async () => {
  const exists = 'lookup `v1` `PersistentVolumeClaim` .Release.Namespace `store`';
  const { run, api } = await open(
    `{{ if not (${exists}) }}${JSON.stringify(claim('store'))}{{ end }}`,
  );
  await run(install);
  await run('upgrade --set podLabels.team=a --yes');
  expect(api.find('PersistentVolumeClaim', 'store')).toBeDefined();
});

test('the review names the objects of the next revision, or warns that it cannot', {
  tags: 'slow',
}, async () => {
  const { run, api } = await open(numbered);
  await run(install);
  expect(await run('upgrade --yes')).toContain('.Release.Revision is part of ConfigMap/run-2');

  api.onRequest = (request) => (request === 'helm dry-run xerv' ? 'cut' : undefined);
  expect(await run('upgrade --yes', 3)).toContain('lost the API server');
  api.onRequest = (request) => (request === 'helm dry-run xerv' ? 'unclear' : undefined);
  expect(await run('upgrade --yes')).toContain("helm's dry run failed");
  expect(api.find('ConfigMap', 'run-3')).toBeDefined();
});

test('the review warns that two steps run a Job twice', { tags: 'slow' }, async () => {
  const metadata = { name: 'migrate-{{ .Release.Revision }}' };
  const job = { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { template: podWith({}) } };
  const { run } = await open(JSON.stringify(job));
  await run('install --backend raft --replicas 3 -f own.yaml --yes');
  const upgrade = 'upgrade --xerv-version 0.1.1 --dry-run';
  expect(await run(upgrade)).not.toContain('twice');
  expect(await run(`${upgrade} --replicas 5`)).toContain('runs Job/migrate-2 twice');
});

test('a chart gets a dry run only if its templates need one', { tags: 'slow' }, async () => {
  const { run, api, directory } = await open();
  const chart = join(directory, 'fork');
  await cp(join(root, 'charts/xerv'), chart, { recursive: true });
  api.onRequest = (request) => (request === 'helm dry-run xerv' ? 'unclear' : undefined);
  expect(await run(`check --chart ${chart}`)).not.toContain('dry run failed');
  await writeFile(join(chart, 'templates/run.yaml'), numbered);
  expect(await run(`check --chart ${chart}`)).toContain('dry run failed');
});

test('printed commands keep their context and flags, even if lookup reads the same text', {
  tags: 'slow',
}, async () => {
  const { run, setWord } = await open(configMap('copy', { team: read }));
  setWord('payments-eu');
  for (const line of [install, 'status'])
    expect(await run(`${line} --as payments-eu`)).not.toContain('[secret]');
});
