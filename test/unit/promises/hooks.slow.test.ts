// @module-tag slow
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root } from '../../../scripts/setup.mjs';
import { commandTarget, ownCommand } from '../../../src/cli/own-command.ts';
import { parseInvocation } from '../../../src/cli/parse.ts';
import { parseHooks } from '../../../src/cluster/helm/hooks.ts';
import type { CommandName } from '../../../src/shell/typed-command.ts';
import { redact } from '../../../src/values/redact.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { hookJob, jobManifest, storedHook, withObjects } from '../../support/hooks.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { printed } from '../../support/printed.ts';

const migration = withObjects(hookJob('pre-upgrade'));
const targetOf = (...args: string[]) => commandTarget(parseInvocation(args, {}));
const hooksIn = (...objects: Tree[]) => objects.flatMap((one) => parseHooks(JSON.stringify(one)));
const recordHook = ({ api }: Lab, events: string) =>
  editRecord(api, 1, (record) => Object.assign(record, { hooks: [storedHook(events)] }));

describe('hooks are named', () => {
  test('under each run of helm, without tests and those of other commands', async () => {
    const { run } = await openLab(raft);
    const hooks = withObjects(
      hookJob('post-install,pre-upgrade', '1', { generateName: 'seed-' }),
      hookJob('test,pre-delete'),
    );
    const { stdout } = await run(`upgrade --replicas 5 --log-level debug ${hooks} --dry-run`);
    const named = 'runs hook Job/seed-* (pre-upgrade)';
    expect(stdout.match(/runs hook .*/g)).toEqual([named, named]);
  });

  test('from the record, for a rollback and an uninstall', async () => {
    const lab = await openLab('install', 'upgrade --log-level debug');
    recordHook(lab, 'pre-rollback');
    editRecord(lab.api, 2, (record) =>
      Object.assign(record, { hooks: [storedHook('pre-delete')] }),
    );
    expect((await lab.run('rollback --dry-run')).text).toContain('Job/migrate (pre-rollback)');
    expect((await lab.run('uninstall --dry-run')).text).toContain('Job/migrate (pre-delete)');
  });

  test('by render, which leaves them out', async () => {
    const { run } = await openLab();
    const { stdout, stderr } = await run(`render ${migration}`);
    expect(stdout).not.toMatch(/^kind: Job/m);
    expect(stderr).toContain('leaves out these hooks: Job/migrate (pre-upgrade).');
    expect((await run(`render ${migration} --no-hooks`)).stderr).not.toContain('hooks');
  });

  test('before a repair unlocks their record', async () => {
    const lab = await openLab('install');
    recordHook(lab, 'post-install');
    editRecord(lab.api, 1, ({ info }) => Object.assign(info, { status: 'pending-install' }));
    const warning = /may\s+still\s+be\s+running:\s+Job\/migrate/;
    expect((await lab.run('upgrade', ['no'])).asked).toMatch(warning);
    expect((await lab.run('upgrade --confirm=xerv:repair')).text).toMatch(warning);
  });
});

describe('a change of only a hook has an effect', () => {
  test('in the values', async () => {
    const { run } = await openLab('install');
    const plan = JSON.parse((await run(`plan --reuse-values ${migration} -o json`)).stdout);
    expect(plan.noEffect).toEqual([]);
    expect(plan.steps[0].hooks).toEqual(['Job/migrate (pre-upgrade)']);
    expect((await run(`upgrade ${migration} --yes`)).text).toContain('Changed extraObjects');
  });

  test('in the user’s chart', async () => {
    const lab = await openLab('install');
    const chart = join(lab.directory, 'chart');
    await cp(join(root, 'charts/xerv'), chart, { recursive: true });
    await writeFile(join(chart, 'templates/hook.yaml'), storedHook('pre-upgrade').manifest);
    const plan = `plan --chart ${chart} --detailed-exitcode`;
    expect((await lab.run(plan)).code).toBe(5);
    recordHook(lab, 'pre-upgrade');
    expect((await lab.run(plan)).code).toBe(0);
  });
});

describe('the flags for hooks', () => {
  test.each([
    { planned: '--no-hooks', given: '', hookSeconds: 0 },
    { planned: '', given: '--timeout 10m', hookSeconds: 600 },
  ])(
    'reach helm and its automatic rollback: $planned$given',
    async ({ planned, given, hookSeconds }) => {
      const { run, api, directory } = await openLab('install');
      await run(`plan --reuse-values ${unpullable} ${planned} --out plan.json`);
      await run(`install --plan plan.json ${given} --atomic --yes`);
      expect(api.helmRuns.slice(-2)).toEqual([
        { request: 'helm upgrade xerv', hookSeconds },
        { request: 'helm rollback xerv 1', hookSeconds },
      ]);
      const saved = JSON.parse(await readFile(join(directory, 'plan.json'), 'utf8'));
      expect('noHooks' in saved).toBe(planned !== '');
    },
  );

  test('let helm run again after an outage, if it skips them', async () => {
    const lab = await openLab('install');
    recordHook(lab, 'pre-delete');
    const mishaps = ['cut'];
    lab.api.onRequest = (request) => request.startsWith('helm ') && mishaps.pop();
    expect(await lab.run('uninstall --no-hooks --yes')).toMatchObject({ code: 0 });
  });

  test.each<[CommandName, string[], number]>([
    ['upgrade', [], 1],
    ['rollback', ['1'], 1],
    ['uninstall', ['--no-hooks'], 1],
    ['install', ['-f', 'values.yaml'], 0],
    ['upgrade', ['--pipeline', 'FILE'], 0],
    ['status', [], 0],
  ])('stay in a printed %s %j: %i times', (command, args, count) => {
    const line = printed(ownCommand(targetOf('upgrade', '--no-hooks'), command, ...args));
    expect(line.match(/--no-hooks/g) ?? []).toHaveLength(count);
  });
});

test('post-hooks get a warning if plain helm would wait for the pods first', async () => {
  const smokeTest = withObjects(hookJob('post-upgrade'));
  const lab = await openLab('install', `upgrade ${smokeTest}`);
  recordHook(lab, 'post-rollback');
  for (const [line, warns] of [
    ['upgrade --log-level debug --wait --dry-run', true],
    ['plan --reuse-values --log-level debug --atomic', true],
    ['rollback --wait=legacy --dry-run', true],
    ['upgrade --log-level debug --wait=hookOnly --atomic=false --dry-run', false],
    ['upgrade --log-level debug --wait --no-hooks --dry-run', false],
    [`upgrade ${migration} --wait --dry-run`, false],
    ['upgrade --wait --dry-run', false],
  ] as const) {
    const { code, text } = await lab.run(line);
    expect([code, text.includes('post-hooks')], line).toEqual([0, warns]);
  }
});

describe('a failed hook', () => {
  const annotations = { 'helm.sh/hook': 'pre-upgrade' };

  test('shows no password that a template has put into it', () => {
    const containers = [{ name: 'a', env: [{ name: 'DB_PASSWORD', value: 'hook-canary-71' }] }];
    hooksIn(jobManifest({ name: 'a', annotations }, '1', { template: { spec: { containers } } }));
    expect(redact('cannot use hook-canary-71')).not.toContain('canary');
  });
});
