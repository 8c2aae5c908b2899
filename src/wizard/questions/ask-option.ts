import { hasPassword } from '../../base/url-credentials.ts';
import { serverAddressCheck } from '../../checks/backend/server-address.ts';
import type { Finding } from '../../checks/types.ts';
import { answerOf } from '../../questions/describe.ts';
import type { Question } from '../../questions/question.ts';
import { findingLines } from '../../review/warning-lines.ts';
import { originOf } from '../../values/layers.ts';
import { parseQuantity } from '../../values/quantity.ts';
import type { Values } from '../../values/schema/index.ts';
import { checkAgain, checkAgainKey, refreshFacts } from '../connect.ts';
import { act, actionsFor, isFixedByKey } from '../fixes.ts';
import {
  currentValues,
  forgetAnswers,
  liveValuesOf,
  type WizardState,
  withAnswers,
  withoutAnswers,
  writtenPaths,
} from '../state.ts';
import { addOnNote, addOnsToShow, awaitAddOns, describeBlocked } from './add-ons.ts';
import { askText } from './ask-text.ts';
import { whyBlocked } from './blocked-options.ts';
import { checkOptions } from './check-options.ts';
import {
  type Decision,
  type DecisionOption,
  dependentIds,
  listsNames,
  sectionCategories,
  selectedOption,
} from './path.ts';

/** The options of a decision, those that cannot work with the reason. */
export async function optionsOf(state: WizardState, decision: Decision) {
  const [question] = decision.questions;
  const chosen = currentValues(state);
  const facts = state.cluster?.facts ?? {};
  const live = liveValuesOf(state);
  const usual = decision.options(chosen, facts);
  const all = withCurrent(usual, question, live ? [live, chosen.values] : [chosen.values]);
  const failures = await whyBlocked(forgetAnswers(state, dependentIds(decision)), all);
  return all.map((option, index) => {
    const answer = option.answers[question.id] ?? '';
    const blocked = question.ruledOut?.(answer, { values: chosen.values, facts, live });
    return {
      ...option,
      ...(blocked
        ? { blocked, needsAddOn: false }
        : describeBlocked(option.label, failures[index] ?? [])),
    };
  });
}

/** Adds the answers of these values, also if they are not among the usual ones. Amounts stay in order. */
function withCurrent(
  usual: readonly DecisionOption[],
  { id, kind, read }: Question,
  sources: readonly Values[],
): readonly DecisionOption[] {
  if (kind === 'choice' || usual.length === 0) return usual;
  const added = [...new Set(sources.map(read))].flatMap((answer) =>
    !answer || hasPassword(answer) || usual.some(({ answers }) => answers[id] === answer)
      ? []
      : [{ label: answer, hint: '', answers: { [id]: answer } }],
  );
  const all = [...usual, ...added];
  const amountOf = ({ label }: DecisionOption) => parseQuantity(label);
  return all.map(amountOf).some(Number.isNaN)
    ? all
    : all.sort((one, next) => amountOf(one) - amountOf(next));
}

const other = 'other';

/** Offers the options, and a field where they are not all. @returns undefined if the user goes back */
export async function askOption(
  state: WizardState,
  decision: Decision,
): Promise<WizardState | undefined> {
  const [question] = decision.questions;
  const takesText = question.kind !== 'choice';
  // Nodes make no list, and a large cluster takes long to send them.
  const listed = (question.needs ?? []).filter((name) => name !== 'nodes');
  await refreshFacts(state, listed);
  let now = state;
  let highlighted: string | undefined;
  for (;;) {
    const current = now;
    const options = await optionsOf(now, decision);
    if (options.length === 0 && takesText) return askText(now, question);
    const values = currentValues(now);
    const currentAnswer = question.read(values.values);
    const selected = selectedOption(options, values);
    const unanswered = withoutAnswers(now, [question.id]);
    const start = selectedOption(options, currentValues(unanswered));
    const note = start && noteOf(unanswered, question, start);
    const typed = !selected && currentAnswer ? answerOf(question, values.values) : undefined;
    // The chart's default may not go with a preset, as Memory with KEDA.
    const isUnusable =
      selected === start && start?.blocked && !start.needsAddOn && note === 'default';
    const first = (isUnusable && options.find(({ blocked }) => !blocked)) || selected;
    const addOns = await Promise.all(
      options.map(({ needsAddOn, answers }) => (needsAddOn ? addOnsToShow(current, answers) : [])),
    );
    const findFailures = checkOptions(now, sectionCategories[decision.section]);
    let failed: readonly Finding[] = [];
    const reply = await now.ui.choose({
      title: decision.title,
      listsNames: listsNames(decision),
      listsNumbers: takesText && options.every(({ label }) => /^\d+$/.test(label)),
      options: [
        ...options.map((option, index) => ({
          ...option,
          value: String(index),
          note: option === start ? note : undefined,
        })),
        ...(takesText ? [{ value: other, label: 'Other…', hint: typed, isField: true }] : []),
      ],
      selected: highlighted ?? (first ? String(options.indexOf(first)) : typed && other),
      ...(now.cluster && listsNames(decision) && { actions: [checkAgainKey] }),
      ...(options.some(({ needsAddOn }) => needsAddOn) && {
        actions: [checkAgainKey],
        footer: addOns.flat().length > 0 ? [addOnNote] : [],
      }),
      advise: async (value, signal) => {
        const option = options[Number(value)];
        // The next screens ask for the server and the replicas, or show how to install the add-on.
        if (!option || option.needsAddOn || question.id === 'backend')
          return { lines: [], actions: [] };
        failed = await findFailures(withAnswers(current, option.answers), signal);
        return adviceOn(failed, option.answers);
      },
    });
    if (reply.kind === 'back') return undefined;
    highlighted = reply.value;
    const option = options[Number(reply.value)];
    const chosen = withAnswers(now, option?.answers ?? {});
    if (reply.kind === 'action') {
      if (reply.id === checkAgainKey.id) await checkAgain(now);
      else now = (await act(chosen, reply.id, failed)) ?? now;
    } else if (!option) {
      const answered = await askText(now, question, { typed: reply.typed });
      if (answered) return answered;
    } else if (!option.needsAddOn || (await awaitAddOns(now, option.answers))) return chosen;
  }
}

function adviceOn(failed: readonly Finding[], answers: Readonly<Record<string, string>>) {
  const actions = actionsFor(failed, { answers });
  const lines = failed.flatMap((finding, index) => [
    ...(finding.check === serverAddressCheck.id ? [{ text: 'About an earlier answer:' }] : []),
    ...findingLines(
      index === 0 && isFixedByKey(finding, actions) ? { ...finding, remedies: [] } : finding,
    ),
  ]);
  return { lines, actions };
}

/** What answers the question if the user does not: a preset, a values file, the chart or the release. */
function noteOf(
  state: WizardState,
  question: Question,
  { saysDefault }: DecisionOption,
): 'current' | 'preset' | 'values file' | 'default' | undefined {
  const { values, layers } = currentValues(state);
  const paths = writtenPaths({ [question.id]: question.read(values) ?? '' });
  const origin = paths.flatMap((path) => originOf(layers, path) ?? [])[0]?.kind;
  if (state.choices.intent === 'change') return origin === 'flag' ? undefined : 'current';
  if (origin === 'preset') return 'preset';
  if (origin === 'file') return 'values file';
  return saysDefault ? undefined : 'default';
}
