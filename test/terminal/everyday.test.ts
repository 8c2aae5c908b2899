import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { noSocket } from '../support/no-socket.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { endPod } from '../support/pods.ts';
import { untilNoneRuns } from '../support/processes.ts';
import { program } from '../support/terminal.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

const image = 'ghcr.io/ml-rust/xerv:0.1.0';
const broken = 'ghcr.io/ml-rust/xerv:x-crash-loop';

describeCluster('the week after an install', (cluster) => {
  const everywhere = (user: 'admin' | 'viewer' | 'nobody') => ({
    env: { XERV_DEPLOY_NAMESPACE: '', KUBECONFIG: cluster.kubeconfigs[user] },
  });

  test('list, history, logs and status describe a release and its failed upgrade', {
    tags: 'strict',
  }, async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl, paste } = await openWorkplace(cluster, namespace);
    const json = async (command: string, options = {}) =>
      JSON.parse((await run([command, '-o', 'json'], options)).stdout);
    await run(['install', '--preset', 'evaluation', '--set', 'nameOverride=flows', '--yes']);
    const row = {
      namespace,
      name: 'xerv',
      backend: 'memory',
      image,
      ready: 1,
      wanted: 1,
      revision: 1,
      state: 'running',
    };
    expect((await json('list', everywhere('admin'))).releases).toContainEqual(row);
    expect(await json('list', everywhere('viewer'))).toMatchObject({
      releases: expect.arrayContaining([{ ...row, revision: null }]),
      notices: [expect.stringContaining("no permission to read helm's records")],
    });
    const viewed = await run(['logs', '--tail', '1', '-n', namespace], everywhere('viewer'));
    expect(viewed.stdout).toMatch(/^\[xerv-flows-\S+] .*\n$/);

    // A reader that stops early ends the command.
    expect(await paste(`'${process.execPath}' '${program}' logs -f | true`)).toMatchObject({
      stderr: '',
    });
    await untilNoneRuns(`--namespace=${namespace}`);

    const failed = await run(['upgrade', '--image', broken, '--yes']);
    expect(failed.stdout).toContain('create-xerv-deploy logs --previous ');
    expect(await run(['logs', '-p'])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^\[xerv-flows-/),
      stderr: expect.stringContaining('has not restarted.'),
    });
    expect((await json('history')).revisions).toMatchObject([
      { revision: 1, state: 'ran', change: 'the first install' },
      { revision: 2, state: 'failed', status: 'deployed', change: 'XERV x-crash-loop' },
    ]);
    expect((await run(['list'])).stdout).toMatch(/ xerv +memory +1\/1 +2 +failed +ghcr/);
    expect((await run(['status'])).stdout).toContain(
      `image ${broken} (some pods run ${image}), mesh none, autoscaler none`,
    );

    await kubectl('delete', 'deployments', '--all');
    expect((await json('list')).releases).toMatchObject([{ revision: 2, state: 'no-pods' }]);
  });

  test('the wizard shows history and logs, and restarts the pods', {
    tags: ['strict', 'extended'],
  }, async () => {
    const place = await newPlace(cluster);
    await place.run(['install', '--preset', 'evaluation', '--yes']);
    const wizard = runWizard(place, []);
    await wizard.open('History');
    await wizard.on(/ran +XERV \S+, the first install/, 'escape');
    // The cursor is where it was.
    await wizard.on(/❯ History/, 'up', 'enter');
    await wizard.on(/\[xerv-\S+] [\s\S]*listening/, 'escape');
    await wizard.open('Restart');
    await wizard.on(/\by restart/, 'y');
    expect(await wizard.quit()).toMatch(/✓ xerv runs XERV.*✓ Restarted the pods\./s);
    expect(await wizard.exit).toMatchObject({ code: 0 });
  });

  test('logs waits for a slow reader, and leaves out an evicted pod', {
    tags: 'extended',
  }, async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl, paste } = await openWorkplace(cluster, namespace);
    await run(['install', '--preset', 'evaluation', '--yes']);
    const { stdout: evicted } = await kubectl('get', 'pods', '-o=jsonpath={..metadata.name}');
    await endPod(cluster, namespace, evicted);
    await kubectl('scale', 'deployment/xerv', '--replicas=2');
    await kubectl('rollout', 'status', 'deployment/xerv');
    await kubectl('annotate', 'pods', '--all', 'test.xerv.io/log-lines=5000');
    const logs = `'${process.execPath}' '${program}' logs`;

    // Without a folder for the proxy's socket, each request starts a kubectl.
    for (const start of ['', `TMPDIR=${noSocket}`]) {
      const slowly = '(read -r first; sleep 4; cat)';
      const { stdout, stderr } = await paste(
        `(${start} ${logs} --request-timeout 3s; echo "code $?" >&2) | ${slowly}`,
      );
      expect(stderr).toMatch(new RegExp(`^1 old pod .*${evicted} .*code 0\\n$`, 's'));
      const runs = [...stdout.matchAll(/"Run (\d+) done".*orders@v1"/g)].map(([, run]) =>
        Number(run),
      );
      expect(runs).toEqual(Array.from({ length: 9_999 }, (_, index) => (index + 1) >> 1));
      expect(await paste(`(${start} ${logs}; echo "code $?" >&2) | head -n 1`)).toMatchObject({
        stderr: 'code 0\n',
      });
    }
    const followed = await paste(`${logs} --follow | head -n 1`);
    expect(followed.stderr).toMatch(/^1 old pod /);
    expect(followed.stderr).not.toContain('Could not read');
  });

  test('list says which namespaces it could read, and fails if there is none', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl, paste, directory } = await openWorkplace(cluster, namespace);
    await kubectl('create', 'rolebinding', 'dev', '--clusterrole=edit', '--user=dev');
    await paste(
      `cp "$KUBECONFIG" own && kubectl --kubeconfig own config set-context --current --namespace ${namespace}`,
    );
    expect(
      await run(['list', '--as', 'dev', '--kubeconfig', `${directory}/own`], everywhere('admin')),
    ).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(`This list covers only ${namespace}.`),
    });
    expect(await run(['list'], everywhere('nobody'))).toMatchObject({ code: 3, stdout: '' });
  });

  test.for([
    [['logs', '--since', 'yesterday', '--tail', 'x'], 2, /--since cannot be.*--tail cannot be/s],
    [['port-forward', '70000'], 2, /The port cannot be "70000"/],
    [['logs'], 3, /Found no XERV pods.*create-xerv-deploy list -A/s],
    [['history'], 3, /Found no XERV revisions.*create-xerv-deploy list -A/s],
  ] as const)('%j is refused', async ([args, code, message]) => {
    const { run } = await openWorkplace(cluster, 'no-such-namespace');
    expect(await run(args)).toMatchObject({ code, stderr: expect.stringMatching(message) });
  });
});
