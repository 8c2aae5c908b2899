import { catalogue } from '../../checks/catalogue.ts';
import { runChecks } from '../../checks/run.ts';
import type { Finding } from '../../checks/types.ts';
import { savedClusterReader } from '../../facts/reads.ts';
import { questions } from '../../questions/catalogue.ts';
import type { Question } from '../../questions/question.ts';
import {
  currentValues,
  liveValuesOf,
  targetOf,
  valueSourcesOf,
  type WizardState,
  withAnswers,
} from '../state.ts';
import { readFixedClass, readUngrownSize } from './live-volumes.ts';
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
  // A check only warns if an add-on's CRDs are installed without the add-on, but the add-on is still missing.
  return (await findingsOf(withAnswers(state, answers), ids)).filter(
    (finding) =>
      finding.status === 'fail' ||
      (finding.status === 'warn' && missingAddOns([finding]).length > 0),
  );
}

/** Runs the checks with these ids, which must need no rendered manifest. */
export async function findingsOf(
  state: WizardState,
  ids: readonly string[] = [],
): Promise<readonly Finding[]> {
  if (ids.length === 0) return [];
  const { values, effective, given } = currentValues(state);
  const { live } = valueSourcesOf(state);
  return runChecks(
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
    state.cluster?.reads ?? savedClusterReader({}),
  );
}

/** Returns a function that says why an answer cannot work, also in view of the existing volumes. */
export async function readRuledOut(
  state: WizardState,
  question: Question,
): Promise<(answer: string) => string | undefined> {
  const fixed = await readFixedClass(state, question);
  const capacity = await readUngrownSize(state, question);
  return (answer) =>
    fixed && !fixed.answers.includes(answer)
      ? 'the class of a volume is fixed'
      : ruledOut(state, question, answer, capacity);
}

/** Says why an answer cannot work, if the question itself knows. */
export const ruledOut = (
  state: WizardState,
  question: Question,
  answer: string,
  capacity?: string,
) =>
  question.ruledOut?.(answer, {
    values: currentValues(state).values,
    facts: state.cluster?.facts ?? {},
    live: liveValuesOf(state),
    capacity,
  });
