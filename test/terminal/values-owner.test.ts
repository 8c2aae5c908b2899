import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

describeCluster('a values file of another release', (cluster) => {
  it('may start a new release, after a note or the wizard’s question', async () => {
    const { env, directory, run } = await newPlace(cluster);
    const team = await makeNamespace(cluster);
    // With the line ends of a checkout on Windows.
    const header = ['create-xerv-deploy:', 'context: test-cluster', 'cluster: another'];
    const lines = [...header, `namespace: ${team}`, 'release: flows'].map((line) => `# ${line}`);
    await writeFile(join(directory, 'team.yaml'), [...lines, 'replicaCount: 1'].join('\r\n'));
    const unnamed = { ...env, XERV_DEPLOY_NAMESPACE: '', XERV_DEPLOY_CONTEXT: 'test-cluster' };
    const args = ['--release', 'flows'];

    const tried = await run(['install', '-f', 'team.yaml', ...args, '--dry-run'], { env: unnamed });
    expect(tried.code).toBe(0);
    expect(tried.stdout).toContain(`still names flows in namespace ${team}`);

    const wizard = runWizard({ env: unnamed, directory }, args, { columns: 140 });
    await wizard.on(/How do you want to run XERV\?/, ...Array(6).fill('down'), 'enter');
    await wizard.on(/❯ \.\/team\.yaml/, 'enter');
    await wizard.on(/Which release do you mean\?/, 'enter');
    expect(await wizard.on(/Install flows on/, 'ctrl-c')).toContain(`∙ namespace ${team}`);
    await wizard.exit;
  });
});
