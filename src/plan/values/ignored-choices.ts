import { isDeepStrictEqual } from 'node:util';
import { environmentVariable } from '../../base/environment-variable.ts';
import { questionFlag } from '../../base/question-id.ts';
import { joinWithAnd } from '../../base/text.ts';
import { applyChanges } from '../../checks/fixes.ts';
import type { Finding, Remedy } from '../../checks/types.ts';
import { advise, suggestedCommand, typedCommand } from '../../cli/own-command.ts';
import type { CommandContext } from '../../command-context.ts';
import { questions } from '../../questions/catalogue.ts';
import { findIgnored, type Ignored, questionOf, turnsOff } from '../../questions/effect.ts';
import { type Question, yesNo } from '../../questions/question.ts';
import type { Chart } from '../../release/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { chartDefaults, typedValues } from '../../values/chart-values.ts';
import { type Layer, type Layers, originOf, userValues } from '../../values/layers.ts';
import { coalesce } from '../../values/merge.ts';
import { printPath, upToList } from '../../values/path.ts';
import { replicaRange, scalerOf } from '../../values/scale.ts';
import type { Values } from '../../values/schema/index.ts';
import { getNode, leaves, type Tree } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';
import type { Warning } from '../summary/remark.ts';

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
  readonly isTyped?: boolean;
}

const withDefaults = (layers: Layers): Tree => coalesce(chartDefaults, userValues(layers));

/** The choices that have no effect for the same reason. */
interface IgnoredGroup {
  readonly text: string;
  /** The questions among them whose flag is an argument. */
  readonly typed: readonly Question[];
  /** The finding that says the same. */
  readonly finding?: Finding | undefined;
}

type Invoked = Pick<CommandContext, 'invocation'>;

function findIgnoredGroups(
  { invocation }: Invoked,
  { chart, layers, values: given, findings = [] }: Chosen,
): IgnoredGroup[] {
  if (!chart.bundled) return [];
  const values = typedValues(coalesce(chartDefaults, given));
  const ignored = layers.flatMap((layer) => findIgnoredSets(layer, values));
  const overridden: IgnoredGroup[] = [];
  for (const { question, winner } of findIdleAnswers(layers, values)) {
    const { flag, purpose } = question;
    const isTyped = !invocation.fromEnvironment.has(flag);
    const name = isTyped ? `--${flag}` : `--${flag} (${environmentVariable({ name: flag })})`;
    const text = `No effect: ${winner} overrides ${name}.${isTyped ? '' : ' Leave out one of them.'}`;
    if (winner) overridden.push({ text, typed: isTyped ? [question] : [] });
    else if (purpose) ignored.push({ name, question, purpose, isTyped });
  }

  const groups = [...new Set(ignored.map(({ purpose }) => purpose))].map((purpose) => {
    const choices = ignored.filter((choice) => choice.purpose === purpose);
    return {
      text: describeGroup(purpose, choices, values),
      typed: choices.flatMap(({ question, isTyped }) => (isTyped ? question : [])),
      finding: findings.find(
        ({ check, status }) => check === purpose.check && (status === 'warn' || status === 'fail'),
      ),
    };
  });
  return [...groups, ...overridden];
}

/** Finds the answers without effect. The `winner` is the later flag that overrides one. */
export function findIdleAnswers(layers: Layers, values: Values) {
  return flagsThatAskForSomething(layers, values)
    .map(({ layer, question }) => ({ question, winner: findOverride(layer, layers) }))
    .filter(({ question, winner }) => winner || question.purpose?.holds(values) === false);
}

/** Warns of the given choices that have no effect, with one line for each reason. */
export function describeIgnoredChoices(context: Invoked, chosen: Chosen): readonly string[] {
  return findIgnoredGroups(context, chosen).flatMap(({ text, finding }) => (finding ? [] : text));
}

/**
 * The same for a change, in which a typed flag without effect is a mistake. Variables and `--set` only get
 * the warning, because they may serve several environments.
 */
