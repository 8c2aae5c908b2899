// @module-tag slow
// A release that cannot serve, or is about to lose data, is failing, and its headline says why.
import { describe, expect, test } from 'vitest';
import { CRDS } from '../../../scripts/control-plane/add-ons/install.mjs';
import { changeNote } from '../../../src/release/record/unfinished-change.ts';
import type { MemoryApi, Stored } from '../../support/memory/api.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import { rollOut } from '../../support/memory/workloads.ts';

const five = 'install --backend raft --replicas 5';
const two = 'install --backend redis --redis-bundled --replicas 2';
const hpa =
  'install --backend redis --redis-bundled --set replicaCount=2,autoscaling.enabled=true,autoscaling.minReplicas=2 --skip-check XV-410=none';

type Change = (api: MemoryApi) => unknown;

const patchWorkload = (api: MemoryApi, change: Stored, name = 'xerv') =>
  api.patch(api.find('StatefulSet', name) ? 'StatefulSet' : 'Deployment', name, change);

const scale =
  (replicas: number, name = 'xerv'): Change =>
  (api) => {
    const fieldsV1 = { 'f:spec': { 'f:replicas': {} } };
    const managedFields = [{ manager: 'kubectl', operation: 'Update', fieldsV1 }];
    rollOut(api, patchWorkload(api, { metadata: { managedFields }, spec: { replicas } }, name));
  };

const narrowSelector: Change = (api) =>
  api.patch('Service', 'xerv', { spec: { selector: { colour: 'blue' } } });

const deleteClaim =
  (name: string): Change =>
  (api) =>
    api.patch('PersistentVolumeClaim', name, {
      metadata: { deletionTimestamp: new Date().toISOString() },
    });

const addScaledObject =
  (spec: Stored, annotations = {}): Change =>
  (api) => {
    for (const object of CRDS) api.put(object);
    api.put({
      apiVersion: 'keda.sh/v1alpha1',
      kind: 'ScaledObject',
      metadata: { name: 'nightly', annotations },
      spec: { scaleTargetRef: { name: 'xerv' }, minReplicaCount: 1, ...spec },
    });
  };

const addIdleHpa: Change = (api) =>
  api.put({
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'nightly' },
    spec: { scaleTargetRef: { kind: 'Deployment', name: 'xerv' }, minReplicas: 0 },
  });

/** Points the Service at a pod of another Deployment, as Flagger does. */
const serveFromCopy =
  (metadata: Stored = {}, ready = 'True'): Change =>
  (api) => {
    const selector = { 'app.kubernetes.io/name': 'xerv-primary' };
    const fieldsV1 = { 'f:spec': { 'f:selector': {} } };
    const { spec } = api.patch('Service', 'xerv', {
      metadata: { managedFields: [{ manager: 'flagger', fieldsV1 }] },
    });
    spec.selector = selector;
    const ownerReferences = [{ kind: 'ReplicaSet', name: 'xerv-primary', uid: 'copy' }];
    api.put({
      kind: 'Pod',
      metadata: { name: 'xerv-primary-0', labels: selector, ownerReferences, ...metadata },
      spec: { containers: [] },
      status: { phase: 'Running', conditions: [{ type: 'Ready', status: ready }] },
    });
  };

const noteGoal =
  (replicas: number): Change =>
  (api) =>
    patchWorkload(api, { metadata: { annotations: changeNote({ replicas }, 1) } });

const underFlux: Change = (api) => {
  const labels = {
    'helm.toolkit.fluxcd.io/name': 'xerv',
    'helm.toolkit.fluxcd.io/namespace': 'xerv',
  };
  patchWorkload(api, { metadata: { labels } });
};

const loseRecord: Change = (api) => api.remove('Secret', 'sh.helm.release.v1.xerv.v1');
const hideScalers: Change = (api) => api.refuse(/scaledobjects/);

async function openChanged(install: string, ...changes: readonly Change[]): Promise<Lab> {
  const lab = await openLab(install);
  for (const change of changes) change(lab.api);
  return lab;
}

async function readStatus({ run }: Lab) {
  const { code, stdout } = await run('status -o json');
  return { ...JSON.parse(stdout), code };
}

const down = 'XERV is not running: Deployment xerv is scaled to zero.';
const undo = 'upgrade --manual-changes overwrite';

