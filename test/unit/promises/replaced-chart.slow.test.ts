// @module-tag slow
// The bundled chart replaces no fork without a warning.
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../../scripts/setup.mjs';
import { expectDanger } from '../../support/memory/dangers.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { openLab, unpullable } from '../../support/memory/lab.ts';

const warning = 'with the bundled chart';

async function installFork() {
  const lab = await openLab();
  const fork = join(lab.directory, 'fork');
  await cp(join(root, 'charts/xerv'), fork, { recursive: true });
  const labels = { 'app.kubernetes.io/managed-by': 'Helm' };
  const added = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'of-fork', labels } };
  await writeFile(join(fork, 'templates/added.yaml'), JSON.stringify(added));
  expect((await lab.run(`install --chart ${fork} --yes`)).code).toBe(0);
  const review = async () => (await lab.run('upgrade --log-level error --dry-run')).text;
  return { ...lab, fork, review };
}

test.each(['upgrade', 'upgrade xerv xerv/xerv'])(
  '%s prints a command that keeps the fork',
  async (line) => {
    const { run, fork } = await installFork();
    const { text } = await run(`${line} --log-level warn --dry-run`);
    expect(text).toContain(`This replaces the chart ${fork} ${warning}`);
    const [, command = ''] = /instead:\s+create-xerv-deploy (.*)/.exec(text) ?? [];
    expect(command).toContain('--log-level warn');
    const kept = await run(command);
    expect(kept.code).toBe(0);
    expect(kept.text).not.toContain(warning);
    expect(kept.text).not.toContain('of-fork');
  },
);

test('the wizard prints an upgrade with the user’s choices', async () => {
  const { wizard } = await installFork();
  const { last } = await wizard(['Review my changes'], '--context lab --log-level warn');
  expect(last?.text).toMatch(/instead:\s+create-xerv-deploy upgrade --log-level warn .*--chart /);
});

test('an uninstall advises the install on the kept data with the fork', async () => {
  const { run, fork } = await installFork();
  await run(`upgrade --chart ${fork} --persistence --yes`);
  expect((await run('uninstall --yes')).text).toMatch(/Install again.* --chart \S+fork/);
});

test('a saved plan cannot change its chart, so it needs a new plan', async () => {
  const { run, fork } = await installFork();
  expect((await run('plan --out plan.json')).text).toContain(warning);
  expect((await run('install --plan plan.json --dry-run')).text).toContain(
    `plan again with --chart ${fork}`,
  );
});

test('a run that changes nothing replaces no chart', async () => {
  const { run } = await openLab(`install --chart ${join(root, 'charts/xerv')}`);
  expect((await run('upgrade --yes')).text).not.toContain(warning);
});

test('a rollback takes over the note of its destination', async () => {
  const lab = await installFork();
  const { run, review } = lab;
  await expectDanger(lab, 'upgrade', 'xerv:patches');
  expect(await review()).not.toContain(warning);
  await run('rollback 1 --yes');
  expect(await review()).toContain(warning);
  await run('rollback 2 --yes');
  expect(await review()).not.toContain(warning);
});

test('an automatic rollback brings the note back', async () => {
  const { run, review } = await installFork();
  await run(`upgrade ${unpullable} --atomic --confirm=xerv:patches`);
  expect(await review()).toContain(warning);
});

test('the deployed revision keeps its note behind a failed one', async () => {
  const { api, run, review } = await installFork();
  await run('upgrade --confirm=xerv:patches');
  editRecord(api, 1, ({ info }) => Object.assign(info, { status: 'deployed' }));
  editRecord(api, 2, ({ info }) => Object.assign(info, { status: 'failed' }));
  await run('upgrade --log-level warn --confirm=xerv:patches');
  await run('rollback 1 --yes');
  expect(await review()).toContain(warning);
});

test.for([
  ['9.4.0', 3],
  ['0.0.1', 2],
] as const)('the advice for a fork with version %s names its chart', async ([version, code]) => {
  const { api, run, fork, review } = await installFork();
  editRecord(api, 1, ({ chart }) => Object.assign(chart.metadata, { version }));
  const reviewed = await review();
  editRecord(api, 1, (record) => Object.assign(record, { config: { team: 'a' } }));
  const refused = await run('upgrade --yes');
  expect(refused.code).toBe(code);

  api.remove('Service', 'xerv');
  for (const text of [reviewed, refused.text, (await run('status')).text]) {
    expect(text).toContain(`--chart ${fork}`);
    expect(text).not.toMatch(/newest\s+version/);
  }

  await run(`upgrade --chart ${fork} --reset-values --yes`);
  expect((await run('rollback 1 --dry-run')).text).not.toMatch(/newest\s+version/);
});
