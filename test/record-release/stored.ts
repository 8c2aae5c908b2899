import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect } from 'vitest';
import { stringify } from 'yaml';
import { eventually, type SharedCluster } from '../support/cluster.ts';
import { lastDeployOf } from '../support/last-deploy.ts';
import type { Workplace } from '../support/on-cluster.ts';
import { deployPipeline } from '../support/pipeline.ts';
import type { ReleasedRevision } from '../support/released.ts';
import { runWizard, type WizardRun } from '../support/wizard.ts';

interface HelmSecret {
  readonly metadata: Pick<ReleasedRevision, 'labels'>;
  readonly data: { readonly release: string } & Readonly<Record<string, string>>;
}

const ownValues = `# Ours
monitoring:
  logging:
    level: debug # while we look for the leak
resources:
  requests:
    cpu: 100m
    memory: 128Mi
`;

const unpullable = ['upgrade', '--image', 'registry.example/unpullable/xerv:1', '--yes'];
/** The trial can pull this image, so the rollout begins, and then fails. */
const failingRollout = ['upgrade', '--xerv-version', '0.1.0-crash-loop', '--yes'];

/** Uses a release as a user does, and returns what it stored, by file name. */
export async function recordStored(
  place: Workplace,
  program: string,
): Promise<Record<string, unknown>> {
  const run = (args: readonly string[], env = {}) => runExpecting(0, place, args, env);
  const read = (name: string) => readFile(join(place.directory, name), 'utf8');
  const file = 'written-values.yaml';
  await writeFile(join(place.directory, file), ownValues);
  await run([
    ...['install', '--preset', 'production-raft', '-f', file, '--values-out', file, '--yes'],
    ...['--replicas', '3', '--storage-class', 'fast-ssd', '--storage-size', '5Gi'],
  ]);
  await run(['check', '--facts-out', 'facts.json']);
  const redis = ['--reuse-values', '--backend', 'redis', '--skip-check', 'XV-210=our own image'];
  await run(['plan', ...redis, '--out', 'plan.json'], {
    XERV_DEPLOY_REDIS_URL: 'redis://user:secret@redis.example.com:6379',
  });
  const plan = JSON.parse(await read('plan.json'));
  plan.binding.chart.reference = '/usr/lib/node_modules/create-xerv-deploy/charts/xerv.tgz';
  return {
    [file]: await read(file),
    'facts.json': await read('facts.json'),
    'plan.json': plan,
    'release.yaml': await readRecord(place),
    ...(await recordSessions(place, program, file)),
    'revisions.json': await recordRevisions(place),
    'last-deploy.json': await readSecret(place, lastDeployOf()),
    'kept-claim.json': await recordKeptClaim(place),
  };
}

/** Lets an upgrade fail after it has stopped a pod, and returns the Secret with that pod's pipeline. */
export async function recordSavedPipelines(place: Workplace, cluster: SharedCluster) {
  await runExpecting(0, place, [
    'install',
    '--no-require-api-key',
    '--backend',
    'raft',
    '--replicas',
    '3',
    '--yes',
  ]);
  await deployPipeline(cluster, place.namespace, 'pods/xerv-2:8080');
  await runExpecting(4, place, failingRollout);
  return readSecret(place, 'xerv-saved-pipelines');
}

/** Returns a Secret without the metadata that the API server adds. */
async function readSecret(place: Workplace, secretName: string): Promise<object> {
  const { stdout } = await place.kubectl('get', `secret/${secretName}`, '--output=json');
  const { metadata, ...secret } = JSON.parse(stdout);
  const { name, labels, annotations } = metadata;
  return { ...secret, metadata: { name, labels, annotations } };
}

async function runExpecting(exitCode: number, place: Workplace, args: readonly string[], env = {}) {
  const { code, stdout, stderr } = await place.run(args, { env });
  expect(code, stdout + stderr).toBe(exitCode);
}