describe('status', () => {
  test.each<[string, string, Change[], string, string]>([
    ['zero replicas', two, [scale(0)], down, undo],
    ['two of five members', five, [scale(2)], 'scaled to 2 of 5 members', undo],
    ['zero replicas under an HPA', hpa, [scale(0)], down, 'scale deployment/xerv --replicas=2'],
    ['a ScaledObject that may not idle', two, [scale(0), addScaledObject({})], down, undo],
    [
      'an idle ScaledObject of another workload',
      two,
      [scale(0), addScaledObject({ minReplicaCount: 0, scaleTargetRef: { name: 'shop' } })],
      down,
      undo,
    ],
    ['forbidden ScaledObjects without KEDA', two, [scale(0), hideScalers], down, undo],
    ['zero members in an unfinished change', raft, [scale(0), noteGoal(5)], 'to zero', undo],
    ['a stopped Redis', two, [scale(0, 'xerv-bundled-redis')], 'Redis is not', '--replicas=1'],
    ['a narrowed selector', two, [narrowSelector], 'selects none', 'selector service/xerv'],
    ['that selector under Flux', two, [narrowSelector, underFlux], 'selects none', 'colour=blue'],
    ['that selector without a record', two, [narrowSelector, loseRecord], 'selects none', 'set'],
    ['a member’s PVC', raft, [deleteClaim('data-xerv-1')], 'is being deleted', 'patch pv'],
    [
      'that PVC without a record',
      raft,
      [deleteClaim('data-xerv-1'), loseRecord],
      'is being deleted',
      'patch pv',
    ],
    ['a missing Service', two, [(api) => api.remove('Service', 'xerv')], 'Missing in', 'upgrade'],
  ])('fails for %s, and names it once', async (_, install, changes, fault, advice) => {
    const lab = await openChanged(install, ...changes);
    const { code, stdout } = await lab.run('status');
    expect(code).toBe(1);
    expect(stdout.split('\n')[1]).toContain(fault);
    expect(stdout.split(fault)).toHaveLength(2);
    expect(stdout).toContain(advice);
    expect(stdout).not.toMatch(/pods are ready|XV-907|below the minimum/);
  });

  test.each<[string, string, Change[]]>([
    ['a release that asks for zero', 'install --replicas 0', []],
    ['a majority', five, [scale(3)]],
    ['one of two replicas', two, [scale(1)]],
    ['a minimum of zero', two, [scale(0), addScaledObject({ minReplicaCount: 0 })]],
    ['an idle count', two, [scale(0), addScaledObject({ idleReplicaCount: 0 })]],
    [
      'a paused ScaledObject',
      two,
      [scale(0), addScaledObject({}, { 'autoscaling.keda.sh/paused-replicas': '0' })],
    ],
    ['a step of our own change', five, [scale(1), noteGoal(1)]],
    ['our own change to zero', raft, [scale(0), noteGoal(0)]],
    [
      'a selector during a rollout',
      two,
      [narrowSelector, (api) => patchWorkload(api, { metadata: { generation: 2 } })],
    ],
    ['the PVC of a removed member', five, [scale(3), deleteClaim('data-xerv-4')]],
  ])('finds no fault in %s', async (_, install, changes) => {
    const status = await readStatus(await openChanged(install, ...changes));
    expect(status.code).toBe(0);
    expect(status.notices.join()).not.toContain('is scaled to');
  });

  test.each<[string, Change, boolean]>([
    ['an idle KEDA', addScaledObject({ minReplicaCount: 0 }), false],
    ['an idle HPA', addIdleHpa, false],
    [
      'a KEDA that has stopped scaling',
      addScaledObject({ minReplicaCount: 0 }, { 'autoscaling.keda.sh/paused': 'true' }),
      true,
    ],
  ])('tells whether the zero under %s is a manual change', async (_, addScaler, isManual) => {
    const status = await readStatus(await openChanged(two, scale(0), addScaler));
    expect(status).toMatchObject({ code: 0, findings: isManual ? [{ check: 'XV-907' }] : [] });
  });

  test('takes the zero of Redis for a manual change, although KEDA idles XERV', async () => {
    const idle = addScaledObject({ minReplicaCount: 0 });
    const lab = await openChanged(two, scale(0), idle, scale(0, 'xerv-bundled-redis'));
    expect((await readStatus(lab)).findings).toMatchObject([
      { evidence: [expect.stringContaining('bundled-redis')] },
    ]);
  });

  test.each<[string, Change[]]>([
    ['at zero replicas', [scale(0)]],
    ['during its canary', []],
    ['without a record', [scale(0), loseRecord]],
  ])('only warns if a copy serves %s, and advises no undo', async (_, changes) => {
    const lab = await openChanged(two, serveFromCopy(), ...changes);
    const { code, text } = await lab.run('status');
    expect(code).toBe(0);
    expect(text).toContain('xerv-primary-0');
    expect(text).not.toMatch(/not running|XV-907|--manual-changes|set selector|--replicas/);
  });

  test.each<[string, Change]>([
    ['is not ready', serveFromCopy({}, 'False')],
    ['is being deleted', serveFromCopy({ deletionTimestamp: '2026-01-01T00:00:00Z' })],
    ['has no workload', serveFromCopy({ ownerReferences: [] })],
    [
      'cannot be read',
      (api) => {
        serveFromCopy()(api);
        const send = api.send.bind(api);
        api.send = (request) => {
          api.onRequest = () => request.path.includes('xerv-primary') && 403;
          return send(request);
        };
      },
    ],
    [
      'is the bundled Redis',
      (api) => {
        const selector = api.find('Service', 'xerv-bundled-redis')?.spec.selector;
        api.put({ ...api.find('Service', 'xerv'), spec: { selector } });
      },
    ],
  ])('fails at zero replicas if the Service’s pod %s', async (_, change) => {
    const status = await readStatus(await openChanged(two, scale(0), change));
    expect(status).toMatchObject({ code: 1, summary: down });
  });

  test.each<[string, Change[], string]>([
    ['under Flux', [underFlux], 'scale deployment/xerv --replicas=2'],
    ['without a record', [loseRecord], 'apply its manifests again'],
    ['with unreadable ScaledObjects', [addScaledObject({}), hideScalers], undo],
  ])('only warns of zero replicas %s', async (_, changes, advice) => {
    const status = await readStatus(await openChanged(two, scale(0), ...changes));
    expect(status).toMatchObject({ code: 0, problems: [], findings: [] });
    expect(status.notices.find((one: string) => one.startsWith(down))).toContain(advice);
  });
});

