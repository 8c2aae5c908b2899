// Tells XERV's workloads from the others of a release. No single mark is enough: a workload in
// `extraObjects` may copy the chart's labels or the container's name, and a fork may change either.

import { bundledServerOf } from '../../values/bundled-server.ts';
import { listAt, mapAt, textAt } from './rendered.ts';
import {
  chartLabel,
  isCanary,
  isOfXervChart,
  releaseLabel,
  xervContainer,
} from './xerv-workloads.ts';

/** A Deployment or StatefulSet. It need not fit our schema. */
interface Candidate {
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
}

const nameLabel = 'app.kubernetes.io/name';

const hasNamed = (items: readonly unknown[], name: string): boolean =>
  items.some((item) => textAt(item, 'name') === name);

/** Reads the marks of XERV in a pod or its template. */
function podMarks(pod: unknown) {
  const containers = listAt(pod, 'spec', 'containers');
  const has = (list: string, name: string) =>
    containers.some((container) => hasNamed(listAt(container, list), name));
  return {
    container: hasNamed(containers, xervContainer),
    backend: has('env', 'XERV_DISPATCH_BACKEND'),
    apiPort: has('ports', 'http'),
  };
}

/** Whether a pod or its template serves XERV's API, whichever workload it belongs to. */
export function hasXervApi(pod: unknown): boolean {
  const { container, apiPort } = podMarks(pod);
  return container && apiPort;
}

/** Another workload needs another selector, or it would select XERV's pods, too. */
function hasChartSelector(workload: Candidate): boolean {
  const selector = mapAt(workload, 'spec', 'selector', 'matchLabels');
  return (
    Object.keys(selector).length === 2 &&
    releaseLabel in selector &&
    selector[nameLabel] === textAt(workload, 'metadata', 'labels', nameLabel)
  );
}

/** Whether a workload has the name that the chart gives XERV by default. */
function hasDefaultName(workload: Candidate): boolean {
  const release = textAt(workload, 'spec', 'selector', 'matchLabels', releaseLabel);
  return workload.metadata.name === (release?.includes('xerv') ? release : `${release}-xerv`);
}

/** Counts a workload's marks of XERV. Returns undefined if it is certainly not XERV. */
function countMarks(workload: Candidate): number | undefined {
  const marks = {
    ...podMarks(mapAt(workload, 'spec', 'template')),
    chart: chartLabel in mapAt(workload, 'metadata', 'labels'),
    selector: hasChartSelector(workload),
  };
  const count = Object.values(marks).filter(Boolean).length;

  // A manifest always has XERV, but the cluster may have lost it. No other workload may then stand in.
  const isLive = 'status' in workload && isOfXervChart(workload.metadata);
  const isPlausible = count >= 3 && (marks.selector || marks.apiPort || hasDefaultName(workload));
  return isLive && !isPlausible ? undefined : count;
}

/**
 * Picks the workloads with the most marks of XERV, and then the canary. Several are left while one
 * replaces another.
 * @param workloads all of one release, because the choice compares them
 */
export function pickXerv<T extends Candidate>(workloads: readonly T[]): T[] {
  const unbundled = workloads.filter((one) => !bundledServerOf(one));
  const stable = unbundled.filter((one) => !isCanary(one));
  const counts = stable.map(countMarks);
  const most = Math.max(...counts.map((count) => count ?? 0));
  return [...stable.filter((_, index) => counts[index] === most), ...unbundled.filter(isCanary)];
}
