import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { applyRelease } from '../../src/apply/apply.ts';
import { fieldManager } from '../../src/cluster/objects/field-managers.ts';
import { growthOf } from '../../src/cluster/objects/resizing.ts';
import {
  type PersistentVolumeClaim,
  persistentVolumeClaim,
} from '../../src/cluster/objects/storage.ts';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { apply, podManifest } from '../support/pods.ts';
import { install, makePlan, openDependencies, run, targetOf } from '../support/release.ts';

const raft = (size: string) => ({
  dispatch: { backend: 'raft' },
  replicaCount: 3,
  storage: { size },
});

/** What a simulated PVC must share with a real one. The driver's words may differ. */
function essenceOf(claim: PersistentVolumeClaim) {
  const { allocatedResources, allocatedResourceStatuses, conditions } = claim.status;
  return {
    state: growthOf(claim)?.state,
    isRequestTried: allocatedResources?.storage === claim.spec.resources.requests.storage,
    allocatedResourceStatuses,
    conditions: conditions
      // Newer controllers add this condition themselves, and the recordings are of Kubernetes 1.34.
      .filter(({ type }) => type !== 'Unused')
      .map(({ type, message }) => [type, message?.split(' desc = ')[0]])
      .sort(),
  };
}

async function readRecording(name: string) {
  const file = new URL(`../fixtures/growth/${name}.json`, import.meta.url);
  return persistentVolumeClaim.parse(JSON.parse(await readFile(file, 'utf8')));
}

describeCluster('a volume that fails to grow', (cluster) => {
  async function open() {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    const get = async (kind: string, field: string) =>
      (await place.kubectl('get', kind, '-o', `jsonpath={.items[*]${field}}`)).stdout;
    return { ...place, get };
  }

  test('keeps its member running if the file system is damaged, unless the name is typed', async () => {
    const place = await open();
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, place.namespace);
    await install(deps, target, { values: raft('1Gi') });
    await place.kubectl('annotate', 'pvc/data-xerv-1', 'test.xerv.io/behaviour=damaged');
    const pods = await place.get('pod', '.metadata.uid');
    const change = await makePlan(deps, target, { values: raft('2Gi') });

    // Once the driver has failed, the clock skips the minutes after which a pod would restart.
    let speed = 1;
    let skipped = 0;
    const now = () => Date.now() + skipped;
    const sleep: typeof deps.sleep = (milliseconds, signal) => {
      skipped += milliseconds * (speed - 1);
      return deps.sleep(milliseconds / speed, signal);
    };
    const { result, events } = await run(
      applyRelease({ ...deps, now, sleep }, change, new AbortController().signal),
      (event) => {
        if (JSON.stringify(event).includes('resize2fs')) speed = 20;
      },
    );

    expect(result).toEqual({ outcome: 'failed', exitCode: 4 });
    expect(JSON.stringify(events)).toContain('Do not stop a pod');
    for (const command of [['restart'], ['upgrade', '--log-level', 'debug']]) {
      const { code, stdout, stderr } = await place.run([...command, '--yes']);
      expect(code, stdout).toBe(2);
      expect(stdout).toContain('data-xerv-1');
      expect(stderr).toContain('--confirm');
    }
    expect(await place.get('pod', '.metadata.uid')).toBe(pods);
  });

  test.for([
    ['--storage-size', '--backend=raft --replicas=3', '2Gi 2Gi 2Gi'],
    ['--persistence-size', '--persistence', '2Gi'],
  ] as const)(
    'takes a smaller %s after a refusal, and no pod restarts',
    { tags: 'extended' },
    async ([flag, setUp, sizes]) => {
      const { run, kubectl, get } = await open();
      expect((await run(['install', ...setUp.split(' '), flag, '1Gi', '--yes'])).code).toBe(0);
      await kubectl('annotate', 'pvc', '--all', 'test.xerv.io/behaviour=grow-to-64Gi');
      const pods = await get('pod', '.metadata.uid');

      const refused = await run(['upgrade', flag, '200Gi', '--yes']);
      expect(refused.code).toBe(4);
      const said = refused.stdout + refused.stderr;
      expect(said).toContain(`upgrade ${flag} SIZE`);
      expect(said).not.toContain('Finish it');
      expect((await run(['status'])).stdout).toContain('the maximum of 64Gi');

      const smaller = await run(['upgrade', flag, '2Gi', '--yes']);

      expect(smaller.code, smaller.stderr).toBe(0);
      expect(await get('pvc', '.status.capacity.storage')).toBe(sizes);
      expect(await get('pod', '.metadata.uid')).toBe(pods);
    },
  );

  test.for(['helm3', 'helm4'] as const)(
    'grows the single PVC before its pod stops, and leaves its size to %s',
    { tags: 'extended' },
    async (helm) => {
      const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster), { helm });
      const upgrade = (line: string) => run(['upgrade', ...line.split(' '), '--yes']);
      await run(['install', '--persistence', '--persistence-size', '1Gi', '--yes']);

      const both = await upgrade('--persistence-size 2Gi --log-level debug');
      expect(both.code, both.stderr).toBe(0);
      expect(both.stdout).toContain('grow PVC xerv-data to 2Gi');
      const claim = await kubectl('get', 'pvc', '--show-managed-fields', '-o', 'json');
      expect(claim.stdout).not.toContain(`"manager": "${fieldManager}"`);

      const alone = await upgrade('--persistence-size 3Gi');
      expect(alone.stdout, alone.stderr).toContain('Volumes grew to 3Gi.');
    },
  );

  test('looks like a real one in the simulation', { tags: 'extended' }, async () => {
    const { namespace, kubectl, get } = await open();
    const words = {
      refused: 'grow-to-64Gi',
      cooldown: 'grow-never',
      offline: 'grow-offline',
      'at-mount': 'grow-on-restart',
      damaged: 'damaged',
    };
    const names = Object.keys(words);
    const podOf = (name: string) =>
      podManifest(name, {
        spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }] },
      });
    const claims = Object.entries(words).map(([name, word]) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name, annotations: { 'test.xerv.io/behaviour': word } },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    }));
    const request = (size: string, ...some: string[]) =>
      kubectl('patch', 'pvc', ...some, '-p', `spec: {resources: {requests: {storage: ${size}}}}`);
    const expectLike = async (name: string, recording = name) => {
      const read = async () => {
        const { stdout } = await kubectl('get', 'pvc', name, '-o', 'json');
        return essenceOf(persistentVolumeClaim.parse(JSON.parse(stdout)));
      };
      const real = essenceOf(await readRecording(recording));
      await expect.poll(read, { timeout: 30_000, message: name }).toEqual(real);
    };
    await apply(cluster, namespace, ...claims, ...names.map(podOf));
    await kubectl('wait', 'pod', '--all', '--for=condition=Ready');

    await request('100Gi', ...names);
    for (const name of names) await expectLike(name);

    await request('10Gi', 'refused');
    await expectLike('refused', 'grown');
    await kubectl('annotate', 'pvc/cooldown', 'test.xerv.io/behaviour-');
    await expectLike('cooldown', 'grown');
    await kubectl('delete', 'pod', '--all');
    await expectLike('offline', 'offline-then-pending');

    await apply(cluster, namespace, ...names.map(podOf));
    await expectLike('offline', 'grown');
    await expectLike('at-mount', 'grown');
    await eventually(async () => /FailedMount/.exec(await get('event', '.reason')) ?? undefined);
    expect((await kubectl('get', 'pod/damaged')).stdout).toContain('ContainerCreating');
  });
});
