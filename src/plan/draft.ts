import { planSecrets } from '../apply/secrets.ts';
import { bundledChartVersion, bundledServerVersion } from '../base/bundled-chart.ts';
import { DeployError } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { isNewer } from '../base/versions.ts';
import { notXervChart } from '../cli/helm/operands.ts';
import { isReuseImplied } from '../cli/helm/values.ts';
import { withoutNamespace } from '../cluster/api/absent-namespace.ts';
import type { CurrentObjects } from '../cluster/objects/current-objects.ts';
import { usedSecrets } from '../cluster/objects/secret-references.ts';
import type {
  ChartMetadata,
  HelmReader,
  ReadApi,
  Release,
  StoredRelease,
} from '../cluster/types.ts';
import type { CommandContext } from '../command-context.ts';
import type { ManualChoice } from '../facts/check-input.ts';
import type { TargetState } from '../release/record/target-state.ts';
import type { Chart } from '../release/types.ts';
import { chartDefaults as bundledDefaults } from '../values/chart-values.ts';
import { findMaskedValues } from '../values/credentials.ts';
import { withDroppingNulls } from '../values/dropping-nulls.ts';
import { parseDocument } from '../values/file/parse-document.ts';
import { type Layers, userValues } from '../values/layers.ts';
import { withLiveLineEnds } from '../values/live-line-ends.ts';
import { coalesce } from '../values/merge.ts';
import { notePasswords } from '../values/redact.ts';
import { type ExtractedSecrets, extractSecrets, type PlannedSecret } from '../values/secrets.ts';
import { deleteNode, type Tree } from '../values/tree.ts';
import { removeUnknownNulls, validateLayers } from '../values/validate.ts';
import { findUnusedPipeline } from './input/pipeline-input.ts';
import type { Skips } from './input/skips.ts';
import { stackLayers } from './input/stack-layers.ts';
import type { ValuesInput } from './input/values-input.ts';
import { type Capabilities, type LiveState, readLiveState } from './live-state.ts';
import { readCurrentObjects } from './read-current.ts';
import type { Session } from './session.ts';
import { planGeneratedSecrets } from './values/generated-secrets.ts';
import { giveKedaAccess } from './values/keda-access.ts';
import { type LiveValueOverrides, readLiveValueOverrides } from './values/live-values.ts';

/** The values for this cluster before rendering, and the release that they would change. */
export interface Draft {
  readonly session: Session;
  /** Reads each path once, and then repeats that answer. */
  readonly api: ReadApi;
  readonly manualChanges?: ManualChoice | undefined;
  readonly skips?: Skips | undefined;
  readonly chart: Chart;
  readonly chartName: string;
  readonly chartVersion: string;
  /** XERV's version if the values name none. */
  readonly appVersion: string;
  readonly state: TargetState;
  readonly served: Capabilities;
  /** The current release; undefined if nothing is installed. */
  readonly live: StoredRelease | undefined;
  /** A record copied from another namespace, which the user agreed to replace: see `TargetState`. */
  readonly copy?: StoredRelease | undefined;
  readonly current: CurrentObjects;
  readonly layers: Layers;
  /** The values for helm: all layers, without secrets. */
  readonly values: Tree;
  readonly chartDefaults: Tree;
  /** The values with the chart's defaults, as the templates see them. */
  readonly effective: Tree;
  readonly secrets: readonly PlannedSecret[];
  readonly movedPasswords: ExtractedSecrets['movedPasswords'];
  readonly overrides: LiveValueOverrides;
  /** The values that keep manual changes. */
  readonly manualValues?: Tree;
}

/** What the user asks for, by flags or in the wizard. */
export interface DraftRequest {
  readonly chart: Chart;
  readonly input: Pick<ValuesInput, 'chosen'>;
  /** The user's choice for manual changes that this would overwrite. Without it, the change is refused. */
  readonly manualChanges?: ManualChoice | undefined;
  readonly skips?: Skips;
  /** Values that keep the manual changes which no flag overrides. */
  readonly manualValues?: Tree;
  /** The Secrets of a saved plan, which the values already name. */
  readonly secrets?: readonly PlannedSecret[];
  /** Whether to replace the generated API key. */
  readonly newApiKey?: boolean;
  /** Whether the given values go on top of the live ones. */
  readonly startsFromLive: boolean;
  /** Whether to continue without helm's record if it is unreadable. Only checks may do that. */
  readonly withoutRecord?: boolean;
  /** A state that several drafts share. By default, each draft reads the cluster again. */
  readonly liveState?: LiveState;
}

