// Users edit values, not pods. So each diagnosis of a pod names the values behind the fields that have
// failed, or else the values that have changed.

import { joinWithAnd } from '../../base/text.ts';
import { advise } from '../../cli/own-command.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { reachesPod } from '../../cluster/objects/value-behind.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { chartDefaults } from '../../values/chart-values.ts';
import { diffTrees } from '../../values/diff.ts';
import { coalesce } from '../../values/merge.ts';
import { locateValue, type NamedValue, nameValue } from '../../values/name-value.ts';
import { overlap, printPath } from '../../values/path.ts';
import { getNode, leaves, type Path, type Tree } from '../../values/tree.ts';
import type { Diagnosis } from '../events.ts';
import {
  hasXervImage,
  upgradeWithImage,
  valuesOfContainer,
  xervValues,
} from './causes/container-values.ts';
import type { CauseContext, FailingValues, PossibleCause } from './causes/possible-cause.ts';
import { templateOf, valueOfField } from './pod-fields.ts';

const maxChanges = 5;

/** Adds the values to a diagnosis: as data, and as the first lines of its advice. */
export function nameValues(found: PossibleCause, context: CauseContext): PossibleCause {
  if (!found.suspect) return found;
  const { pod, container, fields, isSymptom } = found.suspect;
  const { failing, target } = context;
  const paths = fields.flatMap((field) => valuesOfField(pod, field, context));
  const changes = (failing && (isSymptom || paths.length === 0) ? findChanges(failing) : [])
    .filter((change) => !paths.some((path) => overlap(path, change)))
    .slice(0, maxChanges);
  const diagnosis: Diagnosis = {
    ...found.diagnosis,
    ...(paths.length > 0 && { values: findSources(paths, failing) }),
    ...(changes.length > 0 && { changes: findSources(changes, failing) }),
    ...(changes.length > 0 && failing?.ran && { changedSince: failing.ran.revision }),
  };
  const advice = [...describeValues(diagnosis), diagnosis.next];
  if (!diagnosis.next && paths.length === 0)
    advice.push(`See why: ${kubectlCommand(target, 'describe', 'pod', pod.metadata.name)}`);
  const runsXervImage = !container || hasXervImage(valuesOfContainer(pod, container, context));
  const mayBeImage = ['crash-loop', 'not-ready'].includes(diagnosis.cause) && changes.some(isImage);
  if (mayBeImage && runsXervImage)
    advice.push(
      advise('Or try another image', upgradeWithImage(context, xervValues, 'REPOSITORY:TAG')),
    );
  return { ...found, diagnosis: { ...diagnosis, next: advice.filter(Boolean).join('\n') } };
}

/** Leaves out an empty value, for which the chart fills the field itself, as with the command of Raft's members. */
function valuesOfField(
  pod: Pod,
  field: Path | undefined,
  { snapshot, failing }: CauseContext,
): Path[] {
  const path = valueOfField(pod, field, snapshot, failing?.values);
  if (!field || !path || getNode(templateOf(pod, snapshot), field) === undefined) return [];
  return !failing || getNode(failing.values, path) !== undefined || hasDefault(path) ? [path] : [];
}

export function findSources(
  paths: readonly Path[],
  failing: FailingValues | undefined,
): NamedValue[] {
  const distinct = new Map(paths.map((path) => [printPath(path), path]));
  return [...distinct.values()].map((path) => locateValue(path, failing?.layers ?? []));
}

/** Says which values a diagnosis points to, and which have changed. It prints no value's content. */
export function describeValues({ values, changes, changedSince }: Partial<Diagnosis>): string[] {
  const list = (named: readonly NamedValue[]) => joinWithAnd(named.map(nameValue));
  const since = changedSince ? `since revision ${changedSince}` : 'from the defaults';
  return [
    ...(values ? [`Check the ${values.length > 1 ? 'values' : 'value'} ${list(values)}.`] : []),
    ...(changes ? [`${values ? 'Other changes' : 'Changes'} ${since}: ${list(changes)}.`] : []),
  ];
}

/**
 * Finds the values by which the pods differ from those that ran. If there are many, each top-level value counts once.
 * The image comes first, and so do the values without a default, which the chart passes on unchecked.
 */
function findChanges({ values, ran }: FailingValues): Path[] {
  const [before, after] = [(ran?.values ?? {}) as Tree, values];
  const paths = diffTrees(coalesce(chartDefaults, before), coalesce(chartDefaults, after))
    .map(({ path }) => path)
    .filter(reachesPod);
  const merged = [...new Set(paths.map(([key]) => key))].map((key) =>
    paths.filter((path) => path[0] === key).reduce(commonStart),
  );
  return (paths.length > maxChanges ? merged : paths).sort(
    (one, other) => Number(isLikely(other)) - Number(isLikely(one)),
  );
}

const isImage = ([key, part]: Path): boolean => key === 'image' && part !== 'pullPolicy';
const isLikely = (path: Path): boolean => isImage(path) || !hasDefault(path);

const hasDefault = (path: Path): boolean =>
  [...leaves(getNode(chartDefaults, path) ?? null)].some(
    ({ node }) => node !== '' && typeof node !== 'object',
  );

function commonStart(one: Path, other: Path): Path {
  const end = one.findIndex((step, index) => step !== other[index]);
  return end === -1 ? one : one.slice(0, end);
}
