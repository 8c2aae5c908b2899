import { exitCodes } from '../../base/exit-codes.ts';
import { refuseProblems } from '../../base/refuse.ts';
import { serverOf } from '../../base/servers.ts';
import type { Choices } from '../choices.ts';
import { readFiles } from '../first-install/ask-file.ts';
import { readSavedPipeline } from '../pipeline.ts';
import { lacksAddress } from '../questions/path.ts';
import { summarise } from '../questions/topics.ts';
import { currentValues, type WizardState } from '../state.ts';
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
  const kept = await readSession(context, (choices) => {
    if (invocation.command === 'uninstall' && choices.intent !== 'uninstall') return false;
    return (['context', 'namespace', 'release'] as const).every((name) => {
      const named = invocation.fromEnvironment.has(name) ? undefined : flags.text(name);
      return named === undefined || choices[name] === undefined || choices[name] === named;
    });
  });
  if (!kept) {
    context.showOnStderr('There is no session to resume: starting over.\n');
    return start;
  }
  const startsFresh = given.presets.length > 0 || given.files.length > 0 || given.resetValues;
  const { presets, files, resetValues } = startsFresh ? given : kept;
  const read = await readFiles(context, files);
  const problems = [...read.problems];
  const pipeline = start.pipeline?.length
    ? start.pipeline
    : await readSavedPipeline(context, kept, problems);
  refuseProblems(exitCodes.usage, problems);
  const choices: Choices = {
    ...kept,
    context: kept.context ?? given.context,
    presets,
    files,
    pipeline: given.pipeline ?? kept.pipeline,
    resetValues,
    answers: { ...kept.answers, ...given.answers },
    edits: { ...kept.edits, ...given.edits },
    skips: { ...kept.skips, ...given.skips },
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
 * Offers a session in which something was chosen, if it is about the same release.
 * @returns undefined if the user quits
 */
export async function offerSession(state: WizardState): Promise<WizardState | undefined> {
  const { context, choices, ui } = state;
  if (context.flags.isOn('resume') || context.flags.isOn('fresh') || isAnyChosen(choices))
    return state;
  const saved = await readSession(context, (kept) => isAbout(kept, choices));
  if (!saved) return state;
  const { files, problems: unread } = await readFiles(context, saved.files);
  const problems = [...unread];
  const pipeline = await readSavedPipeline(context, saved, problems);
  if (problems.length > 0) return state;
  const kept: Choices = { ...saved, intent: 'install', context: choices.context };
  const resumed = {
    ...state,
    choices: kept,
    files,
    pipeline,
    isResumed: true,
    isCustom: isCustom(kept),
  };
  const chosen = currentValues(resumed);
  const server = serverOf(chosen.values.dispatch.backend);
  const reply = await ui.choose({
    title: 'Resume your last session?',
    backLabel: 'quit',
    lines: [
      ...summarise(chosen).map(({ label, answer }) => ({ label, text: answer })),
      ...(kept.pipeline ? [{ label: 'Pipeline', text: kept.pipeline }] : []),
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

function isAbout(kept: Choices, { context, namespace, release }: Choices): boolean {
  const isSame =
    kept.namespace === namespace &&
    kept.release === release &&
    (kept.context === undefined || kept.context === context);
  return isSame && kept.intent !== 'uninstall' && isAnyChosen(kept);
}

export function isAnyChosen(choices: Choices): boolean {
  const { presets, files, answers, edits, pipeline } = choices;
  if (pipeline !== undefined) return true;
  return [presets, files, Object.keys(answers), Object.keys(edits)].flat().length > 0;
}
