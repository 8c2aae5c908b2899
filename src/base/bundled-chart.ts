import { join } from 'node:path';

/** Version of the chart in this package; `npm run generate` writes it to Chart.yaml. */
export const bundledChartVersion = '0.5.0';

/** XERV version that the chart deploys by default: Chart.yaml's appVersion. */
export const bundledServerVersion = '0.1.0';

/**
 * The chart archive in this package, made by the build. helm accepts it like a chart directory.
 * @param packageRoot the folder that contains `charts/`
 */
export function bundledChart(packageRoot: string): string {
  return join(packageRoot, 'charts', 'xerv.tgz');
}

/** Compares chart versions in SemVer order. */
export function isNewer(version: string, other: string): boolean {
  const [one, two] = [splitVersion(version), splitVersion(other)];
  const order = compare(one.numbers, two.numbers);
  if (order !== 0) return order > 0;
  // 1.0.0-rc.1 comes before 1.0.0.
  if (one.preRelease === '' || two.preRelease === '') return one.preRelease < two.preRelease;
  return compare(one.preRelease, two.preRelease) > 0;
}

function splitVersion(version: string) {
  const [, numbers = '', preRelease = ''] = /^v?([^-+]*)-?([^+]*)/.exec(version) ?? [];
  return { numbers, preRelease };
}

function compare(one: string, other: string): number {
  return one.localeCompare(other, 'en', { numeric: true });
}
