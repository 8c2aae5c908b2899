import { expect, test } from 'vitest';
import { catalogue } from '../../../../src/checks/catalogue.ts';
import { runChecks } from '../../../../src/checks/run.ts';
import type { CheckId } from '../../../../src/checks/types.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { findRollouts } from '../../../../src/plan/compare/rollouts.ts';
import { checkNextPods } from '../../../../src/plan/findings/next-pod.ts';
import type { Target } from '../../../../src/release/target.ts';
import type { PlannedSecret } from '../../../../src/values/secrets.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { checkInput, clusterOf } from '../../../support/check-input.ts';
import { identified } from '../../../support/identified.ts';
import { quota } from '../../../support/limit-situations.ts';
import { MemoryApi, type Stored } from '../../../support/memory/api.ts';
import { webhook } from '../../../support/network-situations.ts';
import { makeNamespaceFact, makeWorkload } from '../../../support/workloads.ts';

type Kind = 'Deployment' | 'StatefulSet';

/** A change from the template `new` back to `old`, while the cluster refuses every pod. */
interface WayBack {
  /** Each pod is `old`, `new` or `broken`. A broken pod has the new template and is not ready. */
  readonly pods: string;
  readonly replicas?: number;
  readonly kind?: Kind;
  readonly strategy?: Tree;
  /** What else differs in the live workload. */
  readonly live?: { readonly kind?: Kind; readonly replicas?: number; readonly version?: string };
  /** The quota's limit, which the refusal then names. By default, the pods just fill it. */
  readonly quota?: number;
  readonly hidesPods?: true;
  readonly renewsSecret?: true;
  readonly refusesService?: true;
  /** The kind of an extra object that also makes pods, or is one. */
  readonly extra?: string;
  /** The resource of a webhook that has no backend. */
  readonly webhookFor?: string;
}

function workloadOf(
  { kind = 'Deployment', replicas = 1, strategy = {} }: WayBack,
  version: string,
) {
  return makeWorkload({ kind, replicas, spec: { strategy }, podAnnotations: { version } });
}

function putPods(api: MemoryApi, way: WayBack): void {
  for (const [index, state] of way.pods.split(' ').entries()) {
    const version = state === 'old' ? 'old' : 'new';
    const { spec }: Stored = workloadOf(way, version);
    const metadata = { name: `xerv-${version}` };
    const isMember = way.kind === 'StatefulSet';
    api.put(
      isMember
        ? { kind: 'ControllerRevision', metadata, data: { spec } }
        : { kind: 'ReplicaSet', metadata, spec },
    );
    const hash = isMember
      ? { 'controller-revision-hash': metadata.name }
      : { 'pod-template-hash': version };
    api.put({
      kind: 'Pod',
      metadata: {
        name: `xerv-${index}`,
        labels: { ...spec.selector.matchLabels, ...hash },
        ownerReferences: isMember ? [] : [{ kind: 'ReplicaSet', uid: version, ...metadata }],
      },
      spec: spec.template.spec,
      status: {
        phase: 'Running',
        conditions: state === 'broken' ? [] : [{ type: 'Ready', status: 'True' }],
      },
    });
  }
}

const reasons: Record<CheckId, string> = { 'XV-102': 'policy', 'XV-103': 'pod-security' };

async function statusOf(id: CheckId, way: WayBack, isRollback: boolean): Promise<string> {
  const before = { ...way, ...way.live };
  const live = workloadOf(before, before.version ?? 'new');
  const objects = [workloadOf(way, 'old')];
  const api = new MemoryApi();
  api.put(live);
  putPods(api, before);
  if (way.hidesPods) api.refuse(/GET pods/);
  const rollouts = await findRollouts(createApi(api, 1_000), {
    target: { namespace: 'xerv', release: 'xerv' } as Target,
    live: undefined,
    wanted: objects,
    recorded: [live],
    serverSide: true,
    secrets: [{ exists: !way.renewsSecret } as PlannedSecret],
    dryRuns: Promise.resolve([]),
  });

  const full = { pods: `${api.all('Pod').length}` };
  const { kind = 'Deployment', replicas = 1 } = before;
  const refused = ['Pod/xerv-*', ...(way.refusesService ? ['Service/xerv'] : [])];
  if (way.extra) {
    const metadata = { name: 'backup', labels: {}, annotations: {} };
    objects.push({ apiVersion: 'v1', kind: way.extra, metadata });
    refused.push(way.extra === 'Pod' ? 'Pod/backup' : 'Pod/backup-*');
  }
  const facts = {
    rollouts,
    dryRun: refused.map((object) => ({
      ...identified(object),
      outcome: 'refused' as const,
      reason: reasons[id] ?? 'quota',
      message: way.quota ? `requested: pods=1, limited: pods=${way.quota}` : 'refused',
      warnings: [],
      elsewhere: false,
    })),
    quotas: [quota(way.quota ? { pods: `${way.quota}` } : full, full)],
    limitRanges: [],
    webhooks: way.webhookFor ? [webhook({ resources: [way.webhookFor] })] : [],
    namespace: makeNamespaceFact(),
    workload: {
      kind,
      name: 'xerv',
      replicas,
      readyReplicas: 1,
      podManagementPolicy: '',
      claimTemplates: [],
    },
  };
  const input = { ...checkInput({ objects, live: {} }), isRollback };
  const checks = catalogue.filter((check) => check.id === id);
  const findings = await (isRollback && checks[0]?.nextPod
    ? checkNextPods(input, clusterOf({ facts }))
    : runChecks(checks, input, clusterOf({ facts })));
  return findings.flatMap(({ check, status }) => (check === id ? status : [])).join();
}

const recreate = { type: 'Recreate' };

