import type { Layer } from '../values/layers.ts';
import { overlap, upToList } from '../values/path.ts';
import type { Values } from '../values/schema/index.ts';
import { getNode, leaves, type Path, type Tree, type TreeNode } from '../values/tree.ts';
import { questions } from './catalogue.ts';
import { flagOf, type Purpose, type Question } from './question.ts';

/** A choice that the chart ignores, because the values lack the feature that it is for. */
export interface Ignored {
  readonly question: Question;
  readonly purpose: Purpose;
}

/** Finds out whether the chart ignores the value at a path. It knows only the values of questions. */
export function findIgnored(path: Path, values: Values): Ignored | undefined {
  const holdsPath = (own: Path) => own.length <= path.length && overlap(own, path);
  const question = questions.find(
    (candidate) => candidate.purpose && pathsOf(candidate).some(holdsPath),
  );
  const purposes = [question?.valuePurposes?.[String(path[0])], question?.purpose];
  const purpose = purposes.find((candidate) => candidate?.holds(values) === false);
  return question && purpose && { question, purpose };
}

/** Returns the switch of the outermost block that is turned off and holds all these paths. */
export function findOffSwitch(paths: readonly Path[], values: Values): Path | undefined {
  const [first = []] = paths;
  return first
    .map((_, depth) => first.slice(0, depth))
    .filter((block) => paths.every((path) => overlap(block, path)))
    .map((block) => [...block, 'enabled'])
    .find((path) => getNode(values, path) === false && !paths.some((own) => overlap(own, path)));
}

/** A review asks for these paths once for each changed value. */
const writtenPaths = new WeakMap<Question, readonly Path[]>();

/** Returns the paths of all values, lists and maps that a question's answers write. */
const pathsOf = (question: Question): readonly Path[] =>
  writtenPaths.getOrInsertComputed(question, findWrittenPaths);

function findWrittenPaths({ choices, example = '', write }: Question): readonly Path[] {
  return (choices ?? [example]).flatMap((text) => {
    const answer = write(text);
    if (!answer.ok) return [];
    const written = [...leaves(answer.values)].map(({ path }) => upToList(path));
    return [...written, ...(answer.replaces ?? [])];
  });
}

/** Whether these values answer a question. An empty value leaves it open. */
export function setsAnswer(values: Tree, question: Question): boolean {
  return pathsOf(question).some((path) => !turnsOff(getNode(values, path) ?? null));
}

/** Whether an answer or a value turns something off, or removes it. */
export function turnsOff(node: TreeNode, question?: Question): boolean {
  if (typeof node === 'object') return Object.values(node ?? {}).every((item) => turnsOff(item));
  return ['', 'false', 'none', question?.off].includes(String(node));
}

/** Returns the question whose flag or answer has made a layer. */
export function questionOf({ origin }: Layer): Question | undefined {
  if (origin.kind !== 'flag') return undefined;
  return questions.find((question) =>
    ['true', 'false'].some((answer) => flagOf(question, answer) === origin.flag),
  );
}
