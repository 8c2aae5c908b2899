import { typedCommand } from '../../cli/own-command.ts';
import { toKeepChart, withNotedChart } from '../../cluster/helm/storage/chart-note.ts';
import type { Planned } from './planned.ts';

/** Warns if the new revision puts the bundled chart in the place of the user's. */
export function warnOfReplacedChart({ draft, request }: Planned): string[] {
  const note = draft.live?.chartNote;
  if (!note || !draft.chart.bundled) return [];
  const { reference, version } = note;
  const start = `This replaces the chart ${reference} with the bundled chart. ${toKeepChart(note)}`;
  if (request.saved)
    return [
      `${start}plan again with --chart ${reference}${version ? ` --chart-version ${version}` : ''}`,
    ];

  return [`${start}run this instead: ${typedCommand(withNotedChart(draft.session.target, note))}`];
}
