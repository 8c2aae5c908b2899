import { checkPermissions } from '../../cluster/api/permissions.ts';
import { withNotedChart } from '../../cluster/helm/storage/chart-note.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import {
  isOccupied,
  readTargetState,
  type TargetReader,
  type TargetState,
} from './target-state.ts';

/** The namespace of the context, if the user named none and so may mean that one. */
const fallbackNamespace = ({
  contextNamespace: own,
}: Pick<ReleaseReader, 'contextNamespace'>): string | undefined =>
  own?.isLikely ? own.namespace : undefined;

export interface LocatedRelease {
  readonly target: Target;
  readonly state: TargetState;
  /** Says that the release is in the namespace of the context. */
  readonly notice?: string;
}

/** The commands that are printed for a release must keep its chart. */
export const locatedAt = (target: Target, state: TargetState): LocatedRelease => ({
  target: withNotedChart(target, state.history?.newest.chartNote),
  state,
});

/** Reads the release where the target says, or else in the namespace of the context, with a notice. */
export async function locateRelease(
  deps: TargetReader,
  target: Target,
  signal?: AbortSignal,
): Promise<LocatedRelease> {
  const here = { target, state: await readTargetState(deps, target, signal) };
  const there = await readInContextNamespace(deps, here, signal);
  return there
    ? {
        ...locatedAt(there.target, there.state),
        notice: `${there.target.namespace} is the namespace of ${deps.contextNamespace?.source}. In namespace ${target.namespace} there is no release ${target.release}, or you may not read it.`,
      }
    : locatedAt(target, here.state);
}

/** Reads the release in the namespace of the user's context, if it runs there and not in the default one. */
export async function readInContextNamespace(
  deps: TargetReader,
  here: LocatedRelease,
  signal?: AbortSignal,
): Promise<LocatedRelease | undefined> {
  const namespace = fallbackNamespace(deps);
  if (namespace === undefined || here.state.cut || isOccupied(here.state)) return undefined;
  const target = { ...here.target, namespace };
  const state = await readTargetState({ ...deps, contextNamespace: undefined }, target, signal);
  return isOccupied(state) ? { target, state } : undefined;
}

/** Whether the user can install only into the namespace of the context, not into the default one. */
export async function needsContextNamespace(
  deps: Pick<ReleaseReader, 'api' | 'contextNamespace'>,
  { kind, namespace }: TargetState,
  signal?: AbortSignal,
): Promise<boolean> {
  if (fallbackNamespace(deps) === undefined) return false;
  if (kind === 'unreadable') return true;
  if (namespace !== 'absent') return false;
  const permission = { verb: 'create', group: '', resource: 'namespaces' };
  const [granted] = await checkPermissions(deps.api, [permission], signal);
  return granted?.ok === true && !granted.value;
}
