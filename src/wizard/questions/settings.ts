import type { Finding } from '../../checks/types.ts';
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
import { type Decision, decisionFor, find, followUps } from './path.ts';
import { type Stop, walk } from './walk.ts';

/** It has an entry of its own, as it has a step on the walk. */
const replicas = find('replicas');

/** What to show for a section in which nothing is on. */
const off: Readonly<Partial<Record<Section, string>>> = {
  storage: 'none',
  mesh: 'none',
  scaling: 'none',
  observability: 'none',
  network: 'inside the cluster',
};

const markIf = (differs: boolean) => (differs ? 'changed' : undefined);

/**
 * Lets the user change any one setting, or apply the fix of a warning.
 * @returns undefined if none changed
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
      note: markIf(differing.some((one) => one.section === section && one !== replicas)),
      hint:
        section === 'backend'
          ? answerOf(find('backend'), values)
          : (summaries.find((one) => one.section === section)?.text ?? off[section] ?? 'default'),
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
        // A running release stays where it is.
        ...(choices.intent === 'change' ? [] : places),
        {
          value: 'value',
          label: 'Any value',
          note: markIf(hasEditedValues(state)),
          hint: 'of the chart, by its path',
        },
        ...warnings.flatMap((warning) => {
          const fix = fixOf(warning);
          return fix
            ? [{ value: warning.check, label: `Fix ${warning.check}`, hint: fix.text }]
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

async function change(state: WizardState, what: string): Promise<WizardState | undefined> {
  switch (what) {
    case 'cluster': {
      const chosen = await chooseCluster(state);
      return chosen && connect(chosen, 'back');
    }
    case 'namespace':
    case 'release': {
      const named = await askName(state, what);
      return named && connect(named, 'back');
    }
    case 'value':
      return walk(state, [{ isAsked: () => true, ask: askAnyValue }, onceOpened(state)], arrive);
    case replicas.id:
      return askSetting(state, what);
    default:
      return changeIn(state, what as Section);
  }
}

async function changeIn(state: WizardState, section: Section): Promise<WizardState | undefined> {
  const { values, open } = currentValues(state);
  const own = questions.filter(
    (question) => question.section === section && open.has(question) && question !== replicas,
  );
  const decisions = [...new Set(own.map(decisionFor))];
  const [only, another] = decisions;
  if (only && !another) return ask(state, only);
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
export async function askSetting(state: WizardState, id: string): Promise<WizardState | undefined> {
  return ask(state, decisionFor(find(id)));
}

/** Asks one question, and after another answer those that it raises. */
function ask(start: WizardState, decision: Decision): Promise<WizardState | undefined> {
  const stops: readonly Stop[] = [
    { isAsked: () => true, ask: (state) => askDecision(state, decision) },
    ...followUps(decision).map((next) => ({
      isAsked: (state: WizardState) =>
        isChanged(start, state, decision) && isWorthAsking(state, next),
      ask: (state: WizardState) => askDecision(state, next),
    })),
  ];
  return walk(start, stops, arrive);
}

const arrive = async (state: WizardState) => ({ end: state });

/** Asks who may call the API, if a value has exposed it since the start. */
const onceOpened = (start: WizardState): Stop => ({
  isAsked: (state) => !lacksProtection(start) && lacksProtection(state),
  ask: askCallers,
});
