// The saved file is true: its commands give the release's values, and a rollback copies no free text into it.

import { cp, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { deployedValues } from '../../support/memory/helm.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { correctionOf, outputOf } from '../../support/memory/output-of.ts';
import { read, save } from '../../support/memory/team.ts';

const slow = { tags: 'slow' };
const savedFile = 'xerv-values.yaml';
const withMine = `install -f ${savedFile} -f mine.yaml`;
const region = (name: string) => `--set extraEnv[0].name=REGION,extraEnv[0].value=${name}`;
const link = 'https://docs.example/d/1BxiMVs0XRA5nFMdKvBdBZjgmUUqptlbs74OgvE2upms/edit';

type Step = string | ((lab: Lab) => unknown);
const edit =
  (from: string | RegExp, to: string, name = savedFile): Step =>
  async (lab) =>
    save(lab, name, (await read(lab, name)).replace(from, to));

/** Returns the lab, and the output of the last command. */
async function play(...steps: readonly Step[]) {
  const lab = await openLab();
  await save(lab, 'mine.yaml', 'podLabels: {tier: mine, team: shop}');
  await save(lab, 'list.yaml', 'extraEnv: [{name: STRIPE_SK, value: hunter2}]');
  await save(lab, 'note.txt', 'hunter2');
  let text = '';
  for (const step of steps)
    if (typeof step === 'string') text = await outputOf(lab, `${step} --yes`);
    else await step(lab);
  return { lab, text };
}

const commandIn = (text: string, words: string): string =>
  new RegExp(`${words} +create-xerv-deploy (.*)`).exec(text)?.[1] ?? `no command in: ${text}`;
const headerCommand = async (lab: Lab, name = savedFile) =>
  commandIn(await read(lab, name), 'To use them:');

/** The command must pass as the next deploy, and give the same values on a new cluster. */
async function expectSameRelease(lab: Lab, command: string): Promise<void> {
  const values = deployedValues(lab.api);
  const fresh = await openLab();
  await cp(lab.directory, fresh.directory, { recursive: true });
  for (const one of [lab, fresh]) {
    await outputOf(one, `${command} --yes`);
    expect(deployedValues(one.api), command).toEqual(values);
  }
}

describe('the printed commands give the release’s values', () => {
  const preset = 'install --preset evaluation -f mine.yaml';
  const setFile = 'install --log-level warn --set-file podAnnotations.note=note.txt';

  async function expectBothCommands(steps: readonly Step[], name?: string) {
    const { lab, text } = await play(...steps);
    const command = await headerCommand(lab, name);
    expect(commandIn(text, 'After an edit')).toBe(command);
    await expectSameRelease(lab, command);
  }

  test('if a flag overrides a file beside a preset', () =>
    expectBothCommands([`${preset} --set podLabels.tier=flag`]));

  test('after --set-file', slow, () => expectBothCommands([setFile]));

  test('after an install from another release’s file and a file of the user’s', slow, () =>
    expectBothCommands(
      [
        'install --release staging --set podLabels.tier=staging',
        `install -f mine.yaml -f ${savedFile} --release xerv`,
      ],
      'xerv-values-lab.yaml',
    ),
  );

  test('after the wizard has only saved its answers', slow, async () => {
    const { lab } = await play();
    const keys = ['w', 'y'];
    const { text } = await lab.wizard(
      ({ verb }) => (verb ? keys.shift() : 'tab'),
      `--context lab ${preset.replace('install', '')} --set podLabels.tier=flag --set-file podAnnotations.note=note.txt`,
    );
    const command = await headerCommand(lab);
    expect(commandIn(text, 'Apply them')).toBe(command);
    await outputOf(lab, `${command} --yes`);
    expect(deployedValues(lab.api)).toMatchObject({
      podLabels: { tier: 'flag', team: 'shop' },
      podAnnotations: { note: 'hunter2' },
    });
  });

  test('in the correction of a deploy that forgets a file', slow, async () => {
    const { lab } = await play(
      'install --release staging --log-level warn',
      `${withMine} --release xerv --set podLabels.tier=flag`,
    );
    const forgetful = 'install -f mine.yaml --release xerv --yes';
    await expectSameRelease(lab, await correctionOf(lab, forgetful, 'Give everything'));
  });
});

describe('a value that the file must not get', () => {
  test.each([
    ['a link that looks like a key', `--set podAnnotations.a=${link}`],
    ['a placeholder', `--set podAnnotations.a=\${LOGIN}`],
  ])('costs only itself if it is %s', async (_, flag) => {
    const { lab, text } = await play(`install --log-level warn ${flag}`);
    expect(text).toContain(`${savedFile} does not get podAnnotations.a`);
    expect(text).not.toContain('After an edit');
    const saved = parse(await read(lab, savedFile));
    expect([saved.monitoring.logging.level, saved.podAnnotations]).toEqual(['warn', undefined]);
  });

  test('does not stop the move to a file of the user’s', slow, () =>
    play(
      `install --set podLabels.tier=flag --set podAnnotations.a=${link}`,
      edit(/$/, `\npodAnnotations: {a: ${link}}`, 'mine.yaml'),
      async (lab) =>
        expect(await outputOf(lab, 'install -f mine.yaml --yes')).toContain('flag → mine'),
    ),
  );

  test('does not stop a job that cannot write the file', slow, async () => {
    const { text } = await play(
      ({ directory }) => mkdir(join(directory, savedFile)),
      `install --set podAnnotations.a=${link}`,
    );
    expect(text).toContain(`${savedFile} is not written`);
  });

  test.each([
    '--set-file podAnnotations.a=note.txt',
    `--set podAnnotations.a=${link}`,
    '--preset evaluation --set-file podAnnotations.a=note.txt',
  ])('makes no refusal print a command that is refused too: %s', slow, async (flags) => {
    const { lab } = await play(`install --log-level warn ${flags}`);
    const refusal = await outputOf(lab, `install -f ${savedFile} --yes`, 2);
    expect(refusal).not.toMatch(/Give everything.*create-xerv-deploy/);
    expect(refusal).toContain('repeat those flags');
    await outputOf(lab, `install -f ${savedFile} ${flags} --yes`);
  });
});

test('a job in CI leaves the header’s command as it is', slow, async () => {
  const { lab } = await play('install');
  const before = await headerCommand(lab);
  lab.env.CI = 'true';
  expect(await outputOf(lab, `${withMine} --yes`)).not.toContain('Commit it');
  expect(await headerCommand(lab)).toBe(before);
});

describe('a rollback', () => {
  const first = `install ${region('north')} --set podLabels.zone=a`;

  const withList = `install -f ${savedFile} -f list.yaml`;
  const newList = 'upgrade --set-json extraEnv=[{"name":"A","value":"b"}]';
  const note = '--set-file podAnnotations.note=note.txt';
  const keyInMine = edit(/.*/, 'podAnnotations: {tier: hunter2}', 'mine.yaml');
  const moveToMine = [
    'install --set podAnnotations.tier=hunter2',
    edit(/podAnnotations:\n.*hunter2\n/, ''),
    keyInMine,
    withMine,
  ];

  test.each<[string, Step[]]>([
    ['a list that a flag has replaced', ['install', withList, newList]],
    [
      'a list that a file has lost',
      [first, `install -f ${savedFile}`, withList, edit(/.*/, '{}', 'list.yaml'), withList],
    ],
    [
      'a value of a file that is gone',
      [
        'install --set podAnnotations.tier=saved',
        keyInMine,
        withMine,
        `install -f ${savedFile} --reset-values`,
      ],
    ],
    [
      'a list that a hotfix has filled with --set-file',
      [first, 'upgrade --set-file extraEnv[0].value=note.txt', newList],
    ],
    [
      'a list that a saved plan has filled with --set-file',
      [
        first,
        (lab) =>
          outputOf(
            lab,
            'plan --reuse-values --set-file extraEnv[0].value=note.txt --out plan.json',
          ),
        'install --plan plan.json',
        newList,
      ],
    ],
    [
      'a list that an upgrade has merged from the release',
      [
        'install',
        'upgrade -f list.yaml',
        ({ api }) => api.remove('Secret', 'create-xerv-deploy.last-deploy.xerv'),
        edit(/$/, 'podLabels: {zone: a}\n'),
        `upgrade -f ${savedFile}`,
        newList,
      ],
    ],
    [
      'a value that the record has forgotten',
      [
        'install --set podAnnotations.tier=saved',
        keyInMine,
        withMine,
        edit(/.*/, '{}', 'mine.yaml'),
        ({ api }) => api.remove('Secret', 'create-xerv-deploy.last-deploy.xerv'),
        `${withMine} --confirm=xerv:hotfix`,
        ({ api }) => api.remove('Secret', 'create-xerv-deploy.last-deploy.xerv'),
      ],
    ],
    [
      'a typed value that has moved to a file, and changed there',
      [...moveToMine, edit('hunter2', 'next', 'mine.yaml'), withMine],
    ],
    [
      'a typed value that has moved to a file, and left it',
      [...moveToMine, edit(/.*/, '{}', 'mine.yaml'), withMine],
    ],
    ['the text of --set-file', [`install ${note}`, 'upgrade --set podAnnotations.note=a']],
  ])('does not copy %s', slow, async (_, steps) => {
    const { lab } = await play(...steps, 'rollback');
    expect(JSON.stringify(deployedValues(lab.api))).toContain('hunter2');
    expect(await read(lab, savedFile)).not.toContain('hunter2');
  });
});
