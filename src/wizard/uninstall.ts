import { ownClaims, planUninstall, type UninstallPlan } from '../apply/uninstall/plan-uninstall.ts';
import { missingDeletePermission } from '../apply/uninstall/protect.ts';
import { uninstallRelease } from '../apply/uninstall/uninstall.ts';
import { typedNameFor, uninstallEffects } from '../plan/typed-name.ts';
import { keptValuesLines, planKeptValues } from '../plan/values-file/kept-values.ts';
import { consentGiven } from '../review/consent.ts';
import { uninstallLines } from '../review/review.ts';
import { problemLines } from './connect.ts';
import { type Failure, follow } from './follow.ts';
import type { Ending, WizardState } from './state.ts';

/** Removes the release, and its data only if the user chooses that. @returns undefined to go back */
export async function uninstall(state: WizardState): Promise<Ending | Failure | undefined> {
  const { ui, cluster, context } = state;
  if (!cluster) return undefined;
  const { session } = cluster;
  const { target, timeoutSeconds } = session;
  const plan = await ui.busy('Looking at the release', () =>
    planUninstall(session, target, context.signal),
  );
  for (;;) {
    const choice = await chooseData(state, plan);
    if (choice === undefined) return undefined;
    const deletes = choice === 'delete';
    const forbidden = deletes ? await missingDeletePermission(session, plan) : undefined;
    const problems = [...plan.problems, ...(forbidden ? [forbidden] : [])];
    const kept = deletes ? {} : await planKeptValues(context, plan);
    const reply = await ui.review({
      title: `Uninstall ${target.release === 'xerv' ? 'XERV' : target.release} from ${target.context}?`,
      lines: [
        ...problems.flatMap(problemLines),
        ...uninstallLines(plan, deletes),
        ...keptValuesLines(kept),
      ],
      verb: 'uninstall',
      refusal: problems.length === 0 ? undefined : 'This uninstall is not possible yet.',
      typed: typedNameFor([], target, uninstallEffects(plan, deletes)),
    });
    if (reply.kind === 'chosen') {
      const options = {
        deleteData: deletes,
        ...kept,
        ...(timeoutSeconds === undefined ? {} : { timeoutSeconds }),
      };
      const changing = session.withConsent(consentGiven);
      const events = uninstallRelease(changing, plan, options, context.signal);
      return follow(state, 'Uninstalling XERV', events);
    }
    if (ownClaims(plan).length === 0) return undefined;
  }
}

/** Keeping is the default. Nothing is asked where there is no data. */
async function chooseData(
  { ui }: WizardState,
  plan: UninstallPlan,
): Promise<'keep' | 'delete' | undefined> {
  const own = ownClaims(plan);
  if (own.length === 0) return 'keep';
  const volumes = own.length === 1 ? '1 volume' : `${own.length} volumes`;
  const reply = await ui.choose({
    title: 'What should happen to the data?',
    lines: own.map(({ name, size, storageClass }) => ({
      label: name,
      text: `${size} ${storageClass}`,
    })),
    options: [
      { value: 'keep', label: `Keep ${volumes}`, hint: 'A later install uses the data again.' },
      { value: 'delete', label: `Delete ${volumes}`, hint: 'This cannot be undone.' },
    ],
  });
  if (reply.kind !== 'chosen') return undefined;
  return reply.value === 'delete' ? 'delete' : 'keep';
}
