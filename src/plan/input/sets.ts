import type { Problem } from '../../base/errors.ts';
import { withUnixLineEnds } from '../../base/line-ends.ts';
import { collect } from '../../base/refuse.ts';
import { commandTarget, typedCommand } from '../../cli/own-command.ts';
import type { CommandContext } from '../../command-context.ts';
import { readTextFile } from '../../files/read-text.ts';
import { withStartingRange } from '../../questions/starting-range.ts';
import { correctSets } from '../../values/correct-sets.ts';
import { findPasswordsInSets } from '../../values/credentials.ts';
import { type Layers, userValues } from '../../values/layers.ts';
import { withLiveLineEnds } from '../../values/live-line-ends.ts';
import { applySets, listSetFiles, type SetExpression, setKinds } from '../../values/set.ts';
import type { Tree } from '../../values/tree.ts';

/**
 * Adds `--set` and its variants on top of other layers.
 * @param problems receives all problems, passwords in arguments included
 * @param live the user's values of the live release
 */
export async function readSets(
  { flags, stdin }: CommandContext,
  layers: Layers,
  problems: Problem[],
  live: Tree = {},
): Promise<Layers> {
  const sets = setsOf(flags);
  if (sets.length === 0) return layers;
  const contents = new Map(
    await Promise.all(
      listSetFiles(sets).map(async (path) => {
        const text = await collect(() => readTextFile(path, { stdin }), problems);
        return [path, withUnixLineEnds(text ?? '')] as const;
      }),
    ),
  );
  const applied = applySets(userValues(layers), sets, (path) => contents.get(path) ?? '');
  // Escapes can hide a password from the earlier search in the plain arguments. Report each only once.
  const isKnown = ({ message, where }: Problem) =>
    problems.some((known) => known.message === message && known.where === where);
  problems.push(
    ...applied.problems,
    ...findPasswordsInSets(
      applied.layers.map(({ origin, values }) => ({
        flag: origin.kind === 'set' ? origin.flag : '',
        values,
      })),
    ).filter((problem) => !isKnown(problem)),
  );
  const files = [...contents.values()];
  const added = applied.layers.map((layer) => ({
    ...layer,
    values: withLiveLineEnds(layer.values, live, files),
  }));
  return withStartingRange([...layers, ...added]);
}

function setsOf(flags: CommandContext['flags']): readonly SetExpression[] {
  return setKinds.flatMap((kind) => flags.list(kind).map((expression) => ({ kind, expression })));
}

/**
 * Adds the corrected command to the last problem, if common mistakes with `--set` explain them all.
 * @param below the layers below `--set`
 */
export function withCorrectedSets(
  { flags, invocation }: CommandContext,
  below: Layers,
  problems: readonly Problem[],
): readonly Problem[] {
  const lastProblem = problems.at(-1);
  // A corrected command does not help if an environment variable holds the expression.
  if (!lastProblem || setKinds.some((kind) => invocation.fromEnvironment.has(kind)))
    return problems;
  const sets = correctSets(userValues(below), setsOf(flags));
  if (!sets) return problems;
  const changes = setKinds.map((kind) => [
    kind,
    sets.filter((set) => set.kind === kind).map(({ expression }) => expression),
  ]);
  const command = typedCommand(commandTarget(invocation), Object.fromEntries(changes));
  return problems.with(-1, { ...lastProblem, next: `Run this instead: ${command}` });
}
