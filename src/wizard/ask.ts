import { serverAddressCheck } from '../checks/concerns/server-address.ts';
import type { Finding } from '../checks/types.ts';
import { savedCluster } from '../cluster/reads.ts';
import { findingLines } from '../deploy/review.ts';
import { type Line, labelled } from '../plain/line.ts';
import { answerOf } from '../questions/describe.ts';
import { type Question, sections } from '../questions/question.ts';
import { type Origin, originOf } from '../values/layers.ts';
import { hasPassword } from '../values/mask.ts';
import { SecretMaterial } from '../values/secret-material.ts';
import { leaves } from '../values/tree.ts';
import { whyBlocked } from './blocked-options.ts';
import { act, actionsFor } from './fixes.ts';
import { judgeOptions } from './judge-options.ts';
import {
  categories,
  type Decision,
  decisionOn,
  followUps,
  listsNames,
  path,
  selectedOption,
} from './path.ts';
import {
  currentValues,
  forgetAnswers,
  knownOf,
  targetOf,
  type WizardState,
  withAnswers,
  withoutAnswers,
} from './state.ts';

/** The options of a decision, those that cannot work with the reason. */
export async function optionsOf(state: WizardState, { options }: Decision) {
  const all = options(currentValues(state), state.cluster?.facts ?? {});
  const reads = state.cluster?.reads ?? savedCluster({});
  const reasons = await whyBlocked(all, state.choices, knownOf(state), reads, targetOf(state));
  return all.map((option, index) => ({ ...option, blocked: reasons[index] }));
}

/** Why the wizard left out decisions: this cluster allows one option only. */
export async function skippedLines(state: WizardState): Promise<readonly Line[]> {
  const offered = await Promise.all(path.map((decision) => optionsOf(state, decision)));
  const skipped = path.flatMap((decision, index) => {
    const options = offered[index] ?? [];
    const reasons = new Set(options.flatMap(({ blocked }) => blocked ?? []));
    if (reasons.size === 0 || options.filter(({ blocked }) => !blocked).length > 1) return [];
    return [`${sections[decision.section]}: ${[...reasons].join(' ')}`];
  });
  return labelled('Unavailable', skipped);
}

/** Whether there is something to decide: the decision matters, and several options can work. */
export async function isWorthAsking(state: WizardState, decision: Decision): Promise<boolean> {
  const before = withoutAnswers(state, idsOf(decision.questions));
  const values = currentValues(before);
  if (!decision.questions.some((question) => values.open.has(question))) return false;
  if (decision.isMissing) return decision.isMissing(values);
  const options = await optionsOf(before, decision);
  return options.length === 0 || options.filter(({ blocked }) => !blocked).length > 1;
}

/** Asks for one decision. @returns undefined for the one before it */
export async function askDecision(
  state: WizardState,
  decision: Decision,
): Promise<WizardState | undefined> {
  const answered = await choose(state, decision);
  if (!answered || !isChanged(state, answered, decision)) return answered;
  // What was chosen for another answer may not fit this one.
  return forgetAnswers(
    answered,
    followUps(decision).flatMap(({ questions }) => idsOf(questions)),
  );
}

/** Whether the user has decided otherwise than before. */
export function isChanged(
  before: WizardState,
  after: WizardState,
  { questions: [question] }: Decision,
): boolean {
  const [one, other] = [before, after].map((state) => question.read(currentValues(state).values));
  return one !== other;
}

