import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  describeCluster,
  eventually,
  kubectlJson,
  makeNamespace,
  type SharedCluster,
} from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { bundledChart, plainHelm, upstreamChart } from '../support/plain-helm.ts';

const raft = ['--set', 'dispatch.backend=raft', '--set', 'replicaCount=3'];

interface Claims {
  readonly items: {
    readonly metadata: {
      readonly name: string;
      readonly uid: string;
      readonly deletionTimestamp?: string;
      readonly annotations?: Readonly<Record<string, string>>;
    };
  }[];
}

/** Names and uids of the remaining claims. Only a claim that was never deleted keeps its uid. */
async function readClaims(cluster: SharedCluster, namespace: string) {
  const { items } = await kubectlJson<Claims>(cluster, ['get', 'pvc', '-n', namespace]);
  return items
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .map(({ metadata: { name, uid } }) => ({ name, uid }));
}

async function waitForClaims(cluster: SharedCluster, namespace: string, count: number) {
  return eventually(async () => {
    const claims = await readClaims(cluster, namespace);
    return claims.length === count ? claims : undefined;
  });
}

async function readRevision(cluster: SharedCluster, namespace: string) {
  const history = await plainHelm(cluster, { namespace }, ['history', 'xerv', '-o', 'json']);
  return (JSON.parse(history.stdout) as { revision: number }[]).at(-1)?.revision;
}

describeCluster('a release made with plain helm', (cluster) => {
  it('works with status, upgrade and uninstall, and helm can change it again', async () => {
    // helm has to make the namespace.
    const namespace = `plain-${randomBytes(4).toString('hex')}`;
    const { run, directory, kubectl } = await openWorkplace(cluster, namespace);
    onTestFinished(async () => {
      await kubectl('delete', 'namespace', namespace, '--wait=false');
    });
    const install = ['install', 'xerv', bundledChart, '--create-namespace', ...raft];
    await plainHelm(cluster, { namespace }, install);
    const before = await waitForClaims(cluster, namespace, 3);

    await kubectl('rollout', 'status', 'statefulset/xerv', '--timeout=120s');
    const status = await run(['status', '-o', 'json']);
    expect(JSON.parse(status.stdout)).toMatchObject({
      health: 'healthy',
      release: { revision: 1 },
    });

    const upgraded = await run([
      'upgrade',
      '--replicas',
      '5',
      '--values-out',
      'xerv-values.yaml',
      '--yes',
    ]);
    expect(upgraded).toMatchObject({ code: 0, stderr: '' });
    expect(upgraded.stdout).toContain('5 of 5 ready');

    const file = join(directory, 'xerv-values.yaml');
    await plainHelm(cluster, { namespace }, ['upgrade', 'xerv', bundledChart, '-f', file]);
    expect(await readRevision(cluster, namespace)).toBe(3);
    const replicas = await kubectl('get', 'sts', 'xerv', '-o', 'jsonpath={.spec.replicas}');
    expect(replicas.stdout).toBe('5');
    const again = await run(['upgrade', '--dry-run']);
    expect(again.stdout).toContain('Nothing would change.');

    const removed = await run(['uninstall', '--keep-data', '--yes']);
    expect(removed).toMatchObject({ code: 0, stderr: '' });
    const after = await readClaims(cluster, namespace);
    expect(after).toHaveLength(5);
    expect(after).toEqual(expect.arrayContaining(before));
  });
});

describeCluster('a release of upstream 0.1.0', (cluster) => {
  it('with raft keeps its volumes and its podManagementPolicy in an upgrade', {
    tags: 'extended',
  }, async () => {
    const namespace = await makeNamespace(cluster);
    const helm = 'helm3';
    const { run, kubectl } = await openWorkplace(cluster, namespace, { helm });
    await plainHelm(cluster, { helm, namespace }, ['install', 'xerv', upstreamChart, ...raft]);
    const before = await waitForClaims(cluster, namespace, 3);

    const refused = await run(['upgrade', '--storage-size', '5Gi', '--yes']);
    expect(refused.code).toBe(3);
    expect(refused.stderr).toContain('cannot be changed from 10Gi to 5Gi');
    expect(refused.stderr).toContain('volumes cannot shrink');
    expect(await readRevision(cluster, namespace)).toBe(1);

    const upgraded = await run(['upgrade', '--yes']);
    expect(upgraded).toMatchObject({ code: 0, stderr: '' });
    expect(upgraded.stdout).toContain('3 of 3 ready');
    expect(upgraded.stdout).toContain('keeps podManagementPolicy OrderedReady');
    const policy = await kubectl(
      'get',
      'sts',
      'xerv',
      '-o',
      'jsonpath={.spec.podManagementPolicy}',
    );
    expect(policy.stdout).toBe('OrderedReady');
    expect(await readClaims(cluster, namespace)).toEqual(before);
  });

  it('keeps its volume in an upgrade, and then in an uninstall', async () => {
    const namespace = await makeNamespace(cluster);
    const { run } = await openWorkplace(cluster, namespace);
    await plainHelm(cluster, { namespace }, ['install', 'xerv', upstreamChart]);
    const before = await waitForClaims(cluster, namespace, 1);

    // Unlike upstream's chart, ours has no volume by default.
    expect(await run(['upgrade', '--yes'])).toMatchObject({ code: 2 });
    const upgraded = await run(['upgrade', '--confirm=xerv:data']);
    expect(upgraded).toMatchObject({ code: 0, stderr: '' });
    expect(await readClaims(cluster, namespace)).toEqual(before);
    const live = await kubectlJson<Claims['items'][number]>(cluster, [
      ...['get', 'pvc', 'xerv-data', '-n', namespace],
    ]);
    expect(live.metadata.annotations).toMatchObject({ 'helm.sh/resource-policy': 'keep' });

    const removed = await run(['uninstall', '--keep-data', '--yes']);
    expect(removed).toMatchObject({ code: 0, stderr: '' });
    expect(await readClaims(cluster, namespace)).toEqual(before);
  });

  it('keeps its volume in an uninstall, which helm alone would delete', async () => {
    const helm = 'helm3';
    const namespace = await makeNamespace(cluster);
    const { run, kubectl } = await openWorkplace(cluster, namespace, { helm });
    await plainHelm(cluster, { helm, namespace }, ['install', 'xerv', upstreamChart]);
    const before = await waitForClaims(cluster, namespace, 1);

    const removed = await run(['uninstall', '--keep-data', '--yes']);
    expect(removed).toMatchObject({ code: 0, stderr: '' });
    expect(removed.stdout).toContain('The data is kept in 1 volume.');
    expect(removed.stdout.match(/Volumes +1 volume \(xerv-data |kept Persistent/g)).toHaveLength(1);
    expect(await readClaims(cluster, namespace)).toEqual(before);
    expect((await kubectl('get', 'deployment,service,pod', '-o', 'name')).stdout).toBe('');
  });
});
