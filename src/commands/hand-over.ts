import { handOverRelease, handOverSteps } from '../apply/hand-over.ts';
import { reportOutages } from '../apply/report-outages.ts';
import type { ExitCode } from '../base/exit-codes.ts';
import type { CommandContext } from '../command-context.ts';
import { planHandOver } from '../plan/hand-over/hand-over.ts';
import type { Session } from '../plan/session.ts';
import { refuseGuess } from '../plan/target/refuse-guess.ts';
import { concludeDone } from '../release/outcome.ts';
import { askToChange, declined, misnamedConsent } from '../review/consent.ts';
import { showHandOver } from '../review/hand-over.ts';
import { createReporter, reportAll } from '../review/report.ts';
import { withSession } from './with-session.ts';

/** `hand-over`: makes helm let go of a release that Flux or Argo CD has applied. */
export async function handOver(context: CommandContext): Promise<ExitCode> {
  const problems = [...context.invocation.problems, ...misnamedConsent(context)];
  return withSession(context, problems, async (session) => {
    await refuseGuess(context, session);
    return reviewAndApply(context, session);
  });
}

async function reviewAndApply(context: CommandContext, session: Session): Promise<ExitCode> {
  const plan = await planHandOver(context, session);
  const { target, owner, gaps } = plan;
  const reporter = createReporter(context);
  showHandOver(context, reporter, plan);
  if (handOverSteps(plan).length === 0) {
    const message = `Nothing to do: ${owner.name} manages release ${target.release}.`;
    const state = `helm owns no field of ${gaps.length > 0 ? 'the objects that were found' : 'its objects'}.`;
    return reportAll(context, reporter, concludeDone({ message, state }));
  }
  if (context.flags.isOn('dry-run')) {
    const message = 'Dry run: nothing was written to disk or to the cluster.';
    const next = [`Without --dry-run, ${target.context} would be changed.`];
    return reportAll(context, reporter, concludeDone({ message, state: '', next }));
  }
  const consent = await askToChange(context, 'hand-over', target);
  if (!consent) return reportAll(context, reporter, declined(context));
  const deps = session.withConsent(consent);
  const events = reportOutages(deps, handOverRelease(deps, plan, context.signal));
  return reportAll(context, reporter, events);
}
