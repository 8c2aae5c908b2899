import { type ServerName, serverNames, servers } from '../../base/servers.ts';
import type { Category } from '../../checks/types.ts';
import type { ClusterFacts, FactName } from '../../facts/facts.ts';
import { questions } from '../../questions/catalogue.ts';
import type { Question, QuestionOption, Section } from '../../questions/question.ts';
import { originOf } from '../../values/layers.ts';
import { getNode } from '../../values/tree.ts';
import type { ChosenValues } from '../values-of.ts';

/** One way to decide: an answer to each question that it is about. */
export interface DecisionOption extends Pick<QuestionOption, 'saysDefault'> {
  readonly label: string;
  readonly hint: string;
  readonly answers: Readonly<Record<string, string>>;
}

/** One screen of the wizard: usually one question. */
export interface Decision {
  readonly title: string;
  readonly section: Section;
  /** The questions that it answers; the first one makes the options. */
  readonly questions: readonly [Question, ...Question[]];
  readonly options: (values: ChosenValues, facts: ClusterFacts) => readonly DecisionOption[];
  /** Set where it asks for the address of this server. */
  readonly server?: ServerName;
}

/** The categories of checks that a section's screens show. */
export const sectionCategories: Readonly<Record<Section, readonly Category[]>> = {
  backend: ['backend', 'pods'],
  image: ['pods'],
  storage: ['storage'],
  connection: ['backend'],
  mesh: ['mesh'],
  scaling: ['scaling'],
  observability: ['observability'],
  network: ['network'],
  resources: ['pods'],
};

export const find = (id: string): Question => {
  const found = questions.find((question) => question.id === id);
  if (!found) throw new Error(`there is no question ${id}`);
  return found;
};

/** A question with its own options. */
export function decisionOn(question: Question): Decision {
  const { id, section, title } = question;
  return {
    title,
    section,
    questions: [question],
    options: ({ values, open }, facts) =>
      open.has(question)
        ? (question.options?.({ values, facts }) ?? []).map(
            ({ value, description, ...option }) => ({
              ...option,
              hint: description,
              answers: { [id]: value },
            }),
          )
        : [],
  };
}

function decisionOnServer(server: ServerName): Decision {
  const url = find(`${server}-url`);
  const secret = find(`${server}-secret`);
  return {
    ...decisionOn(url),
    title: `Where is ${servers[server].product}?`,
    questions: [url, secret, find(`${server}-bundled`)],
    server,
  };
}

/** Whether nobody has said yet where the server is. */
export function lacksAddress(server: ServerName, { values, layers, given }: ChosenValues): boolean {
  const { existingSecret, bundled } = values.dispatch[server];
  if (existingSecret || bundled.enabled) return false;
  const path = ['dispatch', server, 'url'];
  // The address in a preset is an example.
  return originOf(layers, path)?.kind === 'preset' || !getNode(given, path);
}

const onServers = serverNames.map(decisionOnServer);

/** The screen that asks a question. */
export function decisionFor(question: Question): Decision {
  return onServers.find((one) => one.questions.includes(question)) ?? decisionOn(question);
}

/** What the answer can raise, in the order in which it is asked. */
export function followUps({ questions: [{ followedBy = [] }] }: Decision): readonly Decision[] {
  return followedBy.flatMap((id) => {
    const next = decisionFor(find(id));
    return [next, ...followUps(next)];
  });
}

export const idsOf = (decision: Decision): readonly string[] =>
  decision.questions.map(({ id }) => id);

const range = ['min-replicas', 'max-replicas'];

/** Answers in later topics that depend on the answer to a question. */
const dependents: Readonly<Record<string, readonly string[]>> = {
  backend: ['autoscaling', ...range],
  replicas: range,
};

/** The questions whose answers are cleared when this decision changes. */
export function dependentIds(decision: Decision): readonly string[] {
  return [...followUps(decision).flatMap(idsOf), ...(dependents[decision.questions[0].id] ?? [])];
}

const namedThings: readonly FactName[] = ['secretNames', 'storageClasses', 'ingressClasses'];

/** Whether its options are the Secrets or classes of the cluster. */
export function listsNames({ questions: [{ kind, needs = [] }] }: Decision): boolean {
  return kind === 'text' && needs.some((fact) => namedThings.includes(fact));
}

/** The option that the values correspond to. */
export function selectedOption<T extends DecisionOption>(
  options: readonly T[],
  { values }: ChosenValues,
): T | undefined {
  return options.find(({ answers }) =>
    Object.entries(answers).every(([id, answer]) => (find(id).read(values) ?? '') === answer),
  );
}
