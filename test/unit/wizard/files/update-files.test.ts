import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { spyOnFlush } from '../../../support/flush.ts';
import type { Lab } from '../../../support/memory/lab.ts';
import { outputOf } from '../../../support/memory/output-of.ts';
import {
  deployRepository,
  openRepository,
  stageAll,
  updateMyFiles,
} from '../../../support/memory/repository.ts';
import { read, remove, save } from '../../../support/memory/team.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

const slow = { tags: 'slow' };
const here = '--context lab';
const base = 'podLabels: {team: shop}\n';
const prod = '# Production\n\npodLabels:\n    tier: "gold"   # by hand\n';
const files = { 'base.yaml': base, 'prod.yaml': prod };
const readBoth = (lab: Lab) => Promise.all([read(lab, 'base.yaml'), read(lab, 'prod.yaml')]);

test('after a diff and y, only the last file has the hotfix, and the job has nothing to change', async () => {
  const lab = await deployRepository(files);
  await lab.hotfix('--set podLabels.team=sales,podLabels.tier=silver');

  const declined = await updateMyFiles(lab, 'enter', 'enter', 'esc');
  expect(declined.home?.cursor).toBe('Compare my files');
  expect(declined.table?.cursor).toBe('Update my files');
  expect(declined.table?.text).toMatch(/podLabels.team +shop +sales +hotfix/);
  expect(declined.review?.text.split('\n')).toEqual([
    'Every release that uses prod.yaml gets this.',
    'prod.yaml',
    '  podLabels:',
    '-     tier: "gold"   # by hand',
    '+     tier: "silver"   # by hand',
    '+     team: sales',
  ]);
  expect(await readBoth(lab)).toEqual([base, prod]);

  const { writes, stdout, last } = await updateMyFiles(lab, 'enter', 'y', 'esc');
  expect(writes).toEqual([]);
  expect(stdout).toContain('Changed prod.yaml. Commit it.');
  expect(last?.options?.map(({ label }) => label)).not.toContain('Compare my files');
  expect(await readBoth(lab)).toEqual([base, `${prod.replace('gold', 'silver')}    team: sales\n`]);
  await lab.expectIdleJob();
});

test('Ctrl+C after an update names the changed file', async () => {
  const lab = await deployRepository(files);
  await lab.hotfix('--set podLabels.team=sales');
  const { text } = await updateMyFiles(lab, 'enter', 'y');
  expect(text).toContain('Changed prod.yaml. Commit it.');
  expect(text).not.toContain('Nothing was changed');
});

test('on a full disk, the wizard gives that reason, and exits with 1', slow, async () => {
  const lab = await deployRepository(files);
  await lab.hotfix('--set podLabels.team=sales');
  const full = Object.assign(new Error('full'), { code: 'ENOSPC' });
  spyOnFlush().mockImplementation((_, done) => done(full));
  const { code, text } = await updateMyFiles(lab, 'enter', 'y', 'esc');
  expect(text).toMatch(/Cannot write .*prod\.yaml\. The disk is full\./);
  expect(code).toBe(1);
});

test('a file that cannot be read gets its reason', slow, async () => {
  const lab = await deployRepository(files);
  writeFileSync(join(lab.directory, 'prod.yaml'), Buffer.from([0x80, 0xff, 0x80]));
  expect(await outputOf(lab, 'status')).toContain('prod.yaml is not UTF-8 text.');
  expect(await lab.hotfix('--set podLabels.team=sales')).toContain('prod.yaml is not UTF-8 text.');
});

test('the table counts columns, and keeps each value on one line', slow, async () => {
  const lab = await deployRepository(files);
  stageAll(lab);
  await save(lab, 'prod.yaml', `${prod}podAnnotations: {a: "x\\n\\ty", b: 日本語日本語}\n`);
  const { table } = await updateMyFiles(lab);
  expect(table?.text.split('\n').slice(0, 3)).toEqual([
    expect.stringMatching(/^value {13}your files {4}the release$/),
    expect.stringMatching(/^podAnnotations.a {2}x\\n\\ty {8}none/),
    expect.stringMatching(/^podAnnotations.b {2}日本語日本語 {2}none/),
  ]);
});

test('an edit stays unless the user ticks it', slow, async () => {
  const lab = await deployRepository(files);
  await lab.hotfix('--set podLabels.team=sales');
  await save(lab, 'prod.yaml', 'podLabels: {tier: iron}\n');

  const { ticked } = await updateMyFiles(lab, 'enter', 'y');

  expect(ticked).toEqual(['podLabels.team']);
  expect(await read(lab, 'prod.yaml')).toBe('podLabels: {tier: iron, team: sales}\n');
});

