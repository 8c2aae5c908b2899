import { describe, expect, test } from 'vitest';
import type { MemoryApi, Stored } from '../../support/memory/api.ts';
import { loseRecord } from '../../support/memory/helm.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { bindClaim, statusOfPod } from '../../support/memory/workloads.ts';

const slow = { tags: 'slow' };

const single = 'install --persistence';
const debug = 'upgrade --log-level debug';
const skip = '--skip-check XV-312=unneeded';
const patch = "patch pv pv-xerv-data -p 'spec: {persistentVolumeReclaimPolicy: Retain}'";
/** This change stops no pod. */
const annotate = 'upgrade --reuse-values --set service.annotations.team=flows';

function deleteClaim(api: MemoryApi, name: string, policy = 'Delete'): void {
  api.patch('PersistentVolumeClaim', name, {
    metadata: {
      deletionTimestamp: new Date().toISOString(),
      finalizers: ['kubernetes.io/pvc-protection'],
    },
  });
  api.patch('PersistentVolume', `pv-${name}`, { spec: { persistentVolumeReclaimPolicy: policy } });
}

function addClaim(api: MemoryApi, name: string): void {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  bindClaim(api, { metadata: { name }, spec });
}

async function openDeleted(policy = 'Delete') {
  const lab = await openLab(single, debug);
  deleteClaim(lab.api, 'xerv-data', policy);
  return lab;
}

describe.each(['restart', 'rollback', 'upgrade --log-level warn'])('%s', (command) => {
  test('is refused, and prints the patch that saves the data', async () => {
    const { code, text, writes } = await (await openDeleted()).run(`${command} --confirm=xerv`);
    expect({ code, writes }).toEqual({ code: 3, writes: [] });
    expect(text).toContain('XV-312');
    expect(text).toContain(patch);
  });

  test('lists the volume as deleted if the check is skipped, and needs the name', async () => {
    const { run } = await openDeleted();
    const { code, text, writes } = await run(`${command} ${skip} --yes`);
    expect({ code, writes }).toEqual({ code: 2, writes: [] });
    expect(text).toContain('DELETED, the data is lost (xerv-data)');
  });

  test('warns with Retain, and needs the name', slow, async () => {
    const { run } = await openDeleted('Retain');
    const { code, text, writes } = await run(`${command} --yes`);
    expect({ code, writes }).toEqual({ code: 2, writes: [] });
    expect(text).toContain('will not find it again by itself');
    expect(text).not.toContain('DELETED');
  });
});

test('an unreadable policy counts as Delete', async () => {
  const { api, run } = await openDeleted('Retain');
  api.refuse(/persistentvolumes\b/);
  const { code, text } = await run('restart --confirm=xerv');
  expect(code).toBe(3);
  expect(text).toContain('counts as Delete');
});

test.each([
  { install: single, claim: 'xerv-data' },
  { install: raft, claim: 'data-xerv-0' },
])('no advice deletes the ended pod that still holds $claim', slow, async ({ install, claim }) => {
  const { api, run } = await openLab(install);
  const [pod = {}] = api.all('Pod');
  pod.status = { phase: 'Failed', reason: 'Evicted' };
  const [kind, name] = pod.workload.split('/');
  Object.assign(api.find(kind, name)?.status, { readyReplicas: 0, availableReplicas: 0 });
  expect((await run('status')).text).toContain('delete pod');

  deleteClaim(api, claim);
  for (const command of ['status', 'logs'])
    expect((await run(command)).text).not.toContain('delete pod');
});

test('a pod that is not ready counts, too', async () => {
  const { api, run } = await openDeleted();
  for (const pod of api.all('Pod')) pod.status.conditions = [{ type: 'Ready', status: 'False' }];
  expect(await run('restart --yes')).toMatchObject({ code: 3, writes: [] });
});

test.each([
  { change: '--replicas 3', claim: 'data-xerv-4', code: 3 },
  { change: '--replicas 3', claim: 'data-xerv-0', code: 0 },
  { change: '--storage-size 20Gi', claim: 'data-xerv-0', code: 3 },
  { change: '--new-api-key', claim: 'data-xerv-0', code: 3 },
  { change: '--backend memory --replicas 1', claim: 'data-xerv-0', code: 3 },
])('upgrade $change exits with $code while $claim is being deleted', slow, async (row) => {
  const { api, run } = await openLab(
    'install --backend raft --replicas 5 --storage-size 10Gi --require-api-key',
  );
  // Only a pod that has started holds the old API key.
  for (const { status } of api.all('Pod'))
    status.containerStatuses[0].state.running.startedAt = new Date().toISOString();
  deleteClaim(api, row.claim);
  const { code, text } = await run(`upgrade ${row.change} --confirm=xerv --dry-run`);
  expect(code, text).toBe(row.code);
  expect(text).toContain(`PVC ${row.claim} is being deleted`);
});

