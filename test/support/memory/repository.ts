// A team that keeps its values files in a real Git repository, and a user who compares them in the wizard.

import { execFileSync } from 'node:child_process';
import { expect } from 'vitest';
import { type Lab, openLab } from './lab.ts';
import { outputOf } from './output-of.ts';
import { save } from './team.ts';

export const git = ({ directory, env }: Lab, ...args: string[]): string =>
  execFileSync('git', args, {
    cwd: directory,
    env: { ...env, GIT_CONFIG_NOSYSTEM: '1' },
    encoding: 'utf8',
    stdio: 'pipe',
  });

/** Opens a lab whose folder has these files. Git ignores `secrets.yaml`. */
export async function openRepository(files: Readonly<Record<string, string>>): Promise<Lab> {
  const lab = await openLab();
  lab.env.PATH = process.env.PATH ?? '';
  git(lab, 'init');
  await save(lab, '.gitignore', '/home\nsecrets.yaml\n');
  for (const [name, text] of Object.entries(files)) await save(lab, name, text);
  return lab;
}

/** Also runs the team's job, which installs all of the files in their order. */
export async function deployRepository(files: Readonly<Record<string, string>>, flags = '') {
  const lab = await openRepository(files);
  const given = Object.keys(files).map((name) => `-f ${name}`);
  const job = `install ${given.join(' ')} ${flags} --yes`;
  await outputOf(lab, job);
  return {
    ...lab,
    job,
    hotfix: (change: string) => outputOf(lab, `upgrade ${change} --yes`),
    expectIdleJob: async () => expect(await outputOf(lab, job)).toContain('Already up to date'),
  };
}

/** Returns all that a commit would hold. */
export function stageAll(lab: Lab): string {
  git(lab, 'add', '-A');
  return git(lab, 'diff', '--cached');
}

/** Chooses a direction behind "Compare my files", and presses these keys. */
const choosing =
  (direction: string) =>
  async ({ wizard }: Lab, ...keys: string[]) => {
    const ended = await wizard(['Compare my files', direction, ...keys], '--context lab');
    const [home, table, list] = ended.screens;
    const ticked = list?.options?.filter(({ value }) => list.ticked?.includes(value));
    const review = ended.screens.findLast(({ verb }) => verb);
    return { ...ended, home, table, ticked: ticked?.map(({ label }) => label), review };
  };

export const updateMyFiles = choosing('Update my files');
export const applyMyFiles = choosing('Apply my files');
