import { expect, test } from 'vitest';
import {
  describeCluster,
  eventually,
  kubectl,
  kubectlJson,
  makeNamespace,
} from '../support/cluster.ts';
import { apply, podManifest } from '../support/pods.ts';

interface ContainerStatus {
  readonly name: string;
  readonly ready: boolean;
  readonly state: {
    readonly waiting?: { readonly reason: string; readonly message: string };
    readonly terminated?: { readonly exitCode: number };
  };
}

interface Pod {
  readonly status: {
    readonly phase: string;
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

// The product's own tests show the other behaviours: crashes, slow starts, volumes that grow …
describeCluster('simulated pods', (cluster) => {
  const makePod = async (options: Parameters<typeof podManifest>[1]) => {
    const namespace = await makeNamespace(cluster);
    await apply(cluster, namespace, podManifest('pod', options));
    return namespace;
  };
  const waitForPod = (namespace: string, isExpected: (status: Pod['status']) => unknown) =>
    eventually(async () => {
      const { status } = await kubectlJson<Pod>(cluster, ['get', 'pod', 'pod', '-n', namespace]);
      return isExpected(status) ? status : undefined;
    });

  test('start their containers after the init containers', async () => {
    const initContainers = [
      { name: 'prepare', image: 'registry.example/prepare:1' },
      { name: 'proxy', image: 'registry.example/proxy:1', restartPolicy: 'Always' },
    ];
    const namespace = await makePod({
      spec: { initContainers, containers: [{ name: 'xerv', image: 'registry.example/xerv:1' }] },
    });

    const status = await waitForPod(
      namespace,
      ({ containerStatuses }) => containerStatuses?.[0]?.ready,
    );

    expect(status.initContainerStatuses).toMatchObject([
      { name: 'prepare', state: { terminated: { exitCode: 0 } } },
      { name: 'proxy', ready: true, state: { running: {} } },
    ]);
  });

  test('fail with an init container, if they never restart', async () => {
    const initContainers = [{ name: 'prepare', image: 'registry.example/prepare:1-failed' }];
    const namespace = await makePod({ spec: { initContainers, restartPolicy: 'Never' } });

    expect(await waitForPod(namespace, ({ phase }) => phase === 'Failed')).toMatchObject({
      initContainerStatuses: [{ state: { terminated: { exitCode: 1 } } }],
      containerStatuses: [{ state: { waiting: { reason: 'PodInitializing' } } }],
    });
  });

  test('do not start with an unknown behaviour, and list the known ones', async () => {
    const namespace = await makePod({ labels: { 'test.xerv.io/behaviour': 'crash-lop' } });

    const status = await waitForPod(
      namespace,
      ({ containerStatuses }) => containerStatuses?.[0]?.state.waiting?.message,
    );

    expect(status.containerStatuses?.[0]?.state.waiting?.message).toMatch(
      /no behaviour is called "crash-lop"; there are .*crash-loop/,
    );
  });

  test('get a volume in the zone of their node', async () => {
    const namespace = await makeNamespace(cluster);
    const claim = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data' },
      spec: {
        storageClassName: 'fast-ssd',
        accessModes: ['ReadWriteOnce'],
        resources: { requests: { storage: '1Gi' } },
      },
    };
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    await apply(cluster, namespace, claim, podManifest('pod', { spec: { volumes } }));
    const running = ['wait', 'pod/pod', '--for=condition=Ready', '--timeout=60s', '-n', namespace];
    expect(await kubectl(cluster, running)).toMatchObject({ code: 0 });

    const { items } = await kubectlJson<{
      items: { spec: { claimRef: { namespace: string }; nodeAffinity?: object } }[];
    }>(cluster, ['get', 'pv']);

    const volume = items.find(({ spec }) => spec.claimRef.namespace === namespace);
    expect(JSON.stringify(volume?.spec.nodeAffinity)).toContain('topology.kubernetes.io/zone');
  });
});
