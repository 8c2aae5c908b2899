// @module-tag slow

// Teams edit, hotfix, roll back and deploy at random, and a model says how each step must end.
// docs/testing.md lists the variables.

import { test } from 'vitest';
import { drawHistory, parseHistory, playHistory } from '../../support/random-deploys/player.ts';

const { DEPLOYS = '30', DEPLOYS_SEED = '100', DEPLOYS_REPLAY } = process.env;

/** Shortening a history plays it up to twelve more times. */
const timeout = 600_000;

/**
 * These seeds bring a rotated URL (3), a forgotten ignored file (17), two hotfixes of a tag and a plan
 * with a key (19), two hotfixes of a list (26), and a rollback of a list (355).
 * Choose them again if you change the steps or their weights.
 */
const seedsOfGate = [3, 17, 19, 26, 355];
const furtherSeeds = Array.from(
  { length: Number(DEPLOYS) },
  (_, index) => Number(DEPLOYS_SEED) + index,
);

if (DEPLOYS_REPLAY)
  test(DEPLOYS_REPLAY, { timeout }, () => playHistory(parseHistory(DEPLOYS_REPLAY)));
else {
  test.each(seedsOfGate)('fixed seed %i', { timeout }, async (seed) =>
    playHistory(await drawHistory(seed)),
  );
  test.each(furtherSeeds)('further seed %i', { timeout, tags: 'extended' }, async (seed) =>
    playHistory(await drawHistory(seed)),
  );
}
