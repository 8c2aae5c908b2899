import type { Diagnosis } from '../../release/events.ts';
import {
  hasXervImage,
  hasXervResources,
  imageAssignments,
  memoryAssignment,
  policyAssignments,
} from '../../release/rollout/causes/container-values.ts';
import { isImageName } from '../../values/image-name.ts';
import { printPath } from '../../values/path.ts';
import { findMissingUnit, respellUnit } from '../../values/quantity.ts';
import { toEdits } from '../choices/edits.ts';
import { findQuestion } from '../questions/path.ts';
import { askSetting } from '../questions/settings.ts';
import { type WizardState, withEdits } from '../state.ts';

/** Asks for another image for the container that has failed. */
export async function changeImage(
  start: WizardState,
  diagnosis: Diagnosis | undefined,
): Promise<WizardState | undefined> {
  const values = diagnosis?.containerValues;
  const state = withEdits(start, toEdits(policyAssignments(values)));
  if (!values || hasXervImage(values)) return askSetting(state, 'image');
  const reply = await state.ui.type({
    title: `Which image for ${printPath(values.image.path.slice(0, -1))}?`,
    value: diagnosis.image ?? '',
    check: (text) =>
      isImageName(text.trim())
        ? undefined
        : { message: 'That is not an image', next: 'Give REPOSITORY[:TAG][@sha256:…]' },
  });
  if (reply.kind !== 'chosen') return undefined;
  return withEdits(state, toEdits(imageAssignments(values, reply.value.trim())));
}

/** Asks for more memory for the container that was killed. */
export async function changeMemory(
  state: WizardState,
  diagnosis: Diagnosis | undefined,
): Promise<WizardState | undefined> {
  const values = diagnosis?.containerValues;
  if (!values || hasXervResources(values)) return askSetting(state, 'memory');
  const reply = await state.ui.type({
    title: `Which memory limit for ${printPath(values.resources.slice(0, -1))}?`,
    check: (text) => {
      const limit = text.trim();
      const answer = findQuestion('memory').write(limit);
      if (answer.ok && !limit.includes(':')) return undefined;
      return !answer.ok && (findMissingUnit('memory', limit) || respellUnit(limit) !== limit)
        ? answer.problem
        : { message: 'That is not an amount', next: 'Give a size with its unit, such as 512Mi' };
    },
  });
  if (reply.kind !== 'chosen') return undefined;
  return withEdits(state, toEdits([memoryAssignment(values, reply.value.trim())]));
}
