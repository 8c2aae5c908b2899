import type { Arbitrary } from 'fast-check';
import * as fc from 'fast-check';
import { anyMove, growOnRestart, install, reinstall } from './arbitrary-moves.ts';
import { anyTurn, firstTurns } from './arbitrary-turns.ts';
import type { AuditedCluster } from './audited-cluster.ts';
import type { Move } from './moves.ts';
import { BrokenPromise } from './promises.ts';
import { settings } from './settings.ts';
import {
  alone,
  closeGround,
  type OpenStage,
  openGround,
  type Stage,
  type Turn,
  team,
} from './stage.ts';
import type { Setup } from './world.ts';

export type History = Setup &
  ({ readonly moves: readonly Move[] } | { readonly turns: readonly Turn[] });

export interface Result {
  readonly history: History;
  readonly transcript: readonly string[];
  readonly error?: unknown;
}

/** A kind of history. */
interface Kind<Step> {
  readonly open: OpenStage<Step>;
  readonly start: Arbitrary<readonly Step[]>;
  /** A step, and the step that takes its place while nothing is installed. */
  readonly next: Arbitrary<[Step, Step]>;
  readonly historyOf: (setup: Setup, steps: readonly Step[]) => History;
}

export const onePerson: Kind<Move> = {
  open: alone,
  start: fc
    .tuple(install, fc.boolean())
    .map(([line, needsRestart]) => [['run', line], ...(needsRestart ? [growOnRestart] : [])]),
  next: fc.tuple(anyMove, reinstall),
  historyOf: (setup, moves) => ({ ...setup, moves }),
};

export const twoPeople: Kind<Turn> = {
  open: team,
  start: firstTurns,
  next: anyTurn,
  historyOf: (setup, turns) => ({ ...setup, turns }),
};

type Command<Step> = fc.AsyncCommand<Stage<Step>, Step[]>;

function command<Step>(step: Step, ifAbsent = step): Command<Step> {
  return {
    check: () => true,
    async run(stage, played) {
      const chosen = stage.isInstalled(step) ? step : ifAbsent;
      played.push(chosen);
      await stage.play(chosen);
    },
    toString: () => JSON.stringify(step),
  };
}

async function live<Step>(
  cluster: AuditedCluster,
  setup: Setup,
  kind: Kind<Step>,
  commands: Iterable<Command<Step>>,
): Promise<Result> {
  const ground = await openGround(cluster, setup);
  const played: Step[] = [];
  const result = { history: kind.historyOf(setup, played), transcript: ground.transcript };
  try {
    const stage = await kind.open(ground);
    await fc.asyncModelRun(() => ({ model: stage, real: played }), commands);
    for (const step of stage.ending) await stage.play(step);
    return result;
  } catch (error) {
    return { ...result, error };
  } finally {
    await closeGround(ground);
  }
}

const commandsOf = <Step>(steps: readonly Step[]) => steps.map((step) => command(step));

export function replay(cluster: AuditedCluster, history: History): Promise<Result> {
  const { helm, historyMax } = history;
  const setup = { helm, historyMax, isStrict: settings.isAllStrict || history.isStrict };
  if ('turns' in history) return live(cluster, setup, twoPeople, commandsOf(history.turns));
  return live(cluster, setup, onePerson, commandsOf(history.moves));
}

/**
 * Runs the history of a seed. If it breaks a promise, looks for a shorter one that breaks
 * the same.
 * @returns the whole history, then each shorter one
 */
export async function explore<Step>(
  cluster: AuditedCluster,
  kind: Kind<Step>,
  seed: number,
): Promise<Result[]> {
  const setup: Setup = {
    helm: seed % 2 === 0 ? 'helm4' : 'helm3',
    historyMax: [undefined, 1, 2][seed % 3],
    isStrict: settings.isAllStrict || seed % 4 >= 2,
  };
  const { maxMoves, shrinkSeconds } = settings;
  const start = kind.start.map(commandsOf);
  // Each attempt takes many seconds, so shrinking only removes moves.
  const one = fc.noShrink(kind.next.map((both) => command(...both)));
  const commands = fc.commands([one], { maxCommands: maxMoves, size: 'max' });
  const results: Result[] = [];
  let end = Number.POSITIVE_INFINITY;
  const property = fc.property(fc.noShrink(start), commands, async (first, rest) => {
    if (Date.now() >= end) return true;
    const [whole] = results;
    fc.pre(whole !== undefined || [...rest].length >= maxMoves / 2);
    const result = await live(cluster, setup, kind, [...first, ...rest]);
    if (whole && brokenBy(result) !== brokenBy(whole)) return true;
    if (!whole) end = Date.now() + shrinkSeconds * 1000;
    results.push(result);
    return brokenBy(result) === undefined;
  });
  await fc.assert(property, { seed, numRuns: 1, plugins: [fc.unbiased()] }).catch((error) => {
    // The results describe a broken promise better than fast-check does.
    if (results.length === 0) throw error;
  });
  return results;
}

function brokenBy({ error }: Result): number | undefined {
  return error instanceof BrokenPromise ? error.number : undefined;
}

export function describeResult({ history, transcript, error }: Result): string {
  const problem = error instanceof Error && !(error instanceof BrokenPromise) ? error.stack : error;
  return [
    `With ${history.helm}${history.historyMax ? ` and HELM_MAX_HISTORY=${history.historyMax}` : ''}${history.isStrict ? ', in a strict namespace' : ''}:`,
    ...transcript.map((line) => `  ${line}`),
    ...(error ? [String(problem)] : []),
    `Replay: HISTORIES_REPLAY='${JSON.stringify(history)}' npm run test:histories`,
  ].join('\n');
}
