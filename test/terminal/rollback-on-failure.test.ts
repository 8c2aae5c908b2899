import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { eventsIn } from '../support/memory/cancel.ts';
import { type HelmName, openWorkplace, outcomeOf, type Workplace } from '../support/on-cluster.ts';
import { deployPipeline } from '../support/pipeline.ts';
import type { CommandResult } from '../support/run-command.ts';

const flag = '--rollback-on-failure';
const neverReady = ['--image', 'ghcr.io/ml-rust/xerv:never-ready'];
const inCi = [flag, '--yes', '-o', 'json'];
const soon = ['--timeout', '2s'];
const raft = ['--backend', 'raft', '--replicas', '3', '--storage-size', '1Gi'];

/** Makes helm fail after it has applied a revision with this many replicas. */
function failingHook(replicas: number): string[] {
  const image = `example.com/hook:{{ if eq (int .Values.replicaCount) ${replicas} }}failed{{ else }}1{{ end }}`;
  const hook = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'hook', annotations: { 'helm.sh/hook': 'post-upgrade' } },
    spec: { restartPolicy: 'Never', containers: [{ name: 'hook', image }] },
  };
  return ['--set-json', `extraObjects=${JSON.stringify([hook])}`];
}

const statusOf = async ({ run }: Workplace) =>
  JSON.parse((await run(['status', '-o', 'json'])).stdout);

const namesOf = async ({ kubectl }: Workplace, kinds: string) =>
  (await kubectl('get', kinds, '-o', 'name')).stdout.split('\n').filter(Boolean);

/** Checks the exit code, and that one outcome ends the events. */
function expectFailure(result: CommandResult, rollback: object): void {
  const outcomes = eventsIn(result.stdout).filter(({ type }) => type === 'outcome');
  expect(outcomes, result.stderr).toEqual([outcomeOf(result)]);
  expect(outcomeOf(result), JSON.stringify(outcomes)).toMatchObject({
    outcome: 'failed',
    rollback,
  });
  expect(result.code).toBe(4);
}

describeCluster('--rollback-on-failure', (cluster) => {
  const open = async (helm?: HelmName) =>
    openWorkplace(cluster, await makeNamespace(cluster), helm && { helm });
  async function installed(args: readonly string[], helm?: HelmName) {
    const place = await open(helm);
    const result = await place.run(['install', '--no-require-api-key', ...args, flag, '--yes']);
    expect(result.code, result.stdout + result.stderr).toBe(0);
    return place;
  }

  test('follows a saved plan that times out, and a helm that fails', async () => {
    const place = await installed([], 'helm3');
    const { run, kubectl, directory, namespace } = place;
    await deployPipeline(cluster, namespace, 'services/xerv:8080');
    const planned = await run(['plan', '--reuse-values', ...neverReady, '--out', 'plan.json']);
    expect(planned.code, planned.stderr).toBe(0);
    const failed = await run(['install', '--plan', 'plan.json', ...soon, ...inCi]);
    expectFailure(failed, { result: 'restored', revision: 1 });
    const cause = expect.stringContaining('did not finish within 2 s');
    expect(
      eventsIn(failed.stdout).filter(({ type }) => /plan|failure|outcome/.test(type)),
    ).toMatchObject([
      { plan: { action: 'upgrade' } },
      { type: 'failure', message: cause },
      { plan: { action: 'rollback' } },
      { message: cause, state: expect.stringContaining('XERV is running: 1 of 1 ready') },
    ]);
    expect(failed.stdout).toContain('On failure: roll back to revision 1');
    const pipelines = `/api/v1/namespaces/${namespace}/services/xerv:8080/proxy/api/v1/pipelines`;
    expect((await kubectl('get', '--raw', pipelines)).stdout).toContain('hello');
    expect(await namesOf(place, 'secrets')).not.toContain('secret/xerv-saved-pipelines');
    expect((await readdir(directory)).filter((name) => name.includes('hello'))).toEqual([]);

    await kubectl('set', 'resources', 'deployment/xerv', '--limits=memory=3Gi');
    await kubectl('rollout', 'status', 'deployment/xerv');
    const keep = ['--manual-changes', 'keep'];
    const refused = await run(['upgrade', ...failingHook(1), ...keep, ...inCi]);
    expectFailure(refused, { result: 'restored', revision: 3 });
    expect(await statusOf(place)).toMatchObject({ health: 'healthy', release: { revision: 5 } });
    expect((await kubectl('get', 'deployment/xerv', '-o', 'yaml')).stdout).toContain('memory: 3Gi');
  });

  test('removes new Raft members again, also past two revisions, but deletes no volume', {
    tags: 'extended',
    timeout: 400_000,
  }, async () => {
    const place = await installed(raft);
    const { run, kubectl, directory } = place;
    const members = async () =>
      (await namesOf(place, 'pods')).filter((name) => name.includes('xerv-'));
    const grow = ['upgrade', '--replicas', '5', ...inCi];

    // The fourth member gets no volume, so the change ends before helm.
    const spec = {
      storageClassName: 'no-provisioner',
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '1Gi' } },
    };
    const claim = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data-xerv-3' },
      spec,
    };
    await writeFile(join(directory, 'claim.json'), JSON.stringify(claim));
    await kubectl('create', '-f', join(directory, 'claim.json'));
    expectFailure(await run([...grow, '--timeout', '5s']), { result: 'restored', revision: 1 });
    expect(await members()).toHaveLength(3);
    await kubectl('delete', 'pvc', 'data-xerv-3');

    const twice = await run([...grow, '--log-level', 'debug', ...failingHook(5)]);
    expectFailure(twice, { result: 'restored', revision: 2 });
    expect(await statusOf(place)).toMatchObject({ health: 'healthy', release: { revision: 5 } });
    expect(await members()).toHaveLength(3);
    expect(await namesOf(place, 'pvc')).toHaveLength(5);

    const policy = ['--set', 'storage.retentionPolicy.whenScaled=Delete', '--confirm=xerv:data'];
    expect(await run(['upgrade', ...policy])).toMatchObject({ code: 0 });
    const printed = await run([...grow, ...failingHook(5), '--confirm=xerv']);
    expectFailure(printed, { result: 'skipped', revision: 6 });
    expect(printed.stdout).toContain('This deletes data.');
    expect(await namesOf(place, 'pvc')).toHaveLength(5);
  });

  test('says so if the rollback fails, too', async () => {
    const asRoot = (isAllowed: boolean) => [
      '--set',
      `podSecurityContext.runAsNonRoot=${!isAllowed}`,
    ];
    // With a volume, the old pod stops first. The namespace then refuses to start it again.
    const place = await installed(['--persistence', ...asRoot(true)]);
    const { run, kubectl, namespace } = place;
    const level = 'pod-security.kubernetes.io/enforce';
    await kubectl('label', 'namespace', namespace, `${level}=restricted`);

    const failed = await run(['upgrade', ...asRoot(false), ...neverReady, ...soon, ...inCi]);
    expectFailure(failed, { result: 'failed', revision: 1 });
    expect(outcomeOf(failed)).toMatchObject({
      message: expect.stringContaining('did not finish within 2 s'),
      state: expect.stringMatching(
        /^The change failed, and so did the rollback\. .*refuses pods.* 0 of 1 pods are ready\.$/,
      ),
      next: [expect.stringContaining('create-xerv-deploy status')],
    });
    expect(await statusOf(place)).toMatchObject({ release: { revision: 3 } });
  });
});
