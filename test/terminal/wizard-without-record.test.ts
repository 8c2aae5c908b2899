import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeCluster, kubectl } from '../support/cluster.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

describeCluster('the wizard on a XERV without a helm record', (cluster) => {
  it('refuses to uninstall it, and starts a take-over from the values files', async () => {
    const place = await newPlace(cluster);
    const { stdout: input } = await place.run(['render', '--xerv-version', '0.1.1']);
    await kubectl(cluster, ['-n', place.namespace, 'apply', '-f', '-'], { input });
    await writeFile(join(place.directory, 'old.yaml'), 'image: {tag: 0.1.0}\n');

    expect(await runWizard(place, ['uninstall']).exit).toMatchObject({ code: 3 });

    const wizard = runWizard(place);
    await wizard.on(/Tool +kubectl apply[\s\S]*Take over/, 'down', 'down');
    await wizard.on(/❯ Take over/, 'enter');
    await wizard.on(/❯ Continue/, 'enter');
    await wizard.on(/❯ \.\/old\.yaml/, 'enter');
    expect(await wizard.on(/Type xerv to install/, 'ctrl-c')).toContain('version: 0.1.1 → 0.1.0');
    await wizard.exit;
  });
});
