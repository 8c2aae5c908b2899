import { type CommandContext, wantsJson } from '../command-context.ts';
import { formatHistory, readHistory } from '../deploy/history.ts';
import { refuseProblems } from '../deploy/refuse.ts';
import { openSession } from '../deploy/session.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { findInContextNamespace } from '../release/context-namespace.ts';
import { contextNamespaceNotice, notFoundError } from '../release/read-errors.ts';
import { readTargetState } from '../release/target-state.ts';

/** `history`: the revisions with date, change, and whether each ran. */
export async function history(context: CommandContext): Promise<ExitCode> {
  const { signal, print } = context;
  const session = await openSession(context, context.invocation.problems);
  try {
    let { target } = session;
    let state = await readTargetState(session, target, signal);
    const namespace = await findInContextNamespace(session, target.release, state, signal);
    if (namespace !== undefined) {
      context.say(`${contextNamespaceNotice(target, namespace)}\n`);
      target = { ...target, namespace };
      state = await readTargetState(session, target, signal);
    }
    refuseProblems(exitCodes.unfit, state.problems);
    if (state.history?.newest.chartName !== 'xerv') throw notFoundError(target, 'XERV revisions');
    const revisions = await readHistory(session, state.history, signal);
    signal.throwIfAborted();
    print(
      wantsJson(context)
        ? `${JSON.stringify({ target, revisions })}\n`
        : formatHistory(revisions, context.palette),
    );
    return exitCodes.done;
  } finally {
    await session.close();
  }
}
