import pMap from 'p-map';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { byLabels } from '../api/paths.ts';
import { ownerOf } from '../objects/object-owner.ts';
import { pickXerv } from '../objects/pick-xerv.ts';
import {
  type BriefWorkload,
  briefWorkload,
  chartLabel,
  isOfXervChart,
  listWorkloads,
  releaseLabel,
  releaseOf,
  xervContainerOf,
} from '../objects/xerv-workloads.ts';
import type { ApiFailure, ApiResult, ReadApi, ReleaseStorage } from '../types.ts';
import { listNewestRevisions, type NewestRevision } from './storage/labels.ts';
import { asFluxRecord } from './storage/misplaced-record.ts';

/** A row of `list`. Null is unknown. */
export interface ListedRelease {
  readonly namespace: string;
  readonly name: string;
  readonly backend: string | null;
  readonly image: string | null;
  readonly ready: number;
  readonly wanted: number;
  readonly revision: number | null;
  /** `running`, `not-ready`, `no-pods`, `failed`, or helm's status of an unfinished change. */
  readonly state: string;
}

export interface FoundRelease extends ListedRelease {
  readonly chartVersion: string | undefined;
  /** The tool that manages the release, such as Flux. */
  readonly managedBy: string | undefined;
}

export interface Listing {
  readonly releases: readonly FoundRelease[];
  /** Why some of helm's records could not be read. */
  readonly unreadRecords: readonly ApiFailure[];
}

interface Reader {
  readonly api: ReadApi;
  readonly releases: Pick<ReleaseStorage, 'kind' | 'list' | 'revision'>;
  readonly signal: AbortSignal | undefined;
}

const parallelReads = 8;
const keyOf = (namespace = '', name = '') => `${namespace}/${name}`;

/**
 * Lists the XERV releases of a namespace, or of all. It reads workloads and labels: each of helm's records
 * holds a whole chart, and viewers may not read them.
 */
export async function listReleases(
  reader: Reader,
  namespace: string | undefined,
): Promise<ApiResult<Listing>> {
  const [found, all] = await Promise.all([
    findWorkloads(reader, namespace),
    listRecords(reader, namespace),
  ]);
  if (!found.ok) return found;
  const { own, foreign } = found.value;

  const used = new Set([...own.values()].map((one) => one.namespace));
  // A viewer of the cluster may have more rights in single namespaces.
  const lists =
    !all.ok && all.failure.kind === 'forbidden' && namespace === undefined && used.size > 0
      ? await pMap([...used], (one) => listRecords(reader, one), { concurrency: parallelReads })
      : [all];
  const records = new Map(
    lists
      .flatMap((list) => (list.ok ? list.value : []))
      .filter(({ status }) => status !== 'uninstalled')
      .map((record) => [keyOf(record.namespace, record.name), record]),
  );

  // A record has no workload beside it after a failed install, or if Flux keeps it. Only it names the chart.
  const unclear = [...records].filter(([key]) => !own.has(key) && !foreign.has(key));
  const reads = await pMap(
    unclear,
    async ([, record]) => {
      const read = await reader.releases.revision(record, reader.signal);
      if (!read.ok || read.value?.chartName !== 'xerv') return read;
      const ofFlux = asFluxRecord(read.value);
      const runsIn = ofFlux?.runsIn ?? record.namespace;
      if (namespace !== undefined && runsIn !== namespace) return read;
      const key = keyOf(runsIn, record.name);
      own.set(key, {
        namespace: runsIn,
        name: record.name,
        workloads: own.get(key)?.workloads ?? [],
        chartVersion: read.value.chartVersion,
        managedBy: ofFlux?.owner.name,
      });
      records.set(key, record);
      return read;
    },
    { concurrency: parallelReads },
  );

  const releases = [...own].map(([key, one]) => toRow(one, records.get(key)));
  const unreadRecords = [...lists, ...reads].flatMap((one) => (one.ok ? [] : [one.failure]));
  return { ok: true, value: { releases, unreadRecords } };
}

