import { expect, test } from 'vitest';
import type { Finding } from '../../src/checks/types.ts';
import { dangersOf, typedNameFor } from '../../src/plan/summary/dangers.ts';
import type { Preview } from '../../src/release/preview.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

type Planned = Preview & { readonly findings: readonly Finding[] };

const raft = '--backend=raft --set=storage.retentionPolicy.whenScaled=Delete';
const redis = '--backend=redis --redis-bundled --replicas=2';
const route = '--ingress-host=NAMESPACE.example.com';

const releases = [
  {
    helm: 'helm3',
    installed: `${raft} --replicas=5`,
    changes: [
      { flags: `${raft} --replicas=5` },
      { flags: `${raft} --replicas=3`, needsName: true },
      { flags: '--backend=raft --replicas=3' },
      { flags: `${raft} --replicas=5 --storage-size=20Gi --xerv-version=0.1.1` },
    ],
  },
  {
    helm: 'helm4',
    installed: `--persistence --require-api-key ${route}`,
    changes: [
      { flags: `--persistence --no-require-api-key ${route}`, needsName: true },
      { flags: `--require-api-key ${route}` },
      { flags: '--persistence --require-api-key', staysBehind: ['Ingress/xerv'] },
    ],
  },
  {
    helm: 'helm4',
    installed: redis,
    changes: [
      { flags: `${redis} --autoscaling=hpa --min-replicas=2` },
      { flags: `${redis} --replicas=1 --expose=node-port --no-require-api-key`, needsName: true },
    ],
  },
] as const;

const effectsOf = ({ data, disruption, opensApi, untried, steps, findings }: Planned) => ({
  data,
  disruption,
  opensApi,
  untried,
  stops: new Set(steps.flatMap(({ stops }) => stops)),
  access: findings.find(({ check }) => check === 'XV-701')?.status,
});

const needsName = (plan: Planned) =>
  typedNameFor(
    plan.target,
    dangersOf({ findings: plan.findings, preview: plan, review: { remarks: [] } }),
  ) !== undefined;

describeCluster('with and without helm’s record', (cluster) => {
  for (const { helm, installed, changes } of releases)
    test(`the plans for ${installed} agree`, {
      tags: installed === releases[0].installed ? [] : ['extended'],
    }, async () => {
      const namespace = await makeNamespace(cluster);
      const { run, kubectl } = await openWorkplace(cluster, namespace, { helm });
      const words = (flags: string) => flags.replace('NAMESPACE', namespace).split(' ');
      const planAll = () =>
        Promise.all(
          changes.map(async ({ flags }) =>
            JSON.parse((await run(['plan', '-o=json', '--reset-values', ...words(flags)])).stdout),
          ),
        );
      expect(await run(['install', ...words(installed), '--yes'])).toMatchObject({ code: 0 });
      const recorded = await planAll();
      await kubectl('delete', 'secret', '-l', 'owner=helm');
      const taken = await planAll();

      for (const [index, change] of changes.entries()) {
        const plans = [recorded[index], taken[index]];
        expect.soft(effectsOf(plans[1]), change.flags).toEqual(effectsOf(plans[0]));
        expect
          .soft(plans.map(needsName), change.flags)
          .toEqual(Array(2).fill('needsName' in change));
        expect
          .soft(plans[1].staysBehind)
          .toEqual('staysBehind' in change ? change.staysBehind : undefined);
      }
    });
});