test.each<[WayBack, string]>([
  [{ pods: 'old broken' }, 'warn'],
  [{ pods: 'new' }, 'fail'],
  [{ pods: 'new new', live: { replicas: 2 } }, 'fail'],
  [{ pods: 'new new new new new broken', replicas: 2, live: { replicas: 6 } }, 'fail'],
  [{ pods: 'old old old broken broken', replicas: 4 }, 'warn'],
  [{ pods: 'new', strategy: recreate }, 'fail'],
  [{ pods: 'broken', strategy: recreate }, 'warn'],
  [{ pods: 'old new', strategy: recreate }, 'warn'],
  [{ pods: 'new new new new', replicas: 4 }, 'fail'],
  [{ pods: 'old old new broken broken', replicas: 4 }, 'fail'],
  [{ pods: 'old old broken', replicas: 3, kind: 'StatefulSet' }, 'warn'],
  [{ pods: 'old broken new', replicas: 3, kind: 'StatefulSet' }, 'fail'],
  [{ pods: 'new old', kind: 'StatefulSet', live: { replicas: 2 } }, 'fail'],
  [{ pods: 'new', live: { kind: 'StatefulSet' } }, 'fail'],
  [{ pods: 'broken', live: { kind: 'StatefulSet' } }, 'warn'],
  [{ pods: 'old broken', hidesPods: true }, 'fail'],
  [{ pods: 'old broken', renewsSecret: true }, 'fail'],
  [{ pods: 'broken', renewsSecret: true }, 'warn'],
  [{ pods: 'old broken', refusesService: true }, 'fail'],
])('a policy that refuses the pods of the rollback %j gives %s', async (way, status) => {
  expect(await statusOf('XV-102', way, true)).toBe(status);
});

test.each<[WayBack, string]>([
  [{ pods: 'old broken' }, 'pass'],
  [{ pods: 'old new broken', replicas: 2 }, 'pass'],
  [{ pods: 'new new', replicas: 2 }, 'fail'],
  [{ pods: 'new broken', replicas: 2 }, 'fail'],
  [{ pods: 'new new new new', replicas: 2, live: { replicas: 4 } }, 'pass'],
  [{ pods: 'new new new new', replicas: 2, live: { replicas: 4 }, quota: 2 }, 'fail'],
  [{ pods: 'new new new new new broken', replicas: 2, live: { replicas: 6 }, quota: 2 }, 'fail'],
  [{ pods: 'new broken', quota: 1 }, 'fail'],
  [{ pods: 'new new new new', replicas: 4, quota: 4 }, 'pass'],
  [{ pods: 'new new new new', replicas: 4, quota: 2 }, 'fail'],
  [{ pods: 'new', strategy: recreate }, 'fail'],
  [{ pods: 'old broken', refusesService: true }, 'fail'],
  [{ pods: 'old broken', extra: 'CronJob' }, 'warn'],
  [{ pods: 'old broken', extra: 'Job' }, 'warn'],
  [{ pods: 'old broken', extra: 'DaemonSet' }, 'fail'],
  [{ pods: 'old broken', extra: 'Pod' }, 'fail'],
  [{ pods: 'new', strategy: recreate, extra: 'CronJob' }, 'fail'],
])('a quota that refuses the pods of the rollback %j gives %s', async (way, status) => {
  expect(await statusOf('XV-104', way, true)).toBe(status);
});

test.each<[WayBack, boolean]>([
  [{ pods: 'new new new new new', replicas: 5, quota: 6 }, true],
  [{ pods: 'new new new new new', replicas: 5, quota: 7 }, false],
  [{ pods: 'new new', replicas: 2, strategy: recreate }, false],
  [{ pods: 'old old old old broken broken', replicas: 5 }, false],
])('XV-802 warns that the rollback %j may stall: %s', async (way, warns) => {
  expect(await statusOf('XV-802', way, true)).toBe(warns ? 'warn' : '');
});

test.each<[WayBack, string]>([
  [{ pods: 'old broken' }, 'warn warn pass pass'],
  [{ pods: 'old broken', extra: 'CronJob' }, 'warn,warn warn warn pass'],
  [{ pods: 'old new broken', replicas: 2 }, 'fail fail pass pass'],
  [{ pods: 'new broken' }, 'fail fail pass pass'],
  [{ pods: 'new broken', renewsSecret: true }, 'fail fail pass pass'],
  [{ pods: 'new broken', replicas: 2 }, 'fail fail fail fail'],
  [{ pods: 'new broken', quota: 1 }, 'fail fail fail fail'],
  [{ pods: 'new new' }, 'fail fail fail fail'],
  [{ pods: 'new' }, 'fail fail fail fail'],
  [{ pods: 'old broken', replicas: 3, live: { replicas: 1 } }, 'fail fail fail fail'],
  [{ pods: 'old new', replicas: 2, strategy: recreate }, 'fail fail fail pass'],
  [{ pods: 'old', live: { version: 'old' } }, 'fail fail pass pass'],
])('the upgrade %j gives %s for XV-102, XV-103, XV-104 and XV-802', async (way, statuses) => {
  const ids = ['XV-102', 'XV-103', 'XV-104', 'XV-802'] as const;
  expect((await Promise.all(ids.map((id) => statusOf(id, way, false)))).join(' ')).toBe(statuses);
});

test.each<[WayBack, string]>([
  [{ pods: 'old broken', webhookFor: '/pods' }, 'warn'],
  [{ pods: 'old broken', webhookFor: 'apps/deployments' }, 'fail'],
  [{ pods: 'old broken', webhookFor: '/pods', extra: 'Pod' }, 'fail'],
  [{ pods: 'new', webhookFor: '/pods' }, 'fail'],
])('a webhook without a backend gives the upgrade %j a %s', async (way, status) => {
  expect(await statusOf('XV-107', way, false)).toBe(status);
});
