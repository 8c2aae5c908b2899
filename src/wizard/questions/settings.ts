import type { QuestionId } from '../../base/question-id.ts';
import { type Finding, standaloneText } from '../../checks/types.ts';
import { questions } from '../../questions/catalogue.ts';
import { answerOf, describeChoices } from '../../questions/describe.ts';
import { type Section, sections } from '../../questions/question.ts';
import { askName } from '../choose-release.ts';
import { chooseCluster, connect } from '../connect.ts';
import { act, fixOf } from '../fixes.ts';
import { currentValues, type WizardState } from '../state.ts';
import { askAnyValue } from './any-value.ts';
import { askDecision, isChanged, isWorthAsking } from './ask.ts';
import { askCallers, callersLabel, keyQuestion, lacksProtection } from './ask-callers.ts';
import { changedQuestions, hasEditedValues } from './changed-settings.ts';
import { type Decision, decisionFor, findQuestion, followUps } from './path.ts';
import { type Stop, walk } from './walk.ts';

/**
 * The replicas have an entry of their own in the list, because they are also a topic of the first
 * install.
 */
const replicas = findQuestion('replicas');

/** The hint of a section in which nothing is turned on. */
const hintsIfOff: Readonly<Partial<Record<Section, string>>> = {
  storage: 'none',
  mesh: 'none',
  scaling: 'none',
  observability: 'none',
  network: 'inside the cluster',
};

const markIf = (differs: boolean) => (differs ? 'changed' : undefined);

/**
 * Lets the user change any one setting, or apply the fix of a warning.
 * @returns undefined if the user goes back without a change
 */
export async function changeSetting(
  state: WizardState,
  warnings: readonly Finding[] = [],
): Promise<WizardState | undefined> {
  const { ui, choices } = state;
  const { values, open } = currentValues(state);
  const summaries = describeChoices(values);
  const differing = changedQuestions(state);

  const entries = (Object.keys(sections) as Section[])
    .filter((section) => [...open].some((question) => question.section === section))
    .map((section) => ({
      value: section as string,
      label: sections[section] as string,
      note: markIf(
        differing.some((question) => question.section === section && question !== replicas),
      ),
      hint:
        section === 'backend'
          ? answerOf(findQuestion('backend'), values)
          : (summaries.find((summary) => summary.section === section)?.text ??
            hintsIfOff[section] ??
            'default'),
    }));
  if (open.has(replicas))
    entries.splice(2, 0, {
      value: replicas.id,
      label: 'Replicas',
      note: markIf(differing.includes(replicas)),
      hint: answerOf(replicas, values),
    });
  const places = [
    { value: 'cluster', label: 'Cluster', hint: choices.context ?? 'none' },
    { value: 'namespace', label: 'Namespace', hint: choices.namespace },
    { value: 'release', label: 'Release name', hint: choices.release },
  ];

  let selected: string | undefined;
  for (;;) {
    const reply = await ui.choose({
      title: 'What do you want to change?',
      options: [
        ...entries,
        // An installed release cannot move to another cluster, namespace or name.
        ...(choices.intent === 'change' ? [] : places),
        {
          value: 'value',
          label: 'Any value',
          note: markIf(hasEditedValues(state)),
          hint: 'set a chart value by its path',
        },
        ...warnings.flatMap((warning) => {
          const fix = fixOf(warning);
          return fix
            ? [
                {
                  value: warning.check,
                  label: `Fix ${warning.check}`,
                  hint: fix[standaloneText] ?? fix.text,
                },
              ]
            : [];
        }),
      ],
      selected,
    });
    if (reply.kind !== 'chosen') return undefined;

    selected = reply.value;
    const warning = warnings.find(({ check }) => check === selected);
    const changed = await (warning ? act(state, 'fix', [warning]) : change(state, selected));
    if (changed) return changed;
  }
}

async function change(state: WizardState, entry: string): Promise<WizardState | undefined> {
  switch (entry) {
    case 'cluster': {
      const chosen = await chooseCluster(state);
      return chosen && connect(chosen, 'back');
    }
    case 'namespace':
    case 'release': {
      const named = await askName(state, entry);
      return named && connect(named, 'back');
    }
    case 'value':
      return walk(state, [{ isAsked: () => true, ask: askAnyValue }, callersStop(state)], arrive);
    case replicas.id:
      return askSetting(state, entry);
    default:
      return changeSection(state, entry as Section);
  }
}

async function changeSection(
  state: WizardState,
  section: Section,
): Promise<WizardState | undefined> {
  const { values, open } = currentValues(state);
  const sectionQuestions = questions.filter(
    (question) => question.section === section && open.has(question) && question !== replicas,
  );
  const decisions = [...new Set(sectionQuestions.map(decisionFor))];
  const [firstDecision] = decisions;
  if (firstDecision && decisions.length === 1) return ask(state, firstDecision);

  const differing = changedQuestions(state);
  let selected: string | undefined;
  for (;;) {
    const reply = await state.ui.choose({
      title: sections[section],
      options: decisions.map(({ title, questions: answered }) => ({
        value: title,
        label: title,
        note: markIf(answered.some((question) => differing.includes(question))),
        hint: answered.includes(keyQuestion)
          ? callersLabel(values)
          : (answered.map((question) => answerOf(question, values)).find(Boolean) ??
            answered[0].ifEmpty ??
            'default'),
      })),
      selected,
    });
    const decision = decisions.find(
      ({ title }) => reply.kind === 'chosen' && title === reply.value,
    );
    if (!decision) return undefined;

    const changed = await ask(state, decision);
    if (changed) return changed;
    selected = decision.title;
  }
}

/** Asks one question by its id. */
export async function askSetting(
  state: WizardState,
  id: QuestionId,
): Promise<WizardState | undefined> {
  return ask(state, decisionFor(findQuestion(id)));
}

/** Asks for a decision, and for its follow-ups if the user changes the answer. */
function ask(start: WizardState, decision: Decision): Promise<WizardState | undefined> {
  const stops: readonly Stop[] = [
    { isAsked: () => true, ask: (state) => askDecision(state, decision) },
    ...followUps(decision).map((followUp) => ({
      isAsked: (state: WizardState) =>
        isChanged(start, state, decision) && isWorthAsking(state, followUp),
      ask: (state: WizardState) => askDecision(state, followUp),
    })),
  ];
  return walk(start, stops, arrive);
}

const arrive = async (state: WizardState) => ({ end: state });

/** Returns a stop that asks who may call the API, if a value has exposed the API since `start`. */
const callersStop = (start: WizardState): Stop => ({
  isAsked: (state) => !lacksProtection(start) && lacksProtection(state),
  ask: askCallers,
});
