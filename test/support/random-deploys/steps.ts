// What can happen to a team. Each step does one thing to the team, and tells the model about it.

import { expect } from 'vitest';
import { runHelmTest } from '../memory/others.ts';
import { outputOf } from '../memory/output-of.ts';
import { checkStatus } from './comparison.ts';
import { fails, type Setting } from './model.ts';
import { ignoredFile, type Team, type World } from './team.ts';
import { forms, freeText } from './values.ts';
import { applyFiles, updateFiles } from './wizard.ts';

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

const rollsBack = '--rollback-on-failure';

const hasIgnoredFile = ({ team }: World) => team.files.includes(ignoredFile);
const canRollBack = ({ model }: World) => model.previous !== undefined;
const works = ({ model }: World) => !fails(model.running);
/** Any other hotfix would fail, too. */
const canHotfix = (world: World, setting: Setting) => works(world) || setting === 'tag';
const canBreak = (world: World) => works(world) && world.model.undoneHotfixes().length === 0;
/** No file can get or give the URL. */
const differsInFiles = ({ model }: World) => model.outdated().some((setting) => setting !== 'url');

const table = {
  deploy: { weight: 6, play: (world) => deploy(world) },
  'deploy-and-commit': { weight: 1, play: (world) => deploy(world), commits: true },
  fail: { weight: 2, isPossible: canBreak, play: (world) => pushBadTag(world, '') },
  'fail-and-roll-back': {
    weight: 2,
    isPossible: canBreak,
    play: (world) => pushBadTag(world, rollsBack),
  },
  'deploy-with-consent': {
    weight: 1,
    isPossible: ({ model }) => model.undoneHotfixes().length > 0 && !fails(model.files),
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
    weight: 5,
    takesSetting: true,
    play: (world, setting) => write(world, setting, world.model.newEdition()),
    commits: true,
  },
  revert: {
    weight: 1,
    takesSetting: true,
    isPossible: ({ model }, setting) => model.files[setting] !== 0,
    play: (world, setting) => write(world, setting, 0),
    commits: true,
  },
  'copy-from-release': {
    weight: 1,
    isPossible: works,
    async play(world) {
      for (const setting of world.model.outdated())
        await write(world, setting, world.model.running[setting]);
    },
    commits: true,
  },
  'update-my-files': {
    weight: 3,
    isPossible: differsInFiles,
    play: (world) => updateFiles(world),
    commits: true,
  },
  'update-my-files-in-clone': {
    weight: 2,
    isPossible: (world) =>
      hasIgnoredFile(world) && world.model.outdated().some((one) => !['url', 'key'].includes(one)),
    play: (world) => updateFiles(world, true),
    commits: true,
  },
  'apply-my-files': {
    weight: 2,
    isPossible: differsInFiles,
    play: (world) => applyFiles(world),
  },
  'apply-my-files-and-toggle': {
    weight: 2,
    takesSetting: true,
    isPossible: differsInFiles,
    play: applyFiles,
    commits: true,
  },
  'status-in-clone': {
    weight: 2,
    isPossible: hasIgnoredFile,
    play: (world) => world.team.inClone(() => checkStatus(world, true)),
  },
  hotfix: { weight: 4, takesSetting: true, isPossible: canHotfix, play: hotfix },
  'hotfix-with-helm': {
    weight: 2,
    takesSetting: true,
    isPossible: (world, setting) => canHotfix(world, setting) && setting !== 'url',
    async play({ team, model }, setting) {
      const edition = model.newEdition();
      await team.upgradeWithHelm(forms[setting].flag(edition));
      model.hotfixWithHelm(setting, edition);
    },
  },
  'hotfix-and-commit': {
    weight: 4,
    takesSetting: true,
    isPossible: canHotfix,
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
      const changed = await rollBack(world);
      // A rollback of free text leaves the whole saved file alone.
      const untouched = changed.some((one) => freeText.includes(one)) ? changed : outdated;
      for (const setting of changed) await keep(world, setting, untouched);
    },
    commits: true,
  },
  'helm-test': { weight: 1, play: async ({ team }) => runHelmTest(team.lab.api) },
} satisfies Record<string, Step>;

export type StepName = keyof typeof table;
export const steps: Readonly<Record<StepName, Step>> = table;

async function deploy({ team, model }: World, flag = ''): Promise<void> {
  if (model.needsConsent()) {
    expect(await refusalOf(team, team.job())).toContain('needs --confirm=xerv:hotfix');
    return;
  }
  await outputOf(team.lab, `${team.job()} ${flag}`, fails(model.files) ? 4 : 0);
  model.deploy();
  if (flag === rollsBack) model.rollBack({ isAutomatic: true });
}

async function pushBadTag(world: World, flag: string): Promise<void> {
  await write(world, 'tag', -world.model.newEdition());
  await world.team.commit();
  await deploy(world, flag);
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
 * @param outdated the settings that the program may leave alone, such as those in which the files already differed from the release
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
