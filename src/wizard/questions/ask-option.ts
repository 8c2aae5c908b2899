import { hasPassword } from '../../base/url-credentials.ts';
import type { Finding } from '../../checks/types.ts';
import type { Question } from '../../questions/question.ts';
import { parseQuantity } from '../../values/quantity.ts';
import type { Values } from '../../values/schema/index.ts';
import { act, addressKey } from '../review/check-fixes.ts';
import {
  currentValues,
  forgetAnswers,
  liveValuesOf,
  type WizardState,
  withAnswers,
} from '../state.ts';
import { checkAgain, checkAgainKey, refreshFacts } from '../target/connect.ts';
import { awaitAddOns, describeBlocked } from './add-ons.ts';
import { askText } from './ask-text.ts';
import { readRuledOut, whyBlocked } from './blocked-options.ts';
import { type Decision, type DecisionOption, dependentIds } from './path.ts';
import { type ListedOption, showOptions, takesText } from './show-options.ts';

/**
 * Offers the options of a decision, and a text field if the question takes other answers too.
 * @param askAddress leads back to the question for the server, if a check refuses its address
 * @returns undefined if the user goes back
 */
export async function askOption(
  start: WizardState,
  decision: Decision,
  askAddress?: (state: WizardState) => Promise<WizardState | undefined>,
): Promise<WizardState | undefined> {
  const [question] = decision.questions;
  // No screen lists the nodes, and a large cluster takes long to send them.
  const listedFacts = (question.needs ?? []).filter((name) => name !== 'nodes');
  await refreshFacts(start, listedFacts);
  let state = start;
  let highlighted: string | undefined;
  for (;;) {
    const options = await optionsOf(state, decision);
    if (options.length === 0 && takesText(question)) return askText(state, question);
    const leadsToAddress = askAddress !== undefined;
    const { reply, failed } = await showOptions(state, decision, options, {
      highlighted,
      leadsToAddress,
    });
    if (reply.kind === 'back') return undefined;
    highlighted = reply.value;
    const option = options[Number(reply.value)];
    if (reply.kind === 'action') {
      state =
        reply.id === addressKey.id
          ? ((await askAddress?.(state)) ?? state)
          : await runAction(state, reply.id, option, failed);
      await state.remember?.(state);
      continue;
    }
    const answered = await (option
      ? acceptOption(state, option)
      : askText(state, question, { typed: reply.typed }));
    if (answered) return answered;
  }
}

/** Checks again or applies a fix, and returns the state with which the list is shown again. */
async function runAction(
  state: WizardState,
  actionId: string,
  option: ListedOption | undefined,
  failed: readonly Finding[],
): Promise<WizardState> {
  if (actionId === checkAgainKey.id) {
    await checkAgain(state);
    return state;
  }
  return (await act(withAnswers(state, option?.answers ?? {}), actionId, failed)) ?? state;
}

/** Returns undefined if the option needs an add-on and the user goes back instead of installing it. */
async function acceptOption(
  state: WizardState,
  { answers, needsAddOn }: ListedOption,
): Promise<WizardState | undefined> {
  const answered = withAnswers(state, answers);
  if (needsAddOn && !(await awaitAddOns(state, answers))) return undefined;
  return answered;
}

/** Returns the options of a decision. An option that cannot work here has the reason in `blocked`. */
export async function optionsOf(
  state: WizardState,
  decision: Decision,
): Promise<readonly ListedOption[]> {
  const [question] = decision.questions;
  const chosen = currentValues(state);
  const facts = state.cluster?.facts ?? {};
  const live = liveValuesOf(state);
  const usual = decision.options(chosen, facts);
  const options = withCurrent(usual, question, live ? [live, chosen.values] : [chosen.values]);
  const failures = await whyBlocked(forgetAnswers(state, dependentIds(state, decision)), options);
  const ruledOut = await readRuledOut(state, question);
  return options.map((option, index) => {
    const answer = option.answers[question.id] ?? '';
    const blocked = ruledOut(answer);
    return {
      ...option,
      ...(blocked
        ? { blocked, needsAddOn: false }
        : describeBlocked(option.label, failures[index] ?? [])),
    };
  });
}

/**
 * Adds an option for each answer in `sources` that the usual options lack. A list of amounts stays
 * sorted.
 */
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
  const options = [...usual, ...added];
  const amountOf = ({ label }: DecisionOption) => parseQuantity(label);
  return options.map(amountOf).some(Number.isNaN)
    ? options
    : options.sort((a, b) => amountOf(a) - amountOf(b));
}