const unpack = (data: string) =>
  JSON.parse(gunzipSync(Buffer.from(atob(data), 'base64')).toString());

/** helm's Secrets of the release, oldest first. */
async function readSecrets({ kubectl }: Workplace): Promise<HelmSecret[]> {
  const { stdout } = await kubectl('get', 'secrets', '--selector=owner=helm', '--output=json');
  return JSON.parse(stdout).items;
}

/** Changes the release so that it gets marks and notes, and returns those of each revision. */
async function recordRevisions(place: Workplace): Promise<ReleasedRevision[]> {
  await runExpecting(4, place, failingRollout);
  await runExpecting(0, place, ['rollback', '--yes']);
  // New pods and more members take two revisions.
  const more = ['--replicas', '5', '--set', 'podAntiAffinity.type=preferred'];
  await runExpecting(0, place, ['upgrade', ...more, '--log-level', 'warn', '--confirm=xerv']);
  // A failed trial leaves the release untouched.
  await runExpecting(4, place, unpullable);
  return readRevisions(place);
}

async function readRevisions(place: Workplace): Promise<ReleasedRevision[]> {
  return (await readSecrets(place)).map(({ metadata, data: { release, ...notes } }) => ({
    labels: metadata.labels,
    notes: Object.fromEntries(Object.entries(notes).map(([key, text]) => [key, atob(text)])),
    values: unpack(release).config,
  }));
}

/** Uninstalls the release, and returns the name, labels and notes of a PVC that stays. */
async function recordKeptClaim(place: Workplace): Promise<object> {
  await runExpecting(0, place, ['uninstall', '--yes']);
  const { stdout } = await place.kubectl('get', 'pvc/data-xerv-0', '--output=json');
  const { name, labels, annotations } = JSON.parse(stdout).metadata;
  return { name, labels, annotations };
}

/** helm's record, without the chart's files. */
async function readRecord(place: Workplace): Promise<string> {
  const [record] = (await readSecrets(place)).map(({ data }) => unpack(data.release));
  for (const key of ['templates', 'files', 'schema']) delete record.chart[key];
  delete record.info.notes;
  return stringify(record, { lineWidth: 0 });
}

async function recordSessions(place: Workplace, program: string, file: string) {
  const start = async (option: string, args: readonly string[]) => {
    const wizard = runWizard(place, ['-n', 'team', '--plain', ...args], { program, columns: 200 });
    await choose(wizard, option);
    return wizard;
  };
  const answers = ['--replicas', '3', '--metrics', '--service-monitor', '--alerts'];
  const halfAnswered = await leave(await start('Production', answers));

  const wizard = await start('Values file', [
    ...['--replicas', '5', '--set', 'monitoring.logging.level=warn'],
    ...['--skip-check', 'XV-801=two more nodes come tomorrow'],
  ]);
  await choose(wizard, 'Other');
  await wizard.on(/Which values file\?(?![\s\S]*Other)/, file, 'enter');
  return { 'session-half-answered.json': halfAnswered, 'session-edited.json': await leave(wizard) };
}

async function choose(wizard: WizardRun, option: string): Promise<void> {
  const line = new RegExp(`(\\d+)\\W+${option}`);
  const [, number = ''] = line.exec(await wizard.on(line)) ?? [];
  await wizard.on(line, number, 'enter');
}

/** Ends the wizard once it has saved its session, and returns the session. */
async function leave(wizard: WizardRun): Promise<object> {
  // The folder appears only with the first saved answers.
  const name = await eventually(async () =>
    (await readdir(wizard.sessions).catch(() => [])).find((one) => /^session.*\.json$/.test(one)),
  );
  await wizard.on(/./, 'ctrl-c');
  await wizard.exit;
  const saved = JSON.parse(await readFile(join(wizard.sessions, name), 'utf8'));
  await rm(wizard.sessions, { recursive: true });
  if (saved.session.folder) saved.session.folder = '/srv/deploy';
  return saved;
}
