import type { Problem } from '../base/errors.ts';
import { collect } from '../base/refuse.ts';
import { withReuse } from '../checks/describe-remedy.ts';
import { checksFor } from '../checks/for-chart.ts';
import { withInherited } from '../checks/inherited.ts';
import { runChecks } from '../checks/run.ts';
import type { Check, Finding } from '../checks/types.ts';
import { isReuseImplied } from '../cli/helm/values.ts';
import { type Hook, hooksToRun, leftByPreHooks } from '../cluster/helm/hooks.ts';
import { Manifest, type ManifestObject } from '../cluster/objects/manifest.ts';
import { node } from '../cluster/objects/objects.ts';
import type { HelmVersion, StoredRelease } from '../cluster/types.ts';
import { type CommandContext, showsFreeText } from '../command-context.ts';
import type { CheckInput } from '../facts/check-input.ts';
import { readScopeOf } from '../facts/read-scope.ts';
import { readNodePage } from '../facts/reads/node-page.ts';
import { releaseFact } from '../facts/reads/release.ts';
import {
  type ClusterReader,
  endingWith,
  openClusterReader,
  ReadError,
  unwrap,
} from '../facts/reads.ts';
import type { ReleaseName } from '../release/target.ts';
import type { Change } from '../release/types.ts';
import { readReleaseClaims } from '../release/volumes/claims.ts';
import { findTerminating } from '../release/volumes/terminating.ts';
import { isFileLayer } from '../values/layers.ts';
import { coalesce } from '../values/merge.ts';
import { renderOnCluster, renderOptions } from './cluster-render/cluster-render.ts';
import { findManualChanges } from './compare/find-manual-changes.ts';
import { findRollouts } from './compare/rollouts.ts';
import type { Draft } from './draft.ts';
import { type DryRunInput, dryRunObjects, type ObjectDryRun } from './dry-run/dry-run.ts';
import { renderHooks, renderValues } from './render.ts';
import type { Session } from './session.ts';
import { isOwnerPaused } from './target/owned-release.ts';
import { recordProblems } from './target/record-problems.ts';
import { withIdleFlags } from './values/ignored-choices.ts';
import { findInherited } from './values/inherited-values.ts';
import { isOverriddenByFlag } from './values/manual-values.ts';
import { liftXervValues, typedValuesFor, untypedValuesFor } from './values/values-in-effect.ts';

/** The results of the checks for a draft, and the cluster that they have read. */
export interface CheckReport {
  readonly findings: readonly Finding[];
  readonly input: CheckInput;
  readonly cluster: ClusterReader;
  /** The rendered draft. If the chart refuses the values, it is undefined and `problems` say why. */
  readonly manifest: Manifest | undefined;
  readonly problems: readonly Problem[];
  /** The draft's hooks, if every check has run. Undefined if helm cannot list them. */
  readonly hooks: readonly Hook[] | undefined;
  /** The API server's answer to the dry run of each object. */
  readonly dryRuns: readonly ObjectDryRun[];
  /** Whether helm will apply the objects on the server. */
  readonly serverSide: boolean;
}

export interface CheckDraftOptions {
  /** Whether to send the objects as a dry run. Without it, the checks that need its answer are unknown. */
  readonly dryRun?: boolean;
  /** The checks to run. By default, every check for the chart runs. */
  readonly checks?: readonly Check[];
  /** The stored revision that a rollback restores. Without it, the draft is rendered. */
  readonly revision?: StoredRelease;
  /** The hooks that helm will run. By default, they are the draft's hooks for this install or upgrade. */
  readonly dueHooks?: readonly Hook[];
}

/**
 * Renders the values, reads the cluster and runs every check that applies.
 * @param action `upgrade` needs an installed release
 */
export async function checkDraft(
  context: CommandContext,
  draft: Draft,
  action: Change['action'],
  { dryRun = true, checks, revision, dueHooks }: CheckDraftOptions = {},
): Promise<CheckReport> {
  const { signal } = context;
  const { session, api, live } = draft;

  // The checks read the nodes and then their pods. Prefetching the nodes while helm renders saves time.
  if (!checks) void readNodePage(endingWith(signal, api), node);
  // `collect` would report a lost API server as a mistake in the values.
  if (!revision) await renderOnCluster(draft, signal);
  const problems: Problem[] = [];
  const [manifest, hooks] = await Promise.all([
    revision?.manifest ?? collect(() => renderDraft(draft, signal), problems),
    checks ? revision?.hooks : renderDraftHooks(draft, signal),
  ]);
  const hookObjects = leftByPreHooks(
    dueHooks ?? hooksToRun(hooks, live ? 'upgrade' : 'install', session.hookOptions),
  );
  const objects = manifest?.objects ?? [];

  // Nothing is read or sent yet: each check asks the reader for the facts that it needs.
  const serverSide = usesServerSideApply(session.helmVersion, revision ?? live);
  const hasFiles = draft.layers.some(isFileLayer);
  const inherited = hasFiles && !revision ? findInherited(draft) : [];
  const input = {
    ...toCheckInput(draft, objects, action),
    hookObjects,
    serverSide,
    inherited,
    destination: revision,
    showsText: showsFreeText(context),
  };
  const lazyDryRun =
    manifest && dryRun ? prepareDryRun(draft, input, serverSide, signal) : undefined;
  const cluster = openClusterReader(
    { api, subject: readScopeOf(input), signal },
    {
      ...releaseReaders(draft, action, objects, signal),
      ...lazyDryRun?.readers,
      terminatingClaims: async () =>
        findTerminating(
          unwrap(await readReleaseClaims(api, session.target, draft.current.running, signal)),
        ),
    },
  );

  const results = await runChecks(checks ?? checksFor(draft.chart), input, cluster);
  signal.throwIfAborted();
  const findings = results
    .map((finding) => withInherited(finding, inherited, draft.values))
    .map((finding) => withIdleFlags(finding, draft));
  return {
    findings: live && isReuseImplied(context.invocation) ? findings.map(withReuse) : findings,
    input,
    cluster,
    manifest,
    problems,
    hooks,
    dryRuns: (await lazyDryRun?.send()) ?? [],
    serverSide,
  };
}

