// @module-tag slow

// Teams edit, hotfix, roll back and deploy at random, and a model says how each step must end.
// docs/testing.md lists the variables.

import { describe, test } from 'vitest';
import {
  drawPlanting,
  playPlanting,
  writtenPlantings,
} from '../../support/random-deploys/planted-keys.ts';
import { drawHistory, parseHistory, playHistory } from '../../support/random-deploys/player.ts';

const { DEPLOYS = '30', DEPLOYS_SEED = '100', DEPLOYS_REPLAY } = process.env;

/** Shortening a history plays it up to twelve more times. */
const timeout = 600_000;

/** Unlike a seed, a written history stays the same if you change the steps or their weights. */
const written = {
  'a rotated URL': 'saved hotfix-and-commit:url hotfix:url deploy update-my-files',
  'a job’s new URL, seen from a clone': 'saved+secrets edit:url deploy status-in-clone',
  'a forgotten ignored file, and a plan with a key':
    'own+secrets deploy-without-ignored-file save-plan-for-git',
  'two hotfixes of a tag': 'saved+secrets hotfix-and-commit:tag hotfix:tag deploy apply-my-files',
  'two hotfixes of a list': 'own+secrets hotfix-and-commit:list hotfix:list deploy update-my-files',
  'a rollback of a list': 'saved+secrets hotfix-and-commit:list rollback-and-commit deploy',
  'a hotfix in a clone':
    'own+secrets hotfix-with-helm:tag hotfix:key status-in-clone update-my-files-in-clone',
  'a failed tag': 'own+secrets fail-and-roll-back edit:memory apply-my-files update-my-files',
  'an unticked edit': 'own+secrets edit:memory edit:tag apply-my-files-and-toggle:tag deploy',
  'an unticked new list': 'saved edit:list edit:tag apply-my-files-and-toggle:list deploy',
  'an applied removal': 'own+secrets edit:list deploy revert:list apply-my-files edit:list deploy',
  'an unticked hotfix': 'saved+secrets hotfix:tag hotfix:url edit:memory apply-my-files deploy',
  'a key beside the saved file': 'saved+secrets hotfix:key rollback',
  'a release that is failing': 'saved fail update-my-files revert:tag apply-my-files deploy',
};
const seeds = Array.from({ length: Number(DEPLOYS) }, (_, index) => Number(DEPLOYS_SEED) + index);

if (DEPLOYS_REPLAY)
  test(DEPLOYS_REPLAY, { timeout }, () => playHistory(parseHistory(DEPLOYS_REPLAY)));
else {
  test.each(Object.entries(written))('%s', { timeout }, (_, history) =>
    playHistory(parseHistory(history)),
  );
  test.each(seeds)('seed %i', { timeout, tags: 'extended' }, async (seed) =>
    playHistory(await drawHistory(seed)),
  );
}

describe('a planted key reaches no log, and no file for Git', () => {
  test.each(writtenPlantings)('$kind, Git is $git: $steps', { timeout }, playPlanting);
  test.each(seeds)('seed %i', { timeout, tags: 'extended' }, async (seed) =>
    playPlanting(await drawPlanting(seed)),
  );
});
