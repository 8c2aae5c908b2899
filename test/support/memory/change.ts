import { setImmediate } from 'node:timers/promises';
import { assert } from 'vitest';
import * as z from 'zod/mini';
import { applyRelease } from '../../../src/apply/apply.ts';
import { type Attempt, newProgress } from '../../../src/apply/steps/step.ts';
import { createApi } from '../../../src/cluster/api/api.ts';
import { createObjectStorage } from '../../../src/cluster/helm/storage/objects.ts';
import { pod, workload } from '../../../src/cluster/objects/objects.ts';
import type { Helm } from '../../../src/cluster/types.ts';
import { createWrites, noteApiWrites } from '../../../src/cluster/writes.ts';
import { createCleanup } from '../../../src/files/cleanup.ts';
import type { ObjectDryRun } from '../../../src/plan/dry-run/dry-run.ts';
import { chooseSteps } from '../../../src/plan/steps/choose-steps.ts';
import type { StepsInput } from '../../../src/plan/steps/steps-input.ts';
import type { ReleaseEvent } from '../../../src/release/events.ts';
import type { ReleaseWriter } from '../../../src/release/types.ts';
import { MemoryApi, type Stored } from './api.ts';
import { addRevision, memoryHelm, recordsOf } from './helm.ts';
import { manifestOf, raftSet } from './manifests.ts';
import { RecordingApi } from './recording-api.ts';
import { statusOfPod } from './workloads.ts';

export type Change = Awaited<ReturnType<typeof openChange>>;

interface Situation {
  /** The objects of revision 1, which runs. The default is a Raft cluster of three. */
  readonly from?: readonly Stored[];
  readonly to?: readonly Stored[];
  readonly change?: Partial<StepsInput['change']>;
}

export const failed = { kind: 'step-failed' };
/** The owners of a workload's fields before any step has written to it. */
export const onlyHelm = ['helm: replicas, template'];
export const asUs = 'fieldManager=create-xerv-deploy';

export const dryRunOf = (object: string, needs: ObjectDryRun['needs']) =>
  ({ entry: { object }, needs }) as ObjectDryRun;

const release = { name: 'xerv', namespace: 'xerv' };
const target = { release: 'xerv', namespace: 'xerv', context: 'lab', server: 'memory', flags: {} };

/**
 * Prepares an upgrade whose steps a test runs one at a time. No controller acts, and time passes only
 * while a step sleeps. The steps come from `chooseSteps`, so a step that is not wired in fails its test.
 */
export async function openChange({ from = [raftSet()], to = from, change: given }: Situation = {}) {
  const api = install(from);
  const clock = createClock();
  const server = new RecordingApi(api, clock.second);
  const manifest = manifestOf(to);
  const runHelm = (request: string, body: Stored): ReturnType<Helm['upgradeInstall']> => {
    server.sent.push({ request, body, second: clock.second() });
    const failure = { kind: 'other', message: 'helm failed.', detail: '', next: '' } as const;
    if (api.onRequest(request)) return Promise.resolve({ ok: false, failure });
    addRevision(api, { ...release, config: {}, manifest: manifest.text });
    return Promise.resolve({ ok: true, value: '' });
  };
  const writes = createWrites();
  const client = noteApiWrites(createApi(server, 1_000), writes);
  const deps: ReleaseWriter = {
    ...clock,
    api: client,
    writes,
    releases: createObjectStorage(client, 'secrets'),
    helm: {
      ...memoryHelm(api, () => assert.fail('No step renders a chart.')),
      upgradeInstall: (options) => runHelm('helm upgrade', options),
      rollback: (options) => runHelm('helm rollback', options),
    },
    access,
    cleanup: createCleanup(),
    runInPod: async () => ({ ran: true, exitCode: 0, stdout: '' }),
  };
  const record = async (revision: number) => {
    const read = await deps.releases.revision({ ...release, revision });
    assert(read.ok && read.value);
    return read.value;
  };
  const live = await record(1);
  const { objects } = live.manifest;
  const change = {
    ...plainChange,
    live,
    manifest,
    running: objects,
    recorded: objects,
    releaseNamespace: 'xerv',
    ...given,
  } as StepsInput['change'];
  const cancel = new AbortController();
  const attempt: Attempt = {
    deps,
    change,
    steps: [],
    signal: cancel.signal,
    reservation: 'create-xerv-deploy/reserved-by-us',
    progress: newProgress(),
  };

  const mainObject = () => api.find('StatefulSet', 'xerv') ?? api.find('Deployment', 'xerv');
  const main = () => z.parse(workload, mainObject());
  const steps = (input: Partial<StepsInput> = {}) =>
    chooseSteps({ ...plainInput, change, live: main, ...input });
  const warnings: string[] = [];
  async function finish<T>(running: AsyncGenerator<ReleaseEvent, T> | Promise<T>): Promise<T> {
    if (running instanceof Promise) return running;
    for (;;) {
      const { done, value } = await running.next();
      if (done) return value;
      if (value.type === 'notice' && value.level === 'warning') warnings.push(value.message);
    }
  }
  return {
    ...clock,
    api,
    server,
    deps,
    warnings,
    record,
    main,
    steps,
    progress: attempt.progress,
    sent: server.sent,
    requests: () => server.sent.map(({ request }) => request),
    pressCtrlC: () => cancel.abort(),
    pod: (name: string) => z.parse(pod, api.find('Pod', name)),
    /** Says who owns which fields of the workload's spec. */
    owners: (): string[] => mainObject()?.metadata.managedFields.map(describeOwner),
    /** Returns the marks of each revision, such as `ran`. */
    marks: () =>
      recordsOf(api).map(({ metadata }) =>
        Object.keys(metadata.labels).flatMap((key) => /(\w+)-revision$/.exec(key)?.[1] ?? []),
      ),
    /** Runs the plan's step whose name contains this text. */
    run(name: string, input?: Partial<StepsInput>) {
      const found = steps(input).find((step) => step.name.includes(name));
      assert(found, `The plan has no step "${name}".`);
      return finish(found.run(attempt));
    },
    runAll: (input?: Partial<StepsInput>) =>
      finish(applyRelease(deps, { ...change, steps: steps(input) }, cancel.signal)),
  };
}

