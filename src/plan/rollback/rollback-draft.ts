import { withReplicas } from '../../apply/steps/hand-over-replicas.ts';
import { type Hook, hooksToRun } from '../../cluster/helm/hooks.ts';
import type { StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { typedValues } from '../../values/chart-values.ts';
import { coalesce } from '../../values/merge.ts';
import { isScaledExternally } from '../../values/scale.ts';
import type { Draft } from '../draft.ts';
import type { Session } from '../session.ts';
import { planGeneratedSecrets } from '../values/generated-secrets.ts';
import { type KeptRevision, keepInRevision } from './kept-revision.ts';
import type { RollbackRequest } from './rollback-request.ts';
import type { RollbackState } from './rollback-state.ts';

/** What a rollback restores. */
export interface RollbackDraft {
  readonly draft: Draft;
  /** The stored revision with its replicas and the manual changes to keep. */
  readonly goal: StoredRelease & Partial<Pick<KeptRevision, 'renderWarning'>>;
  /** Set if the goal keeps changes, so that helm has to run an upgrade. */
  readonly kept: KeptRevision | undefined;
  /** The hooks that helm will run. */
  readonly hooks: readonly Hook[];
  readonly lacksReplicas: boolean;
}

/** The part of a draft that is the same for every revision. */
type DraftBase = Pick<
  Draft,
  'session' | 'api' | 'state' | 'served' | 'live' | 'current' | 'manualChanges' | 'skips'
>;

/** Merges the values of the stored revision with the manual changes to keep. */
export async function draftRollback(
  context: CommandContext,
  session: Session,
  { api, state, served, current, live, stored }: RollbackState,
  { manualChanges, skips, failed }: RollbackRequest,
): Promise<RollbackDraft> {
  const draftBase = { current, session, api, state, served, live, manualChanges, skips };
  const storedWithReplicas = {
    ...stored,
    manifest: manifestToRestore(stored),
  };
  const kept = await keepInRevision(
    context,
    toDraft(draftBase, storedWithReplicas),
    storedWithReplicas,
    failed?.kept,
  );
  const goal = kept ?? storedWithReplicas;

  const secrets = await planGeneratedSecrets(api, session.target, goal.values, context.signal);
  const draft = {
    ...toDraft(draftBase, goal),
    secrets,
    ...(kept && { manualValues: kept.manualValues }),
  };
  const lacksReplicas = storedWithReplicas.manifest !== stored.manifest && !kept;
  const hooks = hooksToRun(goal.hooks, kept ? 'upgrade' : 'rollback', session.hookOptions);
  return { draft, goal, kept, hooks, lacksReplicas };
}

/** Returns a revision in the form that the checks and the review read. */
function toDraft(
  draftBase: DraftBase,
  { chartVersion, appVersion, chartValues, values }: StoredRelease,
): Draft {
  return {
    ...draftBase,
    chart: { reference: 'xerv', bundled: true },
    chartName: 'xerv',
    chartVersion,
    appVersion,
    layers: [],
    values: values,
    chartDefaults: chartValues,
    effective: coalesce(chartValues, values),
    secrets: [],
    movedPasswords: [],
    overrides: { values: {}, notices: [] },
  };
}

/** A revision that left the number of pods to an external autoscaler gets none back. */
function manifestToRestore({
  chartValues,
  values,
  manifest,
}: StoredRelease): StoredRelease['manifest'] {
  const typed = typedValues(coalesce(chartValues, values));
  return isScaledExternally(typed) ? manifest : withReplicas(manifest, typed.replicaCount);
}
