import { resolve } from 'node:path';
import { serverNames, serverOf } from '../../base/backends.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import { readSessions, type SessionFile } from '../../files/session-files.ts';
import { answeredBy, type Choices, pick } from '../choices.ts';
import { addEdits } from '../edits.ts';
import { readSavedPipeline } from '../pipeline.ts';
import { decisionFor, findQuestion, idsOf, lacksAddress } from '../questions/path.ts';
import {
  currentValues,
  isScripted,
  type Start,
  withAnswers,
  withChoices,
  withoutAnswers,
} from '../state.ts';
import { readFiles } from '../values-files.ts';
import { enterFolder } from './folder.ts';

/**
 * `--resume` continues the last session without asking, on its own cluster and release. Flags win over
 * saved answers. A session of this folder wins over a newer one.
 */
export async function resumeAsFlagged(start: Start): Promise<Start> {
  const { context, choices: given } = start;
  const { flags, invocation } = context;
  if (!flags.isOn('resume')) return start;
  const sessions = (await sessionsFor(start)).filter(({ draft: choices }) => {
    if (invocation.command === 'uninstall' && choices.intent !== 'uninstall') return false;
    return (['context', 'namespace', 'release'] as const).every((name) => {
      const named = invocation.fromEnvironment.has(name) ? undefined : flags.text(name);
      return named === undefined || choices[name] === undefined || choices[name] === named;
    });
  });
  const fromHere = sessions.find(({ folder }) => folder === context.workingDirectory);
  const session = fromHere && !isScripted(start) ? fromHere : sessions[0];
  if (!session) {
    context.showOnStderr('There is no session to resume: starting over.\n');
    return start;
  }
  const saved = session.draft;
  const flagsNameStart = given.presets.length > 0 || given.files.length > 0 || given.resetValues;
  const { presets, resetValues } = flagsNameStart ? given : saved;
  // A path on this command line starts in the current folder, wherever the session continues.
  const typedPath = (path: string) =>
    otherFolder(start, session) ? resolve(context.workingDirectory, path) : path;
  const choices: Choices = {
    ...saved,
    context: saved.context ?? given.context,
    presets,
    files: flagsNameStart ? given.files.map(typedPath) : saved.files,
    pipeline: given.pipeline ? typedPath(given.pipeline) : (given.pipeline ?? saved.pipeline),
    resetValues,
    skips: { ...saved.skips, ...given.skips },
  };
  const { problems, ...read } = await readSavedFiles(start, session, choices);
  throwIfProblems(exitCodes.usage, problems);
  return enterFolder(resumed(withFlagsOf(start, { ...start, choices, ...read }), session));
}

/** Returns the session's folder if the wizard must move there. */
const otherFolder = (start: Start, { folder }: SessionFile): string | undefined =>
  isScripted(start) || folder === start.context.workingDirectory ? undefined : folder;

/** Reads the values files and the pipeline of the choices from the session's folder. */
export async function readSavedFiles(start: Start, session: SessionFile, choices: Choices) {
  const folder = otherFolder(start, session);
  const locate = (path: string) => (folder ? resolve(folder, path) : path);
  const { files: found, problems } = await readFiles(start.context, choices.files.map(locate));
  const files = Object.fromEntries(choices.files.map((path) => [path, found[locate(path)] ?? {}]));
  const file = choices.pipeline && locate(choices.pipeline);
  // The pipeline of a flag may come from a pipe, which can be read only once.
  const pipeline =
    start.pipeline?.length && file === start.choices.pipeline
      ? start.pipeline
      : await readSavedPipeline(start.context, { ...choices, pipeline: file }, problems);
  return { files, pipeline, problems };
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

export async function sessionsFor(start: Start): Promise<readonly SessionFile[]> {
  const sessions = await readSessions(start.context);
  return sessions.filter(({ isSetAside }) => !isSetAside || !isScripted(start));
}

export function resumed<State extends Start>(state: State, session: SessionFile): State {
  const { presets, files, answers, typed } = state.choices;
  const { isAtReview = false, skipsToReview = false } = isScripted(state) ? {} : session;
  const hasBegun = isAtReview || Object.keys(answers).length > 0;
  const isCustom = presets.length === 0 && files.length === 0 && hasBegun;
  const unsaved = unsavedOf(state, session);
  const savedIn = session.folder;
  // As in the first start, the wizard does not ask what a flag has answered.
  const byFlags = isScripted(state) ? [] : answeredBy(pick(answers, typed?.answers));
  const given = { ...state.given, answers: [...state.given.answers, ...byFlags] };
  return {
    ...state,
    given,
    isResumed: true,
    isCustom,
    isAtReview,
    skipsToReview,
    unsaved,
    savedIn,
  };
}

/** A session of 0.8.0 or older dropped a URL with a password without a trace. */
function unsavedOf(state: Start, { unsaved }: SessionFile): Start['unsaved'] {
  if (unsaved) return unsaved;
  const chosen = currentValues(state);
  const server = serverOf(chosen.values.dispatch.backend);
  if (!server || !lacksAddress(server, chosen)) return undefined;
  return { urls: { [server]: { lacks: 'url' } }, answers: [], edits: [] };
}

/** Whether the user has chosen anything, even if a session could not save it. */
export function hasChoices({ choices, secrets, unsaved }: Start): boolean {
  const { urls = {}, answers = [], edits = [] } = unsaved ?? {};
  const withPassword = [...Object.keys({ ...secrets, ...urls }), ...answers, ...edits];
  return isAnyChosen(choices) || withPassword.length > 0;
}

export function isAnyChosen(choices: Choices): boolean {
  const { presets, files, answers, edits, pipeline } = choices;
  if (pipeline !== undefined) return true;
  return [presets, files, Object.keys(answers), Object.keys(edits)].flat().length > 0;
}