function listRecords(
  { api, releases, signal }: Reader,
  namespace: string | undefined,
): Promise<ApiResult<NewestRevision[]>> {
  return releases.kind
    ? listNewestRevisions(api, releases.kind, namespace, signal)
    : releases.list({ chartName: 'xerv', ...(namespace && { namespace }) }, signal);
}

interface Found extends Partial<Pick<FoundRelease, 'chartVersion' | 'managedBy'>> {
  readonly namespace: string;
  readonly name: string;
  readonly workloads: readonly BriefWorkload[];
}

/** The workloads with the chart's label by release, and the releases of other charts. */
async function findWorkloads(
  { api, signal }: Reader,
  scope: string | undefined,
): Promise<ApiResult<{ own: Map<string, Found>; foreign: ReadonlySet<string> }>> {
  const read = (selector: string) =>
    listWorkloads(scope, (path) => api.list(path + byLabels(selector), briefWorkload, signal));
  const otherName = 'app.kubernetes.io/name!=xerv';
  const [named, others] = await Promise.all([
    read('app.kubernetes.io/name=xerv'),
    listWorkloads(scope, (path) =>
      api.listMetadata(path + byLabels(`${otherName},${chartLabel}`), signal),
    ),
  ]);
  if (!named.ok) return named;
  if (!others.ok) return others;

  const charts = new Set(others.value.filter(isOfXervChart).map((one) => one.labels?.[chartLabel]));
  const renamed =
    charts.size > 0
      ? await read(`${otherName},${chartLabel} in (${[...charts].join()})`)
      : undefined;
  if (renamed?.ok === false) return renamed;

  const own = new Map<string, Found>();
  for (const workload of [...named.value, ...(renamed?.value ?? [])]) {
    const { namespace } = workload.metadata;
    const name = releaseOf(workload);
    if (!name || !isOfXervChart(workload.metadata) || bundledServerOf(workload)) continue;
    const key = keyOf(namespace, name);
    own.set(key, { namespace, name, workloads: [...(own.get(key)?.workloads ?? []), workload] });
  }

  const foreign = others.value
    .filter((one) => !isOfXervChart(one))
    .map(({ namespace, labels }) => keyOf(namespace, labels?.[releaseLabel]));
  return { ok: true, value: { own, foreign: new Set(foreign) } };
}

function toRow(
  { namespace, name, workloads: all, chartVersion, managedBy }: Found,
  record: NewestRevision | undefined,
): FoundRelease {
  const workloads = pickXerv(all);
  const container = xervContainerOf(workloads[0]?.spec.template.spec);
  return {
    namespace,
    name,
    backend: container?.env.find((one) => one.name === 'XERV_DISPATCH_BACKEND')?.value ?? null,
    image: container?.image ?? null,
    ready: workloads.reduce((sum, { status }) => sum + status.readyReplicas, 0),
    wanted: workloads.reduce((sum, { spec }) => sum + spec.replicas, 0),
    revision: record?.revision ?? null,
    state: stateOf(all, record),
    chartVersion: chartVersion ?? all[0]?.metadata.labels[chartLabel]?.replace(/^xerv-/, ''),
    managedBy:
      managedBy ??
      ownerOf(...all.map(({ metadata }) => ({ ...metadata, ownerReferences: [] })))?.name,
  };
}

/** helm says `deployed` even if no new pod ever starts. */
function stateOf(workloads: readonly BriefWorkload[], record: NewestRevision | undefined): string {
  if (record && record.status !== 'deployed') return record.status;
  if (pickXerv(workloads).every(({ spec }) => spec.replicas === 0)) return 'no-pods';
  // A pod that keeps dying is ready now and then, so a new revision needs available pods.
  const working = record?.hasRun ? 'readyReplicas' : 'availableReplicas';
  const isRolledOut = workloads.every(({ spec, status }) =>
    [status.replicas, status[working], status.updatedReplicas].every(
      (count) => count === spec.replicas,
    ),
  );
  if (isRolledOut) return 'running';
  return record?.hasFailed ? 'failed' : 'not-ready';
}
