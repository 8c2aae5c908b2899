import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

describeCluster('OnDelete', (cluster) => {
  test('the printed command finishes an upgrade, and a rollback skips an image that never ran', {
    timeout: 300_000,
  }, async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    const say = async (line: string): Promise<string> => {
      const { code, stdout, stderr } = await run([...line.split(/ +/), '--confirm=xerv']);
      expect(code, stdout + stderr).toBe(0);
      return stdout.replaceAll('\\\n', '');
    };
    const tags = async () => {
      const { stdout } = await kubectl('get', 'pods', '-o=jsonpath={..containers[0].image}');
      return stdout.split(' ').map((image) => image.split(':').at(-1));
    };
    const values = 'updateStrategy.type=OnDelete,minReadySeconds=0';
    await say(`install --backend=raft --replicas=3 --set=${values}`);

    const upgraded = await say('upgrade --set=image.tag=0.1.1');
    expect(upgraded).toContain('3 pods run 0.1.0, and none runs 0.1.1.');
    expect(await tags()).toEqual(['0.1.0', '0.1.0', '0.1.0']);

    const [, finish = ''] = /one at a time:\s+.*?deploy\S* (.*)/.exec(upgraded) ?? [];
    expect(await say(finish)).toContain('the rollout is complete');
    expect(await tags()).toEqual(['0.1.1', '0.1.1', '0.1.1']);

    await say('upgrade --set=image.tag=0.1.2-unpullable');
    await say('upgrade --set=image.tag=0.1.2');
    expect(await say('rollback')).toContain('Revision 2 is restored.');
  });
});
