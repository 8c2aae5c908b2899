// A script pastes whatever command we print. Each test does that, and looks at the release.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { commandTable, programExamples } from '../../../src/cli/command-table.ts';
import { deployedValues, editRecord, recordsOf } from '../../support/memory/helm.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { lockRecord } from '../../support/memory/others.ts';
import { outputOf } from '../../support/memory/output-of.ts';

const slow = { tags: 'slow' };

/** The program's commands in a text or in JSON, without its name. */
const commandsIn = (text: string): string[] =>
  [...text.matchAll(/create-xerv-deploy ([^\n"\\]+)/g)].map(([, line = '']) =>
    line.replaceAll("'", ''),
  );

function commandAfter(label: string, text: string): string {
  const [command = ''] = commandsIn(text.split(label)[1] ?? '');
  expect(command, text).not.toBe('');
  return command;
}

async function expectNoPasteWrites({ run }: Lab, text: string): Promise<void> {
  const commands = commandsIn(text);
  expect(commands, text).not.toEqual([]);
  for (const command of commands) expect((await run(command)).writes, command).toEqual([]);
}

const exposed = '--set service.type=LoadBalancer,service.loadBalancerSourceRanges[0]=10.0.0.0/8';
const hasKey = ({ api }: Lab): boolean => deployedValues(api).auth?.enabled === true;
const repairLabel = 'which takes a minute, and finish the change:';

describe('behind helm’s lock', () => {
  async function openLocked() {
    const lab = await openLab(`install ${exposed} --require-api-key`, 'upgrade --log-level warn');
    lockRecord(lab.api);
    return lab;
  }

  test.each(['--yes', '--yes -o json', '--yes --context prod', '--dry-run'])(
    'a harmless change with %s gets a command that finishes it',
    slow,
    async (flags) => {
      const lab = await openLocked();
      const refusal = await outputOf(lab, `upgrade --log-level debug ${flags}`, 3);
      await outputOf(lab, commandAfter(repairLabel, refusal));
      expect(JSON.stringify(deployedValues(lab.api))).toContain('debug');
      expect(hasKey(lab)).toBe(true);
    },
  );

  const opening = 'upgrade --no-require-api-key';

  test.each([`${opening} --yes`, `${opening} --yes -o json`, `XERV_DEPLOY_YES=true ${opening}`])(
    'after %s, the printed repair stops at the danger',
    async (line) => {
      const lab = await openLocked();
      const repair = commandAfter(repairLabel, await outputOf(lab, line, 3));
      expect(await outputOf(lab, repair, 2)).toContain('needs --confirm=xerv:repair,access;');
      expect(hasKey(lab)).toBe(true);

      await outputOf(lab, repair.replace(':repair', ':repair,access'));
      expect(hasKey(lab)).toBe(false);
    },
  );

  test.each(['--confirm=xerv:access', 'XERV_DEPLOY_CONFIRM=xerv:access'])(
    'the printed repair keeps the danger of %s',
    async (consent) => {
      const lab = await openLocked();
      const refusal = await outputOf(lab, `${opening} ${consent}`, 3);
      await outputOf(lab, commandAfter(repairLabel, refusal));
      expect(hasKey(lab)).toBe(false);
    },
  );

  test('a terminal asks for the repair, and again for the danger', slow, async () => {
    const lab = await openLocked();
    const { asked } = await lab.run(opening, ['xerv', '']);
    expect(asked).toMatch(/It takes a minute.*has an outside address/s);
    expect(hasKey(lab)).toBe(true);
  });

  test('a cancelled repair says that it needs a whole minute', async () => {
    const lab = await openLocked();
    lab.api.onRequest = () => {
      if (lab.waited() > 10) lab.pressCtrlC();
    };
    const cancelled = await lab.run('upgrade --confirm=xerv:repair');
    expect(cancelled).toMatchObject({ code: 130, writes: [] });
    expect(cancelled.text).toContain('needs that whole minute');
  });

  /** Someone's helm was killed before it turned the key off. */
  async function openWithDangerousRecord() {
    const lab = await openLocked();
    editRecord(lab.api, recordsOf(lab.api).length, ({ config }) => {
      config.auth.enabled = false;
    });
    return lab;
  }

  test.each(['status', 'plan', 'check --reuse-values', 'restart --confirm=xerv'])(
    '%s does not consent to the change that was interrupted',
    slow,
    async (line) => {
      const lab = await openWithDangerousRecord();
      const { text } = await lab.run(line);
      expect(await lab.run(commandAfter(repairLabel, text))).toMatchObject({ code: 3, writes: [] });
    },
  );

  test('a script gets from status to a running release', slow, async () => {
    const lab = await openLocked();
    const refusal = await outputOf(
      lab,
      commandAfter(repairLabel, (await lab.run('status')).text),
      3,
    );
    await outputOf(lab, commandAfter(repairLabel, refusal));
    await outputOf(lab, 'status');
  });

  test(
    'a rollback does not consent to the upgrade that keeps a half-removed release',
    slow,
    async () => {
      const lab = await openWithDangerousRecord();
      editRecord(lab.api, recordsOf(lab.api).length, ({ info }) => {
        info.status = 'uninstalling';
      });
      const refusal = await outputOf(lab, 'rollback 1 --yes', 3);
      expect(refusal).toContain('Or keep the release');
      await expectNoPasteWrites(lab, refusal);
    },
  );
});

test('the command that replaces a copied record is a dry run', slow, async () => {
  const lab = await openLab(`install ${exposed} --require-api-key`);
  editRecord(lab.api, 1, (record) => {
    record.namespace = 'production';
  });
  const refusal = await outputOf(lab, 'upgrade --yes', 3);
  const preview = commandAfter('then leave out --dry-run:', refusal);
  expect(await lab.run(preview)).toMatchObject({ code: 0, writes: [] });

  await outputOf(lab, preview.replace('--dry-run', ''));
  await outputOf(lab, 'status');
});

describe('the example that drops a value', () => {
  test.each([
    { flags: '--yes', env: {} },
    { flags: '--confirm=xerv', env: {} },
    { flags: '', env: { XERV_DEPLOY_YES: 'true' } },
    { flags: '--yes', env: { XERV_DEPLOY_YES: 'true' } },
    { flags: '', env: { XERV_DEPLOY_CONFIRM: 'xerv' } },
  ])('drops nothing when pasted after $flags $env', slow, async ({ flags, env }) => {
    const lab = await openLab('install --require-api-key --set podLabels.old=a');
    const hasLabel = () => deployedValues(lab.api).podLabels.old === 'a';
    Object.assign(lab.env, env);
    await writeFile(join(lab.directory, 'patch.yaml'), 'podLabels: {team: flows}\n');
    await outputOf(lab, `upgrade -f patch.yaml ${flags}`);
    const again = await outputOf(lab, `upgrade -f patch.yaml ${flags}`);

    const example = commandAfter('for example podLabels.old', again);
    expect(again).not.toContain('auth.enabled');
    expect((await lab.run(example)).writes).toEqual([]);
    expect(hasLabel()).toBe(true);

    await outputOf(lab, `${example.replace('--dry-run', '')} --yes`);
    expect(hasLabel()).toBe(false);
  });
});

test.each([
  { line: 'upgrade --replicas 3 --confirm=xerv', label: 'such as Redis' },
  { flags: '--no-require-api-key', line: 'upgrade --new-api-key --yes', label: 'To require one' },
  { line: 'install xerv xerv/xerv --log-level debug --yes', label: 'To change it' },
  { line: 'upgrade xerv xerv/xerv --version 0.1.1 --yes', label: 'For XERV 0.1.1' },
  { line: 'uninstall -n XERV --yes', label: 'With a valid name' },
  { line: 'uninstall -n default --yes', label: 'Release xerv in namespace xerv' },
])('what $line suggests needs consent of its own', slow, async ({ flags = '', line, label }) => {
  const lab = await openLab();
  await outputOf(lab, `install --log-level warn ${flags} --yes`);
  const suggestion = commandAfter(label, (await lab.run(line)).text);

  const pasted = await lab.run(suggestion);
  expect(pasted, suggestion).toMatchObject({ code: 2, writes: [] });
  expect(pasted.text).toContain('Preview it with --dry-run');
});

test('a file of another release leads to neither release without consent', async () => {
  const lab = await openLab('install');
  await outputOf(lab, 'install --release shop --values-out shop.yaml --yes');
  await writeFile(join(lab.directory, 'more.yaml'), 'podLabels: {team: flows}\n');
  const refusal = await outputOf(lab, 'install -f shop.yaml -f more.yaml --yes', 2);
  await expectNoPasteWrites(lab, refusal);
});

test('a fix of the typed change keeps its consent', async () => {
  const lab = await openLab('install --persistence');
  const failure = await outputOf(lab, `upgrade ${unpullable} --yes`, 4);
  const fix = commandAfter('Choose an image that exists', failure);
  expect((await lab.run(fix)).writes).toEqual([]);

  await outputOf(lab, fix.replace('REPOSITORY:TAG', 'registry.example/mine:0.1.0'));
  expect(deployedValues(lab.api).image.repository).toBe('registry.example/mine');
});

test('no example of the help carries consent', () => {
  const examples = Object.values(commandTable).flatMap(({ examples }) => examples);
  expect([...programExamples, ...examples].join('\n')).not.toMatch(/--yes|--confirm| -y\b/);
});
