import { localChartDigest } from '../cluster/helm/chart-digest.ts';
import type { HelmReader } from '../cluster/types.ts';
import type { Chart } from '../release/types.ts';
import { unreadableChart } from './input/chart.ts';

/**
 * Notes what a chart's reference stands for now. Call it before the first render, so that no later
 * state of the chart passes for the reviewed one.
 * @throws DeployError (2) if helm cannot read the chart
 */
export async function pinChart(
  helm: HelmReader,
  chart: Chart,
  signal: AbortSignal,
): Promise<Chart> {
  const digest = await localChartDigest(chart);
  if (digest || chart.bundled || namesOneArchive(chart)) return { ...chart, pinned: { digest } };

  const shown = await helm.showChart(chart, { signal });
  if (!shown.ok) throw unreadableChart(shown.failure);
  const pinned = { ...chart, pinned: { version: shown.value.version } };
  return (await lacksTag(helm, pinned, signal)) ? chart : pinned;
}

/** A chart that was copied to another tag keeps the version in its Chart.yaml, and `helm show` does not name the tag. */
async function lacksTag(helm: HelmReader, chart: Chart, signal: AbortSignal): Promise<boolean> {
  if (!chart.reference.startsWith('oci://')) return false;
  const shown = await helm.showChart(chart, { signal });
  return !shown.ok && shown.failure.detail.includes('not found');
}

/** A URL, a tag or a digest leaves helm no choice, and a tag may differ from the version in Chart.yaml. */
function namesOneArchive({ reference, version = '' }: Chart): boolean {
  if (!reference.startsWith('oci://')) return reference.includes('://');
  return /:[^/]+$/.test(reference) || /^v?\d+\.\d+\.\d+[\w.+-]*$/.test(version);
}
