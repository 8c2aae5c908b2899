import { isDeepStrictEqual } from 'node:util';
import { serverOf } from '../base/backends.ts';
import type { ByQuestion, QuestionId } from '../base/question-id.ts';
import { maskRandomKeys } from '../base/random-keys.ts';
import { maskValue } from '../base/suspected-passwords.ts';
import { printPath } from '../values/path.ts';
import { pipelineSecretPath } from '../values/pipeline.ts';
import { isAutoscaled } from '../values/scale.ts';
import type { Values } from '../values/schema/index.ts';
import { addressOf, encodeCredentials } from '../values/server-url.ts';
import { getNode, leaves, type Path, type Tree } from '../values/tree.ts';
import { questions } from './catalogue.ts';
import { findOffSwitch } from './effect.ts';
import { describeUnexposed } from './network.ts';
import { type Question, type Section, sections, yesNo } from './question.ts';

/** The choices of one section, in a few words. */
export interface SectionSummary {
  readonly section: Section;
  readonly label: string;
  readonly text: string;
}

/** Summarises the choices by section: `Backend  Raft, 5 replicas`. Omits sections without any. */
export function describeChoices(values: Values): readonly SectionSummary[] {
  const settings = { values, texts: metricsText(values) };
  return (Object.keys(sections) as Section[]).flatMap((section) => {
    const text = join(answersOf(settings, (question) => question.section === section));
    return text === '' ? [] : [{ section, label: sections[section], text }];
  });
}

/** Metrics are on by default, and the walk does not ask for them. So a summary names only their absence. */
const metricsText = ({ metrics }: Values): ByQuestion<string | undefined> => ({
  metrics: metrics.enabled ? undefined : 'no metrics',
});

/** Shows only the host of the server's URL, because a masked URL still has the user name. */
function hostText({ dispatch }: Values): Settings['texts'] {
  const server = serverOf(dispatch.backend);
  if (!server || dispatch[server].existingSecret) return {};
  const address = addressOf(server, encodeCredentials(dispatch[server].url));
  return address ? { [`${server}-url` satisfies QuestionId]: address } : {};
}

/** The choices of a release. */
export interface Settings {
  readonly values: Values;
  /** By question, texts that replace what the values say; undefined leaves the answer out. */
  readonly texts?: ByQuestion<string | undefined>;
}

/** A setting that a change alters, such as `Volumes  50Gi → 80Gi`. */
export interface ChangedRow {
  /** Set for the rows that have a sentence of their own in the result of a change. */
  readonly id?:
    | 'version'
    | 'image'
    | 'chart'
    | 'replicas'
    | 'volumes'
    | 'resources'
    | 'api-key'
    | undefined;
  readonly label: string;
  /** Empty if choices only join those that stay. */
  readonly before: string;
  /** Empty if choices only leave those that stay. */
  readonly after: string;
  /** The ids of the questions whose answers differ. */
  readonly ids?: readonly QuestionId[];
  /** Set if the answers stay, and only their effect ends or starts. */
  readonly effect?: 'ends' | 'starts';
  /** Set if the row shows another backend, mesh or autoscaler. */
  readonly switched?: Switch;
  /** The new number of replicas, if it differs from the current one and no autoscaler decides it. */
  readonly replicas?: number | undefined;
  /** Set if the row shows a size to which the volumes grow. */
  readonly grows?: boolean;
  /** Set after the change if the volume has not grown yet. Without a size, its PVC could not be read. */
  readonly ungrown?: { readonly size: string | undefined };
}

/** The names of the old and the new choice, such as `Redis` and `Raft`. Undefined stands for none. */
type Switch = Readonly<Record<'from' | 'to', string | undefined>>;

const mainChoices: readonly QuestionId[] = ['backend', 'mesh', 'autoscaling'];

/** Marks a row that shows another backend, mesh or autoscaler. */
export function withSwitch(row: ChangedRow, ...sides: readonly [Settings, Settings]): ChangedRow {
  const question = questions.find(({ id }) => mainChoices.includes(id) && row.ids?.includes(id));
  if (!question) return row;
  const [from, to] = sides.map(({ values }) => {
    const isOff = question.read(values) === 'none' || question.purpose?.holds(values) === false;
    return isOff ? undefined : answerOf(question, values) || undefined;
  });
  return from === to ? row : { ...row, switched: { from, to } };
}

/** The text of a row, without its label. */
export function describeSides({ before, after, effect }: ChangedRow): string {
  if (before === '') return `added: ${after}`;
  if (effect === 'ends') return `no longer in effect: ${before}`;
  if (effect === 'starts') return `now in effect: ${after}`;
  return after === '' ? `removed: ${before}` : `${before} → ${after}`;
}

/** Identifies a row of the review. Code asks for this, so that a label can be reworded. */
export type ReviewTopic =
  | 'backend'
  | 'replicas'
  | 'volumes'
  | 'mesh'
  | 'autoscaling'
  | 'observability'
  | 'access'
  | 'image'
  | 'resources';