test('f chooses another file, except for a value that a later file sets', slow, async () => {
  const lab = await deployRepository(files);
  await lab.hotfix('--set podLabels.team=sales,podLabels.tier=silver');

  await updateMyFiles(lab, 'enter', 'f', 'y');

  expect(await readBoth(lab)).toEqual([
    base.replace('shop', 'sales'),
    prod.replace('gold', 'silver'),
  ]);
  await lab.expectIdleJob();
});

test.each([
  { last: 'an ignored file is last', name: 'secrets.yaml', text: 'podAnnotations: {a: b}\n' },
  {
    last: 'the last file has only passwords',
    name: 'keys.yaml',
    text: 'extraEnv: [{name: DB_PASSWORD, value: hunter2}]\n',
  },
])('prod.yaml gets a new value even if $last', slow, async ({ name, text }) => {
  const lab = await deployRepository({ ...files, [name]: text });
  await lab.hotfix('--set podLabels.team=sales');
  await updateMyFiles(lab, 'enter', 'y');
  expect([await read(lab, 'prod.yaml'), await read(lab, name)]).toEqual([
    `${prod}    team: sales\n`,
    text,
  ]);
});

test('no file gets the values of a revision that does not work', slow, async () => {
  const lab = await deployRepository(files);
  // Without a trial pod, the failure reaches the release.
  lab.api.refuse(/^POST pods/);
  await outputOf(lab, 'upgrade --xerv-version 0.1.2-unpullable --yes', 4);

  const { home, table, last } = await updateMyFiles(lab);

  expect(home?.cursor).not.toBe('Compare my files');
  expect(table?.options?.[0]?.blocked).toBe('not now: revision 2 does not work');
  expect(last?.title).toBe(table?.title);
});

test('without Git, a setting is still written', slow, async () => {
  const lab = await deployRepository(files);
  await lab.hotfix('--set podLabels.team=sales');
  delete lab.env.PATH;
  await updateMyFiles(lab, 'enter', 'y');
  expect(await readBoth(lab)).toEqual([base, `${prod}    team: sales\n`]);
});

describe('after a change in the wizard', slow, () => {
  const upgrade = ['Upgrade', '0.1.1', 'y'];

  test('quitting offers the update, and the last screen asks for no copying', async () => {
    const lab = await deployRepository(files);
    const keys = [...upgrade, 'esc', 'enter', 'enter', 'y'];

    const { screens, stdout, code } = await lab.wizard(keys, here);

    expect(screens[4]?.title).toBe('Before you go: your files lack a change');
    expect([code, screens.length]).toEqual([0, keys.length]);
    expect(stdout).toContain('Changed prod.yaml. Commit it.');
    expect(stdout).not.toContain('lacks');
    await lab.expectIdleJob();
  });

  test.each([
    { user: 'declines the offer', keys: ['esc', 'Quit'] },
    { user: 'has seen the table', keys: ['Compare my files', 'esc', 'esc'] },
  ])('a user who $user keeps the lines to copy', async ({ keys }) => {
    const lab = await deployRepository(files);
    const { screens, stdout } = await lab.wizard([...upgrade, ...keys], here);
    expect(screens).toHaveLength(upgrade.length + keys.length);
    expect(stdout).toMatch(/prod.yaml lacks this change.*tag: 0.1.1/s);
  });

  test('the saved file needs no offer', async () => {
    const lab = await openRepository({});
    await outputOf(lab, 'install --yes');
    expect((await lab.wizard([...upgrade, 'esc'], here)).screens).toHaveLength(4);
  });
});

test('quitting offers nothing for the hotfix of a colleague', slow, async () => {
  const lab = await deployRepository(files);
  await lab.hotfix('--set podLabels.team=sales');
  expect((await lab.wizard(['esc'], here)).screens).toHaveLength(1);
});

describe('w', slow, () => {
  const change = `${here} --set podLabels.team=sales`;

  test('saves a change in the user’s file, and applies nothing', async () => {
    const lab = await deployRepository(files);

    const { code, stdout, writes } = await lab.wizard(['enter', 'w', 'y'], change);

    expect({ code, writes }).toEqual({ code: 0, writes: [] });
    expect(stdout).toMatch(/Changed prod.yaml. Commit it.*not applied yet/s);
    expect(await readBoth(lab)).toEqual([base, `${prod}    team: sales\n`]);
  });

  test('saves the answers of a first install in the user’s file', async () => {
    const lab = await openRepository(files);
    const line = `${change} -f base.yaml -f prod.yaml`;

    const { code, stdout, writes } = await lab.wizard(['w', 'y'], line);

    expect({ code, writes }).toEqual({ code: 0, writes: [] });
    expect(stdout).toContain('Changed prod.yaml. Commit it.');
    expect(await readBoth(lab)).toEqual([base, `${prod}    team: sales\n`]);
  });

  test('says why it has saved nothing, and keeps the answers', async () => {
    const lab = await deployRepository(files);
    const keys = ['enter', 'w', 'y', 'y'];

    const { screens, last } = await lab.wizard(({ verb }) => {
      if (verb === 'write') writeFileSync(join(lab.directory, 'base.yaml'), `${base}# newer\n`);
      return keys.shift();
    }, change);

    expect(screens[3]?.text).toContain('base.yaml has changed meanwhile');
    expect(last).toMatchObject({ verb: 'upgrade', text: expect.stringContaining('sales') });
    expect(await read(lab, 'prod.yaml')).toBe(prod);
  });
});

