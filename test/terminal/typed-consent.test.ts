import { expect, it } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { runInTerminal } from '../support/terminal.ts';

const ctrlC = '\u0003';
const ctrlW = '\u0017';
const keypadEnter = '\u001bOM';

describeCluster('install on a terminal', (cluster) => {
  it('needs the release’s name to open the API or to change the backend', async () => {
    const namespace = await makeNamespace(cluster);
    const { env, directory, kubectl } = await openWorkplace(cluster, namespace);
    // Wide enough for the question to fit on one line.
    const options = { env, cwd: directory, columns: 300 };
    const open = ['install', '--set', 'ingress.enabled=true', '--no-require-api-key'];
    const names = async () => (await kubectl('get', 'deployment,ingress', '-o', 'name')).stdout;

    const mistyped = runInTerminal(open, options);
    await mistyped.until(/The API has no protection .* type the release's name \(xerv\)/);
    mistyped.write('yes');
    await mistyped.until(/\(xerv\): yes/);
    mistyped.write('\r');
    await mistyped.until(/That is not xerv\. Try again/);
    mistyped.write('\r');
    expect((await mistyped.exit).code).toBe(130);
    expect(mistyped.screen()).toContain('Nothing was changed');
    expect(await names()).toBe('');

    const typed = runInTerminal(open, options);
    await typed.until(/type the release's name \(xerv\)/);
    typed.write(`typo${ctrlW}xerv`);
    await typed.until(/\(xerv\): xerv/);
    typed.write(keypadEnter);
    expect((await typed.exit).code).toBe(0);
    expect(await names()).toContain('ingress.networking.k8s.io/xerv');

    const closed = ['--set', 'ingress.enabled=false', '--backend', 'raft', '--replicas', '3'];
    const moved = runInTerminal(['upgrade', ...closed], options);
    const asked = await moved.until(/The backend changes .* type the release's name \(xerv\)/);
    expect(asked).not.toMatch(/^\? .*The API has no protection/m);
    moved.write(ctrlC);
    expect((await moved.exit).code).toBe(130);
    expect(await names()).toContain('deployment.apps/xerv');
  });
});
