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
import type { ChoiceScreen, KeyAction, Option, Reply, TopicRow } from '../ui.ts';
import { readValues } from '../values-files.ts';
import { askFiles, startFrom } from './ask-files.ts';
import { askMorePresets } from './more-presets.ts';

const custom = '(custom)';
const valuesFile = '(file)';
const morePresets = '(more)';
const reinstall = '(reinstall)';

const namespaceKey: KeyAction = { id: 'namespace', key: 'n', label: 'namespace' };
const releasesKey: KeyAction = { id: 'releases', key: 'o', label: 'other release' };

/**
 * The Evaluation preset and values files leave nothing to decide, so they lead straight to the
 * review.
 */
export function isComplete({ presets, files }: Choices): boolean {
  return files.length > 0 || presets.join() === 'evaluation';
}

/**
 * How the user left the first screen. After `moved`, the state is about a release that may be
 * installed.
 */
type StartResult =
  | { readonly kind: 'chosen' | 'moved'; readonly state: WizardState }
  | { readonly kind: 'quit' };

/** What the first screen offers about the data that an uninstall of this release has left. */
interface ReinstallOffer extends OwnData {
  /** The state that installs on that data, or undefined if no fitting settings are known. */
  readonly state: WizardState | undefined;
}

/** Asks how to run XERV: a preset, each setting, or a values file. */
export async function askStart(state: WizardState): Promise<StartResult> {
  const ownData = await findOwnData(state);
  const offer = ownData && { ...ownData, state: await startOnKeptData(state, ownData) };
  const screen = startScreen(state, offer);
  let selected = currentStart(state);
  // A preset would replace the settings of the XERV that runs, so a take-over starts from its file.
  if (selected === undefined && state.cluster?.unrecorded) {
    const chosen = await askFileAndRelease(state);
    if (chosen) return { kind: 'chosen', state: chosen };
    selected = valuesFile;
  }
  for (;;) {
    const reply = await state.ui.choose({ ...screen, selected });
    if (reply.kind === 'back') return { kind: 'quit' };
    selected = reply.value;
    if (reply.kind === 'action') {
      const moved = await changePlace(state, reply.id);
      if (moved) return { kind: 'moved', state: moved };
      continue;
    }
    const chosen = await completeStart(state, offer, reply);
    if (chosen) return { kind: 'chosen', state: chosen };
  }
}

function startScreen(state: WizardState, offer: ReinstallOffer | undefined): ChoiceScreen {
  const { cluster } = state;
  const otherData = describeOtherData(state, { allNamespaces: true });
  const text = offer?.text ?? otherData;
  // Both keys would not fit in one row, and the list of releases leads to a new namespace, too.
  const switchKey = otherData || state.isSwitched ? releasesKey : namespaceKey;
  // A returning user has seen XERV's limits, and the Reinstall option needs their rows.
  const limits = offer ? undefined : limitsNote();
  return {
    title: 'How do you want to run XERV?',
    lines: text ? [{ text }] : [],
    backLabel: cluster?.unrecorded && !state.isResumed ? 'back' : 'quit',
    offersReview: true,
    actions: cluster ? [switchKey] : [],
    preview: (value) => previewOf(state, offer, value),
    footer: limits ? [{ text: limits, sign: 'warning' }] : [],
    options: startOptions(state, offer),
  };
}

function startOptions(
  { presets }: WizardState,
  offer: ReinstallOffer | undefined,
): readonly Option[] {
  const options = [
    ...presets
      .filter(({ isAddition }) => !isAddition)
      .map(({ name, title, summary }) => ({ value: name, label: title, hint: summary })),
    {
      value: morePresets,
      label: 'More presets',
      hint: 'Add Istio, KEDA, Linkerd, monitoring or more.',
    },
    { value: custom, label: 'Custom', hint: 'Walk through every choice, from the defaults.' },
    { value: valuesFile, label: 'Values file', hint: 'Start from one or several of your own.' },
  ];
  if (!offer?.state) return options;
  const hint = `Use that data, with ${offer.path ?? 'settings that fit it'}.`;
  return [{ value: reinstall, label: 'Reinstall', hint }, ...options];
}

function previewOf(
  state: WizardState,
  offer: ReinstallOffer | undefined,
  value: string,
): readonly TopicRow[] {
  const everyTopic = (answer: string) => topics.map(({ label }) => ({ label, answer }));
  if (value === valuesFile) return everyTopic('from your file');
  if (value === morePresets) return everyTopic('from the presets');
  return summarise(currentValues(startWith(state, offer, value)));
}

/**
 * Asks what the chosen option leaves open. Returns undefined if the user goes back to the first
 * screen.
 */
async function completeStart(
  state: WizardState,
  offer: ReinstallOffer | undefined,
  { value, skipsToReview }: Extract<Reply, { kind: 'chosen' }>,
): Promise<WizardState | undefined> {
  if (value === valuesFile) return askFileAndRelease(state);
  if (value === morePresets) return askMorePresets(state, (names) => withPresets(state, names));
  return { ...startWith(state, offer, value), skipsToReview: skipsToReview === true };
}

/** Returns the state for an option that needs no further screen: Reinstall, Custom or a preset. */
function startWith(
  state: WizardState,
  offer: ReinstallOffer | undefined,
  value: string,
): WizardState {
  if (value === reinstall && offer?.state) return offer.state;
  return withPresets(state, value === custom ? [] : [value]);
}

function currentStart({ isReinstall, isCustom, choices }: WizardState): string | undefined {
  if (isReinstall) return reinstall;
  if (isCustom) return custom;
  if (choices.files.length > 0) return valuesFile;
  return choices.presets.length > 1 ? morePresets : choices.presets[0];
}

function changePlace(state: WizardState, actionId: string): Promise<WizardState | undefined> {
  return actionId === releasesKey.id ? switchRelease(state) : changeNamespace(state);
}

/**
 * Asks for a namespace and connects to it. The user's flags still count, unless XERV already runs
 * there.
 */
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
  // The user accepted or declined the saved pipeline for the previous preset or file, so that answer goes too.
  return state.hasSavedPipeline
    ? { ...withChoices(cleared, { pipeline: undefined }), pipeline: [], hasSavedPipeline: false }
    : cleared;
}

/** Starts from the values file of the kept data, and from the answers that lead to its volumes. */
async function startOnKeptData(
  state: WizardState,
  { path, answers }: OwnData,
): Promise<WizardState | undefined> {
  if (state.isReinstall) return state;
  let start = withPresets(state, []);
  if (path !== undefined) {
    const values = await readValues(state.context, resolve(state.context.workingDirectory, path));
    if (typeof values === 'string') return undefined;
    start = startFrom(state, new Map([[path, values]]));
  }
  const fitting = Object.entries(answers ?? {}).filter(([id]) => !state.given.answers.includes(id));
  const cleared = withFittingAnswers(state, { ...start, isReinstall: true });
  return answers && withAnswers(cleared, Object.fromEntries(fitting));
}

/** Asks for values files, and for the release if a file names another one. */
async function askFileAndRelease(state: WizardState): Promise<WizardState | undefined> {
  const withFile = await askFiles(state);
  const withRelease = withFile && (await chooseRelease(withFile, 'back'));
  return withRelease && withFittingAnswers(state, withRelease);
}