describe('status without helm’s record', () => {
  const removeService =
    (name: string): Change =>
    (api) =>
      api.remove('Service', name);
  const replaceService: Change = (api) => {
    api.put({ ...api.find('Service', 'xerv'), metadata: { name: 'flows' } });
    api.remove('Service', 'xerv');
  };

  test.each<[string, Change, RegExp]>([
    ['a lost majority', scale(1), /no majority.*1 of 3 members.*statefulset\/xerv --replicas=3/s],
    ['a missing Service', removeService('xerv'), /Service xerv is missing.*apply its manifests/s],
    ['a missing headless Service', removeService('xerv-headless'), /xerv-headless is missing/],
  ])('warns of %s', async (_, change, warning) => {
    const { code, text } = await (await openChanged(raft, change, loseRecord)).run('status');
    expect(code).toBe(0);
    expect(text).toMatch(warning);
    expect(text).not.toMatch(/^✓/m);
  });

  test.each<[string, Change]>([
    ['a majority', scale(2)],
    ['a Service of the user’s in place of the chart’s', replaceService],
    ['what it may not read', (api) => api.refuse(/services|configmaps/)],
  ])('does not warn of %s', async (_, change) => {
    const { code, text } = await (await openChanged(raft, change, loseRecord)).run('status');
    expect(code).toBe(0);
    expect(text).not.toMatch(/no majority|is missing/);
    expect(text).toMatch(/^✓/m);
  });
});

test('a PVC that is being deleted does not hide its missing namesake in another namespace', async () => {
  const metadata = { name: 'data-xerv-1', namespace: 'kube-system' };
  const lab = await openChanged(raft, deleteClaim(metadata.name));
  editRecord(lab.api, 1, (record) => {
    const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: {} };
    record.manifest += `\n---\n${JSON.stringify(claim)}\n`;
  });
  expect((await lab.run('status')).text).toContain('data-xerv-1 in namespace kube-system');
});

describe('the home screen', () => {
  test('opens on the entry that brings the members back, and keeps their PVCs', async () => {
    const lab = await openChanged(five, scale(2));
    const { last } = await lab.wizard([], '--context lab');
    expect(last?.cursor).toBe('Undo manual changes');
    expect(last?.options?.map(({ label }) => label)).not.toContain('Try again');
    expect(last?.panel?.notes).toMatchObject([{ text: expect.stringContaining('no majority') }]);

    const { text } = await lab.run(`${undo} --yes`);
    expect(text).not.toContain('delete pvc');
    expect(await readStatus(lab)).toMatchObject({ health: 'healthy', findings: [] });
  });

  test('offers no undo while a copy serves', async () => {
    const lab = await openChanged(two, scale(0), serveFromCopy());
    const { last } = await lab.wizard(['wait'], '--context lab');
    expect(last?.panel?.notes).toMatchObject([
      { text: expect.stringContaining('another workload') },
    ]);
    expect(last?.options?.map(({ label }) => label).join()).not.toContain('manual changes');
  });

  test('points to the details if no entry can start the pods', async () => {
    const lab = await openChanged(hpa, scale(0));
    const { last } = await lab.wizard([], '--context lab');
    expect(last?.options?.[0]?.label).toBe('Upgrade');
    expect(last?.panel?.notes[1]?.text).toBe('Press d to see the repair.');
  });
});

test('XV-209 names only the PVCs beyond the members in helm’s record', async () => {
  const lab = await openLab(five, 'upgrade --replicas 3');
  scale(1)(lab.api);
  const { text } = await lab.run('plan --reuse-values --replicas 5 --manual-changes overwrite');
  expect(text).toContain('delete pvc data-xerv-3 data-xerv-4');
});
