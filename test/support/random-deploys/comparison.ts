// Judges what the program says about the files and the release: each row is true, and none is missing.

import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import { getNode } from '../../../src/values/tree.ts';
import { deployedValues, recordsOf } from '../memory/helm.ts';
import { read } from '../memory/team.ts';
import { fails, type Setting } from './model.ts';
import { savedFile, type World } from './team.ts';
import { forms } from './values.ts';

export interface ShownRow {
  readonly name: string;
  /** Both sides are undefined if the row does not show them. */
  readonly files?: string | undefined;
  readonly release?: string | undefined;
  readonly fact: string;
}

/** Fails for any other value, such as a flag, a preset or the pipeline of the job. */
export function settingOf({ team }: World, name: string): Setting {
  const setting = team.settings.find((one) => forms[one].name.test(name));
  if (!setting) throw new Error(`No step has changed ${name}, but it has a row.`);
  return setting;
}

/** @param isClone whether the ignored file is absent */
export async function checkStatus(world: World, isClone = false): Promise<void> {
  const { stdout, writes } = await world.team.lab.run('status --output json');
  expect(writes).toEqual([]);
  const notices: string[] = JSON.parse(stdout).notices;
  const lines = notices.find((text) => text.includes('and the release differ'))?.split('\n') ?? [];
  const rows = lines
    .filter((line) => line.startsWith(' '))
    .map((line): ShownRow => {
      const [, name = line, text = '', fact = ''] =
        /^ +(\S+)(?: \(.*?\))?: (.*?) \((.*)\)$/.exec(line) ?? [];
      const [, files, release] = /^(.*) in your files, (.*) in the release$/.exec(text) ?? [];
      return { name, files, release, fact };
    });
  await checkRows(world, rows, isClone, notices.join('\n'));
}

/**
 * @param text all that was shown, for the message of a failure
 * @param newest the revision that the rows were compared with
 */
export async function checkRows(
  world: World,
  rows: readonly ShownRow[],
  isClone: boolean,
  text: string,
  newest = recordsOf(world.team.lab.api).length,
): Promise<void> {
  const { team, model } = world;
  // The program can compare these only with what the last deploy had.
  const isUnseen = (setting: Setting) => setting === 'url' || (isClone && setting === 'key');
  const sideOf = (setting: Setting) => (isUnseen(setting) ? model.deployed : model.files)[setting];
  const shown = new Set(rows.map(({ name }) => settingOf(world, name)));
  const sparesUrl = !shown.has('url') && (await namesRunningSecret(world));
  const differing = team.settings.filter(
    (setting) => sideOf(setting) !== model.running[setting] && !(setting === 'url' && sparesUrl),
  );
  expect(shown, text).toEqual(new Set(differing));

  for (const { name, files, release, fact } of rows) {
    const setting = settingOf(world, name);
    expect(
      isTrue(world, setting, sideOf(setting), fact, newest),
      `${name} (${fact})\n${text}`,
    ).toBe(true);
    // Passwords are masked, and `status` only names free text.
    if (setting === 'url' || setting === 'key' || (setting === 'list' && !files)) continue;
    expect(files, text).toMatch(patternOf(setting, model.files[setting]));
    expect(release, text).toMatch(patternOf(setting, model.running[setting]));
  }
}

/** The saved file gets the name of a hotfix's Secret. Then only the job's variable may differ, which needs no row. */
async function namesRunningSecret({ team }: World): Promise<boolean> {
  const { existingSecret } = deployedValues(team.lab.api).dispatch.redis;
  return (
    team.files.includes(savedFile) && (await read(team.lab, savedFile)).includes(existingSecret)
  );
}

/** A row shows a list whole, or only the part that differs. */
function patternOf(setting: Setting, edition: number): RegExp {
  if (setting === 'list') return edition ? new RegExp(`\\bpool-${edition}\\b`) : /^(none|\[\])$/;
  return new RegExp(`^${RegExp.escape(String(forms[setting].value(edition)))}$`);
}

/** @param edition the files' side of the row */
function isTrue(
  { team, model }: World,
  setting: Setting,
  edition: number,
  fact: string,
  newest: number,
): boolean {
  const isHotfix = model.working[setting] !== model.deployed[setting];
  const isOld = model.wasReplaced(setting, edition);
  const isBadTag = setting === 'tag' && edition < 0;
  const { path, value } = forms[setting];
  const hasHad = (revision: number) =>
    isDeepStrictEqual(getNode(team.record(revision).config, path), value(edition));
  const [, failed] = /^failed in revision (\d+)$/.exec(fact) ?? [];
  if (failed)
    return (
      team.record(Number(failed)).config.image.tag.includes('unpullable') && hasHad(Number(failed))
    );
  if (fact === 'failing now')
    return fails(model.running) && model.running[setting] !== model.working[setting];
  if (fact === 'hotfix') return isOld;
  if (fact === 'both changed') return isHotfix && edition !== model.deployed[setting] && !isBadTag;

  const isKnown = Array.from({ length: Math.min(newest, 10) }, (_, age) => newest - age).some(
    hasHad,
  );
  return fact === (isKnown ? 'ran before' : 'edited') && !isHotfix && !isOld && !isBadTag;
}
