import { isDeepStrictEqual } from 'node:util';
import { environmentVariable } from '../../base/environment-variable.ts';
import { joinWithAnd } from '../../base/text.ts';
import type { Finding } from '../../checks/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { questions } from '../../questions/catalogue.ts';
import { findIgnored, type Ignored, questionOf, turnsOff } from '../../questions/effect.ts';
import type { Question } from '../../questions/question.ts';
import type { Chart } from '../../release/types.ts';
import { chartDefaults, typedValues } from '../../values/chart-values.ts';
import { type Layer, type Layers, originOf, userValues } from '../../values/layers.ts';
import { coalesce } from '../../values/merge.ts';
import { printPath, upToList } from '../../values/path.ts';
import { replicaRange, scalerOf } from '../../values/scale.ts';
import type { Values } from '../../values/schema/index.ts';
import { getNode, leaves, type Tree } from '../../values/tree.ts';

// These warnings name flags and paths, but never a value, which could hold a password.

interface Chosen {
  readonly chart: Pick<Chart, 'bundled'>;
  /** The given layers, still with their passwords. Only flags and `--set` get a warning. */
  readonly layers: Layers;
  /** All values for helm, with the live ones. */
  readonly values: Tree;
  readonly findings?: readonly Finding[];
}

interface IgnoredChoice extends Ignored {
  /** The choice as the user typed it, such as `--api-clients`. */
  readonly name: string;
}

const withDefaults = (layers: Layers): Tree => coalesce(chartDefaults, userValues(layers));

/** Warns of the typed choices that have no effect, with one line for each reason. */
export function describeIgnoredChoices(
  { invocation }: Pick<CommandContext, 'invocation'>,
  { chart, layers, values: given, findings = [] }: Chosen,
): readonly string[] {
  if (!chart.bundled) return [];
  const values = typedValues(coalesce(chartDefaults, given));
  const nameOf = ({ flag }: Question) =>
    invocation.fromEnvironment.has(flag)
      ? `--${flag} (${environmentVariable({ name: flag })})`
      : `--${flag}`;
  const ignored = layers.flatMap((layer) => findIgnoredSets(layer, values));
  const overridden: string[] = [];
  for (const { layer, question } of flagsThatAskForSomething(layers, values)) {
    const { purpose } = question;
    const name = nameOf(question);
    const winner = findOverride(layer, layers);
    if (winner) overridden.push(`No effect: ${winner} overrides ${name}. Leave out one of them.`);
    else if (purpose?.holds(values) === false) ignored.push({ name, question, purpose });
  }
  const isReported = (id: string | undefined) =>
    findings.some(({ check, status }) => check === id && (status === 'warn' || status === 'fail'));
  const purposes = [...new Set(ignored.map(({ purpose }) => purpose))];
  const lines = purposes
    .filter(({ check }) => !isReported(check))
    .map((purpose) => describeGroup(purpose, ignored, values));
  return [...lines, ...overridden];
}

/** Prints those warnings, for commands without a review. */
export function warnOfIgnoredChoices(context: CommandContext, chosen: Chosen): void {
  for (const text of describeIgnoredChoices(context, chosen))
    context.showOnStderr(`Warning: ${text}\n`);
}

export const startsAutoscaler = (layers: Layers, values: Values): boolean =>
  layers.some((layer) => questionOf(layer)?.id === 'autoscaling') &&
  values.replicaCount === replicaRange(values).min &&
  scalerOf(values) !== undefined;

/** Leaves out the flags that turn something off, and a `--replicas` that is the minimum of `--autoscaling`. */
function flagsThatAskForSomething(layers: Layers, values: Values) {
  return layers.flatMap((layer) => {
    const question = questionOf(layer);
    if (!question || (question.id === 'replicas' && startsAutoscaler(layers, values))) return [];
    const answer = question.read(typedValues(withDefaults([layer])));
    return answer !== undefined && turnsOff(answer, question) ? [] : [{ layer, question }];
  });
}

function findIgnoredSets({ origin, values: set }: Layer, values: Values): IgnoredChoice[] {
  if (origin.kind !== 'set') return [];
  return [...leaves(set)].flatMap(({ path, node }) => {
    const ignored = findIgnored(path, values);
    if (!ignored || turnsOff(node, ignored.question)) return [];
    return { ...ignored, name: `${origin.flag} ${printPath(upToList(path))}` };
  });
}

/** Names the later flag that leaves nothing of a layer. */
function findOverride(layer: Layer, layers: Layers): string | undefined {
  const all = withDefaults(layers);
  const lost = [...leaves(layer.values)].find(
    ({ path, node }) => !turnsOff(node) && String(getNode(all, path)) !== String(node),
  );
  if (!lost || !isDeepStrictEqual(all, withDefaults(layers.filter((other) => other !== layer))))
    return undefined;
  const path = upToList(lost.path);
  const origin = originOf(layers.slice(layers.indexOf(layer) + 1), path);
  if (origin?.kind === 'set') return `${origin.flag} ${printPath(path)}`;
  return origin?.kind === 'flag' ? origin.flag : undefined;
}

function describeGroup(
  purpose: Ignored['purpose'],
  ignored: readonly IgnoredChoice[],
  values: Values,
): string {
  const choices = ignored.filter((choice) => choice.purpose === purpose);
  const names = new Set(choices.map(({ name }) => name));
  const [are, theyNeed] = names.size === 1 ? ['is', 'It needs'] : ['are', 'They need'];
  const instead = choices
    .flatMap(({ question }) => question.counterpart ?? [])
    .filter(({ id }) => questions.find((other) => other.id === id)?.purpose?.holds(values));
  const advice = instead[0]
    ? `For ${instead[0].name}, use ${joinWithAnd(new Set(instead.map(({ id }) => `--${id}`)))}`
    : `${theyNeed} ${purpose.needs(values).filter(Boolean).join(', and ')}`;
  return `No effect: ${joinWithAnd(names)} ${are} for ${purpose.name}. ${advice}.`;
}
