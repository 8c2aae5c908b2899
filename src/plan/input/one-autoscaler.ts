// What the flags and answers for an autoscaler write, beyond the values that they name.

import { serverOf } from '../../base/backends.ts';
import { isGiven } from '../../questions/options.ts';
import { isFlag, rangePaths, withDefaults } from '../../questions/starting-range.ts';
import { type Layer, type Layers, userValues } from '../../values/layers.ts';
import { mergeAll } from '../../values/merge.ts';
import { replicaRange, scalerOf } from '../../values/scale.ts';
import type { Values } from '../../values/schema/index.ts';
import { getNode, hasNode, leaves, type Path, setNode, type Tree } from '../../values/tree.ts';

const sections = { keda: 'keda', hpa: 'autoscaling' } as const;

const valuesOf = (layers: Layers): Values => withDefaults(userValues(layers));

/**
 * An answer does not know the autoscaler, so it writes the values of both. Of the idle one's, this keeps only
 * those that exist already, because a later switch would take them if they were outdated.
 */
export function withOneAutoscaler(layers: Layers): Layers {
  const hasAnswer = (layer: Layer) =>
    isFlag(layer, '--autoscaling', '--min-replicas', '--max-replicas');
  const scaler = layers.some(hasAnswer) && scalerOf(valuesOf(layers));
  if (!scaler) return layers;
  const idle = sections[scaler === 'hpa' ? 'keda' : 'hpa'];

  const existing = userValues(layers.filter((layer) => !hasAnswer(layer)));
  const narrow = (layer: Layer): Layer => {
    // If another layer has overruled the answer, both autoscalers stay on, and the chart reports that.
    const kept = [...leaves(layer.values)].filter(
      ({ path, node }) => path[0] !== idle || node === true || hasNode(existing, path),
    );
    return { ...layer, values: mergeAll(kept.map(({ path, node }) => setNode({}, path, node))) };
  };
  return layers.map((layer) => (hasAnswer(layer) ? narrow(layer) : layer));
}

/** After a switch, the bounds of the release's autoscaler stay in force, unless the command gives others. */
export function withCarriedRange(layers: Layers): Layers {
  if (!layers.some((layer) => isFlag(layer, '--autoscaling'))) return layers;
  const isLive = ({ origin }: Layer) => origin.kind === 'live';
  const [before, given] = [userValues(layers.filter(isLive)), userValues(layers)];
  const [running, next] = [withDefaults(before), withDefaults(given)];
  const [former, scaler] = [scalerOf(running), scalerOf(next)];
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
  const boundOf = (values: Tree, path: Path) => {
    const count = getNode(values, path);
    return typeof count === 'number' ? count : undefined;
  };
  const { minimum, maximum } = rangePaths[scaler];
  const hasReplicas = layers.some((layer) => isFlag(layer, '--replicas'));
  const least = boundOf(typed, minimum) ?? (hasReplicas ? next.replicaCount : undefined);
  const most = boundOf(typed, maximum);
  const [min, max] = [
    boundOf(before, rangePaths[former].minimum),
    boundOf(before, rangePaths[former].maximum),
  ];
  // A former bound must fit the typed one. Only KEDA scales to zero.
  const keepsMin = min !== undefined && least === undefined && min <= (most ?? Infinity);
  const keepsMax = max !== undefined && most === undefined && max >= (least ?? 0);
  return carry([
    keepsMin ? setNode({}, minimum, Math.max(min, 1)) : {},
    keepsMax ? setNode({}, maximum, max) : {},
  ]);
}
