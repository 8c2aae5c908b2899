import fc from 'fast-check';
import type { HelmName } from '../support/on-cluster.ts';
import { anyMove, growOnRestart, install, reinstall } from './arbitrary-moves.ts';
import type { AuditedCluster } from './audited-cluster.ts';
import type { Model } from './model.ts';
import { type Move, play } from './moves.ts';
import { observe } from './observe.ts';
import { readPipelines, writeSource } from './pipelines.ts';
import { BrokenPromise } from './promises.ts';
import { settings } from './settings.ts';
import { closeWorld, openWorld, type World } from './world.ts';

export interface History {
  readonly helm: HelmName;
  readonly moves: readonly Move[];
}

export interface Result extends History {
  readonly transcript: readonly string[];
  readonly error?: unknown;
}

interface Real {
  readonly world: World;
  readonly played: Move[];
}

type Command = fc.AsyncCommand<Model, Real>;

/** @param ifAbsent takes the move's place while nothing is installed */
function command(move: Move, ifAbsent = move): Command {
  return {
    check: () => true,
    async run(model, { world, played }) {
      const chosen = model.state.revisions.length > 0 ? move : ifAbsent;
      played.push(chosen);
      await play({ world, model }, chosen);
      // A program that refuses everything would keep every promise.
      if (played.length === 1 && chosen[0] === 'run' && model.state.revisions.length === 0)
        throw new Error(`The first command installed nothing: ${model.lastRun?.output}`);
    },
    toString: () => JSON.stringify(move),
  };
}

async function live(
  cluster: AuditedCluster,
  helm: HelmName,
  commands: Iterable<Command>,
): Promise<Result> {
  const world = await openWorld(cluster, helm);
  const played: Move[] = [];
  const result = { helm, moves: played, transcript: world.transcript };
  try {
    await writeSource(world, 'nightly');
    const state = await observe(world);
    const pipelines = await readPipelines(world, state);
    const model: Model = { state, pipelines, ran: new Set(), discarded: new Set() };
    await fc.asyncModelRun(() => ({ model, real: { world, played } }), commands);
    await play({ world, model }, ['end']);
    return result;
  } catch (error) {
    return { ...result, error };
  } finally {
    await closeWorld(world);
  }
}

export function replay(cluster: AuditedCluster, { helm, moves }: History): Promise<Result> {
  return live(
    cluster,
    helm,
    moves.map((move) => command(move)),
  );
}

/**
 * Runs the history of a seed. If it breaks a promise, looks for a shorter one that breaks
 * the same.
 * @returns the whole history, then each shorter one
 */
export async function explore(cluster: AuditedCluster, seed: number): Promise<Result[]> {
  const helm = seed % 2 === 0 ? 'helm4' : 'helm3';
  const { maxMoves, shrinkSeconds } = settings;
  const start = fc
    .tuple(install, fc.boolean())
    .map(([line, needsRestart]) => [
      command(['run', line]),
      ...(needsRestart ? [command(growOnRestart)] : []),
    ]);
  // Each attempt takes many seconds, so shrinking only removes moves.
  const one = fc.noShrink(fc.tuple(anyMove, reinstall).map((both) => command(...both)));
  const commands = fc.commands([one], { maxCommands: maxMoves, size: 'max' });
  const results: Result[] = [];
  let end = Number.POSITIVE_INFINITY;
  const property = fc.asyncProperty(fc.noShrink(start), commands, async (first, rest) => {
    if (Date.now() >= end) return true;
    const [whole] = results;
    fc.pre(whole !== undefined || [...rest].length >= maxMoves / 2);
    const result = await live(cluster, helm, [...first, ...rest]);
    if (whole && brokenBy(result) !== brokenBy(whole)) return true;
    if (!whole) end = Date.now() + shrinkSeconds * 1000;
    results.push(result);
    return brokenBy(result) === undefined;
  });
  const { errorInstance } = await fc.check(property, { seed, numRuns: 1, unbiased: true });
  if (results.length === 0) throw errorInstance;
  return results;
}

function brokenBy({ error }: Result): number | undefined {
  return error instanceof BrokenPromise ? error.number : undefined;
}

export function describeResult({ helm, moves, transcript, error }: Result): string {
  const problem = error instanceof Error && !(error instanceof BrokenPromise) ? error.stack : error;
  return [
    `With ${helm}:`,
    ...transcript.map((line) => `  ${line}`),
    ...(error ? [String(problem)] : []),
    `Replay: HISTORIES_REPLAY='${JSON.stringify({ helm, moves })}' npm run test:histories`,
  ].join('\n');
}
