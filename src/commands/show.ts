import type { Problem } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import type { CommandContext } from '../command-context.ts';
import { chartOf, unreadableChart } from '../plan/input/chart.ts';
import { openOfflineHelm } from '../plan/render.ts';
import { startedAs } from '../shell/command.ts';

/** `show values`: prints the chart's values.yaml, with its comments. Needs no cluster. */
export async function show(context: CommandContext): Promise<ExitCode> {
  const { invocation, signal } = context;
  const problems: Problem[] = [...invocation.problems];
  if (invocation.operands[0] !== 'values')
    problems.push({
      message: "show prints only the chart's default values.",
      next: `Print them: ${startedAs(invocation.program, 'show', 'values')}`,
    });
  const chart = chartOf(context, problems);
  throwIfProblems(exitCodes.usage, problems);

  const shown = await openOfflineHelm(context).showValues(chart, { signal });
  if (!shown.ok) throw unreadableChart(shown.failure);
  // helm adds an empty line.
  context.printYaml(shown.value.replace(/\n\n$/, '\n'));
  return exitCodes.done;
}