async function choose(state: WizardState, decision: Decision): Promise<WizardState | undefined> {
  let now = state;
  let highlighted: string | undefined;
  for (;;) {
    const current = now;
    const options = await optionsOf(now, decision);
    const [only, another] = decision.others;
    if (options.length === 0 && only && !another) return askText(now, only.question);
    const values = currentValues(now);
    const isMissing = decision.isMissing?.(values) ?? false;
    const selected = isMissing ? undefined : selectedOption(options, values);
    const start = selectedOption(
      options,
      currentValues(withoutAnswers(now, idsOf(decision.questions))),
    );
    const other =
      selected || isMissing
        ? undefined
        : decision.others.find(({ question }) => question.read(values.values));
    const findFailures = judgeOptions(now, categories[decision.section]);
    let failed: readonly Finding[] = [];
    const reply = await now.ui.choose({
      title: decision.title,
      listsNames: listsNames(decision),
      options: [
        ...options.map((option, index) => ({
          ...option,
          value: String(index),
          note: option === start && !isMissing ? noteOf(now, decision, option.hint) : undefined,
        })),
        ...decision.others.map((one) => ({
          value: one.question.id,
          label: one.label,
          hint: one === other ? answerOf(one.question, values.values) : one.hint,
          stays: true,
        })),
      ],
      selected: highlighted ?? (selected ? String(options.indexOf(selected)) : other?.question.id),
      advise: async (value, signal) => {
        const answers = options[Number(value)]?.answers;
        if (!answers) return { lines: [], actions: [] };
        const found = await findFailures(decide(current, decision, answers), signal);
        failed = found;
        const actions = actionsFor(found, { answers });
        const offersFix = actions.some(({ id }) => id === 'fix');
        // The key says what the fix does.
        const lines = found.flatMap((finding, index) => [
          ...(isEarlier(finding, decision) ? [{ text: 'About an earlier answer:' }] : []),
          ...findingLines(offersFix && index === 0 ? { ...finding, remedies: [] } : finding),
        ]);
        return { lines, actions };
      },
    });
    if (reply.kind === 'back') return undefined;
    const answers = options[Number(reply.value)]?.answers;
    const chosen = answers ? decide(now, decision, answers) : now;
    if (reply.kind === 'chosen' && answers) return chosen;
    const way = decision.others.find(({ question }) => question.id === reply.value);
    const next =
      reply.kind === 'action'
        ? await act(chosen, reply.id, failed)
        : way && (await askOther(now, decision, way.question));
    if (next && reply.kind === 'chosen') return next;
    now = next ?? now;
    highlighted = reply.value;
  }
}

/** Asks another question of the decision; its answer takes the place of the others. */
async function askOther(
  state: WizardState,
  { questions, isMissing }: Decision,
  question: Question,
): Promise<WizardState | undefined> {
  const isExample = isMissing?.(currentValues(state)) ?? false;
  const answered = await (question === questions[0]
    ? askText(state, question, isExample ? '' : undefined)
    : askDecision(state, decisionOn(question)));
  const others = idsOf(questions).filter((id) => id !== question.id);
  return answered && withoutAnswers(answered, others);
}

/** Answers the questions of a decision anew. */
function decide(
  state: WizardState,
  { questions }: Decision,
  answers: Readonly<Record<string, string>>,
): WizardState {
  return withAnswers(withoutAnswers(state, idsOf(questions)), answers);
}

const idsOf = (questions: readonly Question[]) => questions.map(({ id }) => id);

/** What has decided it: a preset, a values file or the chart, or the running release. */
function noteOf(state: WizardState, decision: Decision, hint: string): string | undefined {
  if (state.choices.intent === 'change') return 'current';
  const origin = originOfAnswer(state, decision);
  if (origin === 'preset') return 'preset';
  if (origin === 'file') return 'values file';
  // The default class of the cluster says so itself.
  return hint.includes('default') ? undefined : 'default';
}

/** Where the answer comes from if the user gives none. */
export function originOfAnswer(
  state: WizardState,
  { questions }: Decision,
): Origin['kind'] | undefined {
  const { values, layers } = currentValues(withoutAnswers(state, idsOf(questions)));
  const written = questions.flatMap((question) => {
    const answer = question.write(question.read(values) ?? '');
    return answer.ok ? [...leaves(answer.values)] : [];
  });
  return written.flatMap(({ path }) => originOf(layers, path) ?? [])[0]?.kind;
}

/**
 * Asks for a text.
 * @param value what stands in the field at first
 * @returns undefined for the screen before it
 */
export async function askText(
  state: WizardState,
  question: Question,
  value = question.read(currentValues(state).values) ?? '',
): Promise<WizardState | undefined> {
  const { values } = currentValues(state);
  const isSecret = question.kind === 'secret';
  const reply = await state.ui.type({
    title: question.title,
    lines: [
      ...(isSecret ? [{ text: 'Stays hidden while you type.' }] : []),
      ...(question.ifEmpty ? [{ text: `Leave it empty for ${question.ifEmpty}.` }] : []),
    ],
    value: state.secrets[question.id]?.reveal() ?? value,
    placeholder: question.example ?? question.placeholder,
    isSecret,
    check: (text) => {
      const answer = question.write(text.trim());
      return answer.ok ? question.conflict?.(text.trim(), values) : answer.problem;
    },
  });
  if (reply.kind !== 'chosen') return undefined;
  const text = reply.value.trim();
  if (!hasPassword(text)) return withAnswers(state, { [question.id]: text });
  const secrets = { ...state.secrets, [question.id]: new SecretMaterial(text) };
  return { ...withoutAnswers(state, [question.id]), secrets };
}

/** Whether it is about the address of Redis or NATS, which has a screen of its own. */
function isEarlier({ check }: Finding, { section }: Decision): boolean {
  return check === serverAddressCheck.id && section !== 'connection';
}
