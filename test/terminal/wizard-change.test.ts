import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { deployPipeline } from '../support/pipeline.ts';
import { liveValues, newPlace, runWizard } from '../support/wizard.ts';

describeCluster('the wizard on an installed release', (cluster) => {
  it('changes a setting, stops at an image that cannot be pulled, and rolls back from one that crashes', {
    tags: 'strict',
  }, async () => {
    const place = await newPlace(cluster);
    const raft = [
      'install',
      '--no-require-api-key',
      '--backend',
      'raft',
      '--replicas',
      '3',
      '--yes',
    ];
    expect((await place.run(raft)).code).toBe(0);
    // Only the highest pod restarts before the upgrade fails.
    for (const pod of ['xerv-0', 'xerv-2'])
      await deployPipeline(cluster, place.namespace, `pods/${pod}:8080`);
    const wizard = runWizard(place, [], { columns: 140, rows: 45 });
    await wizard.until(/✓ xerv runs XERV 0.1.0 on Raft, revision 1/);
    await wizard.open('Change settings');
    await wizard.on(/What do you want to change\?[\s\S]*Image +ghcr/, 'down');
    await wizard.on(/❯ Image/, 'enter');
    await wizard.on(/❯ Which image\?/, 'enter');
    await wizard.on(/Which image\?[\s\S]*❯ ghcr/, 'ctrl-u', 'ghcr.io/unpullable/xerv:1.0', 'enter');
    await wizard.on(/Upgrade XERV on[\s\S]*→ ghcr.io\/unpullable\/xerv:1.0[\s\S]*\by upgrade/, 'y');
    const refusal = await wizard.on(/XERV was not touched[\s\S]*❯ Choose another image/, 'enter');
    expect(refusal).toContain('the registry has no image ghcr.io/unpullable/xerv:1.0');
    expect(refusal).not.toContain('Roll back');
    const crashing = 'ghcr.io/ml-rust/xerv:1.0-crash-loop';
    await wizard.on(/Which image\?[\s\S]*❯ ghcr/, 'ctrl-u', crashing, 'enter');
    await wizard.on(/Upgrade XERV on[\s\S]*crash-loop[\s\S]*\by upgrade/, 'y');
    const failure = await wizard.on(
      /Upgrading XERV.* failed[\s\S]*❯ Roll back to revision 1/,
      'enter',
    );
    expect(failure).toMatch(/2 of 3 pods run the previous revision/);
    await wizard.on(/Roll back to revision 1 on test-cluster\?[\s\S]*\by roll back/, 'y');
    await wizard.quit();
    expect(await wizard.exit).toMatchObject({ code: 0 });
    expect(wizard.screen()).toContain('Revision 1 is restored.');
    expect(wizard.screen()).not.toContain('In the cluster');
    const { xerv } = JSON.parse((await place.run(['status', '-o', 'json'])).stdout);
    expect(xerv).toMatchObject(
      [['hello@v1'], [], ['hello@v1']].map((pipelines) => ({ pipelines })),
    );
    expect(await liveValues(place)).not.toHaveProperty('image');
    // The values file holds what runs.
    const file = await readFile(join(place.directory, 'xerv-values.yaml'), 'utf8');
    expect(file).not.toMatch(/unpullable|crash-loop/);
  });

  it('ends with the failure if the user backs out after it', async () => {
    const place = await newPlace(cluster);
    const wizard = runWizard(place, [
      '--preset',
      'evaluation',
      '--image',
      'ghcr.io/unpullable/xerv:1.0',
    ]);
    await wizard.on(/\by install/, 'y');
    await wizard.on(/i another image/, 'i');
    await wizard.on(/Which image\?/, 'escape');
    await wizard.on(/Installing XERV failed[\s\S]*❯ Choose another image/, 'down', 'down', 'enter');
    await wizard.on(/\by upgrade/, 'escape');
    expect(await wizard.exit).toMatchObject({ code: 4 });
    expect(wizard.screen()).toContain('The rollout failed');
    expect(wizard.screen()).not.toContain('Nothing was changed');
  });
});
