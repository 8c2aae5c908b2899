import { serverOf } from '../../base/backends.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { refuseProblems } from '../../base/refuse.ts';
import type { Choices } from '../choices.ts';
import { readSavedPipeline } from '../pipeline.ts';
import { lacksAddress } from '../questions/path.ts';
import { summarise } from '../questions/topics.ts';
import { currentValues, type WizardState } from '../state.ts';
import { readFiles } from '../values-files.ts';
import { forgetSession, readSession } from './saved-session.ts';

type Start = Omit<WizardState, 'ui'>;

/**
 * `--resume` continues the last session without asking, on its own cluster and release. Flags win over
 * saved answers. `--fresh` drops the session.
 */
export async function resumeAsFlagged(start: Start): Promise<Start> {
  const { context, choices: given } = start;
  const { flags, invocation } = context;
  if (flags.isOn('fresh')) await forgetSession(context);
  if (!flags.isOn('resume')) return start;
  const saved = await readSession(context, (choices) => {
    if (invocation.command === 'uninstall' && choices.intent !== 'uninstall') return false;
    return (['context', 'namespace', 'release'] as const).every((name) => {
      const named = invocation.fromEnvironment.has(name) ? undefined : flags.text(name);
      return named === undefined || choices[name] === undefined || choices[name] === named;
    });
  });
  if (!saved) {
    context.showOnStderr('There is no session to resume: starting over.\n');
    return start;
  }
  const flagsNameStart = given.presets.length > 0 || given.files.length > 0 || given.resetValues;
  const { presets, files, resetValues } = flagsNameStart ? given : saved;
  const read = await readFiles(context, files);
  const problems = [...read.problems];
  const pipeline = start.pipeline?.length
    ? start.pipeline
    : await readSavedPipeline(context, saved, problems);
  refuseProblems(exitCodes.usage, problems);
  const choices: Choices = {
    ...saved,
    context: saved.context ?? given.context,
    presets,
    files,
    pipeline: given.pipeline ?? saved.pipeline,
    resetValues,
    answers: { ...saved.answers, ...given.answers },
    edits: { ...saved.edits, ...given.edits },
    skips: { ...saved.skips, ...given.skips },
  };
  return {
    ...start,
    choices,
    pipeline,
    files: read.files,
    isResumed: true,
    isCustom: isCustom(choices),
  };
}

/**
 * Offers to resume the saved session, if it is about the same release and the user chose something in it.
 * @returns undefined if the user quits
 */
export async function offerSession(state: WizardState): Promise<WizardState | undefined> {
  const { context, choices, ui } = state;
  if (context.flags.isOn('resume') || context.flags.isOn('fresh') || isAnyChosen(choices))
    return state;
  const saved = await readSession(context, (session) => canResume(session, choices));
  if (!saved) return state;
  const { files, problems: unread } = await readFiles(context, saved.files);
  const problems = [...unread];
  const pipeline = await readSavedPipeline(context, saved, problems);
  if (problems.length > 0) return state;
  const resumedChoices: Choices = { ...saved, intent: 'install', context: choices.context };
  const resumed = {
    ...state,
    choices: resumedChoices,
    files,
    pipeline,
    isResumed: true,
    isCustom: isCustom(resumedChoices),
  };
  const chosen = currentValues(resumed);
  const server = serverOf(chosen.values.dispatch.backend);
  const reply = await ui.choose({
    title: 'Resume your last session?',
    backLabel: 'quit',
    lines: [
      ...summarise(chosen).map(({ label, answer }) => ({ label, text: answer })),
      ...(saved.pipeline ? [{ label: 'Pipeline', text: saved.pipeline }] : []),
      ...(server && lacksAddress(server, chosen)
        ? [{ text: '' }, { text: 'Passwords were not saved.' }]
        : []),
    ],
    options: [
      { value: 'resume', label: 'Resume' },
      { value: 'fresh', label: 'Start over' },
    ],
  });
  if (reply.kind !== 'chosen') return undefined;
  return reply.value === 'fresh' ? state : resumed;
}

const isCustom = ({ presets, files, answers }: Choices): boolean =>
  presets.length === 0 && files.length === 0 && Object.keys(answers).length > 0;

function canResume(saved: Choices, { context, namespace, release }: Choices): boolean {
  const isSame =
    saved.namespace === namespace &&
    saved.release === release &&
    (saved.context === undefined || saved.context === context);
  return isSame && saved.intent !== 'uninstall' && isAnyChosen(saved);
}

export function isAnyChosen(choices: Choices): boolean {
  const { presets, files, answers, edits, pipeline } = choices;
  if (pipeline !== undefined) return true;
  return [presets, files, Object.keys(answers), Object.keys(edits)].flat().length > 0;
}
