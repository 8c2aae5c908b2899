import { catalogue } from '../../checks/catalogue.ts';
import { runChecks } from '../../checks/run.ts';
import type { Finding } from '../../checks/types.ts';
import { savedCluster } from '../../facts/reads.ts';
import { questions } from '../../questions/catalogue.ts';
import {
  currentValues,
  targetOf,
  valueSourcesOf,
  type WizardState,
  withAnswers,
} from '../state.ts';
import { missingAddOns } from './missing-add-ons.ts';
import type { DecisionOption } from './path.ts';

/**
 * Returns the failed checks of each option. A check that fails with every option is left out,
 * because this choice is not its cause.
 */
export async function whyBlocked(
  state: WizardState,
  options: readonly DecisionOption[],
): Promise<readonly (readonly Finding[])[]> {
  const failures = await Promise.all(options.map(({ answers }) => failuresWith(state, answers)));
  const isRelevant = ({ check }: Finding) =>
    options.length === 1 ||
    failures.some((findings) => findings.every((finding) => finding.check !== check));
  return failures.map((findings) => findings.filter(isRelevant));
}

/**
 * Returns the checks that fail with these answers on this cluster. It runs only checks that need no
 * rendered manifest.
 */
export async function failuresWith(
  state: WizardState,
  answers: DecisionOption['answers'],
): Promise<readonly Finding[]> {
  const ids = questions
    .filter(({ id }) => id in answers)
    .flatMap(({ checkedBy = [] }) => checkedBy);
  if (ids.length === 0) return [];
  const { values, effective, given } = currentValues(withAnswers(state, answers));
  const { live } = valueSourcesOf(state);
  const findings = await runChecks(
    catalogue.filter(({ id }) => ids.includes(id) && !(id in state.choices.skips)),
    {
      target: targetOf(state),
      action: live ? 'upgrade' : 'install',
      values,
      effective,
      given,
      live: live?.values,
      helm: '',
      objects: [],
    },
    state.cluster?.reads ?? savedCluster({}),
  );
  // A check only warns if an add-on's CRDs are installed without the add-on, but the add-on is still missing.
  return findings.filter(
    (finding) =>
      finding.status === 'fail' ||
      (finding.status === 'warn' && missingAddOns([finding]).length > 0),
  );
}
