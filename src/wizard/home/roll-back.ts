import { applyRelease } from '../../apply/apply.ts';
import { DeployError } from '../../base/errors.ts';
import { byCause } from '../../checks/causes.ts';
import { manualChangesCheck } from '../../checks/release/manual-changes.ts';
import { typedCommand } from '../../cli/own-command.ts';
import { makeRollbackPlan } from '../../plan/rollback/rollback.ts';
import { typedNameFor } from '../../plan/summary/typed-name.ts';
import { consentGiven } from '../../review/consent.ts';
import { reviewScreen } from '../../review/layout.ts';
import { writesMergedFile } from '../files/values-files.ts';
import { follow } from '../follow.ts';
import type { Ending, Failure } from '../results.ts';
import { act, actionsFor, whyNotYet } from '../review/check-fixes.ts';
import { describeDetails, reviewWithDetails } from '../review/review-details.ts';
import { isScripted, type WizardState } from '../state.ts';
import { problemLines } from '../target/connect.ts';
import { contextFor } from '../target/context-for.ts';

const verb = 'roll back';

/** Rolls back after a review. @returns undefined if the user goes back */
export async function rollBack(
  state: WizardState,
  revision: number,
): Promise<Ending | Failure | undefined> {
  const { ui, cluster, context, choices, manualChanges } = state;
  if (!cluster) return undefined;

  const typed = { command: 'rollback', operands: [String(revision)], flags: new Map() } as const;
  const target = { ...cluster.session.target, typed: () => typed };
  const session = { ...cluster.session, target };
  const skips = new Map(Object.entries(choices.skips));
  const title = `Roll back to revision ${revision} on ${session.target.context}?`;

  const writesValuesFile = await writesMergedFile(state);
  const plan = await ui
    .busy(`Planning the rollback to revision ${revision}`, (onWait) =>
      makeRollbackPlan(contextFor(context, choices), session, {
        revision,
        skips,
        manualChanges,
        onWait,
        writesValuesFile,
      }),
    )
    .catch((error: unknown) => {
      if (error instanceof DeployError) return error;
      throw error;
    });
  if (plan instanceof DeployError) {
    const lines = plan.problems.flatMap(problemLines);
    await ui.review({ title, lines, verb, refusal: 'This rollback is not possible.' });
    return undefined;
  }

  const { findings, preview } = plan;
  const failed = byCause(findings).filter(({ status }) => status === 'fail');
  const isManual = failed[0]?.check === manualChangesCheck.id;
  // Skipping a check of the release itself makes helm fail. Piped answers know no key to skip here.
  const maySkip = failed.every(({ category }) => category !== 'release') && !isScripted(state);
  const fixes = isManual || maySkip ? actionsFor(failed, { choice: manualChanges }) : [];
  const screen = {
    title,
    lines: reviewScreen(plan, { keys: fixes }),
    endsWithRisks: true,
    verb,
    refusal: whyNotYet(failed, fixes),
    typed: typedNameFor(findings, session.target, preview),
    actions: fixes,
  };
  const reply = await reviewWithDetails(ui, screen, () =>
    describeDetails(plan, typedCommand(target), context.terminal),
  );
  if (reply.kind === 'back') return undefined;
  if (reply.kind === 'action')
    return rollBack((await act(state, reply.id, failed, false)) ?? state, revision);

  const events = applyRelease(session.withConsent(consentGiven), plan.change, context.signal);
  const result = await follow(state, `Rolling back to revision ${revision}`, events);
  // If the restored pods fail, the failure's menu offers the revision that ran until now.
  const { workingRevision, live } = plan.change;
  const leftWorking = workingRevision === live?.revision && !isScripted(state);
  const podsFailed = result.kind === 'failed' && result.event.diagnoses.length > 0;
  return podsFailed && leftWorking ? { ...result, workingRevision } : result;
}
