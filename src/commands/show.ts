import { bundledChartFolder } from '../base/bundled-chart.ts';
import { DeployError, type Problem } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { chartParts } from '../cli/command-table.ts';
import { isChartDirectory, readChartFile } from '../cluster/helm/chart.ts';
import type { CommandContext } from '../command-context.ts';
import { chartOf, unreadableChart } from '../plan/input/chart.ts';
import { openOfflineHelm } from '../plan/render.ts';
import type { Chart } from '../release/types.ts';
import { startedAs } from '../shell/command.ts';

/** `show values` and `show schema` print a file of the chart. They need no cluster. */
export async function show(context: CommandContext): Promise<ExitCode> {
  const { program, operands, problems: mistakes } = context.invocation;
  const problems: Problem[] = [...mistakes];
  const [part = ''] = operands;
  if (!Object.hasOwn(chartParts, part))
    problems.push({
      message: "show prints only the chart's default values, or their schema.",
      next: Object.entries(chartParts)
        .map(([name, what]) => `For ${what}: ${startedAs(program, 'show', name)}`)
        .join('\n'),
    });
  const chart = chartOf(context, problems);
  throwIfProblems(exitCodes.usage, problems);

  context.printYaml(await (part === 'schema' ? readSchema : readValues)(context, chart));
  return exitCodes.done;
}

async function readValues(context: CommandContext, chart: Chart): Promise<string> {
  const shown = await openOfflineHelm(context).showValues(chart, { signal: context.signal });
  if (!shown.ok) throw unreadableChart(shown.failure);
  // helm adds an empty line.
  return shown.value.replace(/\n\n$/, '\n');
}

/** helm cannot show a schema, so the package also holds the bundled one outside the chart's archive. */
async function readSchema({ packageRoot }: CommandContext, chart: Chart): Promise<string> {
  const folder = chart.bundled ? { reference: bundledChartFolder(packageRoot) } : chart;
  const schema = await readChartFile(folder, 'values.schema.json');
  if (schema !== undefined) return schema;
  const problem = (await isChartDirectory(folder))
    ? { message: `${folder.reference} has no readable values.schema.json.` }
    : {
        message: `show schema reads a chart's folder, and ${folder.reference} is none.`,
        next: 'Unpack the chart with tar, or with helm pull --untar. Then name its folder.',
      };
  throw new DeployError(exitCodes.usage, { ...problem, where: '--chart' });
}
