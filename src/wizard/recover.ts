import { exitCodes } from '../base/exit-codes.ts';
import { adviceForKeys } from '../cli/own-command.ts';
import type { Line } from '../plain/line.ts';
import { readLiveState } from '../plan/live-state.ts';
import { type Diagnosis, rejectedPipeline } from '../release/events.ts';
import { describeCopies } from '../release/file-copies.ts';
import { isAboutImage } from '../release/rollout/causes/image.ts';
import { describeValues, withoutRepeatedFiles } from '../release/rollout/name-values.ts';
import { unpack } from '../shell/command.ts';
import { evidenceLines, rowsLeftBy } from './evidence.ts';
import { endingOf } from './follow.ts';
import { showLogs } from './home/inspect.ts';
import { rollBack } from './home/roll-back.ts';
import { uninstallFlow } from './home/uninstall-flow.ts';
import { editablePlaces, openFile, openOption } from './open-file.ts';
import { changeSetting } from './questions/settings.ts';
import { isChangeable, isOutOfMemory, repairs } from './repairs.ts';
import { withCurrentFiles } from './reread-files.ts';
import type { Ending, Failure } from './results.ts';
import { isScripted, type WizardState } from './state.ts';
import type { KeyAction, Option } from './ui.ts';

const imageKey: KeyAction = { id: 'image', key: 'i', label: 'another image' };

/** The user wants to try again, either with the same choices or with edited ones. */
interface NewAttempt {
  readonly kind: 'retry' | 'edited';
  readonly state: WizardState;
}

/** Shows why a change failed and whether XERV still serves, and asks what to do about it. */
export async function recover(
  start: WizardState,
  firstFailure: Failure,
): Promise<Ending | NewAttempt> {
  const state = await withCurrentHistory(start);
  // A change comes from the home screen, and returns to it.
  const backLabel = state.choices.intent === 'change' ? 'back' : 'quit';
  let failure = firstFailure;
  let selected: string | undefined;
  let editorProblem: string | undefined;

  for (;;) {
    const places = await editablePlaces(state, failure.event.diagnoses);
    const options = recoveryOptions(failure, places.map(openOption), isScripted(state));
    const reply = await state.ui.choose({
      title: `${failure.title} failed`,
      lines: failureLines(
        failure,
        state.context.terminal.draws ? options.length : undefined,
        editorProblem,
      ),
      options,
      actions: options.some(({ value }) => value === imageKey.id) ? [imageKey] : [],
      backLabel,
      selected,
    });
    if (reply.kind === 'back') return endingOf(state.context, failure);
    const action = reply.kind === 'action' ? reply.id : reply.value;

    const place = places.find((one) => openOption(one).value === action);
    const edited = place && (await openFile(state, place));
    if (typeof edited === 'object') return { kind: 'edited', state: edited };
    editorProblem = edited;
    selected = action;
    if (place) continue;

    // A field must show what the files hold now. The review reports a file that cannot be read.
    const { state: current } = await withCurrentFiles(state);
    // After a failed rollback, trying again must not repeat the change that it was to undo.
    const result = await (action === 'retry' && failure !== firstFailure
      ? recoverBy('rollback', state, firstFailure)
      : recoverBy(action, current, failure));
    if (result && result.kind !== 'failed') return result;
    // A rollback or an uninstall can fail, too. The screen then shows the new failure.
    failure = result ?? failure;
    if (result) selected = undefined;
  }
}

/** The failed change may have added a revision. */
async function withCurrentHistory(state: WizardState): Promise<WizardState> {
  const { cluster, context } = state;
  if (!cluster) return state;
  const { state: found } = await readLiveState(cluster.session, context.signal);
  return { ...state, cluster: { ...cluster, history: found.history } };
}

