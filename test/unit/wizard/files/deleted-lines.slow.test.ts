// @module-tag slow
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { deployedValues } from '../../../support/memory/helm.ts';
import type { Lab } from '../../../support/memory/lab.ts';
import { outputOf } from '../../../support/memory/output-of.ts';
import { file, openInstalled } from '../../../support/memory/saved-file-team.ts';
import { labelsOf, read, save } from '../../../support/memory/team.ts';

/** Lets a change fail, saves this text in the saved file, and tries again. */
async function retryWith(lab: Lab, flags: string, text: string) {
  const line = `--context lab --set image.pullPolicy=Never ${flags}`;
  const isFaulty = () => JSON.stringify(deployedValues(lab.api)).includes('Never');
  let isSaved = false;
  await lab.wizard(['enter', 'y', 'Try again', 'y'], line, () => {
    if (isSaved || !isFaulty()) return;
    writeFileSync(join(lab.directory, file), text);
    isSaved = true;
  });
  expect([isSaved, isFaulty()]).toEqual([true, false]);
}

test('deleting the lines of a failed change brings back the values that ran', async () => {
  const lab = await openInstalled();
  await save(lab, 'base.yaml', 'podLabels: {tier: base}');
  await outputOf(lab, `install -f base.yaml -f ${file} --yes`);
  const committed = await read(lab, file);

  await retryWith(lab, '--set podLabels.tier=hot', committed);

  expect([labelsOf(lab).tier, await read(lab, file)]).toEqual(['base', committed]);
});

test('deleting an older line brings back the default, which stays out of the file', async () => {
  const lab = await openInstalled();
  const without = await read(lab, file);
  await outputOf(lab, 'upgrade --set terminationGracePeriodSeconds=77 --yes');

  await retryWith(lab, '', without);

  expect(deployedValues(lab.api).terminationGracePeriodSeconds).not.toBe(77);
  expect(await read(lab, file)).toBe(without);
});

test('deleting a line that the failed change had replaced brings back the default, too', async () => {
  const lab = await openInstalled();
  const without = await read(lab, file);
  await outputOf(lab, 'upgrade --set terminationGracePeriodSeconds=77 --yes');

  await retryWith(lab, '--set terminationGracePeriodSeconds=88', without);

  expect([77, 88]).not.toContain(deployedValues(lab.api).terminationGracePeriodSeconds);
});

test('a key that the deleted lines leave empty removes no value that ran', async () => {
  const lab = await openInstalled();
  const emptied = `${await read(lab, file)}image:\n`;
  await outputOf(lab, 'upgrade --xerv-version 0.1.1 --values-out /dev/null --yes');

  await retryWith(lab, '--set image.tag=0.1.2', emptied);

  expect(deployedValues(lab.api).image).toMatchObject({ tag: '0.1.1' });
});

test('free text of another file becomes no answer, which a saved session would hold', async () => {
  const lab = await openInstalled();
  await save(lab, 'secrets.yaml', 'podAnnotations: {licence: hunter2}');
  await outputOf(lab, `install -f ${file} -f secrets.yaml --yes`);

  await retryWith(lab, '--set podAnnotations.licence=typed', await read(lab, file));

  expect(JSON.stringify(deployedValues(lab.api))).not.toMatch(/hunter2|typed/);
});

test('taking the failed change back in the file keeps a colleague’s hotfix', async () => {
  const lab = await openInstalled();
  const committed = await read(lab, file);
  await outputOf(lab, 'upgrade --set podLabels.a=hot --values-out /dev/null --yes');

  await retryWith(lab, '--set podLabels.a=next', committed);

  expect([labelsOf(lab).a, await read(lab, file)]).toEqual(['hot', committed]);
});
