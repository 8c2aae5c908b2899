import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';

describeCluster('what changes outside the release', (cluster) => {
  test('a rotated password shows until the pods restart', { tags: 'strict' }, async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    const url = (word: string) => `redis://:${word}@redis.example:6379`;
    const create = () =>
      kubectl('create', 'secret', 'generic', 'mine', `--from-literal=url=${url('first-word')}`);
    const said = 'Secret mine changed after the pods started';
    await create();
    expect(
      await run(['install', '--backend', 'redis', '--redis-secret', 'mine', '--yes']),
    ).toMatchObject({ code: 0 });
    await kubectl('delete', 'secret', 'mine');
    await create();
    await kubectl('label', 'secret', 'mine', 'team=a');
    expect((await run(['status'])).stdout).not.toContain(said);

    await kubectl(
      'patch',
      'secret',
      'mine',
      '-p',
      JSON.stringify({ stringData: { url: url('second-word') } }),
    );
    const [upgrade, status] = await Promise.all([run(['upgrade']), run(['status'])]);
    for (const result of [upgrade, status]) {
      expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining(said) });
      expect(result.stdout).not.toContain('Already up to date');
      expectNoSecret(result, 'first-word', 'second-word');
    }
    expect(status.stdout).toMatch(/Restart the pods: create-xerv-deploy restart/);
    expect(await run(['restart', '--yes'])).toMatchObject({ code: 0 });
    expect((await run(['status'])).stdout).not.toContain(said);
  });

  test('a load balancer shows once it has an address', { tags: 'extended' }, async () => {
    const { run, kubectl, paste, namespace } = await openWorkplace(
      cluster,
      await makeNamespace(cluster),
    );
    const exposed = ['--preset', 'evaluation', '--expose', 'load-balancer'];
    const install = await run(['install', ...exposed, '--yes']);
    expect(install.code).toBe(0);
    expect(install.stdout).toMatch(
      /not yet: the load balancer .* has no address[\s\S]*port-forward/,
    );

    const { stdout: uid } = await kubectl(
      'get',
      'service',
      'xerv',
      '-o',
      'jsonpath={.metadata.uid}',
    );
    const event = {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: 'failed', namespace },
      type: 'Warning',
      reason: 'SyncLoadBalancerFailed',
      message: 'no subnet',
      involvedObject: { kind: 'Service', name: 'xerv', namespace, uid },
    };
    await paste(`echo '${JSON.stringify(event)}' | kubectl create -f -`);
    expect(await run(['status'])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('SyncLoadBalancerFailed: no subnet'),
    });

    const status = { loadBalancer: { ingress: [{ ip: '203.0.113.7' }] } };
    await kubectl(
      'patch',
      'service',
      'xerv',
      '--subresource=status',
      '-p',
      JSON.stringify({ status }),
    );
    expect((await run(['status'])).stdout).toMatch(/From outside +http:\/\/203\.0\.113\.7:8080/);
  });
});
