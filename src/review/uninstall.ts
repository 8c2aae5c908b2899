import { missingDeletePermission } from '../apply/uninstall/protect.ts';
import { uninstallRelease } from '../apply/uninstall/uninstall.ts';
import { ownClaims, type UninstallPlan } from '../apply/uninstall/uninstall-plan.ts';
import type { Problem } from '../base/errors.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import type { Line } from '../plain/line.ts';
import type { Reporter } from '../plain/reporter.ts';
import type { Consent, Session } from '../plan/session.ts';
import { type PlannedEffects, uninstallEffects } from '../plan/typed-name.ts';
import { planUninstall } from '../plan/uninstall.ts';
import { keptValuesLines, planKeptValues } from '../plan/values-file/kept-values.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { notice, type Outcome } from '../release/outcome.ts';
import { offerRepair, type RepairDialogue } from './offer-repair.ts';
import { showReview } from './report.ts';
import { uninstallLines } from './review.ts';

export interface UninstallReview {
  readonly plan: UninstallPlan;
  readonly lines: readonly Line[];
  readonly warnings: readonly string[];
  /** Why the user cannot agree. */
  readonly problems: readonly Problem[];
  /** Decides how the user confirms. */
  readonly effects: PlannedEffects;
}

/** How the command or the wizard talks to the user. */
export interface UninstallDialogue {
  readonly busy?: <T>(work: () => Promise<T>) => Promise<T>;
  readonly repair?: RepairDialogue;
  /** Asked only if the release has data. @returns undefined to leave */
  readonly chooseData: (plan: UninstallPlan) => Promise<'keep' | 'delete' | undefined>;
  /** @returns `back` for the question about the data, undefined to leave */
  readonly confirm: (review: UninstallReview) => Promise<Consent | 'back' | undefined>;
}

/**
 * Leads to an uninstall: repairs helm's record if needed, asks about the data, then for consent.
 * @returns the uninstall, which runs as its events are read; undefined without consent
 */
export async function confirmUninstall(
  context: CommandContext,
  session: Session,
  { busy = (work) => work(), repair, chooseData, confirm }: UninstallDialogue,
): Promise<AsyncGenerator<ReleaseEvent, Outcome> | undefined> {
  const { signal } = context;
  const { target, timeoutSeconds } = session;
  const read = () => busy(() => planUninstall(session, target, signal));
  let plan = await read();
  if (plan.problems.length > 0 && (await offerRepair(context, session, 'uninstall', repair)))
    plan = await read();
  signal.throwIfAborted();
  const asksAboutData = plan.problems.length === 0 && ownClaims(plan).length > 0;
  for (;;) {
    const choice = asksAboutData ? await chooseData(plan) : 'keep';
    if (!choice) return undefined;
    const deleteData = choice === 'delete';
    const forbidden = deleteData ? await missingDeletePermission(session, plan) : undefined;
    const kept = deleteData ? {} : await planKeptValues(context, plan);
    const consent = await confirm({
      plan,
      lines: [...uninstallLines(plan, deleteData), ...keptValuesLines(kept)],
      warnings: [...plan.warnings, ...(kept.unsaved ? [kept.unsaved] : [])],
      problems: [...plan.problems, ...(forbidden ? [forbidden] : [])],
      effects: uninstallEffects(plan, deleteData),
    });
    if (consent === 'back' && asksAboutData) continue;
    if (consent === 'back' || !consent) return undefined;
    const choices = {
      deleteData,
      ...kept,
      ...(timeoutSeconds !== undefined && { timeoutSeconds }),
    };
    return uninstallRelease(session.withConsent(consent), plan, choices, signal);
  }
}

/** Shows the review of a command, as text or as events. */
export function showUninstall(
  context: CommandContext,
  reporter: Reporter,
  { plan, lines, warnings }: Pick<UninstallReview, 'plan' | 'lines' | 'warnings'>,
): void {
  if (!wantsJson(context)) {
    showReview(context, 'uninstall', plan.target, lines);
    return;
  }
  reporter.event({ type: 'target', target: plan.target, action: 'uninstall' });
  for (const warning of warnings) reporter.event(notice(warning, 'warning'));
  const { removes, secrets, trialPods, claims } = plan;
  context.print(
    `${JSON.stringify({ type: 'uninstall-plan', removes, secrets, trialPods, ledger: claims })}\n`,
  );
}
