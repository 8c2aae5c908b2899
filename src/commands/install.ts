import type { CommandContext } from '../command-context.ts';
import { applyPlan } from '../deploy/apply.ts';
import { misnamedConsent } from '../deploy/consent.ts';
import { makePlan, type PlanInput } from '../deploy/plan.ts';
import { readRequest } from '../deploy/request.ts';
import { openSession } from '../deploy/session.ts';
import { settlePlan } from '../deploy/settle.ts';
import { refuseOtherRelease } from '../deploy/values-owner.ts';
import type { Problem } from '../errors.ts';
import type { ExitCode } from '../exit-codes.ts';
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
    const plan = await settlePlan(context, (manualChanges) =>
      makePlan(context, session, { ...input, manualChanges }),
    );
    return await applyPlan(context, plan);
  } finally {
    await session.close();
  }
}
