// @module-tag extended
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { stepsDone, stepsPlanned } from '../support/guided.ts';
import { type HelmName, openWorkplace, outcomeOf, type Workplace } from '../support/on-cluster.ts';
import { deployPipeline, pipeline } from '../support/pipeline.ts';
import { apply } from '../support/pods.ts';
import { makeStrict } from '../support/strict-namespace.ts';

const typo = ['--xerv-version', '0.1.1-unpullable'];
const tryImage = 'try the new image in a short-lived pod';

const namesOf = async ({ kubectl }: Workplace, kinds: string) =>
  (await kubectl('get', kinds, '-o', 'name')).stdout.split('\n').filter(Boolean);

/** Everything that a failed trial must leave as it is. */
async function stateOf({ kubectl, directory }: Workplace) {
  const objects = await kubectl('get', 'pods,secrets', '-o', 'jsonpath={.items[*].metadata.uid}');
  return {
    objects: objects.stdout,
    files: await readdir(directory),
    values: await readFile(join(directory, 'xerv-values.yaml'), 'utf8'),
  };
}

describeCluster('the trial before an upgrade stops a pod', (cluster) => {
  async function install(flags: readonly string[], helm: HelmName = 'helm4') {
    const place = await openWorkplace(cluster, await makeNamespace(cluster), { helm });
    expect(await place.run(['install', '--no-require-api-key', ...flags, '--yes'])).toMatchObject({
      code: 0,
    });
    return place;
  }

  test('keeps XERV up after a typo, and the rollback of a script undoes nothing', {
    tags: 'strict',
  }, async () => {
    const place = await install(['--persistence', '--set=commonLabels.team=orders']);
    const { run, namespace } = place;
    // Every journey's namespace is strict. This one also demands a label of the user's.
    expect(await namesOf(place, 'limitranges')).toEqual(['limitrange/strict']);
    await makeStrict(cluster, namespace, 'team');
    expect(await run(['upgrade', '--log-level', 'debug', '--yes'])).toMatchObject({ code: 0 });
    await deployPipeline(cluster, namespace, 'services/xerv:http');
    const before = await stateOf(place);
    expect((await stepsPlanned(place, typo))[0]).toBe(tryImage);

    const failed = await run(['upgrade', ...typo, '--memory', '2Gi', '--yes']);
    expect(failed.code, failed.stderr).toBe(4);
    expect(failed.stdout).toMatch(/The trial failed: .* the registry has no image \S+unpullable/);
    expect(failed.stdout).toContain('XERV was not touched: release xerv is still at revision 2.');
    expect(failed.stdout).toMatch(/exists: \S+ upgrade --memory 2Gi --yes --image REPOSITORY:TAG /);
    expect(await stateOf(place)).toEqual(before);

    for (const revision of [[], ['2']]) {
      const idle = await run(['rollback', ...revision, '--yes']);
      expect(idle.code, idle.stderr).toBe(0);
      expect(idle.stdout).toMatch(/revision 2 still runs[\s\S]*create-xerv-deploy rollback 1 /);
    }
    const atomic = await run(['upgrade', ...typo, '--rollback-on-failure', '--yes', '-o', 'json']);
    expect(atomic.code).toBe(4);
    expect(outcomeOf(atomic)).toMatchObject({
      diagnoses: [{ cause: 'image-pull' }],
      rollback: { result: 'restored', revision: 2 },
    });
    expect(await stateOf(place)).toEqual(before);

    const good = await run(['upgrade', '--xerv-version', '0.1.1', '--yes', '-o', 'json']);
    expect(outcomeOf(good), good.stderr).toMatchObject({ outcome: 'done' });
    expect(stepsDone(good.stdout)[0]).toBe(tryImage);
    expect(await namesOf(place, 'pods')).toHaveLength(1);
    // The new revision has ended the mark.
    expect((await run(['rollback', '--dry-run'])).stdout).toContain('helm rollback xerv');
  });

  test('rejects a broken pipeline before a Raft member stops, and removes its Secret', async () => {
    const place = await install(['--backend=raft', '--replicas=3', '--storage-size=1Gi'], 'helm3');
    const { run, directory, kubectl } = place;
    await writeFile(join(directory, 'broken.yaml'), 'name: hello\ntriggers: daily\n');
    await writeFile(join(directory, 'hello.yaml'), pipeline);
    const before = await stateOf(place);

    const failed = await run(['upgrade', '--pipeline', 'broken.yaml', '--yes']);
    expect(failed.code, failed.stderr).toBe(4);
    expect(failed.stdout).toMatch(/XERV rejected the pipeline: triggers: .*expected a sequence/);
    expect(failed.stdout).toMatch(/The new Secret xerv-hello-pipeline-\w+ was removed/);
    expect(await stateOf(place)).toEqual(before);
    expect(await run(['upgrade', '--pipeline', 'hello.yaml', '--yes'])).toMatchObject({ code: 0 });

    // If the newest revision does not run, the way back after a failed trial must be named.
    const crash = await run(['upgrade', '--xerv-version', '0.1.1-crash-loop', '--yes']);
    expect(crash.code).toBe(4);
    expect(crash.stdout).toContain('so the upgrade continued: container xerv exited');
    expect(await run(['upgrade', ...typo, '--yes'])).toMatchObject({ code: 4 });
    expect(await run(['rollback', '--yes'])).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('create-xerv-deploy rollback 2 '),
    });
    const atomic = await run(['upgrade', ...typo, '--rollback-on-failure', '--yes', '-o', 'json']);
    expect(outcomeOf(atomic)).toMatchObject({ rollback: { result: 'restored', revision: 2 } });
    const ready = await kubectl('get', 'sts', 'xerv', '-o', 'jsonpath={.status.readyReplicas}');
    expect(ready.stdout).toBe('3');
  });

  test('is not promised if a quota refuses its pod, and stops no upgrade then', async () => {
    const place = await install(['--persistence']);
    await apply(cluster, place.namespace, {
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata: { name: 'no-jobs' },
      spec: { hard: { pods: '0' }, scopes: ['Terminating'] },
    });
    await place.kubectl('wait', 'quota/no-jobs', '--for=jsonpath={.status.hard.pods}=0');

    const risk =
      /Pod xerv-\S+ stops with the new image untried, because .* exceeded quota: no-jobs/;

    const planned = await place.run([
      'plan',
      '--reuse-values',
      '--xerv-version',
      '0.1.1',
      '-o',
      'json',
    ]);
    const upgraded = await place.run(['upgrade', '--xerv-version', '0.1.1', '--yes']);

    expect(JSON.parse(planned.stdout).untried).toEqual([expect.stringMatching(risk)]);
    expect(upgraded.code, upgraded.stderr).toBe(0);
    expect(upgraded.stdout.replace(/\s+/g, ' ')).toMatch(risk);
    expect(planned.stdout + upgraded.stdout).not.toMatch(/short-lived pod|the trial found/);
  });

  test('stays in the plan of a user who may not create pods, with a note', async () => {
    const place = await install(['--persistence']);
    const kinds = 'pods,secrets,services,serviceaccounts,pvc,deployments,replicasets';
    await place.kubectl(
      'create',
      'role',
      'planner',
      '--verb=get,list,patch',
      `--resource=${kinds}`,
    );
    await place.kubectl('create', 'rolebinding', 'planner', '--role=planner', '--user=planner');

    const { stdout } = await place.run(['plan', '--reuse-values', ...typo, '--as', 'planner']);

    expect(stdout).toContain(tryImage);
    expect(stdout).toContain('You may not create pods, which the trial needs.');
  });

  test('pulls the images of sidecars, init containers, and the bundled server', async () => {
    const place = await install([
      '--backend=redis',
      '--redis-bundled',
      '--replicas=1',
      '--persistence',
    ]);
    const before = await stateOf(place);
    const own = (image: string) => JSON.stringify([{ name: 'own', image }]);

    for (const [flag, step] of [
      [`--set-json=extraContainers=${own('example.com/unpullable:1')}`, 'the new image of own'],
      [`--set-json=initContainers=${own('example.com/unpullable:2')}`, 'the new image of own'],
      ['--set=dispatch.redis.bundled.image=example.com/unpullable:3', 'the new Redis image'],
    ] as const) {
      const failed = await place.run(['upgrade', flag, '--yes']);
      expect(failed.code, failed.stderr).toBe(4);
      expect(failed.stdout).toContain(`try ${step} in a short-lived pod`);
      expect(failed.stdout).toContain('XERV was not touched');
      expect(await stateOf(place)).toEqual(before);
    }

    const good = await place.run([
      ...['upgrade', `--set-json=extraContainers=${own('example.com/own:1')}`],
      ...['--set=dispatch.redis.bundled.image=redis:8', '--yes', '-o', 'json'],
    ]);
    expect(stepsDone(good.stdout).slice(0, 2)).toEqual([
      'try the new image of own in a short-lived pod',
      'try the new Redis image in a short-lived pod',
    ]);
  });

  test('of a killed command goes with the next change once it has ended, or with the uninstall', async () => {
    const place = await install(['--persistence']);
    const { run, kubectl, namespace } = place;
    const trialPod = (name: string, tag: string) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, labels: { 'create-xerv-deploy/trial-of': 'xerv' } },
      spec: {
        restartPolicy: 'Never',
        containers: [{ name: 'xerv', image: `ghcr.io/ml-rust/xerv:${tag}` }],
      },
    });
    await apply(cluster, namespace, trialPod('ended', '0.1.1'), trialPod('pulling', 'unpullable'));
    await kubectl('wait', 'pod/ended', '--for=jsonpath={.status.phase}=Succeeded');

    const upgraded = await run(['upgrade', '--log-level', 'debug', '--yes']);
    expect(upgraded.stdout).toContain('delete the ended trial pod ended');
    const left = await namesOf(place, 'pods');
    expect([left.includes('pod/ended'), left.includes('pod/pulling')]).toEqual([false, true]);

    const removed = await run(['uninstall', '--yes']);
    expect(removed.stdout).toMatch(/Removes .*Pod pulling/s);
    await eventually(async () => ((await namesOf(place, 'pods')).length === 0 ? true : undefined));
  });
});
