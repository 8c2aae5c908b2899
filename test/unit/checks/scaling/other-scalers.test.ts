import { describe, expect, test } from 'vitest';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { openCrd } from '../../../support/add-ons.ts';
import { fix, runCheck, statusesOf } from '../../../support/check-input.ts';
import { openLabWithAddOns } from '../../../support/memory/add-on-lab.ts';
import { openLab, raft } from '../../../support/memory/lab.ts';

const deployment: ManifestObject = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'xerv', labels: {}, annotations: {} },
};
const redis: Tree = { dispatch: { backend: 'redis' } };
const external: Tree = { ...redis, externalAutoscaler: true };
const hpa: Tree = { autoscaling: { enabled: true } };

describe('XV-422', () => {
  const other = {
    kind: 'HorizontalPodAutoscaler',
    name: 'by-hand',
    target: 'Deployment/xerv',
    owner: '',
  };
  const statuses = async (values: Tree, ...autoscalers: (typeof other)[]) =>
    await statusesOf('XV-422', { values, objects: [deployment], facts: { autoscalers } });
  const vertical = { ...other, kind: 'VerticalPodAutoscaler' };

  test.each([
    ['no other autoscaler', hpa, [], ['pass']],
    ['of our release', hpa, [{ ...other, owner: 'xerv' }], ['pass']],
    ['of another workload', hpa, [{ ...other, target: 'Deployment/web' }], ['pass']],
    ['two of them', hpa, [other], ['fail']],
    ['the other one only', {}, [other], ['warn']],
    ['left to the other one', external, [other], ['pass']],
    ['left to none', external, [], ['warn']],
    ['left to a vertical one', external, [vertical], ['pass', 'warn']],
    ['left to it on memory', { externalAutoscaler: true }, [other], ['warn']],
    [
      'left to it with one volume',
      { ...external, persistence: { enabled: true } },
      [other],
      ['warn'],
    ],
    ['left to it beside our own', { ...external, ...hpa }, [other], ['fail', 'warn']],
    ['of another release', hpa, [{ ...other, owner: 'platform' }], ['fail']],
    ['a vertical one only', {}, [vertical], ['pass']],
    ['two vertical ones', { vpa: { enabled: true } }, [vertical], ['fail']],
    [
      'that KEDA made counts once',
      hpa,
      [
        { ...other, kind: 'ScaledObject', name: 'so' },
        { ...other, name: 'keda-hpa-so' },
      ],
      ['fail'],
    ],
  ] as const)('gives $3: %s', async (_, values, autoscalers, expected) => {
    expect(await statuses(values, ...autoscalers)).toEqual(expected);
  });

  test('with raft', async () => {
    const target = 'StatefulSet/xerv';
    const objects = [{ ...deployment, kind: 'StatefulSet' }];
    const values = { dispatch: { backend: 'raft' } };
    const facts = { autoscalers: [{ ...other, target }] };
    expect(await statusesOf('XV-422', { values, objects, facts })).toEqual(['fail']);
  });

  test('its fixes work', async () => {
    const situation = { values: hpa, objects: [deployment], facts: { autoscalers: [other] } };
    const [result] = await runCheck('XV-422', situation);
    expect(result?.remedies?.[1]?.command).toBe(
      'kubectl -n xerv delete horizontalpodautoscaler by-hand',
    );
    expect(await statuses(fix(result, hpa), other)).toEqual(['warn']);
    expect(await statuses(hpa)).toEqual(['pass']);
  });

  test.each([redis, { ...redis, ...hpa }])(
    'leaves the replicas of %j to the other one',
    async (values) => {
      const [result] = await runCheck('XV-422', {
        values,
        objects: [deployment],
        facts: { autoscalers: [other] },
      });
      expect(await statuses(fix(result, values), other)).toEqual(['pass']);
    },
  );

  test('is removed from the Git repository that keeps it', async () => {
    const kept = { ...other, keptBy: 'Argo CD (Application shop)' };
    const situation = { values: hpa, objects: [deployment], facts: { autoscalers: [kept] } };
    const [, remove] = (await runCheck('XV-422', situation))[0]?.remedies ?? [];
    expect(remove).toEqual({
      text: 'Or remove the other one from the Git repository of Argo CD (Application shop).',
    });
  });

  test('unreadable facts, and nothing to scale', async () => {
    expect(await statusesOf('XV-422', { objects: [deployment], unknown: ['autoscalers'] })).toEqual(
      ['unknown'],
    );
    expect(await statusesOf('XV-422', { facts: { autoscalers: [] } })).toEqual(['skip']);
  });
});

