import { readFile } from 'node:fs/promises';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { HELM_4, KUBERNETES } from '../../scripts/programs/official-archives.mjs';
import { NEWEST_HELM, NEWEST_KUBERNETES } from '../../scripts/programs/programs.mjs';
import { describeCluster } from '../support/cluster.ts';

describeCluster('the tested versions', ({ tools, kubeconfigs }) => {
  test('are those that the command names', async () => {
    const [kubernetes, helm] = process.env.XERV_DEPLOY_TEST_NEWEST
      ? [NEWEST_KUBERNETES, NEWEST_HELM]
      : [KUBERNETES, HELM_4];
    const args = ['version', '--kubeconfig', kubeconfigs.admin, '-o', 'json'];
    expect(JSON.parse((await execa(tools.kubectl, args)).stdout)).toMatchObject({
      clientVersion: { gitVersion: expect.stringContaining(`v${kubernetes}`) },
      serverVersion: { gitVersion: expect.stringContaining(`v${kubernetes}`) },
    });
    expect((await execa(tools.helm4, ['version', '--short'])).stdout).toContain(`v${helm}`);
  });

  // Compiled programs report whatever version the linker gives them.
  test.each([
    ['newest', `k8s.io/kubernetes v${NEWEST_KUBERNETES}`],
    ['newest-helm', `helm.sh/helm/v4 v${NEWEST_HELM}`],
  ])('are those that the Go module %s pins', async (folder, pin) => {
    const module = await readFile(`scripts/programs/${folder}/go.mod`, 'utf8');
    expect(module).toMatch(new RegExp(`${RegExp.escape(pin)}\\s`));
  });
});
