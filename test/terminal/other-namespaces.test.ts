import { expect, test } from 'vitest';
import { describeCluster, kubectl, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

/** Returns the flag for a StatefulSet with XERV's name. */
function namesake(namespace: string, image: string, storage = '1Gi'): string {
  const labels = { app: 'worker' };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } };
  const set = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'xerv', namespace },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'worker', image }] } },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    },
  };
  return `--set-json=extraObjects=${JSON.stringify([set])}`;
}

describeCluster('a workload with XERV’s name in another namespace', (cluster) => {
  test('changes only through helm, and never stands in for XERV', {
    tags: 'extended',
  }, async () => {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    const other = await makeNamespace(cluster);
    const run = async (expected: number, ...args: string[]) => {
      const { code, stdout, stderr } = await place.run(args);
      expect(code, stdout + stderr).toBe(expected);
      return (stdout + stderr).replace(/\s+/g, ' ');
    };
    const generationIn = async (namespace: string) =>
      (
        await kubectl(cluster, [
          '-n',
          namespace,
          'get',
          'statefulset/xerv',
          '-o=jsonpath={.metadata.generation}',
        ])
      ).stdout;

    await run(0, 'install', '--yes', '--backend=raft', '--replicas=1', namesake(other, 'worker:1'));
    await run(0, 'status');
    await run(0, 'upgrade', '--yes', namesake(other, 'worker:2'));
    await run(0, 'rollback', '--yes');
    // No step replaces this StatefulSet, so helm would fail.
    expect(await run(3, 'upgrade', '--yes', namesake(other, 'worker:1', '2Gi'))).toContain(
      `rename StatefulSet xerv in namespace ${other}`,
    );
    expect(await generationIn(place.namespace)).toBe('1');

    await run(0, 'restart', '--confirm=xerv');
    expect(await generationIn(other)).toBe('3');
    await run(0, 'uninstall', '--keep-data', '--yes');
  });
});
