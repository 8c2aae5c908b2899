import { bundledChart } from '../../base/bundled-chart.ts';
import type { Problem } from '../../base/errors.ts';
import type { CommandContext } from '../../command-context.ts';
import type { Chart } from '../../release/types.ts';
import { chartDefaults, typedValues } from '../../values/chart-values.ts';
import type { Values } from '../../values/schema/index.ts';
import type { Tree } from '../../values/tree.ts';

/** The chart to install: `--chart`, or the one in this package. */
export function chartOf({ flags, packageRoot }: CommandContext, problems: Problem[]): Chart {
  const reference = flags.text('chart');
  const version = flags.text('chart-version');
  if (reference !== undefined)
    return { reference, bundled: false, ...(version === undefined ? {} : { version }) };
  if (version !== undefined)
    problems.push({
      message: '--chart-version needs --chart; the bundled chart has only one version.',
      where: '--chart-version',
    });
  return { reference: bundledChart(packageRoot), bundled: true };
}

/** Effective values with the types of our schema; for another chart, our defaults. */
export function typedValuesFor({ bundled }: Pick<Chart, 'bundled'>, effective: Tree): Values {
  return typedValues(bundled ? effective : chartDefaults);
}
