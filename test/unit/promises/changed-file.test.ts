// Whenever the program changes a values file, it says so once, and says whether to commit it.

import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { cacheLab } from '../../support/cached-lab.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { read, save } from '../../support/memory/team.ts';

const file = 'xerv-values.yaml';
const changed = `Changed ./${file}. Commit it.`;
const unfinished = `Changed ./${file}. Commit it once this change works.`;
const slow = { tags: 'slow' };

const newsIn = (text = '') => text.match(/(?:Changed|Created) \S+\.yaml\..*|Commit it.*/g) ?? [];

const openInstalled = cacheLab(async () => {
  const lab = await openLab();
  await outputOf(lab, 'install --log-level warn --yes');
  return lab;
});

async function withEdit(lines: string): Promise<Lab> {
  const lab = await openInstalled();
  await save(lab, file, `${await read(lab, file)}${lines}\n`);
  return lab;
}

function git(lab: Lab, ...args: string[]): string {
  lab.env.PATH = process.env.PATH ?? '';
  return execFileSync('git', args, { cwd: lab.directory, env: lab.env, encoding: 'utf8' });
}

describe('a command', () => {
  test('names the file that it creates', async () => {
    const text = await outputOf(await openLab(), 'install --yes');
    expect(newsIn(text)).toEqual([`Created ./${file}. Commit it.`]);
  });

  test.each([
    { line: 'upgrade --log-level debug', news: [changed] },
    { line: 'upgrade --values-out all.yaml', news: ['Created ./all.yaml. Commit it.'] },
    { line: 'upgrade --log-level warn', news: [] },
    { line: 'upgrade --log-level debug --values-out /dev/null', news: [] },
    { line: 'upgrade --log-level debug --values-out -', news: [] },
    { line: 'upgrade --log-level debug --dry-run', news: [] },
    { line: `upgrade ${unpullable}`, code: 4, news: [unfinished] },
    { line: `upgrade ${unpullable} --rollback-on-failure`, code: 4, news: [] },
    { line: 'render --replicas 1 --values-out new.yaml', news: ['Commit it.'] },
  ])('$line says $news', slow, async ({ line, code, news }) => {
    const text = await outputOf(await openInstalled(), `${line} XERV_DEPLOY_YES=true`, code);
    expect(newsIn(text)).toEqual(news);
  });

  test('says so after Ctrl+C, in JSON, too', slow, async () => {
    const lab = await openInstalled();
    lab.onPrint((text) => /write the values.*"done"/.test(text) && lab.pressCtrlC());
    const { stdout } = await lab.run('upgrade --log-level debug --yes -o json');
    const outcome = JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
    expect(outcome).toMatchObject({ outcome: 'cancelled', fileNews: unfinished });
  });

  test.each([
    'extraEnv: [{name: DB_PASSWORD, value: hunter2secret}]',
    '# redis://app:hunter2secret@redis:6379',
  ])('does not advise committing a file with %s', async (line) => {
    const text = await outputOf(await withEdit(line), 'upgrade --log-level debug --yes');
    expect(newsIn(text)).toEqual([`Changed ./${file}.`]);
  });

  test('does not advise committing a file that Git ignores', slow, async () => {
    const lab = await openInstalled();
    await save(lab, 'xerv-private/notes', '');
    const hidden = await outputOf(lab, 'upgrade --values-out xerv-private/all.yaml --yes');
    expect(newsIn(hidden)).toEqual(['Created ./xerv-private/all.yaml.']);

    git(lab, 'init', '--quiet');
    await save(lab, '.gitignore', file);
    const ignored = await outputOf(lab, 'upgrade --log-level debug --yes');
    expect(newsIn(ignored)).toEqual([`Changed ./${file}.`]);
  });

  test(
    'does not advise committing a file in another folder without a repository',
    slow,
    async () => {
      const lab = await openLab();
      await save(lab, 'work/notes', '');
      lab.moveTo(`${lab.directory}/work`);
      const text = await outputOf(lab, 'install --values-out ../elsewhere.yaml --yes');
      expect(newsIn(text)).toEqual([expect.stringMatching(/^Created \S*elsewhere\.yaml\.$/)]);
    },
  );

  test('check --fix says to commit the file', slow, async () => {
    const lab = await openLab();
    await save(lab, 'mine.yaml', 'replicaCount: 3\n');
    expect((await lab.run('check -f mine.yaml --fix')).text).toMatch(/mine\.yaml.*\. Commit it\./);
  });

  test('a rollback says so, and leaves no copy', slow, async () => {
    const lab = await openInstalled();
    git(lab, 'init', '--quiet');
    await outputOf(lab, 'upgrade --log-level debug --yes');
    expect(newsIn(await outputOf(lab, 'rollback --yes'))).toEqual([changed]);
    expect(git(lab, 'status', '--porcelain', 'xerv*')).toBe(`?? ${file}\n`);
  });
});

describe('the wizard', () => {
  const review = 'Review my changes';

  test('says so on the home screen and at the end', slow, async () => {
    const { wizard } = await openInstalled();
    const { last, stdout } = await wizard([review, 'y', 'esc'], '--context lab --log-level debug');
    const home = last?.panel?.notes.map(({ text }) => text).join('\n');
    expect([newsIn(home), newsIn(stdout)]).toEqual([[changed], [changed]]);
  });

  test('says so once after a failure and its rollback', slow, async () => {
    const { wizard } = await openInstalled();
    const keys = [review, 'y', 'Roll back to revision 1', 'y', 'esc'];
    expect(newsIn((await wizard(keys, `--context lab ${unpullable}`)).stdout)).toEqual([changed]);
  });

  test('says so once if “Update my files” changes the file, too', slow, async () => {
    const lab = await openInstalled();
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --values-out /dev/null --yes');
    const keys = [review, 'y', 'Compare my files', 'Update my files', 'enter', 'y', 'esc'];
    const { stdout } = await lab.wizard(keys, '--context lab --log-level debug');
    expect(await read(lab, file)).toMatch(/debug.*hot|hot.*debug/s);
    expect(newsIn(stdout)).toHaveLength(1);
  });

  test('says so when it only saves the values', slow, async () => {
    const { wizard } = await openInstalled();
    const { stdout } = await wizard([review, 'w', 'y'], '--context lab --log-level debug');
    expect(newsIn(stdout)).toEqual([changed]);
  });

  test('leaves the lines to copy on the terminal if the folder has no file', slow, async () => {
    const { wizard } = await openLab('install');
    const { stdout } = await wizard([review, 'y', 'esc'], '--context lab --log-level debug');
    expect(stdout).toMatch(/needs this change.*level: debug/s);
    expect(newsIn(stdout)).toEqual([]);
  });
});
