import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { foldersWith } from '../support/folders.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { runWizard } from '../support/wizard.ts';

it('without a cluster, the wizard keeps an existing file and says how to pass the password', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'xerv-offline-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  await writeFile(join(directory, 'xerv-values.yaml'), 'replicaCount: 7\n');
  const wizard = runWizard({ env: { HOME: directory }, directory });
  await wizard.on(/There is no kubeconfig/, 'down', 'enter');
  await wizard.on(/❯ Open \.\/xerv-values\.yaml/, '4', 'enter');
  await wizard.on(/Where is Redis\?/, 'up', 'up', 'enter');
  await wizard.on(/What is the Redis URL\?/, 'redis://:hunter2@cache:6379', 'enter');
  await wizard.on(/How many replicas\?/, 'enter');
  await wizard.on(/Use a service mesh\?/, 'enter');
  await wizard.on(/Use autoscaling\?/, 'enter');
  await wizard.on(/◆ Observability/, 'tab');
  await wizard.on(/backup goes to \.\/xerv-values\.yaml\.1[\s\S]*\by write/, 'y');
  expect(await wizard.exit, wizard.screen()).toMatchObject({ code: 0 });

  const read = (name: string) => readFile(join(directory, name), 'utf8');
  expect(await read('xerv-values.yaml.1')).toBe('replicaCount: 7\n');
  expect(await read('xerv-values.yaml')).toContain('existingSecret: xerv-redis');
  expectNoSecret(await read('xerv-values.yaml'), 'hunter2');
  const left = wizard.raw().split('No cluster was changed').at(-1);
  expect(left).toContain('-n xerv create secret generic xerv-redis --from-file=url=');
  expect(left).toContain('kubectl create namespace xerv');
});

it('without a cluster, "Try again" after a failed write returns to the review', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'xerv-offline-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const file = join(directory, 'xerv-values.yaml');
  const wizard = runWizard({ env: { HOME: directory }, directory });
  await wizard.on(/There is no kubeconfig/, 'down', 'enter');
  await wizard.on(/❯ Evaluation/, 'enter');
  await wizard.on(/\by write/);
  // A folder in the file's place stops even root.
  await mkdir(file);
  await wizard.on(/\by write/, 'y');
  await wizard.on(/Writing the values file failed/, 'down');
  await rm(file, { recursive: true });
  await wizard.on(/❯ Try again/, 'enter');
  await wizard.on(/\by write/, 'y');
  expect(await wizard.exit, wizard.screen()).toMatchObject({ code: 0 });
  expect(await readFile(file, 'utf8')).toContain('replicaCount: 1');
});

it('a window that is too small says which size the wizard needs', async () => {
  const { homeDirectory: HOME, workingDirectory: directory } = await foldersWith();
  const wizard = runWizard({ env: { HOME }, directory }, [], { rows: 9 });
  const screen = await wizard.on(/There is no kubeconfig[\s\S]*\[1\]:/, 'ctrl-c');
  expect(screen).toMatch(/^Small window: the full wizard needs 60 columns and 10 rows\.\n/);
  await wizard.exit;
});
