import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { type HelmName, openWorkplace, outcomeOf } from '../support/on-cluster.ts';
import { plainHelm, upstreamChart } from '../support/plain-helm.ts';
import { liveValues } from '../support/wizard.ts';

describeCluster('create-xerv-deploy rollback', (cluster) => {
  const open = async (helm?: HelmName) =>
    openWorkplace(cluster, await makeNamespace(cluster), helm && { helm });

  test('restores the last revision that ran with the command that the failed upgrade printed', {
    tags: 'strict',
  }, async () => {
    const place = await open();
    const { run, directory, namespace } = place;
    const file = join(directory, 'xerv-values.yaml');
    expect(await run(['install', '--preset', 'evaluation', '--yes'])).toMatchObject({ code: 0 });
    const debug = await run(['upgrade', '--log-level', 'debug', '--yes']);
    expect(debug).toMatchObject({ code: 0 });
    expect(debug.stdout).toMatch(/To undo +create-xerv-deploy rollback 1 /);
    const failed = await run(['upgrade', '--image', 'ghcr.io/unpullable/xerv:1.0', '--yes']);
    expect(failed.code).toBe(4);
    const [, advised = ''] = /which ran: create-xerv-deploy (.*)$/m.exec(failed.stdout) ?? [];
    expect(advised).toMatch(/^rollback 2 /);

    const before = await readFile(file, 'utf8');
    const looked = await run(['rollback', '--dry-run']);
    expect(looked, looked.stderr).toMatchObject({ code: 0 });
    expect(looked.stdout).toMatch(/XERV rollback: release xerv in namespace /);
    expect(looked.stdout).toMatch(/Changes +Deployment\/xerv/);
    expect(looked.stdout).toMatch(/helm rollback xerv/);
    expect(await run(['rollback'])).toMatchObject({ code: 2 });
    expect(await readFile(file, 'utf8')).toBe(before);

    const done = await run([...advised.split(' '), '--yes', '-o', 'json']);
    expect(outcomeOf(done), done.stderr).toMatchObject({
      outcome: 'done',
      message: expect.stringMatching(
        /^Revision 2 is restored\. Back on 0\.1\.0\. XERV is running: 1 of 1 ready/,
      ),
    });
    const written = parse(await readFile(file, 'utf8'));
    expect(written).toEqual(await liveValues(place));
    expect(written).toMatchObject({ monitoring: { logging: { level: 'debug' } } });
    expect(await readFile(file, 'utf8')).not.toContain('unpullable');
    expect(await readFile(`${file}.1`, 'utf8')).toBe(before);
    const status = await run(['status', '-o', 'json', '-n', namespace]);
    expect(JSON.parse(status.stdout)).toMatchObject({
      health: 'healthy',
      release: { revision: 4 },
    });
  });

  test('needs the release’s name if the backend changes, and keeps the volumes', async () => {
    const { run, kubectl } = await open();
    const raft = ['--backend', 'raft', '--replicas', '3', '--storage-size', '1Gi'];
    expect(await run(['install', '--preset', 'evaluation', '--yes'])).toMatchObject({ code: 0 });
    expect(await run(['upgrade', ...raft, '--confirm=xerv'])).toMatchObject({ code: 0 });
    const volumes = async () =>
      (await kubectl('get', 'pvc', '-o', 'jsonpath={.items[*].metadata.uid}')).stdout;
    const before = await volumes();
    expect(before.split(' ')).toHaveLength(3);

    const refused = await run(['rollback', '--yes']);
    expect(refused).toMatchObject({ code: 2 });
    expect(refused.stderr).toContain('--confirm=xerv');
    const done = await run(['rollback', '--confirm=xerv', '--history-max=2']);
    expect(done, done.stderr).toMatchObject({ code: 0 });
    expect((await kubectl('get', 'secrets', '-o=name')).stdout.match(/v\d$/gm)).toEqual([
      'v2',
      'v3',
    ]);
    expect((await kubectl('get', 'deployment,statefulset', '-o', 'name')).stdout.trim()).toBe(
      'deployment.apps/xerv',
    );
    expect(await volumes()).toBe(before);
  });

  test('reuses a volume that an upgrade kept, which helm alone cannot do', async () => {
    const { run, kubectl } = await open('helm3');
    const install = ['install', '--preset', 'evaluation', '--persistence', '--yes'];
    expect(await run(install)).toMatchObject({ code: 0 });
    const volume = async () =>
      (await kubectl('get', 'pvc', '-o', 'jsonpath={.items[*].metadata.uid}')).stdout;
    const before = await volume();
    expect(await run(['upgrade', '--no-persistence', '--yes'])).toMatchObject({ code: 0 });

    const done = await run(['rollback', '--yes']);
    expect(done, done.stdout + done.stderr).toMatchObject({ code: 0 });
    expect(done.stdout).toContain('add PersistentVolumeClaim/xerv-data to helm’s record');
    expect(await volume()).toBe(before);
    const workload = await kubectl('get', 'deployment', 'xerv', '-o', 'yaml');
    expect(workload.stdout).toContain('claimName: xerv-data');
  });

  test('says what a newer chart changes, and how to undo it', async () => {
    const { run, namespace, kubectl } = await open();
    await plainHelm(cluster, { namespace }, ['install', 'xerv', upstreamChart]);
    await kubectl('rollout', 'status', 'deployment/xerv', '--timeout=120s');

    const plan = JSON.parse((await run(['plan', '-o', 'json'])).stdout);
    expect(plan.wayBack).toMatch(/^create-xerv-deploy rollback 1 /);
    expect(plan.upgradeNotes).toContainEqual({
      of: 'chart',
      version: '0.2.0',
      note: expect.stringMatching(/^persistence\.enabled is false by default/),
    });
    const review = (await run(['upgrade', '--dry-run'])).stdout;
    expect(review).toMatch(/Chart 0\.2\.0: persistence\.enabled is false by default/);
    expect(review).toMatch(/To undo +create-xerv-deploy rollback 1 /);
    const kept = (await run(['upgrade', '--persistence', '--dry-run'])).stdout;
    expect(kept).not.toContain('persistence.enabled is false');
  });
});
