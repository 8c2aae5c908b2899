import { type Answers, type QuestionFlag, questionFlag } from '../base/question-id.ts';
import { chartDefaults, typedValues } from '../values/chart-values.ts';
import { type Layer, type Layers, userValues } from '../values/layers.ts';
import { coalesce } from '../values/merge.ts';
import { replicaRange, scalerOf } from '../values/scale.ts';
import type { Values } from '../values/schema/index.ts';
import { setNode, type Tree } from '../values/tree.ts';
import { isGiven } from './options.ts';

export const rangePaths = {
  keda: { minimum: ['keda', 'minReplicaCount'], maximum: ['keda', 'maxReplicaCount'] },
  hpa: { minimum: ['autoscaling', 'minReplicas'], maximum: ['autoscaling', 'maxReplicas'] },
} as const;

export const rangePathsOf = (values: Values) => rangePaths[scalerOf(values) ?? 'hpa'];

/** A new autoscaler keeps the chosen replicas, unless the user has set its minimum. */
export function startingMinimum(values: Values, given: Tree): string | undefined {
  const { minimum, maximum } = rangePathsOf(values);
  const { min, max } = replicaRange(values);
  const count = Math.min(values.replicaCount, isGiven(given, ...maximum) ? max : Infinity);
  return count > min && !isGiven(given, ...minimum) ? String(count) : undefined;
}

/** Leaves room to grow where the minimum has reached the default maximum. */
export function startingMaximum(values: Values, given: Tree): string | undefined {
  const { min, max } = replicaRange(values);
  return min >= max && !isGiven(given, ...rangePathsOf(values).maximum)
    ? String(2 * min)
    : undefined;
}

/** Returns a maximum with room to grow, if the minimum has passed this one. */
export function raisedMaximum(values: Values, maximum: string | undefined): string | undefined {
  const { min, max } = replicaRange(values);
  return min > Number(maximum ?? max) ? String(2 * min) : undefined;
}

export const withDefaults = (given: Tree): Values => typedValues(coalesce(chartDefaults, given));

/** Returns the range of the release's autoscaler as answers for another one. An HPA keeps at least one pod. */
export function carryRange(live: Tree, values: Values): Answers {
  const running = withDefaults(live);
  if (!scalerOf(running) || scalerOf(running) === scalerOf(values)) return {};
  const { min, max } = replicaRange(running);
  const least = scalerOf(values) === 'hpa' ? 1 : 0;
  return { 'min-replicas': String(Math.max(min, least)), 'max-replicas': String(max) };
}

export const isFlag = ({ origin }: Layer, ...flags: readonly QuestionFlag[]): boolean =>
  origin.kind === 'flag' && flags.some((flag) => flag === origin.flag);

/**
 * Adds the range that `--replicas` means beside `--autoscaling`. Stored values keep their meaning.
 * @param layers all of them, with the live values and `--set`
 */
export function withStartingRange(layers: Layers): Layers {
  const has = (flag: QuestionFlag) => layers.some((layer) => isFlag(layer, flag));
  if (!has('--replicas') || !has('--autoscaling')) return layers;
  return withBound(withBound(layers, 'minimum'), 'maximum');
}

function withBound(layers: Layers, bound: 'minimum' | 'maximum'): Layers {
  const given = userValues(layers);
  const values = withDefaults(given);
  const find = bound === 'minimum' ? startingMinimum : startingMaximum;
  const count = scalerOf(values) && find(values, given);
  if (count === undefined) return layers;
  const origin = { kind: 'flag', flag: questionFlag('replicas') } as const;
  return [...layers, { origin, values: setNode({}, rangePathsOf(values)[bound], Number(count)) }];
}
