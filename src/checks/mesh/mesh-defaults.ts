import { requestedRevision } from '../../facts/reads/istio.ts';
import { linkerd } from '../../facts/reads/linkerd.ts';
import { namespace } from '../../facts/reads/namespace.ts';
import { webhooks } from '../../facts/reads/webhooks.ts';
import { awaitAll, type ClusterReader } from '../../facts/reads.ts';
import type { Values } from '../../values/schema/index.ts';
import { getNode } from '../../values/tree.ts';
import { isAmbient, isIstioInjected, isLinkerdInjected } from './selected-mesh.ts';

/** The ways into a mesh, and the label or annotation that keeps a pod out of each. */
export const meshModes = {
  sidecar: {
    words: 'Istio’s sidecar',
    optOut: { path: ['podLabels', 'sidecar.istio.io/inject'], value: 'false' },
    isSelected: isIstioInjected,
  },
  ambient: {
    words: 'Istio’s ambient mode',
    optOut: { path: ['podLabels', 'istio.io/dataplane-mode'], value: 'none' },
    isSelected: isAmbient,
  },
  linkerd: {
    words: 'Linkerd’s proxy',
    optOut: { path: ['podAnnotations', 'linkerd.io/inject'], value: 'disabled' },
    isSelected: isLinkerdInjected,
  },
} as const;
export type MeshMode = keyof typeof meshModes;

/** A mesh that takes every new pod of the namespace, whatever `serviceMesh` says. */
export interface MeshDefault {
  readonly mode: MeshMode;
  readonly by: 'label' | 'annotation' | 'webhook';
  /** Such as `istio-injection=enabled of the namespace`. */
  readonly source: string;
}

/** Istio has this webhook with sidecarInjectorWebhook.enableNamespacesByDefault. */
const defaultInjector = 'auto.sidecar-injector.istio.io';

/** Leaves out what cannot be read. */
export async function meshDefaults(cluster: ClusterReader): Promise<readonly MeshDefault[]> {
  const [space, hooks = [], found] = await awaitAll([
    cluster.hint(namespace),
    cluster.hint(webhooks),
    cluster.hint(linkerd),
  ]);
  const labels = space?.labels ?? {};
  const byLabel = (mode: MeshMode, key: string): MeshDefault => ({
    mode,
    by: 'label',
    source: `${key}=${labels[key]} of the namespace`,
  });

  const defaults: MeshDefault[] = [];
  if (requestedRevision(labels))
    defaults.push(
      byLabel('sidecar', labels['istio-injection'] ? 'istio-injection' : 'istio.io/rev'),
    );
  else if (hooks.some(({ name, matchesNamespace }) => name === defaultInjector && matchesNamespace))
    defaults.push({ mode: 'sidecar', by: 'webhook', source: defaultInjector });
  if (labels['istio.io/dataplane-mode'] === 'ambient')
    defaults.push(byLabel('ambient', 'istio.io/dataplane-mode'));
  if (found?.injectsNamespace)
    defaults.push({
      mode: 'linkerd',
      by: 'annotation',
      source: 'linkerd.io/inject of the namespace',
    });
  return defaults;
}

/** What the values say in the label or annotation that keeps a pod out of this mesh. */
export function ownChoice(values: Values, mode: MeshMode): unknown {
  const [section, key] = meshModes[mode].optOut.path;
  return (
    values[section][key] ??
    (section === 'podLabels' ? getNode(values, ['commonLabels', key]) : undefined)
  );
}

export const optsOut = (values: Values, mode: MeshMode): boolean =>
  String(ownChoice(values, mode)) === meshModes[mode].optOut.value;

/** The defaults that add a proxy which the values neither ask for nor refuse. */
export async function unaskedProxies(
  values: Values,
  cluster: ClusterReader,
): Promise<readonly MeshDefault[]> {
  return (await meshDefaults(cluster)).filter(
    ({ mode }) =>
      mode !== 'ambient' &&
      !meshModes[mode].isSelected(values) &&
      ownChoice(values, mode) === undefined &&
      // In ambient mode the chart refuses the sidecar.
      !(mode === 'sidecar' && isAmbient(values)),
  );
}

/** Adds the cause to the message of a finding. */
export const withCause = (message: string, defaults: readonly MeshDefault[]): string =>
  [
    message,
    ...defaults.map(
      ({ mode, by, source }) => `The ${by} ${source} asks for ${meshModes[mode].words}.`,
    ),
  ].join(' ');

export const optOutsOf = (defaults: readonly MeshDefault[]) =>
  defaults.map(({ mode }) => meshModes[mode].optOut);