/**
 * Combines the layers with the live release.
 * @throws DeployError with every problem: exit code 3 if the cluster does not answer, 2 if the values are
 *   wrong
 */
export async function makeDraft(
  context: CommandContext,
  session: Session,
  request: DraftRequest,
): Promise<Draft> {
  const { signal, invocation } = context;
  const { target } = session;
  const { chart, startsFromLive } = request;

  // Read the chart and the release.
  const [liveState, metadata] = await Promise.all([
    request.liveState ?? readLiveState(session, signal),
    describeChart(session.helm, chart, signal),
  ]);
  if (invocation.chart && invocation.chart.source !== 'bundled' && metadata.name !== 'xerv')
    throw new DeployError(exitCodes.usage, notXervChart(invocation.chart));
  // A record that was copied from another namespace stops a change, unless `--confirm` names the release.
  const isConfirmed = context.flags.text('confirm') === target.release;
  const acceptsCopy = isConfirmed && liveState.state.copy?.chartName === metadata.name;
  const copy = acceptsCopy ? liveState.state.copy : undefined;
  const state = acceptsCopy ? { ...liveState.state, problems: [] } : liveState.state;
  if (!request.withoutRecord) throwIfProblems(exitCodes.notReady, state.problems);
  const live = liveRelease(state.history?.newest);
  const current = await readCurrentObjects(session, liveState, signal);
  const isAbsent = state.namespace === 'absent';
  const api = isAbsent ? withoutNamespace(liveState.api, target.namespace) : liveState.api;

  // Stack the user's values. Only the bundled chart gets live overrides and KEDA's access, because we know its values.
  const chartDefaults = metadata.defaults;
  const { stacked, adapted } = stackOnRelease(request, chartDefaults, live, copy);
  const given = userValues(adapted.filter(({ origin }) => origin.kind !== 'live'));
  const overrides = chart.bundled
    ? await readLiveValueOverrides(api, live, { given, startsFromLive }, signal)
    : { values: {}, notices: [] };
  const withOverrides = withLiveLayerOnTop(adapted, overrides.values, live);
  // The values that helm gets no longer hold the passwords that move into Secrets.
  notePasswords(userValues(withOverrides));
  const withSecrets = await moveSecrets(api, target, withOverrides, state, signal);
  const { layers, secrets } = chart.bundled
    ? await giveKedaAccess(api, target, withSecrets, chartDefaults, signal)
    : withSecrets;

  // Validate and merge them.
  throwIfProblems(exitCodes.usage, [
    ...stacked.problems,
    ...findMaskedValues(adapted),
    ...findUnusedPipeline(adapted, chartDefaults),
  ]);
  if (chart.bundled) refuseInvalidValues(context, layers, live, metadata.version);
  const values = userValues(layers);
  const effective = coalesce(chartDefaults, values);
  // An older chart ignores `auth`, so a key would protect nothing.
  const used = 'auth' in chartDefaults ? effective : deleteNode(effective, ['auth']);
  const generated = await planGeneratedSecrets(api, target, used, signal, request.newApiKey);
  return {
    session: { ...session, target: { ...target, values: () => userValues(stacked.layers) } },
    api,
    manualChanges: request.manualChanges,
    skips: request.skips,
    chart,
    chartName: metadata.name,
    chartVersion: metadata.version,
    appVersion: metadata.appVersion,
    state,
    served: liveState.served,
    live,
    copy,
    current,
    layers,
    values,
    chartDefaults,
    effective,
    secrets: [...secrets, ...(request.secrets ?? []), ...generated],
    movedPasswords: withSecrets.movedPasswords,
    overrides,
  };
}

