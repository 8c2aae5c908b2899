import { expect, test } from 'vitest';
import {
  describeCluster,
  eventually,
  makeNamespace,
  type SharedCluster,
} from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { useOwnCluster } from '../support/own-cluster.ts';

describeCluster('a drain', (shared) => {
  let cluster: SharedCluster;
  useOwnCluster(
    shared,
    (own) => {
      cluster = own;
    },
    { nodes: { count: 3, zones: 1 } },
  );

  test('is named with the command that ends it', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl, paste } = await openWorkplace(cluster, namespace);
    const install = 'install --backend raft --replicas 3 --set podAntiAffinity.type=required --yes';
    expect(await run(install.split(' '))).toMatchObject({ code: 0 });
    const { stdout: node } = await kubectl('get', 'pod', 'xerv-2', '-ojsonpath={.spec.nodeName}');
    await kubectl('cordon', node);
    await kubectl('delete', 'pod', 'xerv-2');

    const diagnosis = await eventually(async () =>
      JSON.parse((await run(['status', '-o', 'json'])).stdout).diagnoses.find(
        ({ cause }: { cause: string }) => cause === 'unschedulable',
      ),
    );
    expect(diagnosis.message).toBe(`xerv-2 fits on no node: node ${node} is cordoned`);
    const refused = await run(['upgrade', '--log-level', 'warn', '--yes']);
    expect(refused.stderr).toContain(`uncordon ${node}`);

    const [command = ''] = /kubectl .*/.exec(diagnosis.next) ?? [];
    expect(await paste(command)).toMatchObject({ code: 0 });
    await eventually(async () => {
      const { health } = JSON.parse((await run(['status', '-o', 'json'])).stdout);
      return health === 'healthy' ? true : undefined;
    });
  });
});
