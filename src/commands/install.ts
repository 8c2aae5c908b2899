import type { Problem } from '../base/errors.ts';
import type { ExitCode } from '../base/exit-codes.ts';
import type { CommandContext } from '../command-context.ts';
import { readRequest } from '../plan/input/request.ts';
import { makePlan, type PlanInput } from '../plan/plan.ts';
import { openSession } from '../plan/session.ts';
import { refuseOtherRelease } from '../plan/values-file/values-owner.ts';
import { confirmAndApply } from '../review/confirm-and-apply.ts';
import { misnamedConsent } from '../review/consent.ts';
import { planWithPrompts } from '../review/plan-with-prompts.ts';
import { installSavedPlan } from './install-saved-plan.ts';

/** `install`: gives the release exactly the values of presets, files and flags, or of a saved plan. */
export async function install(context: CommandContext): Promise<ExitCode> {
  const saved = context.flags.text('plan');
  if (saved !== undefined) return installSavedPlan(context, saved);
  return changeRelease(context, { action: 'install', startsFromLive: false });
}

/** `upgrade`: applies the given values on top of the live ones. */
export async function upgrade(context: CommandContext): Promise<ExitCode> {
  const startsFromLive = !context.flags.isOn('reset-values');
  return changeRelease(context, { action: 'upgrade', startsFromLive });
}

/** Writes nothing before the consent, neither to disk nor to the cluster. */
async function changeRelease(
  context: CommandContext,
  how: Pick<PlanInput, 'action' | 'startsFromLive'>,
): Promise<ExitCode> {
  const problems: Problem[] = [...context.invocation.problems, ...misnamedConsent(context)];
  const request = await readRequest(context, problems);
  const session = await openSession(context, problems);
  try {
    await refuseOtherRelease(context, request.files, session);
    const input = { ...request, ...how, writesValuesFile: true, findsNoEffect: false };
    const plan = await planWithPrompts(context, (manualChanges) =>
      makePlan(context, session, { ...input, manualChanges }),
    );
    return await confirmAndApply(context, plan);
  } finally {
    await session.close();
  }
}
