import type { Problem } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { refuseProblems } from '../base/refuse.ts';
import { hasPassword } from '../base/url-credentials.ts';
import { defaultNamespace } from '../cli/flag-table/target.ts';
import { helmNamespaceWarning } from '../cli/helm/variables.ts';
import type { CommandContext } from '../command-context.ts';
import { readSessions } from '../files/session-files.ts';
import { readPresets, unknownPreset } from '../plan/input/preset-files.ts';
import { readSets } from '../plan/input/sets.ts';
import { readSkips } from '../plan/input/skips.ts';
import { readTargetFlags } from '../plan/input/target-flags.ts';
import { planUninstall } from '../plan/uninstall.ts';
import { questions } from '../questions/catalogue.ts';
import type { Layer } from '../values/layers.ts';
import { userValues } from '../values/layers.ts';
import { printPath } from '../values/path.ts';
import { SecretMaterial } from '../values/secret-material.ts';
import { leaves } from '../values/tree.ts';
import type { Choices } from './choices.ts';
import { chooseRelease, offerFolderRelease } from './choose-release.ts';
import { connect } from './connect.ts';
import { installFlow } from './first-install/install.ts';
import { completeEnding } from './follow.ts';
import { runHome } from './home/home.ts';
import { uninstallFlow } from './home/uninstall.ts';
import { keepingInput } from './keep-input.ts';
import { readGivenPipeline } from './pipeline.ts';
import { recover } from './recover.ts';
import { type Ending, type Quit, quit, type ReleaseResult } from './results.ts';
import { resumeAsFlagged } from './sessions/resume.ts';
import { isScripted, liveOf, type WizardState } from './state.ts';
import type { Ui } from './ui.ts';
import { readFiles } from './values-files.ts';
import { answerLayer } from './values-of.ts';

/**
 * The wizard: asks little, shows what would be done, and does it after consent.
 * @throws DeployError (2) if the invocation is wrong
 */
export async function wizard(
  context: CommandContext,
  openUi: () => Promise<Ui>,
): Promise<ExitCode> {
  const start = await resumeAsFlagged(await readStart(context));
  const ui = await openUi();
  const openedAt = Date.now();
  let state: WizardState = { ...start, ui: isScripted(start) ? ui : keepingInput(ui) };
  let ending: Ending | Quit;
  try {
    const connected = await connect(state);
    if (connected) state = connected;
    const confirmed = connected && (await confirmRelease(state));
    let result: ReleaseResult = confirmed ? { kind: 'switched', state: confirmed } : quit;
    while (result.kind === 'switched') {
      state = result.state;
      result = await guide(state);
    }
    ending = result;
  } catch (error) {
    if (!context.signal.aborted || state.ended.length === 0) throw error;
    ending = quit;
  } finally {
    await ui.close();
    await state.cluster?.session.close();
    const [saved] = state.ended.length === 0 ? await readSessions(context) : [];
    if (saved && saved.savedAt >= openedAt)
      context.show('Your answers are saved. To continue, start again with --resume.\n');
  }
  // Without a cluster the wizard has not asked about HELM_NAMESPACE, so it warns instead.
  const { helmNamespace } = context.invocation;
  if (helmNamespace && !state.cluster && state.choices.namespace === defaultNamespace)
    context.showOnStderr(`${helmNamespaceWarning(helmNamespace)}\n`);
  const { exitCode, lines } = completeEnding(state, ending);
  context.show(`${lines.join('\n')}\n`);
  return exitCode;
}

/** Asks which release the user means, if the given values files, or those in the folder, name another. */
async function confirmRelease(state: WizardState): Promise<WizardState | undefined> {
  if (state.given.start) return chooseRelease(state, 'quit');
  // A resumed session has chosen its release.
  return state.isResumed ? state : offerFolderRelease(state);
}

/** Leads the user through the flow that fits the release: uninstall, home screen or first install. */
async function guide(state: WizardState): Promise<ReleaseResult> {
  if (state.choices.intent === 'uninstall') return guideUninstall(state);
  // A resumed session continues its take-over.
  if (liveOf(state) || (state.cluster?.unrecorded && !state.isResumed)) return runHome(state);
  return installFlow(state);
}

async function guideUninstall(state: WizardState): Promise<Ending | Quit> {
  const { session, unrecorded } = state.cluster ?? {};
  // No answer of the user can change this refusal.
  if (session && unrecorded) {
    const plan = await planUninstall(session, session.target, state.context.signal);
    refuseProblems(exitCodes.unfit, plan.problems);
  }
  const uninstalled = await uninstallFlow(state);
  const result = uninstalled?.kind === 'failed' ? await recover(state, uninstalled) : uninstalled;
  return result?.kind === 'ended' ? result : quit;
}

/** Reads the invocation: flags of questions become answers, and the --set flags become edits. */
async function readStart(context: CommandContext): Promise<Omit<WizardState, 'ui'>> {
  const { flags, invocation, packageRoot } = context;
  const { namespace, release, problems: targetProblems } = readTargetFlags(flags, invocation);
  const problems: Problem[] = [...invocation.problems, ...targetProblems];
  const presets = await readPresets(packageRoot);
  const names = presets.map(({ name }) => name);
  const named = flags.list('preset');
  problems.push(
    ...named.filter((name) => !names.includes(name)).map((name) => unknownPreset(name, names)),
  );
  const answers: Record<string, string> = {};
  const secrets: Record<string, SecretMaterial> = {};
  const layers: Layer[] = [];
  for (const question of questions) {
    const { id, flag, write } = question;
    const text = flags.answer(flag);
    if (text === undefined) continue;
    const answer = write(text);
    if (answer.ok) layers.push(answerLayer(question, text, answer));
    else problems.push({ ...answer.problem, where: `--${flag}` });
    if (hasPassword(text)) secrets[id] = new SecretMaterial(text);
    else answers[id] = text;
  }
  // Naming a Secret turns the key on, because the Secret's question is hidden while the key is off.
  if (answers['api-key-secret']) answers['require-api-key'] ??= 'true';
  const sets = await readSets(context, [], problems);
  const pipeline = await readGivenPipeline(context, problems);
  const skips = readSkips(context, problems);
  const choices: Choices = {
    intent: invocation.command === 'uninstall' ? 'uninstall' : 'install',
    context: flags.text('context'),
    namespace,
    release,
    presets: named,
    files: flags.list('values'),
    pipeline: flags.isOn('no-pipeline') ? false : flags.text('pipeline'),
    resetValues: flags.isOn('reset-values'),
    answers,
    edits: Object.fromEntries(
      [...leaves(userValues(sets))]
        .filter(({ path }) => path.length > 0)
        .map(({ path, node }) => [printPath(path), JSON.stringify(node)]),
    ),
    skips: Object.fromEntries(skips),
  };
  const read = await readFiles(context, flags.list('values'));
  refuseProblems(exitCodes.usage, [...problems, ...read.problems]);
  const given = {
    start: choices.presets.length > 0 || choices.files.length > 0,
    answers: Object.keys({ ...answers, ...secrets }),
    layers: [...layers, ...sets],
  };
  return {
    context,
    given,
    presets,
    cluster: undefined,
    choices,
    secrets,
    pipeline,
    files: read.files,
    ended: [],
  };
}