export function setReady(api: MemoryApi, name: string, isReady: boolean): void {
  api.patch('Pod', name, {
    status: { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
  });
}

const describeOwner = ({ manager, fieldsV1 }: Stored) =>
  `${manager}: ${Object.keys(fieldsV1['f:spec'] ?? {})
    .join(', ')
    .replaceAll('f:', '')}`;

function install(objects: readonly Stored[]): MemoryApi {
  const api = new MemoryApi();
  api.onCreate = (object) => {
    if (object.kind === 'Pod') object.status = statusOfPod(object.spec);
  };
  addRevision(api, { ...release, config: {}, manifest: manifestOf(objects).text });
  const fieldsV1 = { 'f:spec': { 'f:replicas': {}, 'f:template': {} } };
  for (const { apiVersion, metadata } of api.objects)
    if (apiVersion === 'apps/v1')
      metadata.managedFields = [{ manager: 'helm', operation: 'Apply', fieldsV1 }];
  return api;
}

function createClock() {
  const start = Date.now();
  let slept = 0;
  const scheduled = new Map<() => unknown, number>();
  return {
    now: () => start + slept,
    second: () => Math.floor(slept / 1000),
    /** Acts as the cluster, when the steps have slept for this many seconds. */
    at: (second: number, act: () => unknown) => void scheduled.set(act, second * 1000),
    async sleep(milliseconds: number) {
      slept += milliseconds;
      assert(slept < 900_000, 'The step waits forever.');
      for (const [act, due] of scheduled) if (due <= slept && scheduled.delete(act)) act();
      await setImmediate();
    },
  };
}

const access = {
  kubeconfig: undefined,
  context: 'lab',
  server: undefined,
  impersonateUser: undefined,
  impersonateGroups: [],
  requestTimeoutMilliseconds: 1_000,
};

const plainChange = {
  action: 'upgrade',
  target,
  chart: { reference: 'xerv.tgz', bundled: true },
  values: {},
  secrets: [],
  createNamespace: false,
  valuesFile: undefined,
  timeoutSeconds: 20,
  notes: {},
};

const plainInput: Omit<StepsInput, 'change' | 'live'> = {
  objects: [],
  dryRuns: [],
  holders: [],
  smallClaims: [],
  pipelines: { returning: [], leftOut: [], hasStash: false, answered: [] },
  ownSecrets: [],
  superseded: [],
  runsHelm: true,
  stops: { surplus: [], outdated: [], growing: [] },
  leftovers: [],
  trials: [],
  endedTrials: [],
  raft: undefined,
  restarts: [],
  precondition: async () => undefined,
};
