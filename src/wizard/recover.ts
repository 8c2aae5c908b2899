import { adviceForKeys } from '../cli/own-command.ts';
import type { Line } from '../plain/line.ts';
import { readLiveState } from '../plan/live-state.ts';
import { nodeArchitecture } from '../release/events.ts';
import { isAboutImage, lacksDefaultImage } from '../release/rollout/causes/image.ts';
import { buildImage } from './build-image.ts';
import { evidenceLines } from './evidence.ts';
import { endingOf, type Failure } from './follow.ts';
import { showLogs } from './home/inspect.ts';
import { rollBack } from './home/roll-back.ts';
import { uninstallFlow } from './home/uninstall.ts';
import { askSetting, changeSetting } from './questions/settings.ts';
import { type Ending, type WizardState, withChoices } from './state.ts';
import type { KeyAction, Option } from './ui.ts';

const imageKey: KeyAction = { id: 'image', key: 'i', label: 'another image' };

/**
 * After a failure: what happened, whether XERV still serves, and what can be done.
 * @returns the ending, or the state with which the user tries again
 */
export async function recover(start: WizardState, failed: Failure): Promise<Ending | WizardState> {
  const state = await refresh(start);
  // A change comes from the home screen, and returns to it.
  const backLabel = state.choices.intent === 'change' ? 'back' : 'quit';
  let failure = failed;
  let selected: string | undefined;
  for (;;) {
    const reply = await state.ui.choose({
      title: `${failure.title} failed`,
      lines: failureLines(failure),
      options: recoveries(failure),
      actions: failure.event.diagnoses.some(isAboutImage) ? [imageKey] : [],
      backLabel,
      selected,
    });
    if (reply.kind === 'back') return endingOf(state.context, failure);
    const way = reply.kind === 'action' ? reply.id : reply.value;
    if (way === 'leave') return endingOf(state.context, failure);
    const next = await recoverBy(way, state, failure);
    selected = next ? undefined : way;
    if (next && 'event' in next) failure = next;
    else if (next) return next;
  }
}

/** Reads the release again. */
async function refresh(state: WizardState): Promise<WizardState> {
  const { cluster, context } = state;
  if (!cluster) return state;
  const { state: found } = await readLiveState(cluster.session, context.signal);
  return { ...state, cluster: { ...cluster, history: found.history } };
}

async function recoverBy(way: string, state: WizardState, { event, ranBefore }: Failure) {
  switch (way) {
    case 'rollback':
      return ranBefore === undefined ? undefined : rollBack(state, ranBefore);
    case 'logs':
      return showLogs(state);
    case 'build':
      return buildImage(state, event.diagnoses.find(lacksDefaultImage)?.[nodeArchitecture]);
    case 'image':
      return askSetting(state, 'image');
    case 'own-volume': {
      const { edits } = state.choices;
      return withChoices(state, { edits: { ...edits, 'volumePermissions.enabled': 'true' } });
    }
    case 'edit':
      return changeSetting(state);
    case 'uninstall':
      return uninstallFlow(state);
    default:
      return state;
  }
}

function failureLines({ event }: Failure): readonly Line[] {
  const { message, state, diagnoses, problems } = event;
  const [first, ...others] = diagnoses;
  return [
    { text: message, sign: 'failed' },
    // Say first whether XERV is still up.
    { text: state, tone: 'strong' },
    ...evidenceLines(first?.evidence ?? []),
    ...others.map((other): Line => ({ text: other.message, sign: 'failed' })),
    ...problems.flatMap(({ why, next }): Line[] => [
      ...(why ? [{ text: why, tone: 'faint' as const }] : []),
      ...(next ? [{ text: adviceForKeys(next) }] : []),
    ]),
  ];
}

/** Rolling back comes first where something still serves. */
function recoveries({ event, ranBefore }: Failure): readonly Option[] {
  const causes = new Set(event.diagnoses.map(({ cause }) => cause));
  return [
    ...(ranBefore === undefined
      ? []
      : [{ value: 'rollback', label: `Roll back to revision ${ranBefore}` }]),
    ...(event.diagnoses.some(lacksDefaultImage)
      ? [{ value: 'build', label: 'Build XERV’s image', hint: 'Shows the commands.' }]
      : []),
    ...(event.diagnoses.some(isAboutImage)
      ? [{ value: 'image', label: 'Choose another image' }]
      : []),
    ...(causes.has('unwritable-data')
      ? [{ value: 'own-volume', label: 'Make XERV the owner of its volume' }]
      : []),
    { value: 'edit', label: 'Change a setting' },
    { value: 'retry', label: 'Try again' },
    { value: 'logs', label: 'Logs' },
    { value: 'uninstall', label: 'Uninstall', hint: 'You decide about the data.' },
    { value: 'leave', label: 'Leave it as it is' },
  ];
}