interface Row extends Pick<ChangedRow, 'id' | 'label'> {
  readonly topic: ReviewTopic;
  readonly has: (question: Question) => boolean;
  /** Its text if nothing is on. Without one, the row is left out then. */
  readonly off?: (values: Values) => string;
  /** Set if XERV can run without the topic. */
  readonly isOptional?: true;
}

const within =
  (...names: readonly Section[]) =>
  ({ id, section }: Question) =>
    names.includes(section) && id !== 'replicas';

const rows: readonly Row[] = [
  { topic: 'backend', label: 'Backend', has: within('backend', 'connection') },
  {
    id: 'replicas',
    topic: 'replicas',
    label: 'Replicas',
    has: ({ id }) => id === 'replicas',
    off: (values) =>
      isAutoscaled(values) ? 'as many as the autoscaler wants' : `${values.replicaCount}`,
  },
  { id: 'volumes', topic: 'volumes', label: 'Volumes', has: within('storage') },
  { topic: 'mesh', label: 'Mesh', has: within('mesh'), off: () => 'none', isOptional: true },
  {
    topic: 'autoscaling',
    label: 'Autoscaling',
    has: within('scaling'),
    off: ({ dispatch }) => (dispatch.backend === 'raft' ? 'none: Raft has fixed members' : 'none'),
    isOptional: true,
  },
  {
    topic: 'observability',
    label: 'Observability',
    has: within('observability'),
    off: () => 'none',
    isOptional: true,
  },
  { topic: 'access', label: 'Access', has: within('network'), off: describeUnexposed },
  { id: 'image', topic: 'image', label: 'Image', has: within('image') },
  { id: 'resources', topic: 'resources', label: 'Resources', has: within('resources') },
];

/** A topic in the review. It is unused if it is optional and turned off. */
export type ReviewRow = Omit<SectionSummary, 'section'> & {
  readonly topic?: ReviewTopic;
  readonly isUnused?: boolean;
};

/** The choices as the review of an install shows them: one row for each topic, also for those that are off. */
export function reviewRows(values: Values, texts?: Settings['texts']): readonly ReviewRow[] {
  const settings = { values, texts: { ...hostText(values), ...texts, ...metricsText(values) } };
  return rows.flatMap(({ topic, label, has, off, isOptional }) => {
    const text = join(answersOf(settings, has));
    if (text) return [{ topic, label, text }];
    return off ? [{ topic, label, text: off(values), ...(isOptional && { isUnused: true }) }] : [];
  });
}

/** One row for each answer that changes. If answers come or go, one row for all that differ in their topic. */
export function changedRows(before: Settings, after: Settings): readonly ChangedRow[] {
  const keyRows = keySourceRows(before, after);
  const isOwnRow = ({ id }: Question) => keyRows.length > 0 && id === keySource;
  const topicRows = rows.flatMap(({ has, off, isOptional: _, topic: __, ...heading }) => {
    const isInTopic = (question: Question) => has(question) && !isOwnRow(question);
    const [was, now] = [answersOf(before, isInTopic), answersOf(after, isInTopic)];
    const [idle, active] = [losingEffect(was, now), losingEffect(now, was)];
    const onlyEffect = [...idle.keys(), ...active.keys()];
    const differing = (answers: Answers, others: Answers, { values }: Settings) =>
      answers.size === 0
        ? (off?.(values) ?? 'none')
        : join(
            only(answers, (id, text) => others.get(id)?.text !== text && !onlyEffect.includes(id)),
          );

    const ids = [...was.keys(), ...now.keys()].filter(
      (id) => was.get(id)?.text !== now.get(id)?.text,
    );
    const changed = isDeepStrictEqual([...was.keys()], [...now.keys()])
      ? [...only(now, (id) => !onlyEffect.includes(id))].map(([id, to]) => ({
          ids: [id],
          before: was.get(id)?.text ?? '',
          after: to.text,
        }))
      : [{ ids, before: differing(was, now, before), after: differing(now, was, after) }];
    const ending = {
      ids: [...idle.keys()],
      before: join(idle),
      after: markNoEffect(join(idle)),
      effect: 'ends' as const,
    };
    const starting = {
      ids: [...active.keys()],
      before: markNoEffect(join(active)),
      after: join(active),
      effect: 'starts' as const,
    };
    return [...changed, ...[ending, starting].filter((row) => row.ids.length > 0)].map((row) => ({
      ...heading,
      ...row,
    }));
  });
  return [...topicRows, ...keyRows].filter((row) => row.before !== row.after);
}

/** The answers that the other side has, too, but without effect. */
const losingEffect = (answers: Answers, others: Answers): Answers =>
  only(answers, (id, text) => others.get(id)?.ignored?.text === text);

const only = (answers: Answers, keeps: (id: QuestionId, text: string) => boolean): Answers =>
  new Map([...answers].filter(([id, { text }]) => keeps(id, text)));

const keySource: QuestionId = 'api-key-secret';

