import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { liveValues, newPlace, runWizard } from '../support/wizard.ts';

describeCluster('the wizard in lines of text', (cluster) => {
  it('installs and uninstalls with TERM=dumb, without escape sequences', async () => {
    const place = await newPlace(cluster);
    const env = { TERM: 'dumb' };
    const wizard = runWizard(place, [], { env, rows: 60 });
    await wizard.on(/How do you want to run XERV\?[\s\S]*\[1\]:/, '2', 'enter');
    await wizard.on(/How many replicas\?[\s\S]*\[5\]:/, '3', 'enter');
    await wizard.on(/Which StorageClass[\s\S]*\[1\]:/, 'b', 'enter');
    await wizard.on(/How many replicas\?[\s\S]*\[3\]:$/, 'enter');
    await wizard.on(/Which StorageClass[\s\S]*\[1\]:$/, 'enter');
    await wizard.on(/How large[\s\S]*\[2\]:$/, 'enter');
    await wizard.on(/Step 3 of 6: Mesh[\s\S]*Raft has fixed members[\s\S]*\[1\]:$/, 'enter');
    await wizard.on(/Step 5 of 6: Observability[\s\S]*go back:$/, '4', 'enter');
    await wizard.on(/4\. \[ \] JSON logs[\s\S]*go back:$/, 'v', 'enter');
    await wizard.on(/Raft.*\s+Replicas +3\b[\s\S]*y: install/, 'y', 'enter');
    expect(await wizard.exit).toMatchObject({ code: 0 });
    expect(wizard.screen()).toContain('XERV is running: 3 of 3 ready');
    expect(wizard.raw()).not.toContain('\u001b');
    expect(await liveValues(place)).toMatchObject({
      replicaCount: 3,
      monitoring: { logging: { format: 'compact' } },
    });

    const removing = runWizard(place, ['uninstall', '--debug'], { env, rows: 60 });
    await removing.on(/What should happen to the data\?[\s\S]*\[1\]:/, '2', 'enter');
    await removing.on(/Type xerv to uninstall, b: back:/, 'y', 'enter');
    await removing.on(/That is not xerv/, 'xerv', 'enter');
    expect(await removing.exit).toMatchObject({ code: 0 });
    const log = `${place.directory}/state/create-xerv-deploy/debug.log`;
    expect(removing.raw()).toContain(log);
    expect(removing.raw()).not.toContain(' -> ');
    expect(await readFile(log, 'utf8')).toMatch(/helm\S* uninstall .* -> exit 0$/m);
    expect((await place.kubectl('get', 'pvc', '-o', 'name')).stdout).toBe('');
  });

  it('shows what fails with a choice, and fixes it', async () => {
    const place = await newPlace(cluster);
    const wizard = runWizard(place, ['--plain', '--preset', 'production-raft'], { rows: 60 });
    await wizard.on(/How many replicas\?[\s\S]*needs 7 nodes[\s\S]*\[5\]:/, '7', 'enter');
    const advice = await wizard.on(
      /Press f to let replicas share a node[\s\S]*f: fix XV/,
      'f',
      'enter',
    );
    expect(advice).toContain('Only 6 of 7 replicas');
    await wizard.on(/\[7\]:$/, 'enter');
    await wizard.on(/Which StorageClass[\s\S]*\[1\]:/, 'v', 'enter');
    await wizard.on(/Raft.*\s+Replicas +7\b[\s\S]*y: install/, 'ctrl-c');
    expect(await wizard.exit).toMatchObject({ code: 130 });
  });
});