describe('no file that Git sees gets', () => {
  // Nothing about these names suggests a password.
  const licence = 'podAnnotations: {licence: hunter2}\n';
  const variable = 'extraEnv: [{name: LICENCE, value: hunter2}]\n';
  const addVariable = '--set extraEnv[1].name=REGION,extraEnv[1].value=north';

  /**
   * Ticks every row, agrees to the diff, and searches the repository and the diff.
   * @param file the answer if the wizard asks for a file
   */
  async function updateAll(lab: Lab, file = 'enter') {
    const keys = ['Compare my files', 'Update my files'];
    const ending = ['y', 'esc'];
    const ended = await lab.wizard(({ title, options, ticked }) => {
      if (title?.startsWith('Which file')) return file;
      const open = options?.find(({ value }) => !ticked?.includes(value));
      if (ticked) return open ? `space ${open.label}` : 'enter';
      return keys.shift() ?? ending.shift();
    }, here);
    expectNoSecret(stageAll(lab), 'hunter2');
    return ended.stdout;
  }

  test('a recognised password', slow, async () => {
    const lab = await deployRepository(files);
    await lab.hotfix('--set extraEnv[0].name=DB_PASSWORD,extraEnv[0].value=hunter2');
    const said = await updateAll(lab, 'prod.yaml');
    expect(said).toContain('extraEnv may hold a password, so put it into a file that Git ignores.');
    expectNoSecret(said, 'hunter2');
  });

  test('an item of an ignored file’s list', slow, async () => {
    const lab = await deployRepository({ 'secrets.yaml': variable, ...files });
    await lab.hotfix(addVariable);
    expect(await updateAll(lab)).toContain('Changed secrets.yaml. Git ignores it');
    await lab.expectIdleJob();
  });

  test('an item of an absent file’s list', slow, async () => {
    const lab = await deployRepository({ 'secrets.yaml': variable, ...files });
    await lab.hotfix(`${addVariable},podLabels.team=sales`);
    await remove(lab, 'secrets.yaml');
    const said = await updateAll(lab);
    expect(said).toMatch(/Changed prod.yaml.*secrets.yaml is not here/s);
    expectNoSecret(said, 'hunter2');
  });

  describe('a value that a rollback has restored', () => {
    async function rollBackAfter(secrets: string, later: string, given = '-f secrets.yaml') {
      const lab = await deployRepository({ ...files, 'secrets.yaml': secrets });
      await save(lab, 'secrets.yaml', later);
      await outputOf(lab, `install -f base.yaml -f prod.yaml ${given} --yes`);
      expect(await outputOf(lab, 'rollback 1 --yes')).not.toContain('prod.yaml lacks');
      return lab;
    }
    const other = 'podAnnotations: {other: a}\n';

    test('from an ignored file that no longer has it', slow, async () => {
      const lab = await rollBackAfter(licence, other);
      await updateAll(lab, 'secrets.yaml');
      expect(await read(lab, 'secrets.yaml')).toBe(licence);
      await lab.expectIdleJob();
    });

    test('and whose file the record does not know', slow, async () => {
      const lab = await deployRepository({ ...files, 'secrets.yaml': licence });
      lab.api.remove('Secret', 'create-xerv-deploy.last-deploy.xerv');
      await save(lab, 'secrets.yaml', other);
      await outputOf(lab, `${lab.job} --reset-values`);
      expect(await outputOf(lab, 'rollback 1 --yes')).not.toContain('prod.yaml lacks');
      await updateAll(lab, 'secrets.yaml');
      expect(await read(lab, 'secrets.yaml')).toBe(licence);
    });

    test('from a file that is absent', slow, async () => {
      const lab = await rollBackAfter(licence, other);
      await remove(lab, 'secrets.yaml');
      expect(await updateAll(lab)).toContain('Left out: podAnnotations.licence');
    });

    test('from a file that the job no longer gives', slow, async () => {
      const lab = await rollBackAfter(licence, licence, '--reset-values');
      const said = await updateAll(lab);
      expect(said).toContain('podAnnotations.licence');
      expectNoSecret(said, 'hunter2');
    });
  });
});
