import { expect, test } from 'vitest';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, type Workplace } from '../support/on-cluster.ts';
import { bundledChart, plainHelm } from '../support/plain-helm.ts';

const image = (tag: string) => `registry.example/xerv:${tag}`;

describeCluster('revisions', (cluster) => {
  async function installed(flags = ['--preset', 'evaluation'], env = {}): Promise<Workplace> {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    expect(await place.run(['install', ...flags, '--yes'], { env })).toMatchObject({ code: 0 });
    return place;
  }
  const helmUpgrade = ({ namespace }: Workplace, tag: string) =>
    plainHelm(cluster, { namespace }, [
      'upgrade',
      'xerv',
      bundledChart,
      '--reuse-values',
      `--set=image.tag=${tag}`,
    ]);
  const podWith = ({ kubectl }: Workplace, tag: string) =>
    eventually(
      async () => (await kubectl('get', 'pods', '-o', 'json')).stdout.includes(tag) || undefined,
    );
  const records = async ({ kubectl }: Workplace) =>
    (await kubectl('get', 'secrets', '-o', 'jsonpath={.items[*].metadata.labels}')).stdout;

  test('the Raft pods that still serve show which revision of plain helm ran', {
    tags: 'extended',
  }, async () => {
    const place = await installed(['--backend', 'raft', '--replicas', '3']);
    await helmUpgrade(place, '0.1.1');
    await place.kubectl('rollout', 'status', 'statefulset/xerv');
    await helmUpgrade(place, '0.1.2-never-ready');
    await podWith(place, 'never-ready');
    expect((await place.run(['rollback', '--dry-run'])).stdout).toMatch(/Revision +2, of/);
  });

  test('a watch ends with 4 when someone replaces, edits or removes its revision', async () => {
    const place = await installed();
    const { run, kubectl, namespace } = place;
    async function interfere(tag: string, said: string, other: () => Promise<unknown>) {
      const watching = run(['upgrade', '--image', image(tag), '--yes']);
      await podWith(place, tag);
      await other();
      expect(await watching).toMatchObject({ code: 4, stdout: expect.stringContaining(said) });
    }
    await interfere('0.1.2-never-ready', 'replaced revision 2', async () => {
      const { code, stdout } = await run(['upgrade', '--image', image('0.1.3'), '--yes']);
      expect(code, stdout).toBe(0);
      expect(stdout).toContain('The rollout of revision 2 is not finished');
      expect(stdout).toMatch(/To undo +create-xerv-deploy rollback 1 /);
    });
    const setImage = (tag: string) =>
      kubectl('set', 'image', 'deployment/xerv', `xerv=${image(tag)}`);
    await interfere('0.1.4-never-ready', 'changed the pod template', () => setImage('0.1.3'));
    expect(await records(place)).not.toMatch(/-revision":"[24]"/);
    await setImage('0.1.4-never-ready');
    await interfere('0.1.5-never-ready', 'uninstalled release xerv', () =>
      plainHelm(cluster, { namespace }, ['uninstall', 'xerv']),
    );
  });
});
