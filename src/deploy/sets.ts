import type { CommandContext } from '../command-context.ts';
import type { Problem } from '../errors.ts';
import { readTextFile } from '../files/read-text.ts';
import { withStartingRange } from '../questions/starting-range.ts';
import { findPasswordsInSets } from '../values/credentials.ts';
import { type Layers, userValues } from '../values/layers.ts';
import { applySets, listSetFiles, setKinds } from '../values/set.ts';
import { collect } from './refuse.ts';

/**
 * Adds `--set`, `--set-string`, `--set-json` and `--set-file` on top of other layers.
 * @param problems receives all problems, passwords in arguments included
 */
export async function readSets(
  { flags, stdin }: CommandContext,
  layers: Layers,
  problems: Problem[],
): Promise<Layers> {
  const sets = setKinds.flatMap((kind) =>
    flags.list(kind).map((expression) => ({ kind, expression })),
  );
  if (sets.length === 0) return layers;
  const contents = new Map(
    await Promise.all(
      listSetFiles(sets).map(async (path) => {
        const text = await collect(() => readTextFile(path, { stdin }), problems);
        return [path, text ?? ''] as const;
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
  return withStartingRange([...layers, ...applied.layers]);
}
