import { counted } from '../base/text.ts';
import type { Line } from '../plain/line.ts';
import { findKeptValues } from '../plan/values-file/kept-values.ts';
import { liveOf, type WizardState } from './state.ts';

/** The data that an uninstall has left. */
interface KeptData {
  readonly line: Line;
  /** The values file that fits it, if this folder has one. */
  readonly path: string | undefined;
}

export async function findKeptData(state: WizardState): Promise<KeptData | undefined> {
  const { cluster, context } = state;
  if (!cluster?.keptVolumes || liveOf(state)) return undefined;
  const volumes = counted(cluster.keptVolumes, 'volume');
  const path = await findKeptValues(context, cluster.session.target);
  const advice = path ? '' : ' To use the data, choose the same values.';
  return { path, line: { text: `An earlier install left ${volumes}.${advice}` } };
}
