import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SharedCluster } from './cluster.ts';
import type { HelmName } from './on-cluster.ts';
import { type CommandResult, runCommand } from './run-command.ts';
import { packageRoot } from './terminal.ts';

export const bundledChart = `${packageRoot}charts/xerv`;
export const upstreamChart = `${packageRoot}test/fixtures/upstream-0.1.0`;

/** Plain helm in a namespace. @throws with its error output if it fails */
export async function plainHelm(
  cluster: SharedCluster,
  { helm = 'helm4', namespace }: { helm?: HelmName | undefined; namespace: string },
  args: readonly string[],
): Promise<CommandResult> {
  const all = ['--kubeconfig', cluster.kubeconfigs.admin, '--namespace', namespace, ...args];
  const result = await runCommand(cluster.tools[helm], all);
  if (result.code !== 0) throw new Error(`helm ${args.join(' ')}: ${result.stderr}`);
  return result;
}

/** A possible later version of the chart: without our schema, it accepts values that ours refuses. */
export async function makeNewerChart(directory: string): Promise<string> {
  const chart = join(directory, 'newer');
  await cp(bundledChart, chart, { recursive: true });
  await rm(join(chart, 'values.schema.json'));
  const file = join(chart, 'Chart.yaml');
  const metadata = await readFile(file, 'utf8');
  await writeFile(file, metadata.replace(/^version: .*$/m, 'version: 9.8.7'));
  return chart;
}
