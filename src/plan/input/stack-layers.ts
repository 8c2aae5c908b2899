import type { Problem } from '../../base/errors.ts';
import type { Answers } from '../../base/question-id.ts';
import { readAgain } from '../../files/read-text.ts';
import { questions } from '../../questions/catalogue.ts';
import { flagOf } from '../../questions/question.ts';
import { withStartingRange } from '../../questions/starting-range.ts';
import { type Layer, type Layers, userValues } from '../../values/layers.ts';
import { applySets, type SetExpression } from '../../values/set.ts';
import type { Tree } from '../../values/tree.ts';
import { withCarriedRange, withOneAutoscaler } from './one-autoscaler.ts';

/** Everything that gives values, from the weakest to the strongest. */
export interface ValueChoices {
  readonly presets?: readonly { readonly name: string; readonly values: Tree }[];
  readonly files?: readonly {
    readonly path: string;
    readonly values: Tree;
    /** Set if the file has no text at all. */
    readonly isBlank?: boolean;
  }[];
  /** The answers by question id, written as for their flags. A URL may hold a password. */
  readonly answers?: Answers;
  /** Set for the wizard's own answers. Flags write the ranges of both autoscalers, and jobs rely on that. */
  readonly sparesIdleAutoscaler?: boolean;
  /** The layer of `--pipeline` or `--no-pipeline`. */
  readonly pipeline?: Layers;
  readonly sets?: readonly SetExpression[];
  /** The content of each file that `--set-file` names, by its path. */
  readonly setFiles?: ReadonlyMap<string, string> | undefined;
}

/**
 * Turns choices into layers of values. Commands and the wizard both call it, so that the same choices
 * have the same effect. An invalid answer or `--set` gives a problem instead of a layer.
 * @param live the release whose values the choices change
 */
export function stackLayers(
  {
    presets = [],
    files = [],
    answers = {},
    pipeline = [],
    sets = [],
    setFiles,
    sparesIdleAutoscaler,
  }: ValueChoices,
  live?: { readonly revision: number; readonly values: Tree },
): {
  readonly layers: Layers;
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
} {
  const layers: Layer[] = [];
  const problems: Problem[] = [];
  if (live) layers.push({ origin: { kind: 'live', revision: live.revision }, values: live.values });
  for (const { name, values } of presets) layers.push({ origin: { kind: 'preset', name }, values });
  for (const { path, values } of files)
    layers.push({ origin: { kind: 'file', path }, values, readAgain });
  for (const question of questions) {
    const text = answers[question.id];
    if (text === undefined) continue;
    const flag = flagOf(question, text);
    const answer = question.write(text);
    if (answer.ok) {
      const { ok: _, ...written } = answer;
      layers.push({ origin: { kind: 'flag', flag }, ...written });
    } else problems.push({ ...answer.problem, where: flag });
  }
  layers.push(...pipeline);
  const applied = applySets(userValues(layers), sets, (path) => setFiles?.get(path) ?? '');
  const all = [...layers, ...applied.layers];
  return {
    layers: withStartingRange(
      withCarriedRange(sparesIdleAutoscaler ? withOneAutoscaler(all) : all),
    ),
    problems: [...problems, ...applied.problems],
    warnings: applied.warnings,
  };
}
