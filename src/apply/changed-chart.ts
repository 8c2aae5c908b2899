import { localChartDigest } from '../cluster/helm/chart-digest.ts';
import type { Conflict, SteppedChange } from './steps/step.ts';
import { isFinalHelm } from './steps/step-kind.ts';

/** helm reads a local chart again, so it would apply changes that no review has shown. */
export async function findChangedChart(change: SteppedChange): Promise<Conflict | undefined> {
  if (change.action === 'rollback' || change.action === 'restart') return undefined;
  const { chart, steps } = change;
  if (!chart.pinned || !steps.some(isFinalHelm)) return undefined;

  const digest = await localChartDigest(chart);
  if (digest === chart.pinned.digest) return undefined;

  const name = chart.bundled ? 'The bundled chart' : `The chart “${chart.reference}”`;
  return {
    why: 'the chart changed after you reviewed it',
    problem: {
      message: `${name} ${digest ? 'has different content now' : 'can no longer be read'}.`,
      next: chart.bundled
        ? 'This program was rebuilt, updated or removed while it ran. Start it again.'
        : 'Restore the chart and run this again, or review the new chart first.',
    },
  };
}
