// Volumes record neither the version nor the settings that ran on them. Only a values file does.
import type { Problem } from '../../base/errors.ts';
import { answersToMount } from '../../release/volumes/kept-data.ts';
import { userValues } from '../../values/layers.ts';
import { getNode } from '../../values/tree.ts';
import { findOwnData, findOwnVolumes } from '../kept-data.ts';
import { askText } from '../questions/ask-text.ts';
import { findQuestion } from '../questions/path.ts';
import type { Stop } from '../questions/walk.ts';
import { currentValues, forgetAnswers, isScripted, type WizardState } from '../state.ts';
import { askFiles } from './ask-files.ts';
import { asReinstall, withPresets } from './starting-points.ts';

const versionId = 'xerv-version';
const bothUnknown = 'The version and the settings of the earlier install are unknown.';
const risk = 'An older XERV may not read its data.';

/** Asks for the version or the values file, so that no default version lands on kept data. */
export const unknownValuesStop: Stop = {
  isAsked: async (state) => {
    if (isScripted(state) || !(await lacksKeptValues(state))) return false;
    // Esc must be able to return here, so only a resumed session counts this stop's own answer.
    if (!state.isReinstall) return !hasVersion(state);
    return state.choices.files.length > 0 || !hasVersion(forgetAnswers(state, [versionId]));
  },
  ask: askVersionOrFile,
};

/** Returns the review's warning of a reinstall without a values file. */
export async function warnOfUnknownValues(state: WizardState): Promise<readonly Problem[]> {
  if (state.choices.files.length > 0 || !(await lacksKeptValues(state))) return [];
  const message = hasVersion(state)
    ? 'The settings of the earlier install are unknown, so defaults fill the gaps.'
    : `${bothUnknown} ${risk} Start again with -f FILE or --xerv-version VERSION.`;
  return [{ message }];
}

async function lacksKeptValues(state: WizardState): Promise<boolean> {
  const { intent, presets, files } = state.choices;
  // A session does not record that it is a reinstall.
  const mayBeResumed = state.isResumed && presets.length === 0 && files.length === 0;
  if (intent !== 'install' || !(state.isReinstall || mayBeResumed)) return false;
  const data = await findOwnData(state);
  return data !== undefined && data.path === undefined;
}

function hasVersion(state: WizardState): boolean {
  const values = userValues(currentValues(state).layers);
  return ['tag', 'digest'].some((key) => Boolean(getNode(values, ['image', key])));
}

async function askVersionOrFile(state: WizardState): Promise<WizardState | undefined> {
  let selected = state.choices.files.length > 0 ? 'file' : 'version';
  for (;;) {
    const reply = await state.ui.choose({
      title: 'What ran on this data?',
      lines: [{ text: `${bothUnknown} ${risk}`, sign: 'warning' }],
      options: [
        { value: 'version', label: 'Version', hint: 'Type it, then choose the settings again.' },
        { value: 'file', label: 'Values file', hint: 'Use the file of the earlier install.' },
      ],
      selected,
    });
    if (reply.kind !== 'chosen') return undefined;
    selected = reply.value;
    const answered = await (selected === 'file' ? askFile(state) : askVersion(state));
    if (answered) return answered;
  }
}

async function askFile(state: WizardState): Promise<WizardState | undefined> {
  const start = await askFiles(state);
  return start && onKeptVolumes(state, start);
}

function askVersion(state: WizardState): Promise<WizardState | undefined> {
  const { files, answers } = state.choices;
  const start = files.length > 0 ? onKeptVolumes(state, withPresets(state, [])) : state;
  return askText({ ...start, isReinstall: true }, findQuestion(versionId), {
    value: answers[versionId] ?? '',
    note: 'Enter the version that last ran on this data, or a newer one.',
  });
}

function onKeptVolumes(state: WizardState, start: WizardState): WizardState {
  const kept = findOwnVolumes(state);
  const { effective } = currentValues(asReinstall(state, start));
  return asReinstall(state, start, kept && answersToMount(kept, effective));
}
