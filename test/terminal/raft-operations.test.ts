import { expect, it } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { runCommand } from '../support/run-command.ts';

const raft = ['install', '--backend', 'raft', '--replicas', '3', '--storage-size', '1Gi', '--yes'];

describeCluster('a raft cluster in operation', (cluster) => {
  /** Runs the kubectl commands in a text, exactly as printed. */
  const runCommands = async (text: string) => {
    for (const command of text.match(/kubectl .*(?:patch|delete) (?:pvc|statefulset) .*/g) ?? []) {
      const { code, stderr } = await runCommand(
        '/bin/sh',
        ['-c', command.replace(/^kubectl/, '"$KUBECTL"')],
        { env: { KUBECTL: cluster.tools.kubectl, KUBECONFIG: cluster.kubeconfigs.admin } },
      );
      expect(code, `${command}: ${stderr}`).toBe(0);
    }
  };

  it('says that the volumes keep their class under a new StatefulSet', async () => {
    const here = await openWorkplace(cluster, await makeNamespace(cluster));
    await here.run(['install', '--backend', 'raft', '--replicas', '1', '--yes']);
    await here.kubectl('delete', 'statefulset', 'xerv', '--cascade=orphan');
    const done = await here.run(['upgrade', '--storage-class', 'fast-ssd', '--yes']);
    const text = `${done.stdout}${done.stderr}`.replace(/\s+/g, ' ');
    expect(done.code, text).toBe(0);
    expect(text).toContain('added: class fast-ssd, for new volumes only');
    expect(text).toContain('To undo a rollback would be refused');
    expect(text).toContain('for new volumes. 1 existing volume keeps class standard.');
  });

  it('gets a deleted StatefulSet back without a restart', async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    expect((await run(raft)).code).toBe(0);
    const pods = async () =>
      (await kubectl('get', 'pods', '-o', 'jsonpath={.items[*].metadata.uid}')).stdout;
    const before = await pods();
    await kubectl('delete', 'statefulset', 'xerv', '--cascade=orphan');

    const gone = await run(['status']);
    expect(gone.stdout).toContain('StatefulSet xerv is gone');
    expect(gone.stdout).toContain('recreate it from the live values: create-xerv-deploy upgrade');
    expect((await run(['upgrade', '--yes'])).code).toBe(0);
    expect(await pods()).toBe(before);
  });

  it('the plan warns of old volumes before members come back', async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    expect((await run([...raft.slice(0, 4), '5', ...raft.slice(5)])).code).toBe(0);
    const fewer = await run(['upgrade', '--replicas', '3', '--yes']);
    expect(fewer.code).toBe(0);

    const plan = await run(['plan', '--reuse-values', '--replicas', '5']);
    expect(plan.stdout).toMatch(/data-xerv-3 +1Gi +is used again, with its old data/);
    expect(plan.stdout).toContain('New members would start with the data of earlier ones.');
    await runCommands(plan.stdout);
    expect((await kubectl('get', 'pvc', '-o', 'name')).stdout.match(/\S+/g)).toHaveLength(3);
    const empty = await run(['plan', '--reuse-values', '--replicas', '5']);
    expect(empty.stdout).toMatch(/data-xerv-3 +1Gi +new and empty/);
    expect(empty.stdout).not.toContain('New members would start');
  });
});
