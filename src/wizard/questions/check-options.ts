import { DeployError } from '../../base/errors.ts';
import { byCause } from '../../checks/causes.ts';
import { checksFor } from '../../checks/for-chart.ts';
import type { Category, Finding, Status } from '../../checks/types.ts';
import { endingWith } from '../../facts/reads.ts';
import { checkDraft } from '../../plan/check-draft.ts';
import { makeDraft } from '../../plan/draft.ts';
import { type LiveState, readLiveState } from '../../plan/target/live-state.ts';
import { planRequest } from '../review/plan-request.ts';
import type { WizardState } from '../state.ts';
import { contextFor } from '../target/context-for.ts';

/**
 * Returns the checks that would fail with an option. The signal aborts when the cursor leaves the
 * option.
 */
type FindFailures = (withOption: WizardState, signal: AbortSignal) => Promise<readonly Finding[]>;

/**
 * Returns a function that checks the options of one screen. Its calls share what they read from the
 * cluster, and the next screen reads again.
 */
export function checkOptions(
  { context, cluster, choices }: WizardState,
  categories: readonly Category[],
  statuses: readonly Status[] = ['fail'],
): FindFailures {
  if (!cluster) return async () => [];
  // A request outlives the option that started it, because the next option needs the same response.
  const session = { ...cluster.session, api: endingWith(context.signal, cluster.session.api) };
  let liveStateRead: Promise<LiveState> | undefined;
  return async (withOption, signal) => {
    const optionContext = { ...contextFor(context, choices), signal };
    try {
      liveStateRead ??= readLiveState(session, context.signal);
      const [request, liveState] = await Promise.all([planRequest(withOption), liveStateRead]);
      const draft = await makeDraft(optionContext, session, { ...request, liveState });
      const checks = checksFor(draft.chart).filter(
        ({ id, category }) => categories.includes(category) && !(id in choices.skips),
      );
      const { findings } = await checkDraft(optionContext, draft, 'install', {
        dryRun: false,
        checks,
      });
      return byCause(findings).filter(({ status }) => statuses.includes(status));
    } catch (error) {
      // The review reports problems of the values as a whole.
      if (error instanceof DeployError) return [];
      throw error;
    }
  };
}
