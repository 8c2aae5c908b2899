import { DeployError } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { mentionsLookup, mentionsRevision, readChartText } from '../../cluster/helm/cluster-use.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { StoredRelease } from '../../cluster/types.ts';
import { findMissingServer } from '../../values/validate.ts';
import { helmJson } from '../../values/yaml.ts';
import type { Draft } from '../draft.ts';
import type { RenderOptions } from '../render.ts';
import { findRevised, hideDifferences, renderBaseline } from './differences.ts';

/** The result of helm's dry run. It is empty if the draft needs none. */
export interface ClusterRender {
  /** The revision that helm would make. */
  readonly release?: StoredRelease;
  /** The offline render with its hooks, which holds nothing that `lookup` has read. */
  readonly baseline?: string;
  /** The objects that change with every revision. */
  readonly revised?: readonly ManifestObject[];
  /** Says what the review cannot see. */
  readonly warning?: string;
}

const mayDiffer = 'helm may create, change or delete other objects than planned, even a PVC.';
const failedDryRun = `helm's dry run failed, so the checks and the review assume that .Release.Revision is 1 and that lookup finds nothing. ${mayDiffer} Its error may hold a Secret's data: to read it, run helm upgrade --install --dry-run=server yourself.`;
const oldHelm = `Before helm 3.13, the checks and the review cannot see what lookup finds. ${mayDiffer}`;

const renders = new WeakMap<Draft, Promise<ClusterRender>>();

/**
 * Renders a draft with helm's dry run, once, if it may use the revision or `lookup`.
 * @throws DeployError (3) if helm loses the API server, or could reach another one
 */
export function renderOnCluster(draft: Draft, signal: AbortSignal): Promise<ClusterRender> {
  return renders.getOrInsertComputed(draft, () => render(draft, signal));
}

async function render(draft: Draft, signal: AbortSignal): Promise<ClusterRender> {
  const { session, chart, values } = draft;
  // The offline render explains this mistake.
  if (chart.bundled && findMissingServer(values)) return {};

  // The bundled chart uses neither, so only its values can.
  const chartText = chart.bundled ? '' : await readChartText(chart);
  const source = JSON.stringify(values) + (chartText ?? '');
  const mayUseRevision = chartText === undefined || mentionsRevision(source);
  if (!mayUseRevision && !mentionsLookup(source)) return {};

  const { helm, helmVersion } = session;
  const onServer = helmVersion.major > 3 || helmVersion.minor >= 13;
  const options = renderOptions(draft, signal);
  const [result, baseline] = await Promise.all([
    helm.dryRun({ ...options, values: helmJson(values), onServer }),
    renderBaseline(helm, values, options),
  ]);
  if (!result.ok && result.swap) throw new DeployError(exitCodes.notReady, result.swap);
  if (!result.ok && result.isHiccup)
    throw new DeployError(exitCodes.notReady, {
      message: 'helm lost the API server during its dry run.',
      next: 'Run this again when the cluster answers.',
    });
  // A record that a backup tool has copied makes helm render for its former namespace.
  if (!result.ok || result.value.namespace !== options.namespace) return { warning: failedDryRun };

  const release = result.value;
  const mayLookUp =
    chartText === undefined ? release.mayLookUp || release.hasSubcharts : mentionsLookup(source);
  if (mayLookUp) hideDifferences(release, baseline, chartText ?? '', session.target);
  return {
    release,
    baseline,
    revised: mayUseRevision ? findRevised(release, baseline) : [],
    ...(mayLookUp && !onServer && { warning: oldHelm }),
  };
}

export function renderOptions(
  { session, chart, served, live }: Draft,
  signal: AbortSignal,
): RenderOptions {
  const { release, namespace } = session.target;
  return { ...served, chart, release, namespace, isUpgrade: live !== undefined, signal };
}
