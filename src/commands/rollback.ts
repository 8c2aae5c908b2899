import type { Problem } from '../base/errors.ts';
import type { ExitCode } from '../base/exit-codes.ts';
import type { CommandContext } from '../command-context.ts';
import { readDescription } from '../plan/input/description.ts';
import { readSkips } from '../plan/input/skips.ts';
import { makeRollbackPlan } from '../plan/rollback/rollback.ts';
import { readSettled } from '../plan/rollback/rollback-draft.ts';
import { findUntouchedRevision } from '../plan/rollback/untouched.ts';
import type { LiveState } from '../plan/target/live-state.ts';
import { refuseGuess } from '../plan/target/refuse-guess.ts';
import { confirmAndApply } from '../review/confirm-and-apply.ts';
import { misnamedConsent } from '../review/consent.ts';
import { planWithPrompts } from '../review/plan-with-prompts.ts';
import { createReporter, reportAll } from '../review/report.ts';
import { withSession } from './with-session.ts';

/** `rollback [REVISION]`: returns to an earlier revision, by default to the previous one that ran. */
export async function rollback(context: CommandContext): Promise<ExitCode> {
  const { invocation } = context;
  const problems: Problem[] = [...invocation.problems, ...misnamedConsent(context)];
  const revision = readRevision(invocation.operands[0], problems);
  const skips = readSkips(context, problems);
  const description = readDescription(context.flags);

  return withSession(context, problems, async (session) => {
    await refuseGuess(context, session);
    const onWait = (message: string) => context.showOnStderr(`${message}\n`);
    let liveState: LiveState | undefined = await readSettled(session, context.signal, onWait);
    const nothingToDo = await findUntouchedRevision(session, liveState, revision, context.signal);
    if (nothingToDo) {
      const reporter = createReporter(context);
      reporter.event({ type: 'target', target: session.target, action: 'rollback' });
      return reportAll(context, reporter, nothingToDo);
    }

    const plan = await planWithPrompts(context, (manualChanges) => {
      const request = { revision, manualChanges, skips, description, onWait, liveState };
      // A plan after a question or a repair must read the release again.
      liveState = undefined;
      return makeRollbackPlan(context, session, request);
    });
    return confirmAndApply(context, plan);
  });
}

function readRevision(text: string | undefined, problems: Problem[]): number | undefined {
  if (text === undefined || /^[1-9]\d{0,8}$/.test(text)) return text ? Number(text) : undefined;
  problems.push({
    message: `"${text}" is not a revision.`,
    next: 'Use a number that the history command lists, or none for the previous revision that ran.',
  });
  return undefined;
}
