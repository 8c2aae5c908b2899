import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gunzipSync, gzipSync } from 'node:zlib';
import { onTestFinished } from 'vitest';
import { applyRelease } from '../../src/apply/apply.ts';
import { planSecrets } from '../../src/apply/secrets.ts';
import type { SteppedChange } from '../../src/apply/steps/step.ts';
import { bundledChartVersion } from '../../src/base/bundled-chart.ts';
import { parseInvocation } from '../../src/cli/parse.ts';
import { openApi } from '../../src/cluster/api/connection.ts';
import { createHelm } from '../../src/cluster/helm/helm.ts';
import { defaultLimit } from '../../src/cluster/helm/history-limit.ts';
import { openReleaseStorage } from '../../src/cluster/helm/storage/releases.ts';
import { Manifest, parseManifest } from '../../src/cluster/objects/manifest.ts';
import { createExec } from '../../src/cluster/process/exec.ts';
import { LoginOutput } from '../../src/cluster/process/klog.ts';
import { createRunInPod } from '../../src/cluster/process/run-in-pod.ts';
import type { ClusterAccess } from '../../src/cluster/types.ts';
import {
  createWrites,
  noteApiWrites,
  noteHelmWrites,
  notePodWrites,
} from '../../src/cluster/writes.ts';
import type { CommandContext } from '../../src/command-context.ts';
import { createCleanup } from '../../src/files/cleanup.ts';
import { dryRunInputOf, usesServerSideApply } from '../../src/plan/check-draft.ts';
import { compareWithLive } from '../../src/plan/compare/compare.ts';
import { dryRunObjects } from '../../src/plan/dry-run/dry-run.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { makeRollbackPlan } from '../../src/plan/rollback/rollback.ts';
import { readLiveValueOverrides } from '../../src/plan/values/live-values.ts';
import type { ReleaseEvent } from '../../src/release/events.ts';
import { readRunning } from '../../src/release/record/read-running.ts';
import { isInstalled } from '../../src/release/record/release-state.ts';
import { readTargetState } from '../../src/release/record/target-state.ts';
import { lastWorkingRevision } from '../../src/release/record/working-revisions.ts';
import { expectedSeconds } from '../../src/release/rollout/expected-seconds.ts';
import type { Target } from '../../src/release/target.ts';
import type { InstallChange, ReleaseWriter } from '../../src/release/types.ts';
import type { GivenSecret } from '../../src/values/secrets.ts';
import type { Tree } from '../../src/values/tree.ts';
import { type ClusterUser, kubectl, kubectlJson, type SharedCluster } from './cluster.ts';
import { testHome } from './home.ts';
import { printed } from './printed.ts';
import { runCommand } from './run-command.ts';

/** The helms that everything must work with. */
export const helms = ['helm3', 'helm4'] as const;

export interface DependencyOptions {
  readonly user?: ClusterUser;
  readonly helm?: (typeof helms)[number];
}

/** A session on the shared control plane, closed after the running test. */
export async function openDependencies(
  cluster: SharedCluster,
  { user = 'admin', helm = 'helm4' }: DependencyOptions = {},
): Promise<ReleaseWriter> {
  // kubectl and helm keep caches at home, which without HOME is the working directory.
  const env = { PATH: process.env.PATH, HOME: testHome };
  const exec = createExec();
  const access: ClusterAccess = {
    kubeconfig: cluster.kubeconfigs[user],
    context: undefined,
    server: cluster.server,
    impersonateUser: undefined,
    impersonateGroups: [],
    requestTimeoutMilliseconds: 15_000,
  };
  const writes = createWrites();
  const api = noteApiWrites(openApi(access, { kubectl: cluster.tools.kubectl, exec, env }), writes);
  onTestFinished(() => api.close());
  const forHelm = { path: cluster.tools[helm], exec, access, env };
  const releases = openReleaseStorage(api, forHelm);
  return {
    api,
    writes,
    helm: noteHelmWrites(createHelm(forHelm), releases, writes),
    access,
    releases,
    runInPod: notePodWrites(
      createRunInPod({ kubectl: cluster.tools.kubectl, exec, env, access }),
      writes,
    ),
    cleanup: createCleanup(),
    now: Date.now,
    sleep: (milliseconds, signal) =>
      pause(milliseconds, undefined, signal ? { signal } : {}).catch(() => {}),
  };
}

