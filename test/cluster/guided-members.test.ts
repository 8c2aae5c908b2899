import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import {
  killWhen,
  stepsDone,
  stepsPlanned,
  upgradeOnceFree,
  withMajority,
} from '../support/guided.ts';
import { openWorkplace, type Workplace } from '../support/on-cluster.ts';
import { openDependencies } from '../support/release.ts';

const install = ['install', '--backend', 'raft', '--storage-size', '1Gi', '--yes'];
const three = [...install, '--replicas', '3'];

describeCluster('raft members', (cluster) => {
  const readyMembers = async ({ kubectl }: Workplace) =>
    (await kubectl('get', 'sts', 'xerv', '-o', 'jsonpath={.status.readyReplicas}')).stdout;

  test('join on other members’ nodes once the running pods allow it, as printed', {
    tags: 'strict',
  }, async () => {
    const namespace = await makeNamespace(cluster);
    const place = await openWorkplace(cluster, namespace);
    const { api } = await openDependencies(cluster);
    const apart = ['--replicas', '5', '--set', 'podAntiAffinity.type=required'];
    expect((await place.run([...install, ...apart])).code).toBe(0);
    // The cluster has six nodes.
    const seven = ['upgrade', '--replicas', '7', '--yes', '-o', 'json'];
    const { code, stdout } = await place.run(seven);
    expect(code).toBe(3);
    expect(stdout).toContain('--set podAntiAffinity.type=preferred');

    const planned = await stepsPlanned(place, [
      '--replicas=7',
      '--set=podAntiAffinity.type=preferred',
    ]);
    const done = await withMajority(api, namespace, () =>
      place.run([...seven, '--set', 'podAntiAffinity.type=preferred']),
    );

    expect(done.code, `${done.stdout}${done.stderr}`).toBe(0);
    expect(stepsDone(done.stdout)).toEqual([
      'write the values to ./xerv-values.yaml',
      expect.stringMatching(/^helm upgrade --install xerv, still with 5 replicas/),
      expect.stringMatching(/^watch these 5 pods/),
      'add raft members: 5 → 6 → 7',
      'helm upgrade --install xerv with all replicas',
      expect.stringMatching(/^watch the pods/),
    ]);
    expect(stepsDone(done.stdout).slice(1)).toEqual(planned);
    expect(await readyMembers(place)).toBe('7');
    expect((await place.run(['history'])).stdout).toMatch(/^2 .* step 1 of 2 .*\n3 .* ran /m);
    // Back to what ran before the upgrade, not to its halfway revision.
    const back = await place.run(['rollback', '--yes']);
    expect(back.stdout).toMatch(/2 pods stop for good\s+5 pods restart, one at a time/);
    expect(back.stdout).toContain('Revision 1 is restored.');
    expect(await readyMembers(place)).toBe('5');
  });

  test('are missing in status after the program was killed, which prints how to finish or undo it', {
    tags: 'extended',
  }, async () => {
    const namespace = await makeNamespace(cluster);
    const place = await openWorkplace(cluster, namespace);
    expect((await place.run(three)).code).toBe(0);
    const killHalfway = () =>
      killWhen(place, ['upgrade', '--replicas', '5'], /"type":"rollout","ready":4,"wanted":4/);
    await killHalfway();

    const status = JSON.parse((await place.run(['status', '-o', 'json'])).stdout);
    expect(status).toMatchObject({ health: 'progressing', problems: [] });
    const [, undo = ''] =
      /create-xerv-deploy (upgrade --replicas 3 .*)$/.exec(status.notices[0]) ?? [];
    expect(await place.run([...undo.split(' '), '--yes'])).toMatchObject({ code: 0 });
    expect(await readyMembers(place)).toBe('3');

    await killHalfway();
    const { stdout } = await place.run(['status']);
    expect(stdout).toMatch(
      /The change to 5 raft members is under way, or was interrupted: there are 4\./,
    );
    expect(stdout).toContain('If it was interrupted, finish it: create-xerv-deploy upgrade');
    const { code, stderr } = await upgradeOnceFree(place);
    expect(code, stderr).toBe(0);
    expect(await readyMembers(place)).toBe('5');
    expect(JSON.parse((await place.run(['status', '-o', 'json'])).stdout).health).toBe('healthy');
  });
});
