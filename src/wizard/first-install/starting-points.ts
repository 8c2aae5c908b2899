import { entriesIn, idsIn } from '../../base/question-id.ts';
import { type Choices, pick } from '../choices/choices.ts';
import { forgetAnswers, type WizardState, withAnswers, withChoices } from '../state.ts';

export function withPresets(state: WizardState, presets: readonly string[]): WizardState {
  return withFittingAnswers(state, {
    ...withChoices(state, { presets, files: [], isPresetSwitched: false }),
    isCustom: presets.length === 0,
    isReinstall: false,
  });
}

/** Forgets the answers and edits that were made for another preset or file. Those of flags stay. */
export function withFittingAnswers(state: WizardState, chosen: WizardState): WizardState {
  const nameOf = ({ choices: { presets, files }, isReinstall = false }: WizardState) =>
    [...presets, ...files, isReinstall].join();
  if (nameOf(chosen) === nameOf(state)) return chosen;
  const cleared = forgetAnswers(
    withChoices(chosen, { edits: pick(chosen.choices.edits, chosen.choices.typed?.edits) }),
    idsIn({ ...chosen.choices.answers, ...chosen.secrets }),
  );
  // The user accepted or declined the saved pipeline for the previous preset or file, so that answer goes too.
  return state.isPipelineFromOffer
    ? { ...withChoices(cleared, { pipeline: undefined }), pipeline: [], isPipelineFromOffer: false }
    : cleared;
}

/** Turns a start into a reinstall, with the answers that lead to the kept volumes. Flags win. */
export function asReinstall(
  state: WizardState,
  start: WizardState,
  answers: Choices['answers'] = {},
): WizardState {
  const fitting = entriesIn(answers).filter(([id]) => !state.given.answers.includes(id));
  const cleared = withFittingAnswers(state, { ...start, isReinstall: true });
  return withAnswers(cleared, Object.fromEntries(fitting));
}
