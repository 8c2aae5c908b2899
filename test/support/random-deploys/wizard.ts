// A person opens "Compare my files" in the wizard, and takes one of its two directions.

import { expect } from 'vitest';
import { recordsOf } from '../memory/helm.ts';
import { outputOf } from '../memory/output-of.ts';
import { read } from '../memory/team.ts';
import type { Seen } from '../memory/user.ts';
import { checkRows, type ShownRow, settingOf } from './comparison.ts';
import { fails, type Setting } from './model.ts';
import { ignoredFile, savedFile, type World } from './team.ts';

/** Ticks every row. Afterwards the job must have nothing to change. */
export async function updateFiles(world: World, isClone = false): Promise<void> {
  const { team, model } = world;
  const readBase = () => team.files.includes('base.yaml') && read(team.lab, 'base.yaml');
  const base = await readBase();
  const update = async () => {
    const { ticked, writes, screens } = await compare(
      world,
      'Update my files',
      isClone,
      (all) => all,
    );
    expect(writes).toEqual([]);
    for (const setting of ticked) model.edit(setting, model.running[setting]);
    if (isClone && model.running.key !== model.deployed.key && ticked.length > 0)
      expect(screens.map(({ text }) => text).join('\n')).toContain(`${ignoredFile} is not here`);
  };
  await (isClone ? team.inClone(update) : update());
  expect(await readBase()).toBe(base);
  if (fails(model.running)) return;

  // The wizard can change neither the job's variable nor an absent file.
  for (const setting of model.outdated()) {
    expect(isClone ? ['url', 'key'] : ['url']).toContain(setting);
    await team.write(setting, model.running[setting]);
    model.edit(setting, model.running[setting]);
  }
  await team.commit();
  const revisions = recordsOf(team.lab.api).length;
  expect(await outputOf(team.lab, team.job())).toContain('Already up to date');
  expect(recordsOf(team.lab.api)).toHaveLength(revisions);
  model.deploy();
  await team.discard();
}

/** @param toggled the row that the person ticks or unticks */
export async function applyFiles(world: World, toggled?: Setting): Promise<void> {
  const { model } = world;
  const { ticked } = await compare(world, 'Apply my files', false, (all, preselected) => {
    for (const setting of preselected) {
      const isOld = model.wasReplaced(setting, model.files[setting]);
      const repairs = fails(model.running) && model.files[setting] === model.working[setting];
      expect(isOld && !repairs, `a hotfix’s old ${setting} is preselected`).toBe(false);
    }
    if (fails(model.files)) expect(preselected).not.toContain('tag');
    const wanted = all.filter((one) => preselected.includes(one) !== (one === toggled));
    return fails(wanted.includes('tag') ? model.files : model.running) ? [] : wanted;
  });
  if (ticked.length > 0) model.apply(ticked);
}

type Choose = (all: Setting[], preselected: Setting[]) => Setting[];

/** Checks the table, ticks the chosen rows, and agrees to the next screen. It stops if no row is chosen. */
async function compare(world: World, direction: string, isClone: boolean, choose: Choose) {
  let ticked: Setting[] = [];
  function* keys(): Generator<string | undefined, undefined, Seen> {
    const home = yield;
    const table = yield home.options?.find(({ label }) => label.startsWith('Compare'))?.label;
    const isBlocked = Boolean(table.options?.find(({ label }) => label === direction)?.blocked);
    expect(isBlocked).toBe(direction === 'Update my files' && fails(world.model.running));
    if (isBlocked) return;

    const list = yield direction;
    const rows = (list.options ?? []).map(({ label, value }) => ({
      label,
      setting: settingOf(world, label),
      isTicked: list.ticked?.includes(value),
    }));
    const settingsOf = (some: typeof rows) => some.map(({ setting }) => setting);
    ticked = choose(settingsOf(rows), settingsOf(rows.filter(({ isTicked }) => isTicked)));
    if (ticked.length === 0) return;
    for (const { label, setting, isTicked } of rows)
      if (isTicked !== ticked.includes(setting)) yield `space ${label}`;
    let review = yield 'enter';
    while (review.title?.startsWith('Which file')) {
      const inGit = world.team.files.includes(savedFile) ? savedFile : 'prod.yaml';
      review = yield review.title?.includes('extraEnv') ? ignoredFile : inGit;
    }
    expect(review.verb && !review.refusal, `${review.title}\n${review.text}`).toBe(true);
    yield review.typed?.word ?? 'y';
  }

  const newest = recordsOf(world.team.lab.api).length;
  const user = keys();
  user.next();
  const result = await world.team.wizard((screen) => user.next(screen).value);
  const [text = ''] = result.screens[1]?.text.split('\n\n') ?? [];
  await checkRows(world, parseTable(text), isClone, text, newest);
  return { ...result, ticked };
}

/** Reads both layouts: a table, or two lines for each value. */
function parseTable(text: string): ShownRow[] {
  const twoLines =
    /^(\S+)(?: \([A-Z_]+\))? \((.*)\)\n {2}(?:your files: (.*) {3}the release: (.*))?/gm;
  if (!text.startsWith('value '))
    return [...text.matchAll(twoLines)].map(([, name = '', fact = '', files, release]) => ({
      name,
      files,
      release,
      fact,
    }));
  return text
    .split('\n')
    .slice(1)
    .map((line) => line.split(/ {2,}/))
    .map(([name = '', ...cells]) => ({
      name,
      files: cells[0],
      release: cells[1],
      fact: cells.at(-1) ?? '',
    }));
}
