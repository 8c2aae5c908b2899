import type { Problem } from '../../base/errors.ts';
import { withUnixLineEnds } from '../../base/line-ends.ts';
import { collect } from '../../base/refuse.ts';
import { commandTarget, typedCommand } from '../../cli/own-command.ts';
import type { Invocation } from '../../cli/parse.ts';
import type { CommandContext } from '../../command-context.ts';
import { readTextFile } from '../../files/read-text.ts';
import { correctSets } from '../../values/correct-sets.ts';
import { findPasswordsInSets } from '../../values/credentials.ts';
import { type Layers, userValues } from '../../values/layers.ts';
import { printPath, upToList } from '../../values/path.ts';
import { applySets, listSetFiles, setKinds } from '../../values/set.ts';
import { hasNode, type Path } from '../../values/tree.ts';
import { findUnknownPaths } from '../../values/validate.ts';
import type { ValueChoices } from './stack-layers.ts';

/**
 * Reads `--set` and its variants, and the files that they name.
 * @param problems receives unreadable files, and passwords in arguments
 */
export async function readSets(
  { flags, stdin }: CommandContext,
  problems: Problem[],
): Promise<Required<Pick<ValueChoices, 'sets' | 'setFiles'>>> {
  const sets = setKinds.flatMap((kind) =>
    flags.list(kind).map((expression) => ({ kind, expression })),
  );
  const setFiles = new Map<string, string>();
  for (const path of listSetFiles(sets)) {
    const text = await collect(() => readTextFile(path, { stdin }), problems);
    setFiles.set(path, withUnixLineEnds(text ?? ''));
  }
  // Escapes can hide a password from the earlier search in the plain arguments. Report each only once.
  const isKnown = ({ message, where }: Problem) =>
    problems.some((known) => known.message === message && known.where === where);
  const typed = sets.map((set) => ({
    flag: `--${set.kind}`,
    values: applySets({}, [set], () => '').values,
  }));
  problems.push(...findPasswordsInSets(typed).filter((problem) => !isKnown(problem)));
  return { sets, setFiles };
}

/** Returns the paths of the lists in which `--set` changes single items. */
export function editedLists(layers: Layers): readonly Path[] {
  return layers
    .flatMap(({ typed = [] }) => typed)
    .filter((path) => upToList(path).length < path.length)
    .map(upToList);
}

/** Adds the corrected command to the last problem, if common mistakes with `--set` explain the problems. */
export function withCorrectedSets(
  { invocation }: CommandContext,
  { chosen, layers }: { readonly chosen: ValueChoices; readonly layers: Layers },
  problems: readonly Problem[],
): readonly Problem[] {
  const lastProblem = problems.at(-1);
  // A corrected command does not help if an environment variable holds the expression.
  const isInVariable = setKinds.some((kind) => invocation.fromEnvironment.has(kind));
  if (!lastProblem || !chosen.sets?.length || isInVariable) return problems;
  const below = userValues(layers.filter(({ origin }) => origin.kind !== 'set'));
  const sets = correctSets(below, chosen.sets);
  if (!sets) {
    const { where = '' } = lastProblem;
    const lacksList = editedLists(layers).some(
      (list) => !hasNode(below, list) && where.startsWith(`${printPath(list)}[`),
    );
    // An unknown key is wrong whatever the list holds.
    const isUnknown = findUnknownPaths(userValues(layers)).map(printPath).includes(where);
    if (!lacksList || isUnknown) return problems;
    const next = [lastProblem.next, adviseOnList(invocation)].filter(Boolean).join(' ');
    return problems.with(-1, { ...lastProblem, next });
  }
  const changes = setKinds.map((kind) => [
    kind,
    sets.filter((set) => set.kind === kind).map(({ expression }) => expression),
  ]);
  const command = typedCommand(commandTarget(invocation), Object.fromEntries(changes));
  return problems.with(-1, { ...lastProblem, next: `Run this instead: ${command}` });
}

function adviseOnList({ command, chart }: Invocation): string {
  const start = 'To change an item in the list of a running release';
  if (command === 'render') return `${start}, give its values with -f.`;
  if (command !== 'install') return `${start}, use --reuse-values.`;
  return `${start}, use upgrade${chart ? ' --reuse-values' : ''}.`;
}