/** Where the API key comes from, if both sides require one. */
function keySourceRows(...sides: readonly [Settings, Settings]): readonly ChangedRow[] {
  const [before, after] = sides.map(({ values, texts = {} }) => {
    if (!values.auth.enabled || keySource in texts) return undefined;
    const secret = questions.find(({ id }) => id === keySource)?.read(values);
    return secret ? `Secret ${secret}` : 'generated';
  });
  return before && after ? [{ id: 'api-key', label: 'API key', before, after }] : [];
}

/** The choices that differ between two releases, such as `7 replicas` or `alerts (removed)`. */
export function changedChoices(settings: Settings, before: Settings): readonly string[] {
  return summarised(settings.values).flatMap((question) => {
    const [now, was] = [settings, before].map((side) => {
      const text = readAnswer(question, side)?.text;
      // The review's text for the key also says where the API is, which may change on its own.
      return text && question.id === 'require-api-key' ? 'API key' : text;
    });
    return now === was ? [] : [now ?? `${was} (removed)`];
  });
}

/** The paths of the values that `reviewRows` summarises or, with live values, `changedRows`. */
export function describedPaths(values: Values, live?: Values): readonly Path[] {
  const sides = live ? [values, live] : [values];
  // A row also names the switches that go off with the feature that they need.
  const turnedOff = live ? summarised(live).filter(({ read }) => read(values) === 'false') : [];
  return [...summarised(values), ...turnedOff]
    .filter((question) => summaryOf(question, values) !== (live && summaryOf(question, live)))
    .flatMap((question) => sides.flatMap((side) => pathsOf(question, side)))
    .concat([pipelineSecretPath]);
}

/**
 * Leaves out the answers that would name a default which the user removed with null. Typed values have
 * that default again, but the templates do not.
 */
export function withoutRemoved(values: Values, effective: Tree): Settings['texts'] {
  const isRemoved = (path: Path) => {
    const typed = getNode(values, path);
    return Boolean(typed) && typeof typed !== 'object' && getNode(effective, path) == null;
  };
  const removed = questions.filter((question) => pathsOf(question, values).some(isRemoved));
  return Object.fromEntries(removed.map(({ id }) => [id, undefined]));
}

function pathsOf({ read, write }: Question, values: Values): readonly Path[] {
  const answer = write(read(values) ?? '');
  return answer.ok ? [...leaves(answer.values)].map(({ path }) => path) : [];
}

function summarised(values: Values): readonly Question[] {
  return questions.filter(
    ({ id, flagOnly, when }) => (!flagOnly || id === 'image') && (when?.(values) ?? true),
  );
}

/** A choice that is on. */
interface Answer {
  /** The text for the user, which says if the choice has no effect. */
  readonly text: string;
  /** Set if the choice has no effect. It has the text without that mark. */
  readonly ignored?: { readonly text: string; readonly offSwitch: Path | undefined };
}

type Answers = ReadonlyMap<QuestionId, Answer>;

function answersOf(settings: Settings, has: Row['has']): Answers {
  return new Map(
    summarised(settings.values)
      .filter(has)
      .flatMap((question) => {
        const answer = readAnswer(question, settings);
        return answer ? [[question.id, answer] as const] : [];
      }),
  );
}

function readAnswer(question: Question, { values, texts = {} }: Settings): Answer | undefined {
  const text = question.id in texts ? texts[question.id] : summaryOf(question, values);
  const isIgnored = question.when?.(values) !== false && question.purpose?.holds(values) === false;
  if (text === undefined) return undefined;
  if (!text || !isIgnored) return { text };
  const offSwitch = findOffSwitch(pathsOf(question, values), values);
  return { text: markNoEffect(text, offSwitch), ignored: { text, offSwitch } };
}

export const markNoEffect = (text: string, offSwitch?: Path): string =>
  `${text} (no effect${offSwitch ? `: ${printPath(offSwitch)} is false` : ''})`;

/** If none of several answers has an effect, the text says so once. */
function join(answers: Answers): string {
  const all = [...answers.values()];
  return all.length > 1 && all.every(({ ignored }) => ignored && !ignored.offSwitch)
    ? `no effect: ${all.map(({ ignored }) => ignored?.text).join(', ')}`
    : all.map(({ text }) => text).join(', ');
}

/** Undefined if the choice is off, or cannot be described. */
export function summaryOf(question: Question, values: Values): string | undefined {
  const answer = question.read(values);
  if (answer === undefined) return question.otherwise?.(values);
  if (['', 'none', 'false'].includes(answer)) return undefined;
  const { short = '{}' } = question;
  const name = question.choices === yesNo ? question.id : answerOf(question, values);
  return typeof short === 'function' ? short(name, values) : short.replace('{}', () => name);
}

/** The option's label, or the typed answer with passwords masked. None has a label, too: `none`, `any`. */
export function answerOf(question: Question, values: Values): string {
  const answer = question.read(values) ?? '';
  if (question.kind !== 'choice' && answer !== '')
    return maskRandomKeys(question.id, maskValue(answer));
  // These have the same labels on every cluster.
  const options = question.options?.({ values, facts: {} }) ?? [];
  return options.find(({ value }) => value === answer)?.label ?? answer;
}
