// A namespace or a webhook can put the pods into a mesh that the values do not select. These
// wrappers name that as the cause of a finding, and make the fix opt out.

import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { getNode, setNode, type Tree } from '../../values/tree.ts';
import { stopFirstChanges, withStopFirst } from '../pods/rollouts.ts';
import { fixText } from '../results.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';
import {
  type MeshDefault,
  meshDefaults,
  meshModes,
  optOutsOf,
  optsOut,
  unaskedProxies,
  withCause,
} from './mesh-defaults.ts';

const isProblem = ({ status }: CheckResult) => status === 'fail' || status === 'warn';

/** What a fix turns off: the whole mesh, or only the proxy. */
function turnsOff({ changes = [] }: Remedy): 'mesh' | 'proxy' | undefined {
  const off = changes.filter(({ value }) => value === false).map(({ path }) => path.join('.'));
  if (off.includes('serviceMesh.enabled')) return 'mesh';
  return off.some((path) => /^serviceMesh\.\w+\.injection\.enabled$/.test(path))
    ? 'proxy'
    : undefined;
}

/** For a check whose fixes turn the selected mesh off: they also opt out of the defaults. */
export const addMeshOptOut = (check: Check): Check => ({
  ...check,
  run: async (input, cluster) => {
    const results = [await check.run(input, cluster)].flat();
    if (!results.some(({ remedies }) => remedies?.some(turnsOff))) return results;
    const all = (await meshDefaults(cluster)).filter(({ mode }) => !optsOut(input.values, mode));
    return results.map((result) => {
      const fix = result.remedies?.find(turnsOff);
      if (!fix) return result;
      const defaults = all.filter(({ mode }) => mode !== 'ambient' || turnsOff(fix) === 'mesh');
      const changes = [...(fix.changes ?? []), ...optOutsOf(defaults)];
      return {
        ...result,
        message: withCause(result.message, defaults),
        remedies: (result.remedies ?? []).map((one) => (one === fix ? { ...fix, changes } : one)),
      };
    });
  },
});

/** For a check that counts the resources of injected proxies. */
export const blameProxySize = (check: Check): Check => ({
  ...check,
  run: async (input, cluster) => {
    const results = [await check.run(input, cluster)].flat();
    const defaults = results.some(isProblem) ? await unaskedProxies(input.values, cluster) : [];
    if (defaults.length === 0) return results;
    const optedOut = withoutProxies(input, defaults);
    const without = [await check.run(optedOut, cluster)].flat();
    // Opting out replaces the running pods, which may need room for one more.
    const replacing = input.live
      ? [await check.run({ ...optedOut, replacesPods: true }, cluster)].flat()
      : [];
    const lacksRoom = replacing.some(
      ({ status, remedies }) =>
        status === 'fail' && remedies?.some(({ changes }) => changes === stopFirstChanges),
    );
    const [stopsFirst] = lacksRoom ? scheduledWorkloads(input.objects) : [];
    return results.map((result) => {
      if (!isProblem(result)) return result;
      if (without.some(({ status }) => status === 'fail' || status === result.status))
        return quotedIn(result, defaults).length > 0
          ? { ...result, message: withCause(result.message, defaults) }
          : result;
      // A proxy's resources are an estimate, so the check fails only if Istio's labels add the proxy.
      const status = defaults.some(({ by }) => by === 'label') ? result.status : 'warn';
      return { ...withOptOut(result, defaults, { stopsFirst }), status };
    });
  },
});

/** For a check that quotes the API server, which names the injected container or its webhook. */
export const blameNamedProxy = (check: Check): Check => ({
  ...check,
  run: async (input, cluster) => {
    const results = [await check.run(input, cluster)].flat();
    const defaults = results.some(isProblem) ? await unaskedProxies(input.values, cluster) : [];
    return results.map((result) => {
      const quoted = isProblem(result) ? quotedIn(result, defaults) : [];
      if (quoted.length === 0) return result;
      // Changes of XERV's own container help only if the API server names that, too.
      const namesXerv = result.evidence?.some((line) => ownContainer.test(line));
      const own = namesXerv ? (result.remedies ?? []).flatMap(({ changes = [] }) => changes) : [];
      const remedies = (result.remedies ?? []).filter(({ changes }) => !changes);
      return withOptOut({ ...result, remedies }, quoted, { more: own });
    });
  },
});

const ownContainer = /containers? ("[^"]+", )*"xerv"/;

/** The names that a mesh gives to its containers and webhooks. The API server quotes them. */
const traces = {
  sidecar: /istio-(init|proxy|validation)|sidecar-injector\.istio\.io/,
  linkerd: /linkerd-(init|network-validator|proxy(?!-injector))/,
};

const quotedIn = ({ message, evidence = [] }: CheckResult, defaults: readonly MeshDefault[]) =>
  defaults.filter(
    ({ mode }) =>
      mode !== 'ambient' && [message, ...evidence].some((line) => traces[mode].test(line)),
  );

interface OptOutExtras {
  /** Changes of XERV's own container. */
  readonly more?: NonNullable<Remedy['changes']>;
  /** XERV's workload, if its pods must stop before their replacements start. */
  readonly stopsFirst?: ScheduledWorkload | undefined;
}

/** Leaving the mesh is the last choice, because the namespace's owner has asked for it. */
function withOptOut(
  result: CheckResult,
  defaults: readonly MeshDefault[],
  { more = [], stopsFirst }: OptOutExtras,
): CheckResult {
  const { message, remedies = [] } = result;
  const proxies = defaults.map(({ mode }) => meshModes[mode].words).join(' and ');
  const text = `${proxies} out of the pods${more.length > 0 ? ', and correct XERV’s container' : ''}.`;
  const fix = fixText(remedies.length > 0, `keep ${text}`);
  const optOut = { ...fix, changes: [...optOutsOf(defaults), ...more] };
  return {
    ...result,
    message: withCause(message, defaults),
    remedies: [...remedies, stopsFirst ? withStopFirst(optOut, stopsFirst) : optOut],
  };
}

function withoutProxies(input: CheckInput, defaults: readonly MeshDefault[]): CheckInput {
  const optOut = (object: ManifestObject) =>
    optOutsOf(defaults).reduce((tree, { path: [section, key], value }) => {
      const part = section === 'podLabels' ? 'labels' : 'annotations';
      return setNode(tree, ['spec', 'template', 'metadata', part, key], value);
    }, object as Tree) as ManifestObject;
  const objects = input.objects.map((one) =>
    getNode(one, ['spec', 'template']) ? optOut(one) : one,
  );
  return { ...input, objects };
}
