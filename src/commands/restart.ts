import type { Problem } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import type { CommandContext } from '../command-context.ts';
import { findingProblems } from '../plan/finding-problems.ts';
import { readSkips } from '../plan/input/skips.ts';
import { makeRestartPlan } from '../plan/restart.ts';
import { openSession } from '../plan/session.ts';
import { confirmAndApply } from '../review/confirm-and-apply.ts';
import { misnamedConsent } from '../review/consent.ts';

/** `restart`: replaces the pods, so that they read their Secrets again. */
export async function restart(context: CommandContext): Promise<ExitCode> {
  const problems: Problem[] = [...context.invocation.problems, ...misnamedConsent(context)];
  const skips = readSkips(context, problems);
  const session = await openSession(context, problems);
  try {
    const plan = await makeRestartPlan(context, session, skips);
    throwIfProblems(exitCodes.notReady, findingProblems(plan.findings));
    return await confirmAndApply(context, plan);
  } finally {
    await session.close();
  }
}
