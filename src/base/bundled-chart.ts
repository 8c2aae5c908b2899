import { join } from 'node:path';

/** Version of the chart in this package; `npm run generate` writes it to Chart.yaml. */
export const bundledChartVersion = '0.25.0';

/** XERV version that the chart deploys by default: Chart.yaml's appVersion. */
export const bundledServerVersion = '0.1.0';

/**
 * The chart archive in this package, made by the build. helm accepts it like a chart directory.
 * @param packageRoot the folder that contains `charts/`
 */
export function bundledChart(packageRoot: string): string {
  return join(packageRoot, 'charts', 'xerv.tgz');
}

/** The chart's source in a clone. An installed package has only the schema there. */
export function bundledChartFolder(packageRoot: string): string {
  return join(packageRoot, 'charts', 'xerv');
}
