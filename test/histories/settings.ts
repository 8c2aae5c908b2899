import { join, resolve } from 'node:path';
import { wholeNumber } from '../support/whole-number.ts';

const { env } = process;

/** README.md describes the variables. */
export const settings = {
  count: wholeNumber('HISTORIES', 2),
  teams: wholeNumber('HISTORIES_TEAMS', 0),
  firstSeed: wholeNumber('HISTORIES_SEED', 1),
  maxMoves: wholeNumber('HISTORIES_MOVES', 12),
  shrinkSeconds: wholeNumber('HISTORIES_SHRINK_SECONDS', 120),
  checkout: resolve(env.HISTORIES_CHECKOUT ?? join(import.meta.dirname, '../..')),
  promises: env.HISTORIES_PROMISES?.split(',').map(Number),
  replay: env.HISTORIES_REPLAY,
  isAllStrict: Boolean(env.HISTORIES_STRICT),
  isVerbose: Boolean(env.HISTORIES_VERBOSE),
};