/** @returns undefined if the user comes back to the failure */
async function recoverBy(
  action: string,
  state: WizardState,
  failure: Failure,
): Promise<Ending | Failure | NewAttempt | undefined> {
  const { event, workingRevision } = failure;
  const attemptWith = (answered: WizardState | undefined): NewAttempt | undefined =>
    answered && { kind: answered.choices === state.choices ? 'retry' : 'edited', state: answered };

  const repair = repairs.find(({ value }) => value === action);
  const diagnosis = event.diagnoses.find((one) => repair?.isFor(one, isScripted(state)));
  if (repair) return attemptWith(await repair.ask(state, diagnosis));

  switch (action) {
    case 'leave':
      return endingOf(state.context, failure);
    case 'rollback':
      return workingRevision === undefined ? undefined : rollBack(state, workingRevision);
    case 'logs':
      return showLogs(state);
    case 'edit':
      return attemptWith(await changeSetting(state));
    case 'uninstall':
      return uninstallFlow(state);
    default:
      return { kind: 'retry', state };
  }
}

/** @param menuRows undefined for numbered lines, which need not fit on a screen */
function failureLines(
  { event }: Failure,
  menuRows: number | undefined,
  editorProblem: string | undefined,
): readonly Line[] {
  const { message, state, diagnoses, problems } = event;
  const [mainDiagnosis, ...moreDiagnoses] = diagnoses;
  const above: Line[] = [
    { text: message, sign: 'failed' },
    // Whether XERV is still up matters most, so it comes before the evidence.
    { text: state, tone: 'strong' },
    ...describeCopies(event).map((text) => ({ text })),
  ];
  const below: Line[] = [
    ...moreDiagnoses.map((diagnosis): Line => ({ text: diagnosis.message, sign: 'failed' })),
    ...diagnoses
      .map(withoutRepeatedFiles)
      .flatMap(manualAdvice)
      .map((text) => ({ text })),
    ...problems.flatMap(({ why, next }): Line[] => [
      ...(why ? [{ text: why, tone: 'faint' as const }] : []),
      ...(next ? [{ text: adviceForKeys(next) }] : []),
    ]),
  ];

  // A small screen has no room for both, and the user has already seen the evidence.
  if (editorProblem) return [...above, { text: editorProblem, sign: 'failed' }, ...below];
  const rows = menuRows && rowsLeftBy([...above, ...below], menuRows);
  return [...above, ...(mainDiagnosis ? evidenceLines(mainDiagnosis, rows) : []), ...below];
}

/** The advice that no option of the menu carries out. */
function manualAdvice(diagnosis: Diagnosis): string[] {
  const definition = diagnosis[rejectedPipeline];
  if (definition) return [`Correct ${definition}, then try again.`];
  const values = describeValues(diagnosis);
  if (isAboutImage(diagnosis) || isOutOfMemory(diagnosis))
    return isChangeable(diagnosis) ? values : [adviceForKeys(diagnosis.next)];
  // The advice begins with the values. The options stand for its commands.
  const hasNoCommand = (line: string) => unpack(line).calls.length === 0;
  return values.length > 0 ? diagnosis.next.split('\n').filter(hasNoCommand) : [];
}

/** The options after a failure. Rolling back comes first if an earlier revision ran. */
function recoveryOptions(
  failure: Failure,
  files: readonly Option[],
  isPiped: boolean,
): readonly Option[] {
  const { event, outcome, workingRevision, isUninstall } = failure;
  const leave = { value: 'leave', label: 'Leave it as it is' };
  if (isUninstall) return [{ value: 'uninstall', label: 'Try again' }, leave];

  const hasTouched = !event.untouched && outcome.exitCode !== exitCodes.notReady;
  const edit = { value: 'edit', label: 'Change a setting', hint: 'Choose from all settings.' };
  const retry = { value: 'retry', label: 'Try again' };
  return [
    ...(workingRevision === undefined || !hasTouched
      ? []
      : [{ value: 'rollback', label: `Roll back to revision ${workingRevision}` }]),
    ...repairs
      .filter(({ isFor }) => event.diagnoses.some((diagnosis) => isFor(diagnosis, isPiped)))
      .map(({ value, label, hint, isNewer }) => ({ value, label, hint, isNewer })),
    ...files,
    ...(event.diagnoses.some((one) => one[rejectedPipeline]) ? [retry, edit] : [edit, retry]),
    ...(hasTouched
      ? [
          { value: 'logs', label: 'Logs' },
          { value: 'uninstall', label: 'Uninstall', hint: 'You decide about the data.' },
        ]
      : []),
    leave,
  ];
}