export function reviewIgnoredChoices(
  context: Invoked,
  chosen: Chosen,
  target: CommandTarget,
): Warning[] {
  // A failed check stops the change itself, and has its own fix.
  const groups = findIgnoredGroups(context, chosen).filter(
    ({ typed, finding }) => !finding || (typed.length > 0 && finding.status === 'warn'),
  );
  // Such a fix may also give another flag its effect, as a new backend does for its URL.
  const awaitsFix = chosen.findings?.some(
    ({ status, remedies }) => status === 'fail' && remedies?.some(({ changes }) => changes),
  );
  const mistakes = groups.filter(({ typed }) => typed.length > 0 && !awaitsFix);
  const values = typedValues(coalesce(chartDefaults, chosen.values));

  const idle = mistakes.flatMap(({ typed }) => typed);
  const changes: Record<string, readonly string[]> = {};
  for (const question of idle) {
    const { flags } = context.invocation;
    const other = question.choices === yesNo ? undefined : counterpartOf(question, values)?.id;
    changes[question.flag] = [];
    if (other && flags.text(other) === undefined) changes[other] = flags.list(question.flag);
  }
  // Without its flag, a command no longer does what the user asked for, so it must ask again.
  const swapsAll = idle.every(({ counterpart }) => counterpart && changes[counterpart.id]?.length);
  const correction = swapsAll
    ? advise('Correct the command', typedCommand(target, changes))
    : advise('Keep only what takes effect', suggestedCommand(target, changes));

  return groups.map((group) => ({
    text: group === mistakes.at(-1) ? `${group.text}\n${correction}` : group.text,
    kind: 'values',
    level: mistakes.includes(group) ? 'mistake' : 'warning',
  }));
}

/** Lets each fix name the typed flags that it leaves without effect, or the fixed command would be refused. */
export function withIdleFlags(
  finding: Finding,
  { chart, layers, values, session }: Draft,
): Finding {
  if (!finding.remedies || !chart.bundled) return finding;
  const withFlags = (remedy: Remedy): Remedy => {
    const { changes } = remedy;
    if (!changes) return remedy;
    const fix = {
      origin: { kind: 'set', flag: '--set', expression: '' },
      values: applyChanges({}, changes),
    } as const;
    const fixed = typedValues(coalesce(chartDefaults, applyChanges(values, changes)));
    const idle = findIdleAnswers([...layers, fix], fixed)
      .map(({ question }) => question.flag)
      .filter((flag) => session.target.typed?.().flags.has(flag));
    return { ...remedy, ...(idle[0] && { idleFlags: [...new Set(idle.map(questionFlag))] }) };
  };
  return { ...finding, remedies: finding.remedies.map(withFlags) };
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
  const asked = [...leaves(layer.values)].filter(({ node }) => !turnsOff(node));
  // A part that equals the chart's default may still replace a live value.
  const keepsPart = asked.some(({ path, node }) => String(getNode(all, path)) === String(node));
  const [lost] = asked;
  if (
    !lost ||
    keepsPart ||
    !isDeepStrictEqual(all, withDefaults(layers.filter((other) => other !== layer)))
  )
    return undefined;
  const path = upToList(lost.path);
  const origin = originOf(layers.slice(layers.indexOf(layer) + 1), path);
  if (origin?.kind === 'set') return `${origin.flag} ${printPath(path)}`;
  return origin?.kind === 'flag' ? origin.flag : undefined;
}

/** Returns the question that sets the same, if that one has an effect. */
function counterpartOf({ counterpart }: Question, values: Values): Question['counterpart'] {
  const other = questions.find(({ id }) => id === counterpart?.id);
  return other?.purpose?.holds(values) ? counterpart : undefined;
}

function describeGroup(
  purpose: Ignored['purpose'],
  choices: readonly IgnoredChoice[],
  values: Values,
): string {
  const names = new Set(choices.map(({ name }) => name));
  const [are, theyNeed] = names.size === 1 ? ['is', 'It needs'] : ['are', 'They need'];
  const instead = choices.flatMap(({ question }) => counterpartOf(question, values) ?? []);
  const advice = instead[0]
    ? `For ${instead[0].name}, use ${joinWithAnd(new Set(instead.map(({ id }) => `--${id}`)))}`
    : `${theyNeed} ${purpose.needs(values).filter(Boolean).join(', and ')}`;
  return `No effect: ${joinWithAnd(names)} ${are} for ${purpose.name}. ${advice}.`;
}
