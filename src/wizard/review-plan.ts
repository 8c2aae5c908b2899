import { applyRelease } from '../apply/apply.ts';
import { DeployError, type Problem } from '../base/errors.ts';
import { byCause } from '../checks/causes.ts';
import type { Finding } from '../checks/types.ts';
import { defaultRelease } from '../cli/flag-table/target.ts';
import type { Line } from '../plain/line.ts';
import { type DraftPlan, makePlan } from '../plan/plan.ts';
import { typedNameFor } from '../plan/typed-name.ts';
import { writesToCluster } from '../release/preview.ts';
import { consentGiven } from '../review/consent.ts';
import { reviewScreen } from '../review/review.ts';
import { chosenCommand, equivalentCommand } from './command.ts';
import { checkAgain, checkAgainKey, problemLines } from './connect.ts';
import { contextFor } from './context-for.ts';
import { describeDetails, reviewWithDetails } from './details.ts';
import { reviewOffline } from './first-install/offline.ts';
import { act, actionsFor, isFixedByKey, whyNotYet } from './fixes.ts';
import { follow } from './follow.ts';
import { planInput } from './plan-input.ts';
import { missingAddOns } from './questions/missing-add-ons.ts';
import { changeSetting } from './questions/settings.ts';
import { recover } from './recover.ts';
import { savePlannedValues } from './save-values.ts';
import { type Ending, left, type WizardState } from './state.ts';
import type { KeyAction } from './ui.ts';

/** After this time the review may be outdated, so the plan is made again. */
const maxAge = 10 * 60_000;

const edit = { id: 'edit', key: 'e', label: 'edit' };
const save = { id: 'save', key: 'w', label: 'save' };

/**
 * Shows what will happen until the user agrees or goes back. Every change triggers a new plan: only
 * the plan that is on the screen can be applied.
 * @returns the ending, or the state where the user goes back
 */
export async function reviewPlan(start: WizardState): Promise<Ending | WizardState> {
  let state = start;
  for (;;) {
    if (!state.cluster) return reviewOffline(state);
    const { ui, choices } = state;
    const plan = await ui.busy('Checking the plan', () => planOf(state));
    if (!('steps' in plan)) {
      const next = await showProblems(state, plan);
      if (!next) return state;
      state = next;
      continue;
    }
    const madeAt = Date.now();
    const failed = byCause(plan.findings).filter(({ status }) => status === 'fail');
    const isInstall = plan.action === 'install';
    // After a failure, the same values are worth another try: the plan watches the pods again.
    const isRetry = state.ended.at(-1)?.event.outcome === 'failed';
    const isIdle = !writesToCluster(plan.steps) && failed.length === 0 && !isRetry;
    if (choices.intent === 'change' && isIdle) return { ...left, upToDate: describeIdle(plan) };
    // Saving ends with exit code 0, which must not hide a failed change.
    const reply = await showPlan(state, plan, failed, isRetry ? [] : [save]);
    if (reply.kind === 'back') return state;
    if (reply.kind === 'chosen') {
      if (Date.now() - madeAt > maxAge) continue;
      const events = applyRelease(
        plan.session.withConsent(consentGiven),
        plan,
        state.context.signal,
      );
      const title = isInstall ? 'Installing XERV' : 'Upgrading XERV';
      const result = await follow(state, title, events, plan.ranBefore);
      const next = 'event' in result ? await recover(state, result) : result;
      if ('exitCode' in next) return next;
      state = next;
      continue;
    }
    if (reply.id === save.id) {
      const ending = await savePlannedValues(state, plan);
      if (ending) return ending;
      continue;
    }
    if (reply.id === checkAgainKey.id) {
      await checkAgain(state);
      continue;
    }
    state =
      (reply.id === 'edit'
        ? await changeSetting(
            state,
            byCause(plan.findings).filter(({ status }) => status === 'warn'),
          )
        : await act(state, reply.id, failed)) ?? state;
  }
}

async function planOf(state: WizardState): Promise<DraftPlan | readonly Problem[]> {
  const { cluster, context, choices } = state;
  if (!cluster) return [];
  const target = { ...cluster.session.target, typed: () => chosenCommand(state) };
  const session = { ...cluster.session, target };
  try {
    return await makePlan(contextFor(context, choices), session, await planInput(state));
  } catch (error) {
    if (error instanceof DeployError) return error.problems;
    throw error;
  }
}

/** Shows the review. Opening its details needs no new plan. */
async function showPlan(
  state: WizardState,
  plan: DraftPlan,
  failed: readonly Finding[],
  moreKeys: readonly KeyAction[],
) {
  const { ui, context, manualChanges: choice } = state;
  const { findings, preview, target, action } = plan;
  const fixes = actionsFor(failed, { choice });
  const isMissing = missingAddOns(failed.slice(0, 1)).length > 0;
  const keys = isMissing ? [checkAgainKey, ...fixes, edit] : [...fixes, edit, checkAgainKey];
  const typed = typedNameFor(findings, target, preview);
  const screen = {
    title: `${action === 'install' ? 'Install' : 'Upgrade'} ${target.release === defaultRelease ? 'XERV' : target.release} on ${target.context}?`,
    lines: reviewScreen(plan, { hasKey: isFixedByKey(failed[0], fixes) }),
    endsWithRisks: action !== 'install',
    verb: action,
    refusal: whyNotYet(failed, keys),
    typed,
    actions: [...keys, ...moreKeys],
  };
  const command = equivalentCommand(state, typed?.yesIsEnough === false);
  return reviewWithDetails(ui, screen, () => describeDetails(plan, command, context.terminal));
}

/** Shows why there is no plan. @returns undefined if the user goes back */
async function showProblems(
  state: WizardState,
  problems: readonly Problem[],
): Promise<WizardState | undefined> {
  const reply = await state.ui.choose({
    title: state.context.writes.any()
      ? 'Cannot continue.'
      : 'Cannot continue. Nothing has changed.',
    lines: problems.flatMap(problemLines),
    actions: [checkAgainKey],
    options: [
      { value: 'edit', label: 'Change a setting' },
      { value: 'retry', label: 'Try again' },
    ],
  });
  if (reply.kind === 'back') return undefined;
  if (reply.kind === 'chosen' && reply.value === 'edit')
    return (await changeSetting(state)) ?? state;
  await checkAgain(state);
  return state;
}

function describeIdle({ notices, outdated }: DraftPlan): readonly Line[] {
  return [
    {
      text: `${outdated ? '' : 'Already up to date. '}The release has these settings.`,
      sign: 'done',
      tone: 'strong',
    },
    ...notices.map((text): Line => ({ text, sign: 'warning' })),
  ];
}
