import { typedCommand } from '../../cli/own-command.ts';
import { toKeepChart, withNotedChart } from '../../cluster/helm/storage/chart-note.ts';
import type { Planned } from './planned.ts';
import { danger, type Warning } from './remark.ts';

/** Warns if the new revision puts the bundled chart in the place of the user's. */
export function warnOfReplacedChart({ draft, request }: Planned): Warning[] {
  const note = draft.live?.chartNote;
  if (!note || !draft.chart.bundled) return [];
  const { reference, version } = note;
  const advice = request.saved
    ? `plan again with --chart ${reference}${version ? ` --chart-version ${version}` : ''}`
    : `run this instead: ${typedCommand(withNotedChart(draft.session.target, note))}`;
  const text = `This replaces the chart ${reference} with the bundled chart.\n${toKeepChart(note)}${advice}`;
  return [danger('patches', text)];
}