/** A target on the shared control plane. */
export function targetOf(cluster: SharedCluster, namespace: string, release = 'xerv'): Target {
  const { context, server } = cluster;
  return { context, server, identity: 'test', namespace, release, flags: undefined };
}

export interface PlanOptions {
  readonly values?: Tree;
  readonly chart?: string;
  readonly createNamespace?: boolean;
  readonly pending?: readonly GivenSecret[];
  /** Those of an earlier plan, which the values name. */
  readonly secrets?: InstallChange['secrets'];
  readonly timeoutSeconds?: number;
  readonly valuesFile?: InstallChange['valuesFile'];
}

/** Shorter ones, for tests that need not wait as long as a real run. */
export const shortGraces: NonNullable<ReleaseWriter['gracePeriods']> = {
  slowCluster: 0,
  image: 2,
  crash: 2,
  config: 2,
  controller: 2,
  preparation: 2,
  unschedulable: 2,
  newNode: 2,
  claim: 2,
  refused: 3,
  backOff: 3,
  blocked: 5,
  gone: 2,
};

/** The commands' work before consent: reads the live state, renders and plans. */
export async function makePlan(
  deps: ReleaseWriter,
  target: Target,
  options: PlanOptions = {},
): Promise<Extract<SteppedChange, InstallChange>> {
  const { chart = bundledChart, pending = [] } = options;
  const state = await readTargetState(deps, target);
  if (state.problems.length > 0) throw new Error(state.problems[0]?.message);
  const live = isInstalled(state.history) ? state.history.newest : undefined;
  const [version, overrides, secrets] = await Promise.all([
    deps.helm.version(),
    readLiveValueOverrides(deps.api, live, {
      given: options.values ?? {},
      startsFromLive: false,
    }),
    options.secrets ??
      planSecrets(deps.api, target, pending, { values: live?.values as Tree | undefined }),
  ]);
  const values: Tree = { ...options.values, ...overrides.values };
  const rendered = await deps.helm.template({
    chart: { reference: chart },
    release: target.release,
    namespace: target.namespace,
    values: JSON.stringify(values),
    kubeVersion: 'v1.34.3',
    isUpgrade: live !== undefined,
  });
  if (!rendered.ok) throw new Error(rendered.failure.detail);
  const objects = parseManifest(rendered.value);
  const change: InstallChange = {
    action: live ? 'upgrade' : 'install',
    target,
    chart: { reference: chart, bundled: chart === bundledChart },
    chartName: 'xerv',
    chartVersion: bundledChartVersion,
    values,
    createNamespace: options.createNamespace ?? state.namespace === 'absent',
    secrets,
    live,
    ...(await readRunning(deps.api, target, state)),
    manifest: new Manifest(rendered.value),
    timeoutSeconds: options.timeoutSeconds ?? expectedSeconds(objects, live !== undefined),
    workingRevision: state.history && lastWorkingRevision(state.history),
    valuesFile: options.valuesFile,
    notes: {},
  };
  if (!version.ok) throw new Error(version.failure.detail);
  const serverSide = usesServerSideApply(version.value, live);
  const input = dryRunInputOf(target, { state, current: change }, objects, serverSide);
  const dryRuns = await dryRunObjects(deps.api, input);
  const { steps, preview } = await compareWithLive(deps, {
    change,
    dryRuns,
    serverSide,
    changesValues: true,
  });
  return { ...change, steps, atRisk: preview.forgotten };
}

/** Plans a rollback as the command does, with a values file in a folder of its own. */
export async function planRollback(
  deps: ReleaseWriter,
  target: Target,
  revision?: number,
): Promise<Plan> {
  const version = await deps.helm.version();
  if (!version.ok) throw new Error(version.failure.detail);
  const workingDirectory = await mkdtemp(join(tmpdir(), 'xerv-rollback-'));
  onTestFinished(() => rm(workingDirectory, { recursive: true }));
  const { signal } = new AbortController();
  const invocation = parseInvocation(['rollback'], {});
  const { flags } = invocation;
  const terminal = { interactive: false };
  const context = {
    invocation,
    flags,
    env: {},
    terminal,
    signal,
    workingDirectory,
  } as CommandContext;
  const session = {
    ...deps,
    target,
    helmVersion: version.value,
    historyLimit: defaultLimit,
    timeoutSeconds: undefined,
    otherNamespaces: [],
    loginOutput: new LoginOutput(),
    withConsent: () => deps,
    withoutConsent: deps,
    close: async () => {},
  };
  return makeRollbackPlan(context, session, { revision, skips: new Map() });
}

