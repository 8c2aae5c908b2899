import { randomBytes } from 'node:crypto';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';
import { runCommand } from '../support/run-command.ts';

describeCluster('a user whose only namespace is in the context', (cluster) => {
  test('gets a command for it instead of the default namespace', async () => {
    const { run, directory } = await openWorkplace(cluster, 'xerv', { user: 'editor' });
    const kubeconfig = join(directory, 'mine.yaml');
    await copyFile(cluster.kubeconfigs.editor, kubeconfig);
    await runCommand(cluster.tools.kubectl, [
      ...['--kubeconfig', kubeconfig, 'config', 'set-context', '--current', '--namespace=team-a'],
    ]);
    const env = { KUBECONFIG: kubeconfig };
    const name = `one-${randomBytes(3).toString('hex')}`;
    const release = ['--release', name];
    const printedFor = async (typed: string) => {
      const { code, stdout, stderr } = await run([...typed.split(' '), ...release], { env });
      expect(code, typed).toBe(3);
      const printed = /create-xerv-deploy (.*-n team-a --release \S+)/.exec(`${stdout}${stderr}`);
      expect(printed?.[1], typed).toMatch(new RegExp(`^${typed} .*--release ${name}$`));
      return printed?.[1]?.split(' ') ?? [];
    };
    for (const command of ['status', 'check', 'uninstall']) await printedFor(command);
    const install = await printedFor('install --log-level debug');
    const done = await run([...install, '--yes', '-o', 'json'], { env });
    onTestFinished(async () => {
      await run(['uninstall', '-n', 'team-a', ...release, '--yes'], { env });
    });
    expect(outcomeOf(done), done.stderr).toMatchObject({ outcome: 'done' });

    // Nobody named the namespace xerv now.
    const unnamed = { ...env, XERV_DEPLOY_NAMESPACE: '' };
    const status = await run(['status', ...release], { env: unnamed });
    expect(status.stdout).toMatch(
      / in namespace team-a on [\s\S]*team-a is the namespace of your context/,
    );

    // A change does not guess, and its printed command reaches the release.
    const guess = await run(['uninstall', ...release, '--yes'], { env: unnamed });
    expect(guess.code, guess.stderr).toBe(2);
    const printed = /create-xerv-deploy (.*-n team-a --release \S+)/.exec(guess.stderr)?.[1] ?? '';
    expect((await run([...printed.split(' '), '--yes'], { env: unnamed })).code).toBe(0);
  });
});
