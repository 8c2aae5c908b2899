import { describeTakenSettings } from '../checks/release/take-over.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import type { Reporter } from '../plain/reporter.ts';
import { describeFindings } from '../plan/finding-problems.ts';
import type { Plan } from '../plan/plan.ts';
import { mergeNote } from '../plan/values-file/merged-files.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { notice } from '../release/outcome.ts';
import { writesToCluster } from '../release/preview.ts';
import { formatChanges } from '../values/diff.ts';
import { newWarningLines } from './nothing-to-do.ts';
import { showReview } from './report.ts';
import { reviewLines } from './review.ts';

/** Shows the review of a command, as text or as events. */
export function showPlan(context: CommandContext, reporter: Reporter, plan: Plan): void {
  const isIdle = !writesToCluster(plan.steps);
  // A script may read only standard error. The review has the warning, too.
  if (plan.resetWarning && !context.stdout.sharesStderr)
    context.showOnStderr(`Warning: ${plan.resetWarning}\n`);
  if (wantsJson(context)) for (const event of reviewEvents(plan)) reporter.event(event);
  else
    showReview(
      context,
      plan.action,
      plan.target,
      isIdle ? newWarningLines(plan) : reviewLines(plan),
      {
        isCompact: isIdle,
      },
    );
}

/** Returns the review as events, for `-o json`. */
function reviewEvents(plan: Plan): ReleaseEvent[] {
  const { preview, changes = [], findings, notices } = plan;
  return [
    { type: 'target', target: plan.target, action: plan.action },
    { type: 'plan', plan: preview },
    ...(plan.resetWarning ? [notice(plan.resetWarning, 'warning')] : []),
    ...(preview.lostMajority ? [notice(preview.lostMajority.message, 'warning')] : []),
    ...(plan.createNamespace
      ? [notice(`Namespace ${plan.target.namespace} does not exist and will be created.`)]
      : []),
    ...(plan.onFailure ? [notice(`On failure: ${plan.onFailure.text}.`)] : []),
    ...(plan.undoNotes ?? []).map((text) => notice(text)),
    ...(plan.merge ? [notice(mergeNote(plan.merge))] : []),
    ...(plan.live && changes.length === 0 ? [notice('The values do not change.')] : []),
    ...describeTakenSettings(plan.takenSettings).map((line) => notice(line)),
    ...formatChanges(changes).map((line) => notice(`values ${line}`)),
    ...[...notices, ...describeFindings(findings)].map((message) => notice(message, 'warning')),
  ];
}
