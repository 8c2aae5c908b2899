import type { Problem } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { maskFixValues } from '../base/suspected-passwords.ts';
import { describeTakenSettings } from '../checks/release/take-over.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import { formatFindings } from '../plain/finding-lines.ts';
import { formatHeading } from '../plain/heading.ts';
import { formatPreview } from '../plain/preview-lines.ts';
import { keepsLiveValues, readRequest } from '../plan/input/request.ts';
import { printWarnings } from '../plan/input/values-input.ts';
import { type DraftPlan, makePlan } from '../plan/plan.ts';
import { openSession } from '../plan/session.ts';
import { warnOfIgnoredChoices } from '../plan/values/ignored-choices.ts';
import { describeOwnFile } from '../plan/values-file/edits.ts';
import { refuseOtherRelease, warnOfOtherRelease } from '../plan/values-file/values-owner.ts';
import { writesToCluster } from '../release/preview.ts';
import { maskValues } from '../values/masked-manifest.ts';
import { savePlan } from './save-plan.ts';

/**
 * `plan`: shows what an install with these values would do, object by object. Without values it plans
 * the live ones with this chart. Changes nothing.
 */
export async function plan(context: CommandContext): Promise<ExitCode> {
  const problems: Problem[] = [...context.invocation.problems];
  const request = await readRequest(context, problems);
  printWarnings(context, request.input);

  const session = await openSession(context, problems);
  try {
    const out = context.flags.text('out');
    if (out === undefined) warnOfOtherRelease(context, request.files, session.target);
    // A saved plan is applied without the file and its header.
    else await refuseOtherRelease(context, request.files, session);

    const startsFromLive = keepsLiveValues(context, request);
    const plan = await makePlan(context, session, {
      ...request,
      startsFromLive,
      valuesFilePolicy: 'none',
      findsNoEffect: true,
    });

    const write = wantsJson(context) ? context.print : context.show;
    const show = out === '-' ? context.showOnStderr : write;
    show(format(context, plan, startsFromLive));

    const { values } = plan.change;
    const { leftBehind = [] } = plan.change.notes;
    warnOfIgnoredChoices(context, { ...request, values, findings: plan.findings });
    const edits = await describeOwnFile(context, session, values);
    const { undone = [], merge } = plan.review;
    const kept = merge?.warning ? [merge.warning] : [];
    for (const text of [...undone, ...kept, ...leftBehind, ...edits])
      context.showOnStderr(`Warning: ${text}\n`);

    const code = exitCodeOf(context, plan);
    if (out === undefined) return code;
    if (code === exitCodes.notReady)
      context.showOnStderr('A plan with failed checks cannot be applied, so none was saved.\n');
    else await savePlan(context, plan, request, out);
    return code;
  } finally {
    await session.close();
  }
}

function format(context: CommandContext, plan: DraftPlan, startsFromLive: boolean): string {
  const { session, change, findings, preview, review, draft, noEffect } = plan;
  const { palette } = context;
  if (wantsJson(context)) {
    const values = maskValues(draft.values);
    return `${JSON.stringify({ version: 1, ...preview, values, noEffect, findings }, maskFixValues)}\n`;
  }
  const taken = describeTakenSettings(review.takenSettings);
  const lines = [
    ...formatHeading('plan', { target: session.target, live: draft.live, startsFromLive }, palette),
    ...formatPreview(preview, noEffect, palette),
    ...(taken.length > 0
      ? ['', palette.strong('Take-over:'), ...taken.map((line) => `  ${line}`)]
      : []),
    ...[review.risks, review.undoNotes, review.outdated, change.notes.editedPipeline].flatMap(
      (texts = []) => texts.flatMap((text) => ['', text]),
    ),
    '',
    palette.strong('Checks:'),
    '',
    ...formatFindings(findings, palette, false),
  ];
  return `${lines.join('\n')}\n`;
}

function exitCodeOf({ flags }: CommandContext, { findings, preview }: DraftPlan): ExitCode {
  if (findings.some(({ status }) => status === 'fail')) return exitCodes.notReady;
  const changes = writesToCluster(preview.steps);
  return changes && flags.isOn('detailed-exitcode') ? exitCodes.changesFound : exitCodes.done;
}
