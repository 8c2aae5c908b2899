import { exitCodes } from '../base/exit-codes.ts';
import { refuseProblems } from '../base/refuse.ts';
import { ownCommand } from '../cli/own-command.ts';
import { xervContainer } from '../cluster/objects/xerv-workloads.ts';
import { formatLog } from '../plain/log-lines.ts';
import { createPalette } from '../plain/palette.ts';
import { formatProblems } from '../plain/problems.ts';
import { formatHistory, readHistory } from '../plan/rollback/history.ts';
import type { Session } from '../plan/session.ts';
import { findPods } from '../release/pods/find-pods.ts';
import { readLogs } from '../release/pods/logs.ts';
import { notFoundError } from '../release/pods/read-errors.ts';
import { readTargetState } from '../release/record/target-state.ts';
import { problemsOf } from './connect.ts';
import type { WizardState } from './state.ts';

/** The reader shows text without colours. */
const palette = createPalette({ colors: false, unicode: true });
const tail = 50;

export function showHistory(state: WizardState): Promise<undefined> {
  return show(state, 'History', async (session, signal) => {
    const { history, problems } = await readTargetState(session, session.target, signal);
    refuseProblems(exitCodes.unfit, problems);
    if (!history) throw notFoundError(session.target, 'XERV revisions');
    return formatHistory(await readHistory(session, history, signal), palette);
  });
}

export function showLogs(state: WizardState): Promise<undefined> {
  return show(state, 'Logs', async (session, signal) => {
    // The wizard has already settled the namespace.
    const release = await findPods({ ...session, contextNamespace: undefined }, () => {}, signal);
    const { lines, notices, problems } = await readLogs(
      release,
      { container: xervContainer, tail },
      signal,
    );
    return [
      lines.length > 0 ? `Up to ${tail} recent lines of each pod.` : 'No lines to show.',
      `Follow them: ${ownCommand(session.target, 'logs', '--follow')}`,
      ...notices,
      ...formatProblems(problems, palette),
      '',
      ...lines.map((line) => formatLog(line, palette)),
    ].join('\n');
  });
}

/** Shows a text about the release, or why it cannot be read. */
async function show(
  { ui, cluster, context }: WizardState,
  title: string,
  read: (session: Session, signal: AbortSignal) => Promise<string>,
): Promise<undefined> {
  if (!cluster) return;
  const text = await ui.busy(`Reading the ${title.toLowerCase()}`, () =>
    read(cluster.session, context.signal).catch((error: unknown) =>
      formatProblems(problemsOf(error), palette).join('\n'),
    ),
  );
  await ui.read(title, text);
}
