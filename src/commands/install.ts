import { DeployError, type Problem } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { typedCommand } from '../cli/own-command.ts';
import type { CommandContext } from '../command-context.ts';
import { keepsLiveValues, readRequest } from '../plan/input/request.ts';
import { type DraftPlan, makePlan, type PlanInput } from '../plan/plan.ts';
import { openSession } from '../plan/session.ts';
import { listPaths } from '../plan/values-file/list-paths.ts';
import { refuseOtherRelease } from '../plan/values-file/values-owner.ts';
import { readOwnFile } from '../plan/values-file/written-file.ts';
import { writesToCluster } from '../release/preview.ts';
import { confirmAndApply } from '../review/confirm-and-apply.ts';
import { misnamedConsent } from '../review/consent.ts';
import { planWithPrompts } from '../review/plan-with-prompts.ts';
import type { Layer, Layers } from '../values/layers.ts';
import { installSavedPlan } from './install-saved-plan.ts';

/** `install`: gives the release exactly the values of presets, files and flags, or of a saved plan. */
export async function install(context: CommandContext): Promise<ExitCode> {
  const saved = context.flags.text('plan');
  if (saved !== undefined) return installSavedPlan(context, saved);
  return changeRelease(context, 'install');
}

/** `upgrade`: applies the given values on top of the live ones, unless helm's line replaces them. */
export async function upgrade(context: CommandContext): Promise<ExitCode> {
  return changeRelease(context, context.flags.isOn('install') ? 'install' : 'upgrade');
}

/** Writes nothing before the consent, neither to disk nor to the cluster. */
async function changeRelease(
  context: CommandContext,
  action: PlanInput['action'],
): Promise<ExitCode> {
  const problems: Problem[] = [...context.invocation.problems, ...misnamedConsent(context)];
  const request = await readRequest(context, problems);
  const session = await openSession(context, problems);
  try {
    await refuseOtherRelease(context, request.files, session);
    const startsFromLive = keepsLiveValues(context, request);
    const given = request.layers.filter((layer) => !isEmpty(layer));
    const hasFileValues = given.some(({ origin }) => origin.kind === 'file');
    const input = {
      ...request,
      action,
      startsFromLive,
      writesValuesFile: true,
      keepsRemovedValues: action === 'install' && !hasFileValues,
      findsNoEffect: false,
    };
    const plan = await planWithPrompts(context, async (manualChanges) => {
      const made = await makePlan(context, session, { ...input, manualChanges });
      refuseNameInUse(context, made);
      return warnOfReset(context, made, given);
    });
    return await confirmAndApply(context, plan);
  } finally {
    await session.close();
  }
}

const isEmpty = ({ values, origin }: Layer): boolean =>
  origin.kind === 'file' && Object.keys(values).length === 0;

/** An `install` without values, or a call with only flags, drops the live values. Users rarely mean that. */
async function warnOfReset(context: CommandContext, plan: DraftPlan, given: Layers) {
  const { command, commandGiven } = context.invocation;
  const { target, changes } = plan;
  const dropped = changes.filter(({ kind }) => kind === 'removed');
  const isChosen = given.some(
    ({ origin }) => commandGiven || /^(?:file|preset)$/.test(origin.kind),
  );
  const isMeant = isChosen || command !== 'install' || context.flags.isOn('reset-values');
  if (isMeant || dropped.length === 0) return plan;
  const own = await readOwnFile(context, target);
  const resetWarning = [
    `${given.length > 0 ? 'Without a command, this call is install' : 'install has no values'}, so it drops these values of the release: ${listPaths(dropped)}.`,
    `To keep them, use upgrade: ${typedCommand(target, { values: [] }, 'upgrade')}`,
    own
      ? `Or apply the saved file: ${typedCommand(target, { values: [own.shown] })}`
      : 'Or give the saved file with -f, usually xerv-values.yaml.',
  ].join('\n');
  return { ...plan, resetWarning };
}

/**
 * helm's `install NAME CHART` never changes a release. Here it may only finish one that has never run, or
 * find nothing to change, so that the same line can run again.
 * @throws DeployError (3)
 */
function refuseNameInUse({ invocation }: CommandContext, plan: DraftPlan): void {
  const { command, chart, typed } = invocation;
  const { target, live, ranBefore, changes, preview } = plan;
  if (command !== 'install' || !chart || !live || ranBefore === undefined) return;
  // XV-901 explains a release of another chart.
  if (live.chartName !== plan.draft.chartName) return;
  if (changes.length === 0 && !writesToCluster(preview.steps)) return;
  const asUpgrade = { command: 'upgrade', operands: [], chart, flags: typed } as const;
  throw new DeployError(exitCodes.notReady, {
    message: `Release ${target.release} is already installed in namespace ${target.namespace}.`,
    why: 'As in helm, install NAME CHART does not change an installed release.',
    next: `To change it: ${typedCommand({ ...target, typed: () => asUpgrade }, { install: [true] })}`,
  });
}
