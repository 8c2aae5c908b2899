import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import { hasShortNames } from '../../base/short-names.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { xervContainer } from '../../cluster/objects/xerv-workloads.ts';
import { showsFreeText } from '../../command-context.ts';
import { formatHistory } from '../../plain/history-lines.ts';
import { formatLines, type Line } from '../../plain/line.ts';
import { formatLog } from '../../plain/log-lines.ts';
import { formatProblems } from '../../plain/problems.ts';
import { formatStatus } from '../../plain/status-lines.ts';
import { readHistory } from '../../plan/rollback/history.ts';
import type { Session } from '../../plan/session.ts';
import { type Crash, readCrashes } from '../../release/pods/crashes.ts';
import { findPods } from '../../release/pods/find-pods.ts';
import { type LogLine, readLogs } from '../../release/pods/logs.ts';
import { notFoundError } from '../../release/pods/read-errors.ts';
import { readTargetState } from '../../release/record/target-state.ts';
import type { ReleaseStatus } from '../../release/status/release-status.ts';
import { noColors as palette } from '../failure/evidence.ts';
import type { WizardState } from '../state.ts';
import { problemsOf } from '../target/connect.ts';

/** The number of log lines to read from each pod. */
const tail = 50;

export function showHistory(state: WizardState): Promise<undefined> {
  return show(state, 'History', async (session, signal) => {
    const { history, problems } = await readTargetState(session, session.target, signal);
    throwIfProblems(exitCodes.notReady, problems);
    if (!history) throw notFoundError(session.target, 'XERV revisions');
    const entries = await readHistory(session, history, signal, showsFreeText(state.context));
    const { terminal, stdout } = state.context;
    // The frame keeps a column free on each side.
    const columns = terminal.draws && stdout.columns ? stdout.columns - 2 : undefined;
    return formatHistory(entries, palette, columns);
  });
}

/**
 * Shows how the last change ended, and then everything that `status` prints.
 * @param facts those of the home screen. They follow if `status` may leave out the addresses.
 */
export async function showStatus(
  { ui }: WizardState,
  status: ReleaseStatus,
  notes: readonly Line[],
  facts: readonly Line[],
): Promise<undefined> {
  const lacksAddresses =
    status.health === 'failing' || (status.next.length === 0 && status.workloads.length > 0);
  // The details keep the whole name of each node.
  const columns = hasShortNames(status.target) ? Infinity : undefined;
  const lines = [
    ...formatLines(notes, palette),
    ...formatStatus(lacksAddresses ? { ...status, next: [] } : status, palette, columns),
    ...(lacksAddresses ? ['', ...formatLines(facts, palette)] : []),
  ];
  await ui.read('Details', lines.join('\n'));
}

/** Shows the logs from their end, where the containers that still fail are listed. */
export function showLogs(state: WizardState): Promise<undefined> {
  return show(state, 'Logs', readRecentLogs, 'end');
}

async function readRecentLogs(session: Session, signal: AbortSignal): Promise<string> {
  // The namespace is already chosen, so the context's namespace is not searched.
  const release = await findPods({ ...session, contextNamespace: undefined }, () => {}, signal);
  const [{ lines, notices, problems }, crashes] = await Promise.all([
    readLogs(release, { container: xervContainer, tail }, signal),
    readCrashes(release, tail, signal),
  ]);

  // While a container waits for its restart, its current log repeats the crash's lines.
  const keyOf = ({ pod, time, text }: LogLine) => `${pod} ${time} ${text}`;
  const crashed = new Set(crashes.flatMap((crash) => crash.lines.map(keyOf)));
  const current = lines.filter((line) => !crashed.has(keyOf(line)));

  const sections = [
    ...crashes.filter(({ hasRecovered }) => hasRecovered).map(describeCrash),
    [
      ...(current.length > 0 ? [`Up to ${tail} recent lines of each pod:`] : []),
      ...current.map((line) => formatLog(line, palette)),
    ],
    [
      ...(lines.length + crashes.length > 0 ? [] : ['No lines to show.']),
      ...notices,
      ...formatProblems(problems, palette),
      `Follow the logs: ${ownCommand(session.target, 'logs', '--follow')}`,
    ],
    ...crashes.filter(({ hasRecovered }) => !hasRecovered).map(describeCrash),
  ];
  return sections.flatMap((section) => (section.length > 0 ? section.join('\n') : [])).join('\n\n');
}

function describeCrash({ pod, container, exitCode, lines }: Crash): string[] {
  const ended = `Container ${container} of ${pod} ended with exit code ${exitCode ?? 'unknown'}.`;
  return [
    `${ended} ${lines.length > 0 ? 'Its last lines:' : 'It has no log to show.'}`,
    ...lines.map((line) => formatLog(line, palette)),
  ];
}

/** Shows a text about the release, or why it cannot be read. */
async function show(
  { ui, cluster, context }: WizardState,
  title: string,
  read: (session: Session, signal: AbortSignal) => Promise<string>,
  from?: 'end',
): Promise<undefined> {
  if (!cluster) return;
  const text = await ui.busy(`Reading the ${title.toLowerCase()}`, () =>
    read(cluster.session, context.signal).catch((error: unknown) =>
      formatProblems(problemsOf(error), palette).join('\n'),
    ),
  );
  await ui.read(title, text, from);
}
