import type { KeptValues } from '../apply/uninstall/messages.ts';
import { ownClaims, planUninstall, type UninstallPlan } from '../apply/uninstall/plan-uninstall.ts';
import { missingDeletePermission } from '../apply/uninstall/protect.ts';
import { uninstallRelease } from '../apply/uninstall/uninstall.ts';
import type { Problem } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { refuseProblems } from '../base/refuse.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import type { Reporter } from '../plain/reporter.ts';
import { readTargetFlags } from '../plan/input/target-flags.ts';
import { type Consent, openSession } from '../plan/session.ts';
import { uninstallEffects } from '../plan/typed-name.ts';
import { keptValuesLines, planKeptValues } from '../plan/values-file/kept-values.ts';
import { conclude, notice } from '../release/outcome.ts';
import { askToChange, misnamedConsent, unconfirmed } from '../review/consent.ts';
import { offerRepair } from '../review/offer-repair.ts';
import { createReporter, reportAll, showReview } from '../review/report.ts';
import { uninstallLines } from '../review/review.ts';

/** `uninstall`: shows what it removes and what happens to the data, asks for consent, and removes it. */
export async function uninstall(context: CommandContext): Promise<ExitCode> {
  const session = await openSession(context, [
    ...context.invocation.problems,
    ...flagProblems(context),
  ]);
  const reporter = createReporter(context);
  try {
    let plan = await planUninstall(session, session.target, context.signal);
    if (plan.problems.length > 0 && (await offerRepair(context, session, 'uninstall')))
      plan = await planUninstall(session, session.target, context.signal);
    context.signal.throwIfAborted();
    refuseProblems(exitCodes.unfit, plan.problems);
    const kept = context.flags.isOn('delete-data') ? {} : await planKeptValues(context, plan);
    show(context, reporter, plan, kept);
    const forbidden = context.flags.isOn('delete-data')
      ? await missingDeletePermission(session, plan)
      : undefined;
    if (forbidden) refuseProblems(exitCodes.unfit, [forbidden]);
    if (context.flags.isOn('dry-run'))
      return await reportAll(context, reporter, nothingChanged(context, 'Dry run.'));
    const agreed = await askForConsent(context, plan);
    if (!agreed)
      return await reportAll(context, reporter, nothingChanged(context, 'Not confirmed.', true));
    const { consent: given, deleteData } = agreed;
    const { timeoutSeconds } = session;
    return await reportAll(
      context,
      reporter,
      uninstallRelease(
        session.withConsent(given),
        plan,
        {
          deleteData,
          ...kept,
          ...(timeoutSeconds === undefined ? {} : { timeoutSeconds }),
        },
        context.signal,
      ),
    );
  } finally {
    await session.close();
  }
}

/** Problems that need no cluster to find. */
function flagProblems(context: CommandContext): Problem[] {
  const { flags, terminal } = context;
  const problems = misnamedConsent(context);
  if (flags.isOn('delete-data') && flags.text('confirm') === undefined && !terminal.interactive)
    problems.push(
      unconfirmed('--delete-data', readTargetFlags(flags), 'It erases data permanently.'),
    );
  return problems;
}

function show(
  context: CommandContext,
  reporter: Reporter,
  plan: UninstallPlan,
  kept: KeptValues,
): void {
  const deletes = context.flags.isOn('delete-data');
  if (!wantsJson(context)) {
    showReview(context, 'uninstall', plan.target, [
      ...uninstallLines(plan, deletes),
      ...keptValuesLines(kept),
    ]);
    return;
  }
  reporter.event({ type: 'target', target: plan.target, action: 'uninstall' });
  for (const warning of plan.warnings) reporter.event(notice(warning, 'warning'));
  if (kept.unsaved) reporter.event(notice(kept.unsaved, 'warning'));
  const { removes, secrets, claims } = plan;
  context.print(
    `${JSON.stringify({ type: 'uninstall-plan', removes, secrets, ledger: claims })}\n`,
  );
}

/**
 * Asks for consent, and whether to delete the data. Keeping it is the default; deleting needs a typed name.
 * @returns undefined without consent
 */
async function askForConsent(
  context: CommandContext,
  plan: UninstallPlan,
): Promise<{ readonly consent: Consent; readonly deleteData: boolean } | undefined> {
  const { flags, terminal } = context;
  const { target } = plan;
  const mayDelete = ownClaims(plan).length > 0;
  const wantsDelete =
    mayDelete &&
    (flags.isOn('delete-data') ||
      (terminal.interactive &&
        !flags.isOn('keep-data') &&
        !flags.isOn('yes') &&
        (await askAboutData(context, plan)) === 'delete'));
  const preview = uninstallEffects(plan, wantsDelete);
  const consent = await askToChange(context, 'uninstall', target, { preview });
  return consent && { consent, deleteData: wantsDelete };
}

function askAboutData({ ask }: CommandContext, plan: UninstallPlan) {
  const own = ownClaims(plan);
  const volumes = own.length === 1 ? 'the volume' : `the ${own.length} volumes`;
  return ask.choose('What should happen to the data?', [
    { value: 'keep', name: 'Keep the data (a later install uses it again)' },
    { value: 'delete', name: `Delete ${volumes}; this cannot be undone` },
  ]);
}

function nothingChanged({ writes }: CommandContext, why: string, cancelled = false) {
  return conclude(
    cancelled ? 'cancelled' : 'done',
    cancelled ? exitCodes.cancelled : exitCodes.done,
    { message: `${why} Nothing was removed.`, state: writes.describe('') },
  );
}
