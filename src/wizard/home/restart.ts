import { applyRelease } from '../../apply/apply.ts';
import { byCause } from '../../checks/causes.ts';
import { makeRestartPlan } from '../../plan/restart/restart.ts';
import { dangersOf, typedNameFor } from '../../plan/summary/dangers.ts';
import { consentGiven } from '../../review/consent.ts';
import { reviewScreen } from '../../review/layout.ts';
import { follow } from '../follow.ts';
import type { Ending, Failure } from '../results.ts';
import { act, actionsFor, whyNotYet } from '../review/check-fixes.ts';
import { whyReviewAgain, withReason } from '../review/review-again.ts';
import type { WizardState } from '../state.ts';
import { problemLines, problemsOf } from '../target/connect.ts';
import { reviewHeading } from '../target/contexts.ts';

const verb = 'restart';

/** Restarts the pods after a review. @returns undefined if the user goes back */
export async function restartFlow(
  state: WizardState,
  whyAgain?: string,
): Promise<Ending | Failure | undefined> {
  const { ui, cluster, context, choices } = state;
  if (!cluster) return undefined;

  const { session } = cluster;
  const heading = reviewHeading(`Restart the pods of ${session.target.release} on`, session.target);
  const plan = await ui.busy('Planning the restart', () =>
    makeRestartPlan(context, session, new Map(Object.entries(choices.skips))).catch(problemsOf),
  );
  if (!('change' in plan)) {
    await ui.review({
      ...heading,
      lines: withReason(whyAgain, plan.flatMap(problemLines)),
      verb,
      refusal: 'This restart is not possible.',
    });
    return undefined;
  }

  const failed = byCause(plan.findings).filter(({ status }) => status === 'fail');
  const actions = actionsFor(failed);
  const typed = typedNameFor(session.target, dangersOf(plan));
  const shownAt = session.now();
  const reply = await ui.review({
    ...heading,
    lines: withReason(whyAgain, reviewScreen(plan, { keys: actions })),
    verb,
    refusal: whyNotYet(failed, actions),
    typed,
    actions,
  });
  if (reply.kind === 'action')
    return restartFlow((await act(state, reply.id, failed, false)) ?? state);
  if (reply.kind !== 'chosen') return undefined;
  const why = await whyReviewAgain(state, plan, shownAt);
  if (why) return restartFlow(state, why);

  return follow(
    state,
    'Restarting XERV',
    applyRelease(session.withConsent(consentGiven), plan.change, context.signal),
    plan.change,
  );
}