test.each(['restart', 'uninstall'])(
  '%s notices a PVC that someone has mounted by hand',
  async (command) => {
    const { api, run } = await openLab('install');
    addClaim(api, 'cache');
    for (const pod of api.all('Pod'))
      pod.spec.volumes.push({ name: 'cache', persistentVolumeClaim: { claimName: 'cache' } });
    deleteClaim(api, 'cache');
    const { text, writes } = await run(`${command} --yes`);
    expect(writes).toEqual([]);
    expect(text).toContain('PVC cache is being deleted');
  },
);

test('an existingClaim counts, and a neighbour’s PVC does not', slow, async () => {
  const { api, run } = await openLab();
  for (const name of ['mine', 'theirs']) addClaim(api, name);
  await run(`${single} --set persistence.existingClaim=mine --yes`);
  deleteClaim(api, 'theirs');
  expect(await run('restart --yes')).toMatchObject({ code: 0 });
  deleteClaim(api, 'mine');
  expect(await run('restart --yes')).toMatchObject({ code: 3, writes: [] });
});

test('an ended pod that a change deletes counts, too', async () => {
  const { api, run } = await openDeleted();
  for (const pod of api.all('Pod')) pod.status = { phase: 'Failed', reason: 'Evicted' };
  const { code, text, writes } = await run('restart --yes');
  expect({ code, writes }).toEqual({ code: 3, writes: [] });
  expect(text).toContain('XV-312');
});

test('pods that cannot be read count as stopping', async () => {
  const { api, run } = await openDeleted();
  api.refuse(/^GET pods/);
  const { code, text } = await run('upgrade --log-level warn --dry-run');
  expect(code).toBe(3);
  expect(text).toContain('may stop its pod');
});

test('a change that stops no pod runs with a warning', async () => {
  const { run } = await openDeleted();
  const plan = await run(annotate.replace('upgrade', 'plan'));
  expect(plan.text).toContain('is being deleted');
  expect(plan.text).not.toContain('stays in use');
  const { code, text } = await run(`${annotate} --yes`);
  expect(code, text).toBe(0);
  expect(text).toContain(patch);
});

test('the name lets a change run, and helm’s record names the skipped check', slow, async () => {
  const { run } = await openDeleted();
  expect(await run(`upgrade --log-level warn ${skip} --confirm=xerv:data`)).toMatchObject({
    code: 0,
  });
  expect((await run('history -o json')).text).toContain('XV-312 (unneeded)');
});

test('the wizard asks for the name before it restarts a pod on a retained volume', async () => {
  const { wizard } = await openDeleted('Retain');
  expect((await wizard(['Restart', 'y'], '--context lab')).writes).toEqual([]);
  expect((await wizard(['Restart', 'xerv'], '--context lab')).writes).not.toEqual([]);
});

test.each([
  { entry: 'Restart', keys: [] },
  { entry: 'Roll back', keys: ['enter'] },
  { entry: 'Uninstall', keys: ['enter'] },
])(
  '$entry does not start if someone deletes the PVC during the review',
  async ({ entry, keys }) => {
    const { api, wizard } = await openLab(single, debug);
    const pending = [entry, ...keys, 'y'];
    const user = () => {
      if (pending.length === 1) deleteClaim(api, 'xerv-data');
      return pending.shift();
    };
    const { writes, screens, text } = await wizard(user, '--context lab');
    expect(writes).toEqual([]);
    expect(text + screens.map((screen) => screen.text).join()).toContain(
      'PVC xerv-data is being deleted',
    );
  },
);

test.each([403, 500])(
  'a restart does not start if the second look at the PVCs ends in status %i',
  async (status) => {
    const { api, wizard } = await openLab(single);
    const pending = ['Restart', 'y'];
    const user = () => {
      if (pending.length === 1) api.refuse(/persistentvolumeclaims/, status);
      return pending.shift();
    };
    const { writes, last } = await wizard(user, '--context lab');
    expect(writes).toEqual([]);
    expect(last?.text).toContain('was not started');
    expect(last?.text).not.toContain('changed after you reviewed');
  },
);

