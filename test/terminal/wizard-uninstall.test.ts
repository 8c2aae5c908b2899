import { expect, it } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

describeCluster('the wizard uninstalls', (cluster) => {
  it('and deletes the data only after the release’s name is typed', async () => {
    const place = await newPlace(cluster);
    const raft = ['install', '--backend', 'raft', '--replicas', '3', '--yes'];
    const volumes = async () =>
      (await place.kubectl('get', 'pvc', '-o', 'name')).stdout.match(/\S+/g) ?? [];
    expect((await place.run(raft)).code).toBe(0);

    const keeping = runWizard(place, ['uninstall']);
    await keeping.on(/What should happen to the data\?[\s\S]*❯ Keep 3 volumes/, 'enter');
    await keeping.on(/Uninstall XERV from test-cluster\?[\s\S]*\by uninstall/, 'y');
    expect(await keeping.exit).toMatchObject({ code: 0 });
    expect(await volumes()).toHaveLength(3);

    expect((await place.run(raft)).code).toBe(0);
    const deleting = runWizard(place, ['uninstall'], { columns: 140, rows: 45 });
    await deleting.on(/❯ Keep 3 volumes/, 'down', 'enter');
    // The field is there at once, and letters are text.
    await deleting.on(/Type xerv to uninstall:/, 'x', 'e', 'r', 'v');
    await deleting.on(/❯ xerv/, 'enter');
    expect(await deleting.exit).toMatchObject({ code: 0 });
    expect(await volumes()).toEqual([]);
  });

  it('like the command: deleting data on production needs the context’s name', async () => {
    const place = await openWorkplace(cluster, `prod-${await makeNamespace(cluster)}`);
    expect((await place.run(['install', '--persistence', '--yes'])).code).toBe(0);
    const volumes = async () => (await place.kubectl('get', 'pvc', '-o', 'name')).stdout;
    const reasons = 'This looks like production. This deletes data.';

    const wizard = runWizard(place, ['uninstall'], { columns: 200, rows: 45 });
    await wizard.on(/❯ Keep 1 volume/, 'down', 'enter');
    const review = await wizard.on(/Type \S+ to uninstall:/, 'ctrl-c');
    await wizard.exit;
    expect(review).toContain(reasons);
    expect(review).toContain('Type test-cluster to uninstall:');

    const command = runWizard(place, ['uninstall', '--delete-data', '--yes'], { columns: 200 });
    expect(await command.on(/name \(\S+\):/, 'xerv', 'enter')).toContain(reasons);
    expect(await command.exit).toMatchObject({ code: 130 });
    expect(await volumes()).not.toBe('');

    expect((await place.run(['uninstall', '--delete-data', '--confirm=xerv'])).code).toBe(0);
    expect(await volumes()).toBe('');
  });
});
