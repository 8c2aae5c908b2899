import { DeployError } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { joinWithAnd } from '../base/text.ts';
import { ownCommand } from '../cli/own-command.ts';
import { pipeAdvice } from '../cli/terminal.ts';
import { type CommandContext, canAsk, showsFreeText, wantsJson } from '../command-context.ts';
import { describeTarget } from '../plain/event-lines.ts';
import { toJson } from '../plain/json.ts';
import { formatLines, type Line } from '../plain/line.ts';
import { adviseOnText, preselectRows, withGit } from '../plan/compare-files/assign-values.ts';
import { compareFiles, describeCompared, pathOf } from '../plan/compare-files/comparison.ts';
import { isHere, isNamed, nameOf } from '../plan/compare-files/deployed-files.ts';
import { type FilesUpdate, planUpdate } from '../plan/compare-files/update-files.ts';
import { findHistory } from '../plan/rollback/history.ts';
import { warnOfFolderRelease } from '../plan/values-file/folder-releases.ts';
import { notFoundError } from '../release/pods/read-errors.ts';
import { consentByFlag, misnamedConsent } from '../review/consent.ts';
import { diffLinesOf, noteLinesOf, writeUpdate } from '../review/update-files.ts';
import { changesText } from '../values/free-text.ts';
import { printPath } from '../values/path.ts';
import { withSession } from './with-session.ts';

/** `update-files`: gives the files of the last deploy the release's hotfixes, as the wizard does. It only reads the cluster. */
export async function updateFiles(context: CommandContext): Promise<ExitCode> {
  const { flags, palette, workingDirectory } = context;
  const { target, comparison } = await readComparison(context);

  // Free text needs a person who reads the diff, and then agrees.
  const showsText = showsFreeText(context);
  const takesText = showsText && !consentByFlag(context);
  const preselected = preselectRows(comparison, takesText);
  const rows = comparison.rows.filter(
    (row) => row.givenBy || row.isInSecret || preselected.includes(row),
  );
  const withholdsText = comparison.rows.some(
    (row) => row.suggests === 'update' && !rows.includes(row),
  );
  const update = planUpdate(comparison, rows, { showsText });

  const show = (lines: readonly Line[]) => {
    const write = wantsJson(context) ? context.showOnStderr : context.show;
    write(`${formatLines(lines, palette).join('\n')}\n`);
  };
  show([
    { text: `XERV update-files: ${describeTarget(target)}`, tone: 'strong' },
    { text: describeCompared(comparison, workingDirectory), tone: 'faint' },
    ...comparison.files.flatMap(({ error }): Line[] =>
      error ? [{ text: error, sign: 'warning' }] : [],
    ),
    { text: '' },
    ...(update.written.length > 0
      ? diffLinesOf(workingDirectory, comparison, update)
      : noteLinesOf(update)),
    ...(withholdsText ? [{ text: adviseOnText(target) }] : []),
  ]);

  const isDryRun = flags.isOn('dry-run');
  const writes = update.written.length > 0 && !isDryRun;
  if (writes && !(await askToWrite(context, update))) {
    show([{ text: 'Not confirmed. No file was changed.' }]);
    return exitCodes.cancelled;
  }
  const lines = writes ? await writeUpdate(context, comparison, update) : [];
  const failures = lines.filter(({ sign }) => sign === 'failed');
  if (writes) show([{ text: '' }, ...lines.filter((line) => !failures.includes(line))]);
  else show([describeIdle(update)]);
  throwIfProblems(
    exitCodes.failure,
    failures.map(({ text }) => ({ message: text })),
  );

  if (wantsJson(context)) {
    const files = update.written.map(({ file }) => file.path);
    const left = update.left.map((row) => ({
      value: printPath(pathOf(row)),
      mark: row.fact,
      isFreeText: row.isInSecret === true || changesText(row.change),
    }));
    context.print(toJson({ target, dryRun: isDryRun, files, left, notices: update.notes }));
  }
  return exitCodes.done;
}

/** @throws DeployError: 3 if the release is absent or does not work, 2 if this folder has none of its files */
function readComparison(context: CommandContext) {
  const problems = [...context.invocation.problems, ...misnamedConsent(context)];
  return withSession(context, problems, async (session) => {
    const { target, history } = await findHistory(context, session, { isOfAnyChart: true });
    await warnOfFolderRelease(context, target);
    const compared = await compareFiles(context, { ...session, target }, history);
    if (!compared) throw notFoundError(target, 'values');

    const { files, rows, unproven } = compared;
    const errors = files.flatMap(({ error }) => (error ? { message: error } : []));
    if (!files.some(isHere))
      throw new DeployError(exitCodes.usage, [
        ...errors,
        {
          message: `This folder has no usable file of the last deploy: ${joinWithAnd(files.map(nameOf))}.`,
          next: files.some(isNamed)
            ? 'Run the command in the folder from which you deploy. A saved file counts only if its header names this release and cluster.'
            : `Change that file yourself. See what it lacks: ${ownCommand(target, 'status')}`,
        },
      ]);
    if (unproven && rows.length > 0)
      throw new DeployError(exitCodes.notReady, {
        message: `No file gets the release’s values now, because ${unproven}.`,
        next: `Fix the release first, or roll it back. See its state: ${ownCommand(target, 'status')}`,
      });
    return { target, comparison: await withGit(context, compared) };
  });
}

/** @throws DeployError (2) if there is no terminal to ask on */
async function askToWrite(context: CommandContext, { written }: FilesUpdate): Promise<boolean> {
  if (consentByFlag(context)) return true;
  const names = joinWithAnd(written.map(({ file }) => file.path));
  if (canAsk(context) && !wantsJson(context))
    return context.ask.confirm(`Update ${names}? The cluster stays as it is.`);
  const why = pipeAdvice(context.terminal);
  throw new DeployError(exitCodes.usage, {
    message: `Cannot ask for consent. This would change ${names}.`,
    ...(why && { why }),
    next: 'To write the settings, add --yes.',
    where: '--yes',
  });
}

function describeIdle({ written, left }: FilesUpdate): Line {
  if (written.length > 0) return { text: 'Dry run: no file was changed.' };
  return left.length > 0
    ? { text: 'Nothing to update: no file was changed.' }
    : { text: 'Nothing to update: the compared files match the release.', sign: 'done' };
}
