import { DeployError, type Problem } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { typedCommand } from '../cli/own-command.ts';
import type { CommandContext } from '../command-context.ts';
import { keepsLiveValues, readRequest } from '../plan/input/request.ts';
import { type DraftPlan, makePlan, type Plan } from '../plan/plan.ts';
import { openSession } from '../plan/session.ts';
import { listPaths } from '../plan/values-file/list-paths.ts';
import { refuseOtherRelease } from '../plan/values-file/values-owner.ts';
import { readOwnFile } from '../plan/values-file/written-file.ts';
import { writesToCluster } from '../release/preview.ts';
import type { InstallChange } from '../release/types.ts';
import { confirmAndApply } from '../review/confirm-and-apply.ts';
import { misnamedConsent } from '../review/consent.ts';
import { planWithPrompts } from '../review/plan-with-prompts.ts';
import { isEmptyFile, type Layers } from '../values/layers.ts';
import { installSavedPlan } from './install-saved-plan.ts';

/** `install`: gives the release exactly the values of presets, files and flags, or of a saved plan. */
export async function install(context: CommandContext): Promise<ExitCode> {
  const planPath = context.flags.text('plan');
  if (planPath !== undefined) return installSavedPlan(context, planPath);
  return changeRelease(context, 'install');
}

/**
 * `upgrade`: applies the given values on top of the live ones. With `--reset-values`, or as helm's
 * `upgrade NAME CHART -f FILE`, the given values replace the live ones: see `keepsLiveValues`.
 */
export async function upgrade(context: CommandContext): Promise<ExitCode> {
  return changeRelease(context, context.flags.isOn('install') ? 'install' : 'upgrade');
}

/** Plans the change, asks for consent, and applies it. If the cluster stays as it is, it asks nothing. */
async function changeRelease(
  context: CommandContext,
  requestedAction: InstallChange['action'],
): Promise<ExitCode> {
  const problems: Problem[] = [...context.invocation.problems, ...misnamedConsent(context)];
  const request = await readRequest(context, problems);
  const session = await openSession(context, problems);
  try {
    await refuseOtherRelease(context, request.files, session);
    const startsFromLive = keepsLiveValues(context, request);
    const planRequest = {
      ...request,
      requestedAction,
      startsFromLive,
      valuesFilePolicy: 'update',
    } as const;

    const plan = await planWithPrompts(context, async (manualChanges) => {
      const plan = await makePlan(context, session, { ...planRequest, manualChanges });
      refuseNameInUse(context, plan);
      return plan;
    });
    const layers = request.layers.filter((layer) => !isEmptyFile(layer));
    const resetWarning = await describeReset(context, plan, layers);
    return await confirmAndApply(context, { ...plan, review: { ...plan.review, resetWarning } });
  } finally {
    await session.close();
  }
}

/** Warns if live values are dropped by `install` without values, or by flags without a command, which mean `install`. */
async function describeReset(
  context: CommandContext,
  { change, review }: Plan,
  layers: Layers,
): Promise<string | undefined> {
  const { command, commandGiven } = context.invocation;
  if (command !== 'install' || context.flags.isOn('reset-values')) return undefined;
  if (commandGiven && layers.length > 0) return undefined;
  if (layers.some(({ origin }) => origin.kind === 'file' || origin.kind === 'preset'))
    return undefined;
  const dropped = (review.valueChanges ?? []).filter(({ kind }) => kind === 'removed');
  if (dropped.length === 0) return undefined;

  const { target } = change;
  const ownFile = await readOwnFile(context, target);
  return [
    `${layers.length > 0 ? 'Without a command, this call is install' : 'install has no values'}, so it drops these values of the release: ${listPaths(dropped)}.`,
    `To keep them, use upgrade: ${typedCommand(target, { values: [] }, 'upgrade')}`,
    ownFile
      ? `Or apply the saved file: ${typedCommand(target, { values: [ownFile.shown] })}`
      : 'Or give the saved file with -f, usually xerv-values.yaml.',
  ].join('\n');
}

/**
 * helm's `install NAME CHART` never changes a release. Here it may only finish one that has never run, or
 * find nothing to change, so that the same command can run again.
 * @throws DeployError (3)
 */
function refuseNameInUse({ invocation }: CommandContext, plan: DraftPlan): void {
  const { command, chart, typed } = invocation;
  const { target, live, workingRevision, steps } = plan.change;
  if (command !== 'install' || !chart || !live || workingRevision === undefined) return;
  // XV-901 explains a release of another chart.
  if (live.chartName !== plan.draft.chartName) return;
  if (!plan.review.valueChanges?.length && !writesToCluster(steps)) return;
  const asUpgrade = { command: 'upgrade', operands: [], chart, flags: typed } as const;
  throw new DeployError(exitCodes.notReady, {
    message: `Release ${target.release} is already installed in namespace ${target.namespace}.`,
    why: 'As in helm, install NAME CHART does not change an installed release.',
    next: `To change it: ${typedCommand({ ...target, typed: () => asUpgrade }, { install: [true] })}`,
  });
}
