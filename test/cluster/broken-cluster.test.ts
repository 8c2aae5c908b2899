import { expect, test } from 'vitest';
import {
  describeCluster,
  eventually,
  kubectl,
  kubectlJson,
  makeNamespace,
  type SharedCluster,
} from '../support/cluster.ts';
import { applyObjects } from '../support/facts.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { useOwnCluster } from '../support/own-cluster.ts';
import { runCommand } from '../support/run-command.ts';

describeCluster('a cluster with a fault', (cluster) => {
  let own: SharedCluster;
  useOwnCluster(
    cluster,
    (given) => {
      own = given;
    },
    { nodes: { count: 3, zones: 1 } },
  );

  // First: its volumes need the default StorageClass.
  test('a drain is named with the command that ends it', { tags: 'extended' }, async () => {
    const namespace = await makeNamespace(own);
    const { run, kubectl, paste } = await openWorkplace(own, namespace);
    const install = 'install --backend raft --replicas 3 --set podAntiAffinity.type=required --yes';
    expect(await run(install.split(' '))).toMatchObject({ code: 0 });
    const { stdout: node } = await kubectl('get', 'pod', 'xerv-2', '-ojsonpath={.spec.nodeName}');
    await kubectl('cordon', node);
    // kubectl 1.34 may wait for ever if a pod of the same name comes at once.
    await kubectl('delete', 'pod', 'xerv-2', '--wait=false');

    const diagnosis = await eventually(async () =>
      JSON.parse((await run(['status', '-o', 'json'])).stdout).diagnoses.find(
        ({ cause }: { cause: string }) => cause === 'unschedulable',
      ),
    );
    expect(diagnosis.message).toBe(`xerv-2 fits on no node: node ${node} is cordoned`);
    const refused = await run(['upgrade', '--log-level', 'warn', '--yes']);
    expect(refused.stderr).toContain(`uncordon ${node}`);

    const [command = ''] = /kubectl .*/.exec(diagnosis.next) ?? [];
    expect(await paste(command)).toMatchObject({ code: 0 });
    await eventually(async () => {
      const { health } = JSON.parse((await run(['status', '-o', 'json'])).stdout);
      return health === 'healthy' ? true : undefined;
    });
  });

  test('without a default StorageClass, the printed command lets a waiting PVC bind', async () => {
    const classes = await kubectlJson<{ items: { metadata: { name: string } }[] }>(own, [
      ...['get', 'storageclasses'],
    ]);
    const others = classes.items
      .map(({ metadata }) => metadata.name)
      .filter((name) => name !== 'standard');
    await kubectl(own, ['delete', 'storageclass', ...others]);
    const unmark = 'storageclass.kubernetes.io/is-default-class=false';
    await kubectl(own, ['annotate', 'storageclass', 'standard', unmark, '--overwrite']);
    const place = await openWorkplace(own, await makeNamespace(own));

    const args = ['--set', 'persistence.enabled=true', '--skip-check', 'XV-301=it comes later'];
    const { code, stdout, stderr } = await place.run(['install', ...args, '--yes']);

    expect(code).toBe(4);
    const [command = ''] = /kubectl .*annotate storageclass .*/.exec(`${stdout}${stderr}`) ?? [];
    expect(`${stdout}${stderr}`).not.toContain('--delete-data');
    const pasted = command.replace(/^kubectl/, own.tools.kubectl);
    expect(await runCommand('/bin/sh', ['-c', pasted], { env: place.env })).toMatchObject({
      code: 0,
    });
    const phase = await eventually(async () => {
      const found = await place.kubectl('get', 'pvc', '-o', 'jsonpath={.items[*].status.phase}');
      return found.stdout === 'Bound' ? found.stdout : undefined;
    }, 60_000);
    expect(phase).toBe('Bound');
  });

  // Last: no namespace of this cluster can be deleted any more.
  test('a removed add-on whose API is still registered blocks the deletion of every namespace', async () => {
    const namespace = await makeNamespace(own);
    const { run, kubectl } = await openWorkplace(own, namespace);
    const group = `${namespace}.example.com`;
    const version = 'v1beta1';
    const name = `${version}.${group}`;
    const service = { name: 'adapter', namespace: 'monitoring' };
    await applyObjects(own, [
      {
        apiVersion: 'apiregistration.k8s.io/v1',
        kind: 'APIService',
        metadata: { name },
        spec: {
          group,
          version,
          groupPriorityMinimum: 100,
          versionPriority: 100,
          insecureSkipTLSVerify: true,
          service,
        },
      },
    ]);
    await kubectl('delete', 'namespace', namespace, '--wait=false');

    const command = new RegExp(`kubectl .*delete apiservice ${name}`);
    const failure = '--for=condition=NamespaceDeletionDiscoveryFailure';
    await kubectl('wait', `namespace/${namespace}`, failure, '--timeout=60s');
    const output = await run(['status']);
    expect(output.stdout).toMatch(command);
    expect(output.stdout).toContain('Restore Service monitoring/adapter');
    expect((await run(['install', '--yes'])).stderr).toMatch(command);
  });
});
