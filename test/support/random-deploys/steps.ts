// What can happen to a team. Each step does one thing to the team, and tells the model about it.

import { expect } from 'vitest';
import { runHelmTest } from '../memory/others.ts';
import { outputOf } from '../memory/output-of.ts';
import type { Model, Setting } from './model.ts';
import { ignoredFile, type Team } from './team.ts';
import { forms } from './values.ts';

export interface World {
  readonly team: Team;
  readonly model: Model;
}

interface Step {
  /** How often a history draws the step. */
  readonly weight: number;
  /** Whether the step concerns one setting. */
  readonly takesSetting?: true;
  /** A history skips a step that is not possible. */
  readonly isPossible?: (world: World, setting: Setting) => boolean;
  readonly play: (world: World, setting: Setting) => Promise<void>;
  /** Whether the team commits what the step has left in the folder. Otherwise it is discarded. */
  readonly commits?: true;
}

const hasIgnoredFile = ({ team }: World) => team.files.includes(ignoredFile);
const canRollBack = ({ model }: World) => model.previous !== undefined;

const table = {
  deploy: { weight: 6, play: deploy },
  'deploy-and-commit': { weight: 1, play: deploy, commits: true },
  'deploy-with-consent': {
    weight: 1,
    isPossible: ({ model }) => model.takenBack().length > 0,
    async play({ team, model }) {
      await outputOf(team.lab, `${team.job()} --confirm=xerv:hotfix`);
      model.deploy();
    },
  },
  'deploy-without-ignored-file': {
    weight: 1,
    isPossible: hasIgnoredFile,
    async play({ team }) {
      await refusalOf(team, team.job(team.files.filter((file) => file !== ignoredFile)));
    },
  },
  'save-plan-for-git': {
    weight: 1,
    isPossible: hasIgnoredFile,
    play: async ({ team }) => void (await refusalOf(team, `plan ${team.input()} --out plan.json`)),
  },
  edit: {
    weight: 3,
    takesSetting: true,
    play: (world, setting) => write(world, setting, world.model.newEdition()),
    commits: true,
  },
  revert: {
    weight: 1,
    takesSetting: true,
    // A saved file can show that the team has reverted a hotfix on purpose, and the model knows no header.
    isPossible: ({ model }, setting) =>
      model.files[setting] !== 0 && !model.wasReplaced(setting, 0),
    play: (world, setting) => write(world, setting, 0),
    commits: true,
  },
  'copy-from-release': {
    weight: 1,
    async play(world) {
      for (const setting of world.model.outdated())
        await write(world, setting, world.model.running[setting]);
    },
    commits: true,
  },
  hotfix: { weight: 4, takesSetting: true, play: hotfix },
  'hotfix-and-commit': {
    weight: 4,
    takesSetting: true,

    async play(world, setting) {
      const outdated = world.model.outdated();
      await hotfix(world, setting);
      await keep(world, setting, outdated);
    },
    commits: true,
  },
  rollback: {
    weight: 3,
    isPossible: canRollBack,
    play: async (world) => void (await rollBack(world)),
  },
  'rollback-and-commit': {
    weight: 2,
    isPossible: canRollBack,
    async play(world) {
      const outdated = world.model.outdated();
      for (const setting of await rollBack(world)) await keep(world, setting, outdated);
    },
    commits: true,
  },
  'helm-test': { weight: 1, play: async ({ team }) => runHelmTest(team.lab.api) },
} satisfies Record<string, Step>;

export type StepName = keyof typeof table;
export const steps: Readonly<Record<StepName, Step>> = table;

async function deploy({ team, model }: World): Promise<void> {
  if (model.takenBack().length > 0) {
    expect(await refusalOf(team, team.job())).toContain('needs --confirm=xerv:hotfix');
    return;
  }
  await outputOf(team.lab, team.job());
  model.deploy();
}

async function refusalOf(team: Team, line: string): Promise<string> {
  const before = await team.seenByGit();
  const { code, writes, text } = await team.lab.run(line);
  expect(code, `${line}\n${text}`).toBe(2);
  expect(writes).toEqual([]);
  expect(await team.seenByGit()).toEqual(before);
  return text;
}

async function hotfix({ team, model }: World, setting: Setting): Promise<void> {
  const edition = model.newEdition();
  await outputOf(team.lab, `upgrade ${forms[setting].flag(edition)} --yes`);
  model.hotfix(setting, edition);
}

async function rollBack({ team, model }: World): Promise<Setting[]> {
  await outputOf(team.lab, 'rollback --yes');
  return model.rollBack();
}

async function write({ team, model }: World, setting: Setting, edition: number): Promise<void> {
  await team.write(setting, edition);
  model.edit(setting, edition);
}

/**
 * Gives the job the running value. The team types it, unless the program must have saved it.
 * @param outdated the settings in which the files already differed from the release. The program may leave those alone.
 */
async function keep(
  { team, model }: World,
  setting: Setting,
  outdated: readonly Setting[],
): Promise<void> {
  if (!team.isSaved(setting) || outdated.includes(setting))
    await team.write(setting, model.running[setting]);
  model.edit(setting, model.running[setting]);
}
