import { serverNames } from '../../base/backends.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { refuseProblems } from '../../base/refuse.ts';
import {
  endAllSessions,
  isSessionOf,
  readSessions,
  type SessionFile,
} from '../../files/session-files.ts';
import type { Choices } from '../choices.ts';
import { addEdits } from '../edits.ts';
import { readSavedPipeline } from '../pipeline.ts';
import { decisionFor, findQuestion, idsOf } from '../questions/path.ts';
import {
  isScripted,
  type Start,
  type WizardState,
  withAnswers,
  withChoices,
  withoutAnswers,
} from '../state.ts';
import { readFiles } from '../values-files.ts';

/**
 * `--resume` continues the last session without asking, on its own cluster and release. Flags win over
 * saved answers. `--fresh` drops the session.
 */
export async function resumeAsFlagged(start: Start): Promise<Start> {
  const { context, choices: given } = start;
  const { flags, invocation } = context;
  if (flags.isOn('fresh')) await endAllSessions(context);
  if (!flags.isOn('resume')) return start;
  const session = (await sessionsFor(start)).find(({ draft: choices }) => {
    if (invocation.command === 'uninstall' && choices.intent !== 'uninstall') return false;
    return (['context', 'namespace', 'release'] as const).every((name) => {
      const named = invocation.fromEnvironment.has(name) ? undefined : flags.text(name);
      return named === undefined || choices[name] === undefined || choices[name] === named;
    });
  });
  if (!session) {
    context.showOnStderr('There is no session to resume: starting over.\n');
    return start;
  }
  const saved = session.draft;
  const flagsNameStart = given.presets.length > 0 || given.files.length > 0 || given.resetValues;
  const { presets, files, resetValues } = flagsNameStart ? given : saved;
  const read = await readFiles(context, files);
  const problems = [...read.problems];
  const pipeline = start.pipeline?.length
    ? start.pipeline
    : await readSavedPipeline(context, { context: undefined, ...saved }, problems);
  refuseProblems(exitCodes.usage, problems);
  const choices: Choices = {
    ...saved,
    context: saved.context ?? given.context,
    presets,
    files,
    pipeline: given.pipeline ?? saved.pipeline,
    resetValues,
    skips: { ...saved.skips, ...given.skips },
  };
  return resumed(withFlagsOf(start, { ...start, choices, pipeline, files: read.files }), session);
}

/** Puts the flags of this start on top of the saved answers, as the user's latest choices. */
function withFlagsOf({ choices: flags, secrets }: Start, saved: Start): Start {
  // A server has one address, so a typed one replaces the saved one in any of its forms.
  const addressIds = serverNames
    .map((server) => idsOf(decisionFor(findQuestion(`${server}-url`))))
    .filter((ids) =>
      ids.some((id) => id in secrets || ![undefined, '', 'false'].includes(flags.answers[id])),
    );
  const answered = Object.entries(flags.answers).reduce(
    (state, [id, text]) => withAnswers(state, { [id]: text }),
    withoutAnswers(saved, addressIds.flat()),
  );
  const { edits, typed } = answered.choices;
  const all = (key: 'presets' | 'answers' | 'edits') => [
    ...new Set([typed, flags.typed].flatMap((one) => one?.[key] ?? [])),
  ];
  return withChoices(
    { ...answered, secrets },
    {
      edits: addEdits(edits, flags.edits),
      typed: { presets: all('presets'), answers: all('answers'), edits: all('edits') },
    },
  );
}

/** Finds the session to offer: one of this release, unless the user has chosen something else already. */
export async function findSession(
  state: WizardState,
): Promise<{ readonly state: WizardState; readonly savedAt: number } | undefined> {
  const { context, choices, isCustom, isResumed } = state;
  if (context.flags.isOn('resume') || isAnyChosen(choices) || isCustom || isResumed)
    return undefined;
  const session = (await sessionsFor(state)).find((candidate) => isSessionOf(candidate, choices));
  if (!session || session.draft.intent === 'uninstall' || !isAnyChosen(session.draft))
    return undefined;
  const saved: Choices = { ...session.draft, intent: 'install', context: choices.context };
  const { files, problems } = await readFiles(context, saved.files);
  const pipeline = await readSavedPipeline(context, saved, problems);
  if (problems.length > 0) return undefined;
  return {
    state: resumed({ ...state, choices: saved, files, pipeline }, session),
    savedAt: session.savedAt,
  };
}

async function sessionsFor(start: Start): Promise<readonly SessionFile[]> {
  const sessions = await readSessions(start.context);
  return sessions.filter(({ isSetAside }) => !isSetAside || !isScripted(start));
}

function resumed<State extends Start>(state: State, session: SessionFile): State {
  const { presets, files, answers } = state.choices;
  const { isAtReview = false, skipsToReview = false } = isScripted(state) ? {} : session;
  const hasBegun = isAtReview || Object.keys(answers).length > 0;
  const isCustom = presets.length === 0 && files.length === 0 && hasBegun;
  return { ...state, isResumed: true, isCustom, isAtReview, skipsToReview };
}

export function isAnyChosen(choices: Omit<Choices, 'context'>): boolean {
  const { presets, files, answers, edits, pipeline } = choices;
  if (pipeline !== undefined) return true;
  return [presets, files, Object.keys(answers), Object.keys(edits)].flat().length > 0;
}
