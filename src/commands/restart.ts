import type { ExitCode } from '../base/exit-codes.ts';
import type { CommandContext } from '../command-context.ts';
import { makeRestartPlan } from '../plan/restart.ts';
import { openSession } from '../plan/session.ts';
import { confirmAndApply } from '../review/confirm-and-apply.ts';
import { misnamedConsent } from '../review/consent.ts';

/** `restart`: replaces the pods, so that they read their Secrets again. */
export async function restart(context: CommandContext): Promise<ExitCode> {
  const session = await openSession(context, [
    ...context.invocation.problems,
    ...misnamedConsent(context),
  ]);
  try {
    return await confirmAndApply(context, await makeRestartPlan(context, session));
  } finally {
    await session.close();
  }
}
