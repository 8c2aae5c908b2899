import type { Problem } from '../base/errors.ts';
import type { ClusterFacts } from '../facts/facts.ts';
import { questions } from '../questions/catalogue.ts';
import { type Answer, flagOf, type Question } from '../questions/question.ts';
import { chartDefaults, typedValues } from '../values/chart-values.ts';
import { type Layer, type Layers, userValues } from '../values/layers.ts';
import { coalesce } from '../values/merge.ts';
import type { PresetFile } from '../values/presets.ts';
import type { Values } from '../values/schema/index.ts';
import type { SecretMaterial } from '../values/secret-material.ts';
import { applySets } from '../values/set.ts';
import type { Tree } from '../values/tree.ts';
import type { Choices } from './choices.ts';

/** What the values depend on besides the user's choices. */
export interface ValueSources {
  readonly presets: readonly PresetFile[];
  /** Values files by path. */
  readonly files: Readonly<Record<string, Tree>>;
  /** Passwords and URLs that were typed, by question id. They are never saved. */
  readonly secrets: Readonly<Record<string, SecretMaterial>>;
  /** The layer of `--pipeline` or `--no-pipeline`. */
  readonly pipeline?: Layers;
  /** The release that a change starts from. */
  readonly live: { readonly revision: number; readonly values: Tree } | undefined;
  readonly facts: ClusterFacts;
}

/** An answer that is in force. */
export interface GivenAnswer {
  readonly question: Question;
  readonly text: string;
  readonly isSecret: boolean;
}

/** The values that the user's choices make. */
export interface ChosenValues {
  /** Presets, files, answers and edits, the weakest first. The live values are not included. */
  readonly layers: Layers;
  /** The layers merged with the live values and the chart's defaults. */
  readonly values: Values;
  readonly effective: Tree;
  readonly given: Tree;
  readonly answers: readonly GivenAnswer[];
  /** Questions that make a difference with these values. */
  readonly open: ReadonlySet<Question>;
  readonly problems: readonly Problem[];
}

/**
 * Applies the answers in the order of the questions. An answer without effect to a hidden question
 * stays among the choices, and is not applied.
 */
export function valuesOf(choices: Choices, sources: ValueSources): ChosenValues {
  const live: Layers =
    sources.live && choices.intent === 'change' && !choices.resetValues
      ? [{ origin: { kind: 'live', revision: sources.live.revision }, values: sources.live.values }]
      : [];
  const edits = Object.entries(choices.edits).map(([path, json]) => ({
    kind: 'set-json' as const,
    expression: `${path}=${json}`,
  }));
  const merge = (layers: Layers) => {
    const set = applySets(userValues([...live, ...layers]), edits, () => '');
    const withEdits = [...layers, ...set.layers];
    const given = userValues([...live, ...withEdits]);
    const effective = coalesce(chartDefaults, given);
    return { layers: withEdits, given, effective, values: typedValues(effective) };
  };

  let layers = startLayers(choices, sources);
  let merged = merge(layers);
  const answers: GivenAnswer[] = [];
  const open = new Set<Question>();
  const changed = new Set<string>();
  const problems: Problem[] = [];
  const hidden: Question[] = [];
  for (const question of questions) {
    if (question.when?.(merged.values) === false) hidden.push(question);
    else apply(question);
  }
  // A later answer can make an earlier one count, as "no autoscaling" does for the replicas.
  for (const question of hidden)
    if (question.id in choices.answers && question.purpose?.holds(merged.values)) apply(question);
  return { ...merged, answers, open, problems };

  function apply(question: Question): void {
    open.add(question);
    const secret = sources.secrets[question.id];
    const text =
      secret?.reveal() ?? choices.answers[question.id] ?? implied(question) ?? suggestion(question);
    if (text === undefined) return;
    const isSame = question.read(merged.values) === text;
    // "No mesh" or "the default class" needs no flag where nothing else is set.
    if (isSame && ['', 'none'].includes(text)) return;
    const written = question.write(text);
    const conflict = question.conflict?.(text, merged.values);
    if (!written.ok || conflict) {
      const problem = written.ok ? conflict : written.problem;
      if (problem) problems.push({ ...problem, where: `--${question.flag}` });
      return;
    }
    if (!isSame) changed.add(question.id);
    answers.push({ question, text, isSecret: secret !== undefined });
    layers = [...layers, answerLayer(question, text, written)];
    merged = merge(layers);
  }

  function implied({ implied: rule }: Question): string | undefined {
    return rule && changed.has(rule.by) ? rule.answer(merged.values, merged.given) : undefined;
  }

  /** Suggests an answer that fits the cluster, unless a running release or its file sets the values. */
  function suggestion(question: Question): string | undefined {
    const replacesLive = choices.resetValues && choices.files.length > 0;
    if (question.flagOnly || live.length > 0 || replacesLive) return undefined;
    const { values } = merged;
    return question.suggest?.({ values, facts: sources.facts, given: userValues(layers) });
  }
}

function startLayers({ presets, files }: Choices, sources: ValueSources): Layers {
  return [
    ...presets.flatMap((name): Layer[] => {
      const preset = sources.presets.find((file) => file.name === name);
      return preset ? [{ origin: { kind: 'preset', name }, values: preset.values }] : [];
    }),
    ...files.flatMap((path): Layer[] => {
      const values = sources.files[path];
      return values ? [{ origin: { kind: 'file', path }, values }] : [];
    }),
    ...(sources.pipeline ?? []),
  ];
}

export function answerLayer(
  question: Question,
  text: string,
  { values, replaces }: Extract<Answer, { ok: true }>,
): Layer {
  return {
    origin: { kind: 'flag', flag: flagOf(question, text) },
    values,
    ...(replaces && { replaces }),
  };
}
