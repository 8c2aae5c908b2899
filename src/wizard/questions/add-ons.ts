import { entriesIn } from '../../base/question-id.ts';
import { describeAbsent } from '../../checks/results.ts';
import type { Finding } from '../../checks/types.ts';
import type { Line } from '../../plain/line.ts';
import { questions } from '../../questions/catalogue.ts';
import type { WizardState } from '../state.ts';
import { checkAgain, checkAgainKey } from '../target/connect.ts';
import { failuresWith } from './blocked-options.ts';
import { type AddOn, missingAddOns } from './missing-add-ons.ts';
import type { DecisionOption } from './path.ts';

const namesOf = (addOns: readonly AddOn[]) => addOns.map(({ name }) => name).join(' and ');

/** Says why an option cannot work yet, and whether installing an add-on fixes that. */
export function describeBlocked(label: string, failed: readonly Finding[]) {
  if (missingAddOns(failed.slice(0, 1)).length === 0)
    return { blocked: failed[0]?.message, needsAddOn: false };
  const names = namesOf(missingAddOns(failed));
  return {
    blocked: names === label ? 'not installed' : `not installed: ${names}`,
    needsAddOn: true,
  };
}

export const addOnNote: Line = {
  text: 'Choose a missing add-on to see the commands that install it.',
  tone: 'faint',
};

/**
 * Returns the add-ons that these answers need and the cluster lacks. The list is empty if earlier
 * answers need all of them too, because the user has then already chosen to install them later.
 */
export async function addOnsToShow(
  state: WizardState,
  answers: DecisionOption['answers'],
): Promise<readonly AddOn[]> {
  const missing = missingAddOns(await failuresWith(state, answers));
  if (missing.length === 0) return [];
  const postponed = await postponedAddOns(state, answers);
  return missing.every(({ name }) => postponed.includes(name)) ? [] : missing;
}

/** Returns the names of the missing add-ons that the answers before these ones need. */
export async function postponedAddOns(
  state: WizardState,
  answers: DecisionOption['answers'],
): Promise<readonly string[]> {
  const position = questions.findIndex(({ id }) => id in answers);
  const ids = questions.slice(0, position).map(({ id }) => id);
  const earlier = entriesIn(state.choices.answers).filter(([id]) => ids.includes(id));
  const failed = await failuresWith(state, Object.fromEntries(earlier));
  return missingAddOns(failed).map(({ name }) => name);
}

/** Says how to install the add-on, after the check's message unless the title already says the same. */
function addOnLines({ name, reason, text, command }: AddOn): readonly Line[] {
  const isInTitle = reason === describeAbsent(name);
  const advice: Line[] = isInTitle
    ? [{ text, sign: 'warning' }]
    : [{ text: reason, sign: 'warning' }, { text }];
  return command ? [...advice, { text: command, tone: 'strong' }] : advice;
}

/**
 * Shows how to install the missing add-ons, until they are installed or the user continues without them.
 * @returns false if the user goes back
 */
export async function awaitAddOns(
  state: WizardState,
  answers: DecisionOption['answers'],
): Promise<boolean> {
  for (let isFirst = true; ; isFirst = false) {
    const missing = await addOnsToShow(state, answers);
    if (missing.length === 0) return true;
    const reply = await state.ui.choose({
      title: `${isFirst ? 'Not installed' : 'Still not installed'}: ${namesOf(missing)}`,
      lines: missing.flatMap(addOnLines),
      options: [
        {
          value: 'check',
          label: 'Check again',
          hint: 'once you have done this in another terminal',
        },
        { value: 'later', label: 'Install it later', hint: 'the review checks again' },
        { value: 'back', label: 'Choose something else' },
      ],
      actions: [checkAgainKey],
      offersReview: false,
    });
    if (reply.kind === 'back') return false;
    if (reply.kind === 'chosen' && reply.value !== 'check') return reply.value === 'later';
    await checkAgain(state);
  }
}