/** @returns the user's choices `stacked` on the live values, and those layers `adapted` to this release and chart */
function stackOnRelease(
  { chart, input, manualValues = {}, startsFromLive }: DraftRequest,
  chartDefaults: Tree,
  live: Release | undefined,
  copy: Release | undefined,
) {
  const base = live ?? copy;
  const values = (base?.values ?? {}) as Tree;
  const start = base && startsFromLive ? { revision: base.revision, values } : undefined;
  const stacked = stackLayers(input.chosen, start);
  let layers = withLiveLineEnds(stacked.layers, values, input.chosen.setFiles);
  layers = withLiveLayerOnTop(layers, manualValues, live);
  if (chart.bundled) layers = removeUnknownNulls(layers).layers;
  return { stacked, adapted: withDroppingNulls(layers, chartDefaults, startsFromLive) };
}

/** @throws DeployError: 2, or 3 if the release has a newer chart, whose values are not the user's mistake */
function refuseInvalidValues(
  { invocation }: CommandContext,
  layers: Layers,
  live: Release | undefined,
  chartVersion: string,
): void {
  const problems = validateLayers(layers, isReuseImplied(invocation));
  if (problems.length > 0 && live && isNewer(live.chartVersion, chartVersion))
    throw new DeployError(exitCodes.notReady, {
      message: `Release ${live.name} has chart ${live.chartVersion}, which is newer than chart ${chartVersion} of this program.`,
      why: `This program cannot use all of its values: ${problems.flatMap(({ where }) => where ?? []).join(', ')}.`,
      next: 'Use the newest version: npx create-xerv-deploy@latest',
    });
  throwIfProblems(exitCodes.usage, problems);
}

/** With `helm uninstall --keep-history`, the record stays but nothing is installed. */
function liveRelease<R extends Release>(newest: R | undefined): R | undefined {
  return newest?.status === 'uninstalled' ? undefined : newest;
}

/** Adds values that come from the live objects: manual changes, or overrides. The release's own values lie at the bottom. */
function withLiveLayerOnTop(layers: Layers, values: Tree, live: Release | undefined): Layers {
  if (Object.keys(values).length === 0) return layers;
  return [...layers, { origin: { kind: 'live', revision: live?.revision ?? 0 }, values }];
}

/** Moves passwords and the pipeline to Secrets, whose names depend on those in the cluster. */
async function moveSecrets(
  api: ReadApi,
  target: Session['target'],
  layers: Layers,
  { history, unrecorded }: TargetState,
  signal: AbortSignal,
) {
  // The first pass finds the Secrets. The second puts their real names into the layers.
  const unnamed = extractSecrets(layers, (backend) => backend);
  const running = {
    values: liveRelease(history?.newest)?.values as Tree | undefined,
    secrets: usedSecrets(unrecorded?.workloads ?? [], target.namespace).map(({ name }) => name),
  };
  const secrets = await planSecrets(api, target, unnamed.pending, running, signal);
  const named = extractSecrets(
    layers,
    (backend) => secrets.find(({ pending }) => pending.backend === backend)?.name ?? backend,
  );
  return { layers: named.layers, movedPasswords: named.movedPasswords, secrets };
}

/**
 * Reads the name, versions and defaults of a chart.
 * @throws DeployError (2) if helm cannot read it
 */
export async function describeChart(
  helm: HelmReader,
  chart: Chart,
  signal: AbortSignal,
): Promise<ChartMetadata & { readonly defaults: Tree }> {
  // The program knows its own chart, so it does not need to ask helm.
  if (chart.bundled)
    return {
      name: 'xerv',
      version: bundledChartVersion,
      appVersion: bundledServerVersion,
      defaults: bundledDefaults,
    };
  const [metadata, defaults] = await Promise.all([
    helm.showChart(chart, { signal }),
    helm.showValues(chart, { signal }),
  ]);
  if (metadata.ok && defaults.ok) {
    const parsed = parseDocument(defaults.value, "the chart's values.yaml");
    return { ...metadata.value, defaults: parsed.ok ? parsed.document.toTree() : {} };
  }
  const failed = [metadata, defaults].find((shown) => !shown.ok);
  const { message = '', detail, next } = failed && !failed.ok ? failed.failure : {};
  throw new DeployError(exitCodes.usage, {
    message,
    where: '--chart',
    ...(detail === undefined ? {} : { why: detail }),
    ...(next === undefined ? {} : { next }),
  });
}