test('a change that did not start offers no way back, even after an earlier one', async () => {
  const { api, wizard } = await openLab(single);
  const pending = ['Restart', 'y', 'Restart', 'y'];
  const user = () => {
    if (pending.length === 1) api.refuse(/persistentvolumeclaims/, 500);
    return pending.shift();
  };
  const { last } = await wizard(user, '--context lab');
  expect(last?.text).toContain('was not started');
  expect(last?.options?.map(({ label }) => label).join()).not.toMatch(/Roll back|Uninstall/);
});

test.each([
  { install: single, claim: 'xerv-data' },
  { install: raft, claim: 'data-xerv-1' },
])('status and check say how to save $claim', slow, async ({ install, claim }) => {
  const { api, run } = await openLab(install);
  deleteClaim(api, claim);
  for (const command of ['status', 'check --reuse-values']) {
    const { text } = await run(command);
    expect(text).toContain(`patch pv pv-${claim}`);
    expect(text).not.toMatch(/until it is gone/i);
  }
});

test.each([
  ['OnDelete', 'type=OnDelete', 'delete pod xerv-2'],
  ['a partition', 'rollingUpdate.partition=3', 'Finish the rollout'],
])(
  'where a tool syncs the release, no advice replaces a pod that %s has kept',
  slow,
  async (_, strategy, advice) => {
    const install = `${raft} --set updateStrategy.${strategy}`;
    const { api, run } = await openLab(install, 'upgrade --set image.tag=0.1.1');
    loseRecord(api);
    expect((await run('status')).text).toContain(advice);

    deleteClaim(api, 'data-xerv-2');

    const { text } = await run('status');
    expect(text).not.toContain(advice);
    expect(text).toContain('Keep xerv-2 until its data is safe');
  },
);

describe('uninstall --keep-data', () => {
  test('lists the volume as deleted, needs the name, and claims no kept data', async () => {
    const { run } = await openDeleted();
    const review = await run('uninstall --keep-data --yes');
    expect(review).toMatchObject({ code: 2, writes: [] });
    expect(review.text).toMatch(/Deletes +the data of 1 volume \(xerv-data/);
    expect(review.text).toContain(patch);

    const { code, text } = await run('uninstall --keep-data --confirm=xerv');
    expect(code).toBe(0);
    expect(text).toContain('It goes with its last pod, and its data is lost');
    expect(text).not.toMatch(/data is kept|kept data|used again/);
  });

  test('names a retained volume, and keeps the other members’ data', async () => {
    const { api, run } = await openLab(raft);
    deleteClaim(api, 'data-xerv-1', 'Retain');
    expect(await run('uninstall --keep-data --yes')).toMatchObject({ code: 2, writes: [] });
    const { text } = await run('uninstall --keep-data --confirm=xerv');
    expect(text).toContain('PersistentVolume pv-data-xerv-1 keeps the data');
    expect(text).toMatch(/The data is kept in (2 volumes|data-xerv-0, data-xerv-2)/);
    expect(text).toContain('claimRef: {uid: null}');
  });
});

test(
  'an automatic rollback does not stop a pod whose PVC was deleted meanwhile',
  slow,
  async () => {
    const { api, run } = await openLab(raft);
    // The trial passes, so that the rollout itself fails.
    api.onCreate = (object) => {
      if (object.kind !== 'Pod') return;
      const containers = object.spec.containers.map(({ name }: Stored) => ({
        name,
        image: 'xerv',
      }));
      object.status = statusOfPod({ ...object.spec, containers });
    };
    api.before(/^helm upgrade/, () => deleteClaim(api, 'data-xerv-2'));
    const { code, text, writes } = await run(
      'upgrade --set image.pullPolicy=Never --rollback-on-failure --yes',
    );
    expect(code).toBe(4);
    expect(text).toContain('XV-312');
    expect(writes.join()).not.toContain('helm rollback');
  },
);

test('a plan does not call the PVC kept when the chart drops it', async () => {
  const { run } = await openDeleted();
  const { text } = await run('plan --reuse-values --set persistence.enabled=false');
  expect(text).toContain('someone has deleted it');
  expect(text).not.toMatch(/marked to be kept|with its data/);
});
