import { expect, test } from 'vitest';
import type { Preview } from '../../src/release/preview.ts';
import { describeCluster, makeNamespace, kubectl as runKubectl } from '../support/cluster.ts';
import { killWhen } from '../support/guided.ts';
import { type HelmName, openWorkplace } from '../support/on-cluster.ts';
import { deployPipeline } from '../support/pipeline.ts';
import { bundledChart, runHelm } from '../support/release.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

const raft = ['--backend', 'raft', '--replicas', '3', '--storage-size', '1Gi', '--yes'];
const members = ['xerv-0', 'xerv-1', 'xerv-2'];
const stopsOf = ({ steps }: Preview) => steps.flatMap(({ stops = [] }) => stops);

describeCluster('the review', (cluster) => {
  async function open(helm: HelmName = 'helm4') {
    const place = await openWorkplace(cluster, await makeNamespace(cluster), { helm });
    const plan = async (...args: string[]): Promise<Preview> =>
      JSON.parse((await place.run(['plan', '--reuse-values', ...args, '-o', 'json'])).stdout);
    return { ...place, plan };
  }

  test('asks for consent even if only a step after helm is left', async () => {
    const place = await open();
    const { run, kubectl } = place;
    await run(['install', '--no-require-api-key', ...raft]);
    await kubectl('annotate', 'pvc', '--all', 'test.xerv.io/behaviour=grow-on-restart');
    await killWhen(place, ['upgrade', '--storage-size', '2Gi'], /have grown","state":"started"/);

    const dry = await run(['upgrade', '--dry-run']);
    expect(dry.stdout).toContain('may stop xerv-0, xerv-1, xerv-2');
    expect(dry.stdout).not.toMatch(/Nothing would change|up to date/);
    expect(await run(['upgrade'])).toMatchObject({ code: 2 });
    expect(await run(['plan', '--detailed-exitcode'])).toMatchObject({ code: 5 });
  });

  for (const helm of ['helm3', 'helm4'] as const)
    test(`says what a new StatefulSet does to pods and manual changes, with ${helm}`, {
      tags: helm === 'helm3' ? 'extended' : [],
    }, async () => {
      const { run, kubectl, plan, namespace } = await open(helm);
      await run(['install', '--no-require-api-key', ...raft]);
      const larger = ['--storage-size', '2Gi'];
      const replace = ['--set', 'podManagementPolicy=OrderedReady'];
      expect(stopsOf(await plan(...replace))).toEqual([]);

      await kubectl('rollout', 'restart', 'statefulset/xerv');
      await kubectl('rollout', 'status', 'statefulset/xerv');
      await deployPipeline(cluster, namespace, 'pods/xerv-1:8080');
      const restarting = await plan(...replace);
      expect(stopsOf(restarting)).toEqual(members);
      expect(restarting.forgotten?.pipelines).toMatchObject([{ pod: 'xerv-1' }]);
      expect(JSON.stringify(restarting)).not.toMatch(/keep running|"status":"fail"/);

      await kubectl('set', 'env', 'statefulset/xerv', 'BY_HAND=yes');
      const refused = await run(['upgrade', ...larger, '--yes']);
      expect(refused).toMatchObject({ code: 3, stderr: expect.stringContaining('env[BY_HAND]') });
    });

  test('lists what helm removes from the deployed revision, after a failed one that lacked it', {
    tags: 'extended',
  }, async () => {
    const { run, kubectl, plan, namespace } = await open();
    await run(['install', '--no-require-api-key', ...raft]);
    await kubectl('create', 'quota', 'none', '--hard=count/deployments.apps=0');
    await kubectl('wait', 'quota/none', '--for=jsonpath={.status.used}');
    const toMemory = ['upgrade', 'xerv', bundledChart, '-n', namespace, '--reset-values'];
    await expect(runHelm(cluster, 'helm4', toMemory)).rejects.toThrow('quota');
    await kubectl('delete', 'quota', 'none');

    const next = await plan();

    const removed = { object: 'StatefulSet/xerv', action: 'removed' };
    expect(next.objects).toContainEqual(expect.objectContaining(removed));
    expect(stopsOf(next)).toEqual(members);
  });

  test('counts the pods that a removed StatefulSet has left, and its return restarts none', {
    tags: 'extended',
  }, async () => {
    const { run, kubectl, plan } = await open();
    await run(['install', '--no-require-api-key', ...raft]);
    await kubectl('delete', 'statefulset/xerv', '--cascade=orphan');

    expect(stopsOf(await plan())).toEqual([]);
    const changed = await plan('--log-level', 'warn');
    expect(stopsOf(changed)).toEqual(members);
    expect(changed.disruption).toMatchObject([{ restarts: 3 }]);

    const gone = await run(['status']);
    expect(gone.stdout).toContain('StatefulSet xerv is missing');
    expect(gone.stdout).toContain('create it from the live values: create-xerv-deploy upgrade');
    const pods = async () =>
      (await kubectl('get', 'pods', '-o', 'jsonpath={.items[*].metadata.uid}')).stdout;
    const before = await pods();
    expect((await run(['upgrade', '--yes'])).code).toBe(0);
    expect(await pods()).toBe(before);
  });

  test('names the pod and the pipeline that a take-over stops', async () => {
    const { run, kubectl, plan, namespace } = await open();
    const { stdout: input } = await run(['render']);
    await runKubectl(cluster, ['apply', '-n', namespace, '-f', '-'], { input });
    await kubectl('rollout', 'status', 'deployment/xerv');
    expect(stopsOf(await plan())).toEqual([]);
    await kubectl('rollout', 'restart', 'deployment/xerv');
    await kubectl('rollout', 'status', 'deployment/xerv');
    await deployPipeline(cluster, namespace, 'services/xerv:http');

    const taking = await plan();
    expect(stopsOf(taking)).toHaveLength(1);
    expect(taking.forgotten?.pipelines).toMatchObject([{ pipeline: 'hello@v1' }]);
  });

  test('compares with the live objects for a user who may not dry-run, and treats zero replicas as a manual change', {
    tags: 'extended',
  }, async () => {
    const { run, kubectl, plan } = await open();
    await run(['install', '--no-require-api-key', '--yes']);
    await kubectl('create', 'role', 'read', '--verb=get,list', '--resource=*.*');
    await kubectl('create', 'rolebinding', 'read', '--role=read', '--user=reader');
    const changed = async () =>
      (await plan('--as', 'reader')).objects.filter(({ action }) => action !== 'unchanged');
    expect(await changed()).toEqual([]);

    await kubectl('scale', 'deployment/xerv', '--replicas=0');
    expect(await changed()).toMatchObject([{ changes: [{ path: 'spec.replicas', after: 1 }] }]);
    const refused = await run(['upgrade', '--yes']);
    expect(refused).toMatchObject({ code: 3, stderr: expect.stringContaining('replicas is 0') });
  });

  test('expires once somebody changes an object or deploys a pipeline', async () => {
    const place = await newPlace(cluster);
    await place.run(['install', '--no-require-api-key', '--yes']);
    for (const [meanwhile, said] of [
      [
        () => deployPipeline(cluster, place.namespace, 'services/xerv:http'),
        'hello@v1 was deployed',
      ],
      [() => place.kubectl('scale', 'deployment/xerv', '--replicas=2'), 'xerv: spec.replicas'],
    ] as const) {
      const upgrade = runWizard(place, ['upgrade', '--log-level', 'warn'], {
        columns: 140,
        rows: 45,
      });
      await upgrade.on(/\(y\/N\)/);
      await meanwhile();
      await upgrade.on(/\(y\/N\)/, 'y', 'enter');
      expect(await upgrade.exit).toMatchObject({ code: 3 });
      expect(upgrade.screen()).toContain(said);
    }
  });
});
