import { chmod, copyFile, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeCluster, makeNamespace, type SharedCluster } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { pipeline } from '../support/pipeline.ts';
import { type CommandResult, runCommand } from '../support/run-command.ts';
import { program } from '../support/terminal.ts';

/** A printed command: it goes on to the end of its line. */
const commands =
  /(?<=^|\s)(?:(?:kubectl|helm) (?:-|get|history|describe)|create-xerv-deploy [a-z-]+ (?:-|\d)).*$/gm;

const kubeconfig = 'site one.yaml';
const user = ['--as', 'deployer', '--as-group', 'system:masters'];
const given = ['--kubeconfig', kubeconfig, ...user];
const where = {
  kubectl: `--kubeconfig '${kubeconfig}' --context test-cluster --as deployer --as-group system:masters`,
  helm: `--kubeconfig '${kubeconfig}' --kube-context test-cluster --kube-as-user deployer --kube-as-group system:masters`,
  'create-xerv-deploy': `--kubeconfig '${kubeconfig}' --as deployer --as-group system:masters`,
};

describeCluster('printed commands', (cluster) => {
  test('reach the user’s cluster when they are pasted', { tags: 'extended' }, async () => {
    const { run, paste, asked, namespace } = await openSite(cluster);
    const install = ['install', '--preset', 'evaluation', '--yes'];
    const volume = ['--set', 'persistence.enabled=true'];
    const printed = {
      install: await run([...install, ...volume, '--values-out', 'my values.yaml'], 0),
      upgrade: await run(['upgrade', '--image', 'ghcr.io/ml-rust/xerv:crash-loop', '--yes'], 4),
      status: await run(['status'], 1),
      plan: await run(['plan', '--reuse-values', '--replicas', '1', '--out', 'plan.json'], 0),
      check: await run(['check', '--service-monitor'], 3),
    };
    for (const [name, lines] of Object.entries(printed)) {
      expect(lines, name).not.toEqual([]);
      for (const line of lines) expect(line).toContain(placeIn(line));
    }
    expect(printed.install).toContainEqual(expect.stringMatching(/^create-xerv-deploy status /));

    const back = printed.upgrade.find((line) => line.startsWith('create-xerv-deploy rollback 1 '));
    expect(await paste(`${back} --yes`)).toMatchObject({ code: 0 });
    const status = printed.install.find((line) => line.startsWith('create-xerv-deploy status '));
    expect((await paste(status)).stdout).toContain(`is deployed at revision 3`);

    const removed = await run(['uninstall', '--keep-data', '--yes'], 0);
    const erase = removed.find((line) => line.includes('uninstall --delete-data '));
    expect(await paste(`${erase} --confirm=xerv`)).toMatchObject({ code: 0 });
    const claims = await paste(`kubectl ${where.kubectl} -n ${namespace} get pvc -o name`);
    expect(claims).toMatchObject({ code: 0, stdout: '' });
    expect(asked()).toBe(0);
    // Without these flags it is the other cluster.
    await paste('kubectl --context test-cluster get pods');
    expect(asked()).toBeGreaterThan(0);
  });

  test('at the end of an install lead to a pipeline and the logs in four steps', {
    tags: 'extended',
  }, async () => {
    const { run, paste, directory } = await openSite(cluster);
    const raft = ['--preset', 'production-raft', '--replicas', '3'];
    const printed = await run(['install', ...raft, '--no-require-api-key', '--yes'], 0);
    const last = printed.slice(printed.findIndex((line) => line.includes(' port-forward ')));
    expect(last.map((line) => line.split(' ')[1])).toEqual([
      'port-forward',
      'upgrade',
      'status',
      'install',
    ]);
    const [, upgrade, status] = last;

    await writeFile(join(directory, 'FILE'), pipeline);
    expect(await paste(`${upgrade} --dry-run`)).toMatchObject({ code: 0 });
    const logs = (await paste(status)).stdout.match(commands)?.find((line) => / logs /.test(line));
    expect((await paste(logs)).stdout.match(/^\[xerv-\d] .*listening/gm)).toHaveLength(3);
  });

  test('install without a values file if none can be written', async () => {
    const { run, paste, directory } = await openSite(cluster);
    await mkdir(join(directory, 'xerv-values.yaml'));
    const [install] = await run(['install', '--preset', 'evaluation', '--yes'], 1);
    expect(install).toContain('--values-out /dev/null');
    expect(await paste(install)).toMatchObject({ code: 0 });
  });

  test('for a values file keep the command and the release', async () => {
    const { run, paste, directory } = await openSite(cluster);
    await run(['install', '--preset', 'evaluation', '--release', 'shop', '--yes'], 0);
    const written = await readFile(join(directory, 'xerv-values.yaml'), 'utf8');
    const install = /create-xerv-deploy install .*/.exec(written)?.[0];
    expect(await paste(`${install} --dry-run`)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('Already up to date'),
    });

    const encrypted = 'replicaCount: ENC[AES256_GCM,data:x]\nsops: {mac: x}\n';
    await writeFile(join(directory, 'secret.yaml'), encrypted);
    const sops = join(directory, 'bin/sops');
    await writeFile(sops, "#!/bin/sh\ntest \"$*\" = '-d secret.yaml' && echo 'replicaCount: 1'\n");
    await chmod(sops, 0o755);
    const typed = ['upgrade', '-f', 'secret.yaml', '--release', 'shop', '--dry-run'];
    const refused = await run(typed, 2);
    expect(refused).toEqual([expect.stringContaining('create-xerv-deploy upgrade -f - --dry-run')]);
    expect(await paste(`sops -d secret.yaml | ${refused[0]}`)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('Already up to date'),
    });
  });
});

function placeIn(line: string): string {
  const name = line.split(' ')[0] as keyof typeof where;
  return where[name];
}

/**
 * A folder with the kubeconfig of the cluster, for a user whose own kubeconfig has a context of the
 * same name for another one.
 */
async function openSite(cluster: SharedCluster) {
  const namespace = await makeNamespace(cluster);
  const { directory } = await openWorkplace(cluster, namespace);
  const other = await openOtherCluster();
  const bin = join(directory, 'bin');
  const home = join(directory, 'home');
  await mkdir(bin);
  await mkdir(join(home, '.kube'), { recursive: true });
  const site = join(directory, kubeconfig);
  await copyFile(cluster.kubeconfigs.admin, site);
  const text = await readFile(site, 'utf8');
  await writeFile(join(home, '.kube/config'), text.replaceAll(cluster.server, other.address));
  await symlink(cluster.tools.helm4, join(bin, 'helm'));
  await symlink(cluster.tools.kubectl, join(bin, 'kubectl'));
  const ours = join(bin, 'create-xerv-deploy');
  await symlink(program, ours);

  const env = { PATH: `${bin}:${process.env.PATH}`, HOME: home };
  const paste = (line = 'false'): Promise<CommandResult> =>
    runCommand('/bin/sh', ['-c', line], { cwd: directory, env });
  const run = async (args: readonly string[], code: number): Promise<string[]> => {
    const all = [...args, ...given, '-n', namespace];
    const result = await runCommand(ours, all, { cwd: directory, env });
    expect(result, result.stdout + result.stderr).toMatchObject({ code });
    return `${result.stdout}\n${result.stderr}`.match(commands) ?? [];
  };
  return { namespace, directory, run, paste, asked: other.asked };
}

/** Counts requests and answers none. */
async function openOtherCluster() {
  let connections = 0;
  const server = createServer().on('connection', (socket) => {
    connections += 1;
    socket.destroy();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return { address: `https://127.0.0.1:${port}`, asked: () => connections };
}
