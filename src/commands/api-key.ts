import { DeployError } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { questionFlag } from '../base/question-id.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { ownCommand } from '../cli/own-command.ts';
import { optional } from '../cluster/api/api-result.ts';
import { readSecret, secretText } from '../cluster/api/read-secret.ts';
import { type ManifestObject, workloadsOf } from '../cluster/objects/manifest.ts';
import type { Pod } from '../cluster/objects/objects.ts';
import { type ApiKeySource, apiKeySourceOf } from '../cluster/objects/xerv-workloads.ts';
import type { InputDigests } from '../cluster/types.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import { toJson } from '../plain/json.ts';
import type { Session } from '../plan/session.ts';
import { notFoundError, readError } from '../release/pods/read-errors.ts';
import { adviceFor } from '../release/record/advice-under-tool.ts';
import { type LocatedRelease, locateRelease } from '../release/record/context-namespace.ts';
import { isInstalled } from '../release/record/release-state.ts';
import { readSnapshot } from '../release/rollout/read-snapshot.ts';
import { compareInputs } from '../release/start-inputs/compare.ts';
import { apiKeySecretName, trimApiKey } from '../values/api-key.ts';
import { withSession } from './with-session.ts';

interface Reader extends Pick<Session, 'api' | 'access' | 'target'> {
  /** The objects in helm's record, or else the live workloads. */
  readonly objects: readonly ManifestObject[];
  readonly inputDigests?: InputDigests | undefined;
  readonly found: LocatedRelease;
}

/** `api-key`: prints the key, and nothing else on standard output. */
export async function apiKey(context: CommandContext): Promise<ExitCode> {
  const { signal } = context;
  return withSession(context, context.invocation.problems, async (session) => {
    const reader = await findRelease(context, session);
    const { source, pods } = await findSource(reader, signal);
    const [key, warnings] = await Promise.all([
      readKey(reader, source, signal),
      describePods(reader, source, pods, signal),
    ]);
    signal.throwIfAborted();
    for (const text of warnings) context.showOnStderr(`Warning: ${text}\n`);
    context.print(wantsJson(context) ? toJson({ apiKey: key }) : `${key}\n`);
    return exitCodes.done;
  });
}

async function findRelease(
  { signal, showOnStderr }: CommandContext,
  session: Session,
): Promise<Reader> {
  const found = await locateRelease(session, session.target, signal);
  const { target, state, notice } = found;
  const { workloads } = state;
  if (notice) showOnStderr(`${notice}\n`);
  const reader = { ...session, target, found };
  if (isInstalled(state.history) && state.history.newest.chartName === 'xerv') {
    const { manifest, inputDigests } = state.history.newest;
    return { ...reader, objects: manifest.objects, inputDigests };
  }
  // A user may be allowed to read the key's Secret, but not helm's.
  if (workloads.ok && workloadsOf(workloads.value).length > 0 && !state.copy)
    return { ...reader, objects: workloads.value };
  throwIfProblems(exitCodes.notReady, state.problems);
  if (!workloads.ok) throw readError(reader, 'list the workloads', workloads.failure);
  throw notFoundError(target, 'API key');
}

/** Asks the live objects: after a failed change, helm's newest revision is not what runs. */
async function findSource(reader: Reader, signal: AbortSignal) {
  const { api, target, objects, found } = reader;
  const shape = { workloads: workloadsOf(objects), namedClaims: [] };
  const read = await readSnapshot(api, target.namespace, shape, signal);
  if (!read.ok) throw readError(reader, 'read the pods', read.failure);
  const { workloads } = read.value;
  const pods = workloads
    .flatMap((one) => one.pods)
    .filter((pod) => !pod.metadata.deletionTimestamp);
  const template = (workloads[0]?.live ?? shape.workloads[0]?.object)?.spec.template;
  const [source] = [template, ...pods].flatMap((one) => apiKeySourceOf(one?.spec) ?? []);
  if (source) return { source, pods };
  throw new DeployError(exitCodes.notReady, {
    message: `Release ${target.release} has no API key: its API asks for none.`,
    next: adviceFor(found)(
      `To require one: ${ownCommand(target, 'upgrade', questionFlag('require-api-key'))}`,
    ),
  });
}

async function readKey(reader: Reader, { name, key }: ApiKeySource, signal: AbortSignal) {
  const { api, target } = reader;
  const read = await optional(readSecret(api, target.namespace, name, signal));
  if (!read.ok) throw readError(reader, `read Secret ${name}`, read.failure);
  const text = trimApiKey(secretText(read.value?.data[key]));
  if (text !== '') return text;
  const isGenerated =
    !read.value && !reader.found.state.unrecorded && name === apiKeySecretName(target.release);
  throw new DeployError(exitCodes.notReady, {
    message: `The API key of release ${target.release} is gone.`,
    why: `Secret ${name} ${read.value ? `has nothing under ${key}` : 'does not exist'}.`,
    next: isGenerated
      ? `A restart generates a new key${restartCommand(reader)}`
      : `Put a key into that Secret, then restart the pods${restartCommand(reader)}`,
  });
}

/** Ends a sentence that asks for a restart. */
const restartCommand = ({ target, found }: Reader): string =>
  found.state.unrecorded ? '.' : `: ${ownCommand(target, 'restart')}`;

/** Warns of pods that would refuse this key, or that ask for none. */
async function describePods(
  reader: Reader,
  source: ApiKeySource,
  pods: readonly Pod[],
  signal: AbortSignal,
): Promise<string[]> {
  const { api, target, inputDigests } = reader;
  const isSource = (one?: { readonly name: string; readonly key: string | undefined }) =>
    one?.name === source.name && one.key === source.key;
  const inputs = await compareInputs(api, target.namespace, pods, inputDigests, signal);
  const isStale = inputs.some((one) => isSource(one) && ['changed', 'touched'].includes(one.state));
  const others = pods.filter(({ spec }) => !isSource(apiKeySourceOf(spec)));
  return [
    ...(isStale
      ? [
          `Secret ${source.name} changed after the pods started, so they may refuse this key. Restart them${restartCommand(reader)}`,
        ]
      : []),
    ...(others.length > 0
      ? [`not all pods ask for this key. See the state: ${ownCommand(target, 'status')}`]
      : []),
  ];
}