export const bundledChart = join(import.meta.dirname, '../../charts/xerv');

/** A chart whose releases look like those of upstream 0.1.0. */
export const upstreamChart = join(import.meta.dirname, '../fixtures/upstream-0.1.0');

/** A chart that is not XERV. */
export async function makeForeignChart(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'xerv-chart-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(
    join(directory, 'Chart.yaml'),
    'apiVersion: v2\nname: postgresql\nversion: 1.2.3\n',
  );
  return directory;
}

/** Plain helm. @throws if it fails */
export async function runHelm(
  cluster: SharedCluster,
  helm: (typeof helms)[number],
  args: readonly string[],
): Promise<string> {
  const { code, stdout, stderr } = await runCommand(cluster.tools[helm], [
    ...['--kubeconfig', cluster.kubeconfigs.admin],
    ...args,
  ]);
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

/** Installs with the program's own modules, and expects success. */
export async function install(
  deps: ReleaseWriter,
  target: Target,
  options: PlanOptions = {},
): Promise<readonly ReleaseEvent[]> {
  const change = await makePlan(deps, target, options);
  const { events, result } = await run(applyRelease(deps, change, new AbortController().signal));
  if (result.outcome !== 'done') throw new Error(JSON.stringify(events.at(-1), null, 1));
  return events;
}

/** The outcome event. */
export function outcomeOf(events: readonly ReleaseEvent[]) {
  const last = events.at(-1);
  if (last?.type !== 'outcome') throw new Error(`the last event is ${last?.type}`);
  return last;
}

/** Names of the objects of a kind in a namespace. */
export async function names(
  cluster: SharedCluster,
  kind: string,
  namespace: string,
): Promise<string[]> {
  const { items } = await kubectlJson<{ items: { metadata: { name: string } }[] }>(cluster, [
    ...['get', kind, '-n', namespace],
  ]);
  return items.map(({ metadata }) => metadata.name).sort();
}

/** Leaves the newest revision as a killed helm would. */
export async function setReleaseStatus(
  cluster: SharedCluster,
  namespace: string,
  status: string,
  info: object = {},
): Promise<void> {
  const records = (await names(cluster, 'secrets', namespace)).filter((name) =>
    name.startsWith('sh.helm.release.v1.xerv.'),
  );
  const record = records.at(-1) ?? '';
  const secret = await kubectlJson<{
    metadata: { labels: Readonly<Record<string, string>> };
    data: { release: string };
  }>(cluster, [...['get', 'secret', record, '-n', namespace]]);
  const packed = Buffer.from(Buffer.from(secret.data.release, 'base64').toString(), 'base64');
  const release = JSON.parse(gunzipSync(packed).toString()) as { info: { status: string } };
  Object.assign(release.info, info, { status });
  const stored = gzipSync(JSON.stringify(release)).toString('base64');
  const changed = {
    ...secret,
    metadata: { ...secret.metadata, labels: { ...secret.metadata.labels, status } },
    data: { release: Buffer.from(stored).toString('base64') },
  };
  // Through standard input: the record holds the whole chart, which is too large for an argument.
  const { code, stderr } = await kubectl(cluster, ['replace', '-n', namespace, '-f', '-'], {
    input: JSON.stringify(changed),
  });
  if (code !== 0) throw new Error(stderr);
}

/** Runs a generator to its end. */
export async function run<T>(
  events: AsyncGenerator<ReleaseEvent, T>,
  onEvent: (event: ReleaseEvent) => void = () => {},
): Promise<{ readonly events: readonly ReleaseEvent[]; readonly result: T }> {
  const seen: ReleaseEvent[] = [];
  for (;;) {
    const next = await events.next();
    if (next.done) return { events: seen, result: next.value };
    seen.push(printed(next.value));
    onEvent(printed(next.value));
  }
}
