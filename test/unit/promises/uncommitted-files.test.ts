// The next job takes back whatever a person has deployed without a commit.

import { expect, test } from 'vitest';
import type { Lab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { applyMyFiles, deployRepository, git } from '../../support/memory/repository.ts';
import { save } from '../../support/memory/team.ts';

const slow = { tags: 'slow' };
const reminder =
  'prod.yaml has uncommitted changes. Commit it, or the next job takes this change back.';

function commit(lab: Lab): void {
  git(lab, 'add', '-A');
  git(lab, '-c', 'user.name=Ada', '-c', 'user.email=ada@example.com', 'commit', '-m', 'Deploy');
}

async function editAfterCommit(text = 'podLabels: {tier: silver}') {
  const lab = await deployRepository({
    'base.yaml': 'podLabels: {team: shop}',
    'prod.yaml': 'podLabels: {tier: gold}',
    'secrets.yaml': 'podAnnotations: {key: one}',
  });
  commit(lab);
  await save(lab, 'prod.yaml', text);
  await save(lab, 'secrets.yaml', 'podAnnotations: {key: two}');
  const deployAsPerson = async (flags = '') => {
    const { code, text } = await lab.run(`${lab.job} ${flags}`, []);
    expect(code, text).toBe(0);
    return text;
  };
  return { ...lab, deployAsPerson };
}

test('the result of a person’s deploy names only the file with uncommitted changes', async () => {
  const lab = await editAfterCommit();
  expect((await lab.deployAsPerson()).match(/\S+ has uncommitted.*/g)).toEqual([reminder]);
  commit(lab);
  expect(await lab.deployAsPerson()).not.toContain('uncommitted');
});

test('so do the wizard’s home screen and its last lines', slow, async () => {
  const lab = await editAfterCommit();
  await save(lab, 'secrets.yaml', 'podAnnotations: {key: one}');
  const { last, stdout } = await applyMyFiles(lab, 'enter', 'y', 'esc');
  expect(last?.panel?.notes.map(({ text }) => text)).toContain(reminder);
  expect(stdout.split(reminder)).toHaveLength(2);
});

test('a job hears nothing, and neither does a person whose Git is missing', slow, async () => {
  const lab = await editAfterCommit();
  expect(await outputOf(lab, lab.job)).not.toContain('uncommitted');
  lab.env.PATH = '';
  expect(await lab.deployAsPerson()).not.toContain('uncommitted');
});

test('an untracked file or one outside the repository hides no reminder', slow, async () => {
  const lab = await editAfterCommit();
  await save(lab, 'mine.yaml', 'podLabels: {mine: here}');
  await save(lab, '../outside.yaml', 'podLabels: {outside: there}');
  const text = await lab.deployAsPerson('-f mine.yaml -f ../outside.yaml');
  expect(text.match(/\S+ has uncommitted.*/g)).toEqual([reminder]);
});

test('the reminder does not say to commit a password', slow, async () => {
  const lab = await editAfterCommit('extraEnv: [{name: DB_PASSWORD, value: hunter2-hunter2}]');
  const text = await lab.deployAsPerson();
  expect(text).toContain('prod.yaml has uncommitted changes');
  expect(text).not.toContain('Commit it');
});
