import type { Problem } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { describeRemedy } from '../checks/describe-remedy.ts';
import { typedCommand } from '../cli/own-command.ts';
import type { CommandContext } from '../command-context.ts';
import { findingProblems, shownFindings } from '../plan/findings/finding-problems.ts';
import { readSkips } from '../plan/input/skips.ts';
import type { Plan } from '../plan/plan.ts';
import { makeRestartPlan } from '../plan/restart/restart.ts';
import { refuseGuess } from '../plan/target/refuse-guess.ts';
import { confirmAndApply } from '../review/confirm-and-apply.ts';
import { misnamedConsent } from '../review/consent.ts';
import { withSession } from './with-session.ts';

/** `restart`: replaces the pods, so that they read their Secrets again. */
export async function restart(context: CommandContext): Promise<ExitCode> {
  const problems: Problem[] = [...context.invocation.problems, ...misnamedConsent(context)];
  const skips = readSkips(context, problems);
  return withSession(context, problems, async (session) => {
    await refuseGuess(context, session);
    const plan = await makeRestartPlan(context, session, skips);
    throwIfProblems(exitCodes.notReady, refusalsOf(context, plan));
    return confirmAndApply(context, plan);
  });
}

/** Ends the failures with the command that skips them all, also those that another one explains. */
function refusalsOf(context: CommandContext, { findings, session }: Plan): Problem[] {
  const problems = findingProblems(shownFindings(context, findings));
  const last = problems.pop();
  if (!last) return [];
  const failed = new Set(
    findings.filter(({ status }) => status === 'fail').map(({ check }) => check),
  );
  const skips = [...context.flags.list('skip-check'), ...[...failed].map((id) => `${id}=REASON`)];
  const command = typedCommand(session.target, { 'skip-check': skips }, 'restart');
  const skip = describeRemedy({ text: 'Or restart anyway:', command });
  return [...problems, { ...last, next: [last.next ?? [], skip].flat().join('\n') }];
}
