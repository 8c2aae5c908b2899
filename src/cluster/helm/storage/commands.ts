import pMap from 'p-map';
import * as z from 'zod/mini';
import { parseJson } from '../../../base/parse-json.ts';
import { notePasswords } from '../../../values/redact.ts';
import type { TreeNode } from '../../../values/tree.ts';
import { swapFailure } from '../../kubeconfig/changes.ts';
import { Manifest } from '../../objects/manifest.ts';
import { helmAccessArguments } from '../../process/access-arguments.ts';
import { childEnvironment } from '../../process/child-environment.ts';
import type { ApiFailure, ApiResult, ReleaseStorage, StoredRelease } from '../../types.ts';
import { mentionsLookup } from '../cluster-use.ts';
import { classifyHelmError } from '../failures.ts';
import type { HelmDependencies } from '../helm.ts';
import { sortReleases } from './sort.ts';

const historySchema = z.array(
  z.looseObject({
    revision: z.number(),
    updated: z.string(),
    status: z.string(),
    chart: z.string(),
    app_version: z._default(z.string(), ''),
    description: z._default(z.string(), ''),
  }),
);
type ListedRevision = z.infer<typeof historySchema>[number];
type ReleaseName = Parameters<ReleaseStorage['history']>[0];

const listSchema = z.array(
  z.looseObject({ name: z.string(), namespace: z.string(), chart: z.string() }),
);
const valuesSchema = z.nullable(z.record(z.string(), z.custom<TreeNode>()));

const timeLimit = 60_000;
/** Number of parallel helm processes. */
const parallelReads = 2;
/** helm 3 hides some statuses by default, and helm 4 has no `--all`. */
const everyStatus = ['--deployed', '--failed', '--pending', '--uninstalled', '--uninstalling'];

/**
 * Reads releases with helm commands, for storage outside the cluster (HELM_DRIVER=sql). The chart's
 * defaults and notes stay empty: these commands do not return them.
 */
export function createCommandStorage(helm: HelmDependencies): ReleaseStorage {
  const history: ReleaseStorage['history'] = async (release, signal) => {
    const listed = await listRevisions(helm, release, signal);
    if (!listed.ok) return listed;
    const revisions = listed.value ?? [];
    const [newest] = revisions;
    if (!newest) return { ok: true, value: undefined };

    const stored = await readRevision(helm, release, newest, signal);
    if (!stored.ok) return stored;
    return {
      ok: true,
      value: {
        newest: stored.value,
        deployedRevision: revisions.find(({ status }) => status === 'deployed')?.revision,
        ranRevisions: [],
        failedRevisions: [],
        unwritableRevisions: [],
        revisions: revisions.map(({ revision, status }) => ({ revision, status })),
      },
    };
  };

  return {
    history,
    async revision(release, signal) {
      const listed = await listRevisions(helm, release, signal);
      if (!listed.ok) return listed;
      const found = listed.value?.find(({ revision }) => revision === release.revision);
      return found ? readRevision(helm, release, found, signal) : { ok: true, value: undefined };
    },

    chart: async () => notInCluster,
    isOutside: true,
    change: async () => notInCluster,
    forget: async () => notInCluster,
    noteInputs: async () => {},
    noteSources: async () => {},
    mark: async () => {},
    unmark: async () => {},
    rememberMarks: async () => async () => {},

    async list({ namespace, chartName }, signal) {
      const scope = namespace === undefined ? '--all-namespaces' : `--namespace=${namespace}`;
      const listed = await run(
        helm,
        ['list', scope, ...everyStatus, '--max=0', '--output=json'],
        signal,
      );
      if (!listed.ok) return listed;
      const found = parseJson(listed.value ?? '', listSchema);
      if (!found) return fail('other', 'helm list returned unexpected output');

      const wanted = found.filter(
        ({ chart }) => chartName === undefined || splitChart(chart).chartName === chartName,
      );
      const reads = await pMap(wanted, (one) => history(one, signal), {
        concurrency: parallelReads,
      });
      const releases: StoredRelease[] = [];
      for (const one of reads) {
        if (!one.ok) return one;
        if (one.value) releases.push(one.value.newest);
      }
      return { ok: true, value: sortReleases(releases) };
    },
  };
}