describe('XV-423', () => {
  const workload = (replicas: number) => ({
    runningXerv: { owner: { name: 'Flux (HelmRelease flux/xerv)' } },
    workload: {
      kind: 'Deployment',
      name: 'xerv',
      replicas,
      readyReplicas: replicas,
      podManagementPolicy: '',
      claimTemplates: [],
    },
  });

  test.each([
    ['the first time', {}, 4, ['warn']],
    ['with one replica', {}, 1, ['pass']],
    ['after an external one', external, 4, []],
    ['switched on before', hpa, 4, []],
    ['from one to the other', { keda: { enabled: true } }, 4, []],
  ] as const)('gives $3: %s', async (_, live, replicas, expected) => {
    const facts = expected.length > 0 ? workload(replicas) : {};
    expect(await statusesOf('XV-423', { values: hpa, live, facts })).toEqual(expected);
  });

  test('passes if this program applies the release, because it keeps the replica count', async () => {
    const { runningXerv: _, ...facts } = workload(4);
    const situation = { values: hpa, live: {}, facts };
    expect(
      await statusesOf('XV-423', { ...situation, facts: { ...facts, runningXerv: {} } }),
    ).toEqual(['pass']);
    expect(await statusesOf('XV-423', { ...situation, unknown: ['runningXerv'] })).toEqual([
      'unknown',
    ]);
  });

  test('shows how to restore the replicas', async () => {
    const [result] = await runCheck('XV-423', {
      values: hpa,
      live: {},
      facts: workload(4),
    });
    expect(result?.remedies?.[0]?.command).toBe(
      'kubectl -n xerv scale deployment/xerv --replicas=4',
    );
  });

  test('a first install, and unreadable facts', async () => {
    expect(await statusesOf('XV-423', { values: hpa })).toEqual([]);
    expect(await statusesOf('XV-423', { values: hpa, live: {}, unknown: ['workload'] })).toEqual([
      'unknown',
    ]);
  });
});

describe('another autoscaler', () => {
  const redis = 'install --backend redis --redis-bundled';

  test.each([
    ['Off', 0],
    ['Recreate', 3],
  ])('that is a VPA in mode %s lets --vpa exit with %i', async (updateMode, exitCode) => {
    const { api, run } = await openLabWithAddOns();
    api.put(openCrd('autoscaling.k8s.io', 'VerticalPodAutoscaler'));
    api.put({
      kind: 'VerticalPodAutoscaler',
      metadata: { name: 'sizing', namespace: 'xerv' },
      spec: { targetRef: { kind: 'Deployment', name: 'xerv' }, updatePolicy: { updateMode } },
    });
    const { code, text } = await run(
      `${redis} --vpa initial --skip-check XV-416=unneeded --dry-run`,
    );
    expect([code, text.includes('XV-422')], text).toEqual([exitCode, exitCode !== 0]);
  });

  test.each([
    [raft, 'StatefulSet', ['extra scales StatefulSet/xerv, whose raft members are fixed.']],
    [`${redis} --autoscaling hpa`, 'Deployment', ['extra scales Deployment/xerv already']],
    [`${redis} --autoscaling hpa`, 'StatefulSet', []],
  ])('in extraObjects at most warns: %s, on a %s', async (install, kind, warnings) => {
    const extra = {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'extra', labels: { 'helm.sh/chart': 'xerv-1.0.0' } },
      spec: { scaleTargetRef: { kind, name: 'xerv' }, maxReplicas: 5 },
    };
    const { run } = install === raft ? await openLab() : await openLabWithAddOns();
    const { code, text } = await run(
      `${install} --dry-run --set-json extraObjects=${JSON.stringify([extra])}`,
    );
    expect(code, text).toBe(0);
    expect(text.split('\n').filter((line) => line.includes('XV-422'))).toEqual(
      warnings.map((warning) => expect.stringContaining(warning)),
    );
  });
});
