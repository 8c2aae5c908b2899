import { expect, test } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

describeCluster('the mission', (cluster) => {
  test('Raft is installed, grows, survives a typo and an uninstall, and is deleted beside a neighbour', {
    tags: 'strict',
  }, async () => {
    const place = await newPlace(cluster);
    const run = async (line: string, code = 0) => {
      const result = await place.run(line.split(' '));
      expect(result.code, result.stdout + result.stderr).toBe(code);
      return result.stdout;
    };
    const get = async (release: string, kinds: string, field: string) => {
      const selector = `--selector=app.kubernetes.io/instance=${release}`;
      const { stdout } = await place.kubectl(
        'get',
        kinds,
        selector,
        `-o=jsonpath={.items[*].${field}}`,
      );
      return stdout.split(' ').filter(Boolean);
    };
    const everything = 'sts,deploy,svc,pods,pvc,secrets';
    const neighbour = () => get('xerv-two', everything, 'metadata.resourceVersion');
    const uids = (kinds: string) => get('xerv', kinds, 'metadata.uid');
    await run('install --release xerv-two --persistence --values-out /dev/null --yes');

    const install = runWizard(place, ['--release', 'xerv']);
    await install.on(/How do you want to run XERV\?/, 'down', 'enter');
    await install.on(/5 +\(preset\)/, '3', 'tab');
    await install.on(/Install XERV on[\s\S]*\by install/);
    const untouched = await neighbour();
    expect(untouched).toHaveLength(5);
    install.write('y');
    expect(await install.exit, install.screen()).toMatchObject({ code: 0 });

    const sizes = () => get('xerv', 'pvc', 'status.capacity.storage');
    const members = await uids('pods,pvc');
    expect(members).toHaveLength(6);
    expect(await sizes()).toEqual(Array(3).fill('50Gi'));
    expect(await run('upgrade --replicas 5 --storage-size 60Gi --yes')).toContain('5 of 5 ready');
    expect(await sizes()).toEqual(Array(5).fill('60Gi'));
    expect(await uids('pods,pvc')).toEqual(expect.arrayContaining(members));

    const [pods, volumes] = await Promise.all([uids('pods'), uids('pvc')]);
    expect(await run('upgrade --image ghcr.io/unpullable/xerv:1.0 --yes', 4)).toContain(
      'XERV was not touched',
    );
    await expect.poll(() => uids('pods'), { timeout: 30_000 }).toEqual(pods);

    const removed = await run('uninstall --keep-data --yes');
    expect(await uids(everything)).toEqual(volumes);
    const [, again] = /kept data: create-xerv-deploy (.*)/.exec(removed) ?? [];
    expect(await run(`${again} --yes`)).toContain('5 of 5 ready');
    expect(await uids('pvc')).toEqual(volumes);

    const uninstall = runWizard(place, ['uninstall', '--release', 'xerv']);
    await uninstall.on(/❯ Keep 5 volumes/, 'down', 'enter');
    await uninstall.on(/Type xerv to uninstall:/, 'y', 'enter');
    await uninstall.on(/That is not xerv/, 'ctrl-u', 'xerv');
    await uninstall.on(/❯ xerv/, 'enter');
    expect(await uninstall.exit, uninstall.screen()).toMatchObject({ code: 0 });
    expect(await uids(everything)).toEqual([]);
    expect(await neighbour()).toEqual(untouched);
  });
});
