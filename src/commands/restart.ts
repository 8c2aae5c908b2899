import type { CommandContext } from '../command-context.ts';
import { applyPlan } from '../deploy/apply.ts';
import { misnamedConsent } from '../deploy/consent.ts';
import { makeRestartPlan } from '../deploy/restart.ts';
import { openSession } from '../deploy/session.ts';
import type { ExitCode } from '../exit-codes.ts';

/** `restart`: replaces the pods, so that they read their Secrets again. */
export async function restart(context: CommandContext): Promise<ExitCode> {
  const session = await openSession(context, [
    ...context.invocation.problems,
    ...misnamedConsent(context),
  ]);
  try {
    return await applyPlan(context, await makeRestartPlan(context, session));
  } finally {
    await session.close();
  }
}
