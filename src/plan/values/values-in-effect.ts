import { backendOf, type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { listAt } from '../../cluster/objects/rendered.ts';
import { hasApiKey } from '../../facts/access/protection.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import type { Chart } from '../../release/types.ts';
import { chartDefaults, typedValues, withoutOtherShapes } from '../../values/chart-values.ts';
import { coalesce, mergeTrees } from '../../values/merge.ts';
import type { Values } from '../../values/schema/index.ts';
import { deleteNode, getNode, isTree, type Tree } from '../../values/tree.ts';

type Objects = readonly ManifestObject[];

const hasKind = (wanted: string) => (objects: Objects) =>
  objects.some(({ kind }) => kind === wanted);

const mentions = (pattern: RegExp) => (objects: Objects) => pattern.test(JSON.stringify(objects));

/** The values that promise a feature, and how the objects show that the chart has obeyed them. */
const effects: Readonly<Record<string, (objects: Objects) => boolean>> = {
  'auth.enabled': hasApiKey,
  'autoscaling.enabled': hasKind('HorizontalPodAutoscaler'),
  externalAutoscaler: (objects) =>
    typeof workloadsOf(objects)[0]?.object.spec.replicas !== 'number',
  'httpRoute.enabled': hasKind('HTTPRoute'),
  'ingress.enabled': hasKind('Ingress'),
  'keda.enabled': hasKind('ScaledObject'),
  'networkPolicy.enabled': hasKind('NetworkPolicy'),
  'persistence.enabled': mentions(/"(persistentVolumeClaim|volumeClaimTemplates)":/),
  'service.loadBalancerSourceRanges': (objects) =>
    objects.some((object) => listAt(object, 'spec', 'loadBalancerSourceRanges').length > 0),
  'serviceMesh.enabled': mentions(/(istio|linkerd)\.io\//),
  'serviceMesh.istio.authorizationPolicy.enabled': hasKind('AuthorizationPolicy'),
  'vpa.enabled': hasKind('VerticalPodAutoscaler'),
};

/**
 * A parent chart keeps XERV's values under the key `xerv`, and shares only `global` with it.
 * A fork may have that key, too, but its own values name a backend.
 */
export const isOfParentChart = (effective: Tree): boolean =>
  isTree(effective.xerv) && !namesBackend(effective);

const namesBackend = (values: Tree): boolean =>
  getNode(values, ['dispatch', 'backend']) !== undefined;

const sharedValues = ({ global }: Tree): Tree => (isTree(global) ? { global } : {});

/**
 * Moves the values under `xerv` to where our code reads them, and adds the defaults that they lack there.
 * @param ownDefaults those of the values' chart, unless the values include them
 */
export function liftXervValues(values: Tree, ownDefaults: Tree = values): Tree {
  if (!isTree(values.xerv)) return values;
  const lifted = namesBackend(ownDefaults)
    ? mergeTrees(values, values.xerv)
    : mergeTrees(values.xerv, sharedValues(values));
  return coalesce(chartDefaults, lifted);
}

/**
 * Returns the defaults with which a parent chart's revision ran, as far as the new chart sets those keys.
 * helm's record also has the defaults of the subcharts, which would look like a change.
 */
export function earlierParentDefaults(defaults: Tree, recorded: Tree): Tree {
  // helm's own commands do not show the defaults of a record.
  return Object.keys(recorded).length === 0 ? defaults : pickKeys(defaults, recorded);
}

function pickKeys(keys: Tree, from: Tree): Tree {
  const entries = Object.entries(keys).flatMap(([key, node]) => {
    const old = getNode(from, [key]);
    if (isTree(node)) return [[key, pickKeys(node, isTree(old) ? old : {})]];
    // helm may drop a null from its record.
    return old === undefined && node !== null ? [] : [[key, old ?? null]];
  });
  return Object.fromEntries(entries);
}

/** Keeps the checks from taking a parent chart's own values for XERV's. */
export function untypedValuesFor(
  effective: Tree,
  given: Tree,
): Pick<CheckInput, 'effective' | 'given' | 'parentValues'> {
  if (!isOfParentChart(effective)) return { effective, given };
  return { effective: sharedValues(effective), given: sharedValues(given), parentValues: given };
}

/**
 * Returns the values that checks and the review can rely on. Another chart may ignore one of our values,
 * or take it from elsewhere, so its objects overrule them.
 * @param objects empty if helm could not render
 */
export function valuesInEffect(
  { bundled }: Pick<Chart, 'bundled'>,
  effective: Tree,
  objects: Objects,
): Tree {
  // Even with the bundled chart, the values may be those of a revision that a fork has made.
  const readable = withoutOtherShapes(liftXervValues(effective));
  if (bundled || objects.length === 0) return readable;

  const obeyed = Object.entries(effects)
    .filter(([, isShown]) => !isShown(objects))
    .reduce((values, [path]) => deleteNode(values, path.split('.')), readable);
  const backend = backendOf(objects);
  const replicaCount = workloadsOf(objects)[0]?.object.spec.replicas;
  return mergeTrees(obeyed, {
    ...(backend && { dispatch: { backend } }),
    ...(typeof replicaCount === 'number' && { replicaCount }),
  });
}

/** Returns `valuesInEffect` with the types of our schema. */
export const typedValuesFor = (...input: Parameters<typeof valuesInEffect>): Values =>
  typedValues(valuesInEffect(...input));
