import { resolve } from 'node:path';
import { limitsNote } from '../../base/xerv-features.ts';
import type { Choices } from '../choices.ts';
import { askName, chooseRelease, switchRelease, withoutChoices } from '../choose-release.ts';
import { connect } from '../connect.ts';
import { describeOtherData, findOwnData, type OwnData } from '../kept-data.ts';
import { summarise, topics } from '../questions/topics.ts';
import {
  currentValues,
  forgetAnswers,
  liveOf,
  type WizardState,
  withAnswers,
  withChoices,
} from '../state.ts';
import type { KeyAction } from '../ui.ts';
import { askFile, readValues, startFrom } from './ask-file.ts';
import { askMorePresets } from './more-presets.ts';

const custom = '(custom)';
const file = '(file)';
const more = '(more)';
const reinstall = '(reinstall)';

const namespaceKey: KeyAction = { id: 'namespace', key: 'n', label: 'namespace' };
const releasesKey: KeyAction = { id: 'releases', key: 'o', label: 'other release' };

/** Evaluation and values files leave nothing to decide, so they lead straight to the review. */
export function isComplete({ presets, files }: Choices): boolean {
  return files.length > 0 || presets.join() === 'evaluation';
}

/** The user has gone to another release, which may be installed. */
interface Moved {
  readonly moved: WizardState;
}

/**
 * Asks how to run XERV: a preset, each setting, or a values file.
 * @returns undefined if the user quits
 */
export async function askStart(state: WizardState): Promise<WizardState | Moved | undefined> {
  const { ui, presets, cluster } = state;
  const kept = await findOwnData(state);
  const others = describeOtherData(state, { allNamespaces: true });
  const again = kept && (await startOnKept(state, kept));
  const startWith = (value: string) =>
    (value === reinstall && again) || withPresets(state, value === custom ? [] : [value]);
  const text = kept?.text ?? others;
  // Both keys would not fit in one row, and the list of releases leads to a new namespace, too.
  const switchKey = others || state.isSwitched ? releasesKey : namespaceKey;
  // A returning user has seen the limits, and Reinstall needs their rows.
  const limits = kept ? undefined : limitsNote();
  let selected = currentStart(state);
  for (;;) {
    const reply = await ui.choose({
      title: 'How do you want to run XERV?',
      lines: text ? [{ text }] : [],
      backLabel: cluster?.unrecorded && !state.isResumed ? 'back' : 'quit',
      offersReview: true,
      actions: cluster ? [switchKey] : [],
      preview: (value) =>
        value === file || value === more
          ? topics.map(({ label }) => ({
              label,
              answer: `from ${value === file ? 'your file' : 'the presets'}`,
            }))
          : summarise(currentValues(startWith(value))),
      footer: limits ? [{ text: limits, sign: 'warning' }] : [],
      options: [
        ...(again
          ? [
              {
                value: reinstall,
                label: 'Reinstall',
                hint: `Use that data, with ${kept?.path ?? 'settings that fit it'}.`,
              },
            ]
          : []),
        ...presets
          .filter(({ isAddition }) => !isAddition)
          .map(({ name, title, summary }) => ({ value: name, label: title, hint: summary })),
        {
          value: more,
          label: 'More presets',
          hint: 'Add Istio, KEDA, Linkerd, monitoring or more.',
        },
        { value: custom, label: 'Custom', hint: 'Walk through every choice, from the defaults.' },
        { value: file, label: 'Values file', hint: 'Start from an existing one.' },
      ],
      selected,
    });
    if (reply.kind === 'back') return undefined;
    selected = reply.value;
    if (reply.kind === 'action') {
      const moved = await (reply.id === releasesKey.id ? switchRelease : changeNamespace)(state);
      if (moved) return { moved };
    } else if (selected === file || selected === more) {
      const chosen = await (selected === file
        ? askOwnFile(state)
        : askMorePresets(state, (names) => withPresets(state, names)));
      if (chosen) return chosen;
    } else return { ...startWith(selected), skipsToReview: reply.skipsToReview === true };
  }
}

function currentStart({ isReinstall, isCustom, choices }: WizardState): string | undefined {
  if (isReinstall) return reinstall;
  if (isCustom) return custom;
  if (choices.files.length > 0) return file;
  return choices.presets.length > 1 ? more : choices.presets[0];
}

/** The flags of the invocation still count, unless XERV runs in that namespace. */
async function changeNamespace(state: WizardState): Promise<WizardState | undefined> {
  const named = await askName(state, 'namespace');
  const connected = named && (await connect(named, 'back'));
  if (!connected) return undefined;
  if (liveOf(connected)) return withoutChoices(connected);
  return { ...withPresets(connected, []), isCustom: false, isResumed: false };
}

function withPresets(state: WizardState, presets: readonly string[]): WizardState {
  return withFittingAnswers(state, {
    ...withChoices(state, { presets, files: [] }),
    isCustom: presets.length === 0,
    isReinstall: false,
  });
}

/** Forgets the answers that were given for another preset or file. */
function withFittingAnswers(state: WizardState, chosen: WizardState): WizardState {
  const nameOf = ({ choices: { presets, files }, isReinstall = false }: WizardState) =>
    [...presets, ...files, isReinstall].join();
  if (nameOf(chosen) === nameOf(state)) return chosen;
  const cleared = forgetAnswers(
    chosen,
    Object.keys({ ...chosen.choices.answers, ...chosen.secrets }),
  );
  // A saved pipeline was offered for the other start, too.
  return state.hasSavedPipeline
    ? { ...withChoices(cleared, { pipeline: undefined }), pipeline: [], hasSavedPipeline: false }
    : cleared;
}

/** Starts from the values file of the kept data, or else from what its volumes tell. */
async function startOnKept(
  state: WizardState,
  { path, answers }: OwnData,
): Promise<WizardState | undefined> {
  if (state.isReinstall) return state;
  if (path === undefined) {
    const fitting = Object.entries(answers ?? {}).filter(
      ([id]) => !state.given.answers.includes(id),
    );
    const empty = withFittingAnswers(state, { ...withPresets(state, []), isReinstall: true });
    return answers && withAnswers(empty, Object.fromEntries(fitting));
  }
  const values = await readValues(state.context, resolve(state.context.workingDirectory, path));
  if (typeof values === 'string') return undefined;
  return withFittingAnswers(state, { ...startFrom(state, path, values), isReinstall: true });
}

/** Asks for a values file, and for the release if the file names another one. */
async function askOwnFile(state: WizardState): Promise<WizardState | undefined> {
  const read = await askFile(state);
  const meant = read && (await chooseRelease(read, 'back'));
  return meant && withFittingAnswers(state, meant);
}