/**
 * Renders the manifest of a draft for this cluster.
 * @throws DeployError (2) with helm's message if the chart refuses the values
 */
export async function renderDraft(draft: Draft, signal: AbortSignal): Promise<Manifest> {
  const { session, values } = draft;
  const { release } = await renderOnCluster(draft, signal);
  if (release) return release.manifest;
  return new Manifest(await renderValues(session.helm, values, renderOptions(draft, signal)));
}

/** Renders the hooks that the manifest leaves out. Undefined if helm fails. */
export async function renderDraftHooks(
  draft: Draft,
  signal: AbortSignal,
): Promise<readonly Hook[] | undefined> {
  const { release } = await renderOnCluster(draft, signal);
  if (release) return release.hooks;
  return renderHooks(draft.session.helm, draft.values, renderOptions(draft, signal));
}

type FactReaders = Readonly<Record<string, () => Promise<unknown>>>;

/** Returns the readers of the facts that come from the state of the target. */
export function releaseReaders(
  draft: Pick<Draft, 'api' | 'state' | 'chartName'> & {
    readonly session: Pick<Session, 'target' | 'releases' | 'now' | 'contextNamespace'>;
  },
  action: Change['action'],
  objects: readonly ManifestObject[],
  signal: AbortSignal,
): FactReaders {
  const { session, api, state, chartName } = draft;
  const { target } = session;
  return {
    release: async () => {
      const [unread] = state.problems;
      if (unread) throw new ReadError('failed', unread.message);
      return releaseFact(state.history);
    },
    runningXerv: async () => {
      if (!state.owner) unwrap(state.workloads);
      return { owner: state.owner, unrecorded: state.unrecorded };
    },
    releaseRecord: () =>
      recordProblems({ ...session, api }, { target, action, state, chartName, objects }, signal),
  };
}

export function dryRunInputOf(
  { namespace, release }: ReleaseName,
  draft: Pick<Draft, 'state' | 'current' | 'skips'>,
  objects: readonly ManifestObject[],
  serverSide: boolean,
): DryRunInput {
  const { state, current } = draft;
  return {
    namespace,
    release,
    objects,
    state: state.namespace,
    serverSide,
    recorded: current.recorded,
    isUnrecorded: state.unrecorded !== undefined,
    isOwnerPaused: isOwnerPaused(draft),
  };
}

/** Returns `send`, which sends the dry run only once, and the readers of the facts that need its answers. */
function prepareDryRun(
  draft: Draft,
  { objects, hookObjects = [] }: CheckInput,
  serverSide: boolean,
  signal: AbortSignal,
) {
  const { session, api, live, current, secrets } = draft;
  const { target } = session;
  const { namespace } = target;
  const dryRunInput = dryRunInputOf(session.target, draft, objects, serverSide);
  let answers: Promise<readonly ObjectDryRun[]> | undefined;
  const send = () => {
    answers ??= dryRunObjects(api, { ...dryRunInput, hookObjects }, signal);
    return answers;
  };
  const compared = { namespace, wanted: objects, recorded: current.recorded, serverSide };
  const readers: FactReaders = {
    dryRun: async () => (await send()).map(({ entry }) => entry),
    rollouts: () =>
      findRollouts(api, { ...compared, target, live, secrets, dryRuns: send() }, signal),
    manualChanges: async () => {
      const input = {
        ...compared,
        newest: live?.manifest.objects,
        dryRuns: send(),
        isDeployed: live?.status === 'deployed',
      };
      const changes = await findManualChanges(api, input, signal);
      return changes.filter((change) => !isOverriddenByFlag(change, draft));
    },
  };
  return { send, readers };
}

/**
 * helm 4 applies on the server, but keeps the method of an existing release (`--server-side=auto`).
 * @param release the live release or, for a rollback, the revision to restore; undefined for an install
 */
export function usesServerSideApply(
  { major }: HelmVersion,
  release: Pick<StoredRelease, 'applyMethod'> | undefined,
): boolean {
  return major >= 4 && (release === undefined || release.applyMethod === 'ssa');
}

function toCheckInput(
  draft: Draft,
  objects: readonly ManifestObject[],
  action: Change['action'],
): CheckInput {
  const { session, state, effective, live, chart } = draft;
  return {
    target: session.target,
    action: live ? 'upgrade' : 'install',
    isRollback: action === 'rollback',
    values: typedValuesFor(chart, effective, objects),
    ...untypedValuesFor(effective, draft.values),
    layers: chart.bundled ? draft.layers : undefined,
    // Checks assume our defaults for what the live values lack, but a fork has its own.
    live:
      live &&
      liftXervValues(
        coalesce(chart.bundled ? {} : live.chartValues, live.values),
        live.chartValues,
      ),
    helm: session.helmVersion.version,
    manualChanges: draft.manualChanges,
    skipped: [...(draft.skips?.keys() ?? [])],
    objects,
    namespaceState: state.namespace,
    contextNamespace: session.contextNamespace,
    record: state.history?.newest,
    current: draft.current,
    plannedSecrets: draft.secrets,
  };
}
