import { serverOf } from '../base/backends.ts';
import { type Answers, type QuestionFlag, questionFlag } from '../base/question-id.ts';
import { chartDefaults, typedValues } from '../values/chart-values.ts';
import { isFileLayer, type Layer, type Layers, userValues } from '../values/layers.ts';
import { coalesce, mergeAll } from '../values/merge.ts';
import { replicaRange, scalerOf } from '../values/scale.ts';
import type { Values } from '../values/schema/index.ts';
import { getNode, hasNode, leaves, setNode, type Tree } from '../values/tree.ts';
import { isGiven } from './options.ts';

const rangePaths = {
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

const withDefaults = (given: Tree): Values => typedValues(coalesce(chartDefaults, given));

/** Returns the range of the release's autoscaler as answers for another one. An HPA keeps at least one pod. */
export function carryRange(live: Tree, values: Values): Answers {
  const running = withDefaults(live);
  if (!scalerOf(running) || scalerOf(running) === scalerOf(values)) return {};
  const { min, max } = replicaRange(running);
  const least = scalerOf(values) === 'hpa' ? 1 : 0;
  return { 'min-replicas': String(Math.max(min, least)), 'max-replicas': String(max) };
}

const sections = { keda: 'keda', hpa: 'autoscaling' } as const;

const isFlag = ({ origin }: Layer, ...flags: readonly QuestionFlag[]): boolean =>
  origin.kind === 'flag' && flags.some((flag) => flag === origin.flag);

const valuesOf = (layers: Layers): Values => withDefaults(userValues(layers));

/**
 * An answer does not know the autoscaler, so it writes the values of both. Of the idle one's, this keeps only
 * those that exist already: a deploy would otherwise drop them, or leave outdated ones for a later switch.
 * @param ofRelease the release's values, even if no layer has them
 */
export function withOneAutoscaler(layers: Layers, ofRelease: Tree): Layers {
  const hasAnswer = (layer: Layer) =>
    isFlag(layer, '--autoscaling', '--min-replicas', '--max-replicas');
  if (!layers.some(hasAnswer)) return layers;
  const scaler = scalerOf(valuesOf(layers));
  if (!scaler) return withCarriedRange(layers);
  const idle = sections[scaler === 'hpa' ? 'keda' : 'hpa'];

  const existing = [ofRelease, userValues(layers.filter((layer) => !hasAnswer(layer)))];
  const narrow = (layer: Layer): Layer => {
    // If another layer has overruled the answer, both autoscalers stay on, and the chart reports that.
    const kept = [...leaves(layer.values)].filter(
      ({ path, node }) =>
        path[0] !== idle || node === true || existing.some((one) => hasNode(one, path)),
    );
    return { ...layer, values: mergeAll(kept.map(({ path, node }) => setNode({}, path, node))) };
  };
  return withCarriedRange(layers.map((layer) => (hasAnswer(layer) ? narrow(layer) : layer)));
}

/** After a switch, the bounds of the former autoscaler stay in force, unless the command gives others. */
function withCarriedRange(layers: Layers): Layers {
  const isLive = ({ origin }: Layer) => origin.kind === 'live';
  const given = userValues(layers);
  const next = withDefaults(given);
  const scaler = scalerOf(next);
  // A small environment may turn off the autoscaler of a shared file, and then wants none of its pods.
  const before = userValues(layers.filter(scaler && !layers.some(isLive) ? isFileLayer : isLive));
  const running = withDefaults(before);
  const former = scalerOf(running);
  if (!former || former === scaler) return layers;

  const carry = (carried: readonly Tree[]) =>
    layers.map((layer) =>
      isFlag(layer, '--autoscaling')
        ? { ...layer, values: mergeAll([layer.values, ...carried]) }
        : layer,
    );
  if (!scaler) {
    // Without a number of replicas, XERV would shrink to one pod.
    const { min } = replicaRange(running);
    const lacksCount = serverOf(next.dispatch.backend) && !isGiven(given, 'replicaCount');
    return lacksCount && min > 1 ? carry([{ replicaCount: min }]) : layers;
  }

  // The release's own bounds for the new autoscaler may be from long ago.
  const typed = userValues(layers.filter((layer) => !isLive(layer)));
  return carry(
    (['minimum', 'maximum'] as const).flatMap((bound) => {
      const [count, path] = [getNode(before, rangePaths[former][bound]), rangePaths[scaler][bound]];
      const lacksBound = typeof count === 'number' && !isGiven(typed, ...path);
      // Only KEDA scales to zero.
      return lacksBound ? [setNode({}, path, Math.max(count, 1))] : [];
    }),
  );
}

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
