// Draws a history, plays it, and shortens it if it fails.

import * as fc from 'fast-check';
import { expect } from 'vitest';
import * as z from 'zod/mini';
import { expectNoSecret } from '../secrets.ts';
import { checkStatus } from './comparison.ts';
import { Model, type Setting } from './model.ts';
import { type StepName, steps } from './steps.ts';
import { type Kind, kinds, settingsOf, Team, type World } from './team.ts';
import { secrets, valuesOf } from './values.ts';

interface Move {
  readonly step: StepName;
  readonly setting: Setting;
}

export interface History {
  readonly kind: Kind;
  readonly moves: readonly Move[];
}

/** Checks what must hold after every step. On the way, the team commits or discards its changes. */
async function check(world: World, commits: boolean): Promise<void> {
  const { team, model } = world;
  expect(team.running()).toEqual(valuesOf(model.running, team.settings, team.first));
  expectNoSecret(await team.seenByGit(), ...secrets);
  await (commits ? team.commit() : team.discard());
  await checkStatus(world);
  const shown = team.shown.splice(0);
  expectNoSecret(shown, ...secrets);
  // The key lives in the ignored file, so the saved file does not lack it.
  expect(
    JSON.stringify(shown).match(/xerv-values\.yaml (will lack|lacks) this change[^".]*?extraEnv/),
  ).toBeNull();
}

const kindNames = Object.keys(kinds) as Kind[];
const stepNames = Object.keys(steps) as StepName[];

/** A history changes only two settings, so that its steps often meet in one value. It ends with a deploy. */
export async function drawHistory(seed: number): Promise<History> {
  const kind = kindNames[seed % kindNames.length] as Kind;
  const step = fc.oneof(
    ...stepNames.map((name) => ({ weight: steps[name].weight, arbitrary: fc.constant(name) })),
  );
  const moves = fc
    .shuffledSubarray(settingsOf(kind), { minLength: 2, maxLength: 2 })
    .map((settings) => fc.record({ step, setting: fc.constantFrom(...settings) }))
    .chain((move) => fc.array(move, { minLength: 12, maxLength: 12 }));
  const [drawn = []] = await fc.sample(fc.noBias(moves), { seed, numRuns: 1 });
  return { kind, moves: [...drawn, { step: 'deploy', setting: 'tag' }] };
}

/** Writes a history as in `saved hotfix:list rollback deploy`. */
export const printHistory = ({ kind, moves }: History): string =>
  [
    kind,
    ...moves.map(({ step, setting }) => (steps[step].takesSetting ? `${step}:${setting}` : step)),
  ].join(' ');

export function parseHistory(text: string): History {
  const [first, ...words] = text.trim().split(/\s+/);
  const kind = z.parse(z.enum(kindNames), first);
  const move = z.object({ step: z.enum(stepNames), setting: z.enum(settingsOf(kind)) });
  const moves = words.map((word) => {
    const [step, setting = 'tag'] = word.split(':');
    return z.parse(move, { step, setting });
  });
  return { kind, moves };
}

interface Failure {
  /** The moves that were played, up to the one that failed. */
  readonly history: History;
  readonly error: unknown;
}

async function findFailure({ kind, moves }: History): Promise<Failure | undefined> {
  const world = { team: await Team.open(kind), model: new Model() };
  const played: Move[] = [];
  for (const move of moves) {
    const { isPossible, play, commits = false } = steps[move.step];
    if (isPossible && !isPossible(world, move.setting)) continue;
    played.push(move);
    try {
      await play(world, move.setting);
      await check(world, commits);
    } catch (error) {
      return { history: { kind, moves: played }, error };
    }
  }
  return undefined;
}

/** Tries once to leave out each move. fast-check's own shrinking needs too many of these slow runs. */
async function shorten(failure: Failure): Promise<Failure> {
  let shortest = failure;
  for (const move of failure.history.moves.slice(0, -1).toReversed()) {
    const { kind, moves } = shortest.history;
    if (!moves.includes(move)) continue;
    shortest =
      (await findFailure({ kind, moves: moves.filter((one) => one !== move) })) ?? shortest;
  }
  return shortest;
}

/** Fails with the shortest history found. */
export async function playHistory(history: History): Promise<void> {
  const failure = await findFailure(history);
  if (!failure) return;
  const shortest = await shorten(failure);
  throw new Error(`The last step fails: DEPLOYS_REPLAY='${printHistory(shortest.history)}'`, {
    cause: shortest.error,
  });
}
