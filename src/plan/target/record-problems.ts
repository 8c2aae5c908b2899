import { findDamage, unservedProblems } from '../../apply/repair.ts';
import type { Problem } from '../../base/errors.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { CommandContext } from '../../command-context.ts';
import type { releaseRecord } from '../../facts/reads/change.ts';
import type { ValueOf } from '../../facts/reads.ts';
import type { Action } from '../../release/events.ts';
import { findOtherReleases } from '../../release/record/find-other-releases.ts';
import { abandonedProblems } from '../../release/record/record-elsewhere.ts';
import {
  isInstalled,
  isPending,
  nothingInstalled,
  releaseStateProblems,
} from '../../release/record/release-state.ts';
import { reusableVolumes, type TargetState } from '../../release/record/target-state.ts';
import { noRecordProblem } from '../../release/record/unrecorded.ts';
import type { Target } from '../../release/target.ts';
import type { ReleaseReader } from '../../release/types.ts';
import { adviseSavedValues } from '../values-file/kept-values.ts';

interface RecordInput {
  readonly target: Target;
  readonly action: Exclude<Action, 'uninstall'>;
  readonly state: TargetState;
  /** Name of the chart to install. */
  readonly chartName: string;
  readonly objects: readonly ManifestObject[];
}

/** Finds why helm cannot change the release: its record has problems, or could not be read. */
export async function recordProblems(
  deps: Pick<ReleaseReader, 'api' | 'releases' | 'now' | 'contextNamespace'>,
  { target, action, state, chartName, objects }: RecordInput,
  signal: AbortSignal,
): Promise<ValueOf<typeof releaseRecord>> {
  const { history, problems } = state;
  if (problems.length > 0) return { failures: problems };
  if (state.copy) return { failures: abandonedProblems(target, state.copy, objects) };
  const found = releaseStateProblems({ target, action, chartName, history, now: deps.now() });
  const damage = await findDamage(deps.api, history, action, signal, objects);
  const unserved = damage ? unservedProblems(damage, target, action) : [];
  const { status, chartName: liveChart } = history?.newest ?? {};
  if (action === 'rollback' && status && isPending(status) && liveChart === chartName)
    return { warnings: found, failures: unserved };
  found.push(...unserved);
  if (action !== 'upgrade' || isInstalled(history)) return { failures: found };
  return { failures: [...found, await notInstalledProblem(deps, target, state, action, signal)] };
}

/**
 * Explains why a command finds no release to change: XERV has no record here, or is not here at all.
 * @param context set if the command has no values of its own, so that the advice names the saved ones
 */
export async function notInstalledProblem(
  deps: Pick<ReleaseReader, 'api' | 'releases' | 'contextNamespace'>,
  target: Target,
  state: TargetState,
  action: 'upgrade' | 'restart' | 'rollback',
  signal: AbortSignal,
  context?: CommandContext,
): Promise<Problem> {
  if (state.unrecorded) return noRecordProblem(state, target);
  const kept = reusableVolumes(state);
  const reinstall =
    context && kept.length > 0 ? await adviseSavedValues(context, target, kept) : undefined;
  if (action === 'rollback') return nothingInstalled(target, 'upgrade', [], reinstall);
  return nothingInstalled(target, action, await findOtherReleases(deps, target, signal), reinstall);
}