/** Returns helm's output; undefined if the release does not exist. */
async function run(
  { path, exec, access, env }: HelmDependencies,
  args: readonly string[],
  signal: AbortSignal | undefined,
): Promise<ApiResult<string | undefined>> {
  const result = await exec(path, [...args, ...helmAccessArguments(access)], {
    env: childEnvironment(env, access, 'short'),
    timeoutMilliseconds: timeLimit,
    ...(signal && { signal }),
  });
  if (result.exitCode === 0) return { ok: true, value: result.stdout };

  if (result.swap) return { ok: false, failure: swapFailure(result.swap) };
  if (result.cancelled) return fail('cancelled', 'it was cancelled');
  if (result.timedOut) return fail('timeout', `no answer within ${timeLimit / 1000} s`);
  const { kind, detail } = classifyHelmError(result.stderr, {});
  if (kind === 'not-found') return { ok: true, value: undefined };
  return fail(kind === 'transient' ? 'other' : kind, detail);
}

/** Returns all revisions, newest first; undefined if the release does not exist. */
async function listRevisions(
  helm: HelmDependencies,
  { namespace, name }: ReleaseName,
  signal: AbortSignal | undefined,
): Promise<ApiResult<ListedRevision[] | undefined>> {
  const args = ['history', name, `--namespace=${namespace}`, '--output=json'];
  const listed = await run(helm, args, signal);
  if (!listed.ok || listed.value === undefined) return listed as ApiResult<undefined>;

  const revisions = parseJson(listed.value, historySchema)?.sort((a, b) => b.revision - a.revision);
  return revisions?.length
    ? { ok: true, value: revisions }
    : fail('other', 'helm history returned unexpected output');
}

/** Reads the values and the manifest of a revision that `helm history` has listed. */
async function readRevision(
  helm: HelmDependencies,
  { namespace, name }: ReleaseName,
  listed: ListedRevision,
  signal: AbortSignal | undefined,
): Promise<ApiResult<StoredRelease>> {
  const scope = [name, `--namespace=${namespace}`, `--revision=${listed.revision}`];
  const [values, manifest] = await Promise.all([
    run(helm, ['get', 'values', ...scope, '--output=json'], signal),
    run(helm, ['get', 'manifest', ...scope], signal),
  ]);
  if (!values.ok) return values;
  if (!manifest.ok) return manifest;
  if (values.value === undefined || manifest.value === undefined)
    return fail('other', `helm no longer finds revision ${listed.revision}`);

  // helm prints null for a release without values.
  const parsed = parseJson(values.value, valuesSchema);
  if (parsed === undefined) return fail('other', 'helm get values returned unexpected output');

  const release: StoredRelease = {
    name,
    namespace,
    revision: listed.revision,
    status: listed.status,
    ...splitChart(listed.chart),
    appVersion: listed.app_version,
    updated: listed.updated,
    values: parsed ?? {},
    manifest: new Manifest(manifest.value),
    description: listed.description,
    notes: '',
    chartValues: {},
    ...(mentionsLookup(values.value) && { mayLookUp: true }),
  };
  notePasswords(release.values);
  return { ok: true, value: release };
}

/** "xerv-0.1.0-rc.1" is version 0.1.0-rc.1 of the chart xerv. */
function splitChart(chart: string): { chartName: string; chartVersion: string } {
  const [, chartName = chart, chartVersion = ''] = /^(.+?)-(v?\d+\.\d+\.\d+.*)$/.exec(chart) ?? [];
  return { chartName, chartVersion };
}

const notInCluster = fail('other', 'helm’s records are not in the cluster (HELM_DRIVER)');

function fail(kind: ApiFailure['kind'], message: string): ApiResult<never> {
  return { ok: false, failure: { kind, message } };
}
