import { expect, it } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

describeCluster('a raft cluster in operation', (cluster) => {
  it('says that the volumes keep their class under a new StatefulSet', async () => {
    const here = await openWorkplace(cluster, await makeNamespace(cluster));
    await here.run(['install', '--backend', 'raft', '--replicas', '1', '--yes']);
    await here.kubectl('delete', 'statefulset', 'xerv', '--cascade=orphan');
    const done = await here.run(['upgrade', '--storage-class', 'fast-ssd', '--yes']);
    const text = `${done.stdout}${done.stderr}`.replace(/\s+/g, ' ');
    expect(done.code, text).toBe(0);
    expect(text).toContain('added: class fast-ssd, for new volumes only');
    expect(text).toContain('To undo a rollback would be refused');
    expect(text).toContain('for new volumes. 1 existing volume keeps class standard.');
  });
});
