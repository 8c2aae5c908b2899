// Histories in which short keys stand under harmless names, so that no mask can recognise them.
// Everyone keeps the preselected answers. No model is needed: a command may end as it likes.

import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { save } from '../memory/team.ts';
import { expectNoSecret } from '../secrets.ts';
import { ignoredFile, type Kind, savedFile, Team } from './team.ts';

/** Every planted key begins with this. */
const key = 'hunter';
/** A key that a person types in a hotfix. The saved file may get it. */
const typedKey = 'typed';

interface Scene {
  readonly team: Team;
  /** Runs a command without a terminal, whose output is a log. */
  readonly run: (line: string) => Promise<void>;
  /** Runs the team's job in CI. */
  readonly job: (more?: string, files?: readonly string[]) => Promise<void>;
  /** Makes each key and each size a new one. */
  readonly turn: number;
}

const variable = (text: string) => `--set extraEnv[0].name=STRIPE_SK,extraEnv[0].value=${text}`;

const steps = {
  'key-in-file': ({ team, turn }) =>
    save(
      team.lab,
      ignoredFile,
      `extraEnv: [{name: STRIPE_SK, value: ${key}${turn}}]\npodAnnotations: {licence: ${key}${turn}}\n`,
    ),
  'key-leaves-file': ({ team }) => save(team.lab, ignoredFile, 'podLabels: {zone: a}\n'),
  'key-in-job-flag': ({ job, turn }) => job(`--set-literal podAnnotations.job-login=${key}${turn}`),
  'key-in-hotfix': ({ run, turn }) => run(`upgrade ${variable(typedKey + turn)} --yes`),
  async 'key-by-set-file'({ team, run, turn }) {
    await save(team.lab, 'home/note.txt', key + turn);
    await run('upgrade --set-file podAnnotations.note=home/note.txt --yes');
  },
  'key-by-helm': ({ team, turn }) =>
    team.upgradeWithHelm(
      `--set image.tag=0.1.0 ${variable(key + turn)},podAnnotations.by-helm=${key}${turn}`,
    ),
  hotfix: ({ run, turn }) => run(`upgrade --memory 256Mi:${1200 + turn}Mi --yes`),
  'add-variable': ({ run }) =>
    run('upgrade --set extraEnv[1].name=REGION,extraEnv[1].value=north --yes'),
  deploy: ({ job }) => job(),
  'deploy-with-consent': ({ job }) => job('--confirm=xerv:hotfix'),
  fail: ({ job }) => job('--set image.tag=0.1.9-unpullable --confirm=xerv:hotfix'),
  'fail-and-roll-back': ({ job }) =>
    job('--set image.tag=0.1.9-unpullable --confirm=xerv:hotfix --rollback-on-failure'),
  'forget-file': ({ team, job, turn }) => job(variable(key + turn), team.files.slice(0, -1)),
  rollback: ({ run }) => run('rollback --yes'),
  look: async ({ team, run }) => {
    for (const line of ['status', 'history', `install ${team.input()} --dry-run`]) await run(line);
  },
  'update-from-job': ({ run }) => run('update-files --yes'),
  'update-at-terminal': async ({ team }) => void (await team.lab.run('update-files', ['y'])),
  async 'update-in-wizard'({ team }) {
    const labels = ['Compare my files', 'Update my files'];
    await team.wizard(({ options, ticked, verb }) => {
      if (verb) return 'y';
      if (ticked) return ticked.length > 0 ? 'enter' : undefined;
      const label = labels.shift();
      return options?.find((one) => label && one.label.startsWith(label))?.label;
    });
  },
} satisfies Record<string, (scene: Scene) => Promise<void>>;

const gitStates = ['present', 'absent', 'failing'] as const;

interface Planting {
  readonly kind: Exclude<Kind, 'saved'>;
  readonly git: (typeof gitStates)[number];
  /** The names of the steps, with spaces between them. */
  readonly steps: string;
}

export const writtenPlantings: readonly Planting[] = [
  {
    kind: 'own+secrets',
    git: 'present',
    steps: 'key-in-file fail key-by-helm key-by-set-file deploy look update-in-wizard',
  },
  {
    kind: 'saved+secrets',
    git: 'absent',
    steps: 'key-in-file deploy key-leaves-file deploy rollback add-variable update-at-terminal',
  },
  {
    kind: 'own+secrets',
    git: 'failing',
    steps: 'key-in-job-flag key-in-hotfix forget-file update-from-job deploy-with-consent',
  },
];

export async function drawPlanting(seed: number): Promise<Planting> {
  const names = fc.array(fc.constantFrom(...Object.keys(steps)), { minLength: 10, maxLength: 10 });
  const [drawn = []] = await fc.sample(fc.noBias(names), { seed, numRuns: 1 });
  return {
    kind: seed % 2 ? 'own+secrets' : 'saved+secrets',
    git: gitStates[seed % gitStates.length] ?? 'present',
    steps: [...drawn, 'update-in-wizard'].join(' '),
  };
}

export async function playPlanting(planting: Planting): Promise<void> {
  const team = await Team.open(planting.kind);
  const { lab } = team;
  if (planting.git !== 'present') lab.env.PATH = join(lab.directory, 'home', planting.git);
  await save(lab, 'home/failing/git', '#!/bin/sh\nexit 128\n');
  await chmod(join(lab.directory, 'home/failing/git'), 0o755);

  const story = `${planting.kind}, Git is ${planting.git}: ${planting.steps}`;
  const run = async (line: string) => {
    const { text } = await lab.run(line);
    expect(text, `${story}\n${line}`).not.toMatch(new RegExp(`${key}|${typedKey}\\d`));
  };
  const job = async (more = '', files = team.files) => {
    lab.env.CI = 'true';
    await run(`${team.job(files)} ${more}`);
    delete lab.env.CI;
  };

  const forbidden = team.files.includes(savedFile) ? [key] : [key, typedKey];
  for (const [turn, name] of planting.steps.split(' ').entries()) {
    await steps[name as keyof typeof steps]({ team, run, job, turn });
    expectNoSecret(await team.seenByGit(), ...forbidden);
  }
}
