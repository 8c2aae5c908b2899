import { describe, expect, test } from 'vitest';
import { type Rendering, render } from '../support/render.ts';

const volume = ({ podTemplate }: Rendering, name: string) =>
  podTemplate.spec.volumes.find((each) => each.name === name);
const mountAt = ({ container }: Rendering, path: string) =>
  container.volumeMounts.find(({ mountPath }) => mountPath === path);

const claimed = { enabled: true };

test.concurrent('a pod with a ReadWriteOnce PVC is replaced by Recreate', async () => {
  const rendering = await render({ persistence: claimed });
  expect(rendering.get('Deployment').spec.strategy).toEqual({
    type: 'Recreate',
  });
  expect(volume(rendering, 'data')).toEqual({
    name: 'data',
    persistentVolumeClaim: { claimName: 'xerv-data' },
  });
});

test.concurrent('pods without a PVC are replaced by RollingUpdate', async () => {
  const { spec } = (await render()).get('Deployment');
  // Written out in full: helm cannot remove Kubernetes' own defaults, and Recreate does not allow
  // them.
  expect(spec.strategy).toEqual({
    type: 'RollingUpdate',
    rollingUpdate: { maxSurge: '25%', maxUnavailable: '25%' },
  });
});

describe('volumes with a shared queue', () => {
  const dispatch = { backend: 'redis', redis: { url: 'redis://redis:6379' } };

  test.concurrent('several replicas cannot share a ReadWriteOnce PVC', async () => {
    const rendering = await render({ replicaCount: 2, dispatch, persistence: claimed });
    expect(rendering.find('PersistentVolumeClaim')).toBeUndefined();
    expect(volume(rendering, 'data')).toEqual({ name: 'data', emptyDir: {} });
  });

  test.concurrent('several replicas cannot share an existing PVC', async () => {
    const persistence = { ...claimed, existingClaim: 'mine' };
    const rendering = await render({ replicaCount: 2, dispatch, persistence });
    expect(volume(rendering, 'data')).toEqual({ name: 'data', emptyDir: {} });
  });

  test.concurrent('each replica has its own directory on a ReadWriteMany PVC', async () => {
    const persistence = { ...claimed, accessMode: 'ReadWriteMany' };
    const rendering = await render({ replicaCount: 2, dispatch, persistence });
    expect(rendering.get('PersistentVolumeClaim').spec.accessModes).toEqual(['ReadWriteMany']);
    expect(mountAt(rendering, '/data')?.subPathExpr).toBe('$(POD_NAME)');
    expect(rendering.environment.POD_NAME?.valueFrom).toEqual({
      fieldRef: { fieldPath: 'metadata.name' },
    });
  });
});

test.concurrent('an uninstall keeps the PVC', async () => {
  const persistence = { ...claimed, annotations: { 'helm.sh/resource-policy': 'x', team: 'a' } };
  const { metadata } = (await render({ persistence })).get('PersistentVolumeClaim', 'xerv-data');
  expect(metadata.annotations).toMatchObject({ 'helm.sh/resource-policy': 'keep', team: 'a' });
});

test.concurrent('PVCs of raft are retained', async () => {
  const rendering = await render(
    { dispatch: { backend: 'raft' } },
    {
      args: ['--kube-version', '1.30.0'],
    },
  );
  expect(rendering.workload.spec.persistentVolumeClaimRetentionPolicy).toEqual({
    whenDeleted: 'Retain',
    whenScaled: 'Retain',
  });
});

test.concurrent('the retention policy is left out before Kubernetes 1.27', async () => {
  const rendering = await render(
    { dispatch: { backend: 'raft' } },
    {
      args: ['--kube-version', '1.25.0'],
    },
  );
  expect(rendering.workload.spec).not.toHaveProperty('persistentVolumeClaimRetentionPolicy');
});

test.concurrent('XERV can write to its directories although its image is read-only', async () => {
  const rendering = await render();
  expect(rendering.container.securityContext).toMatchObject({ readOnlyRootFilesystem: true });
  for (const path of ['/data', '/tmp', '/var/lib/xerv']) {
    const mount = mountAt(rendering, path);
    expect(mount?.readOnly, path).toBeUndefined();
    expect(volume(rendering, mount?.name ?? ''), path).toMatchObject({ emptyDir: {} });
  }
});

test.concurrent('with raft, the log is on the PVC', async () => {
  const rendering = await render({ dispatch: { backend: 'raft' } });
  expect(mountAt(rendering, '/data')).toEqual({ name: 'data', mountPath: '/data' });
  expect(mountAt(rendering, '/var/lib/xerv')?.name).toBe('data');
  expect(volume(rendering, 'data')).toBeUndefined();
  expect(volume(rendering, 'tmp')).toEqual({ name: 'tmp', emptyDir: {} });
});

describe('/tmp/xerv, where the crate’s server writes', () => {
  const mine = { name: 'mine', persistentVolumeClaim: { claimName: 'mine' } };
  const mounting = (mount: object) => ({
    persistence: claimed,
    extraVolumes: [mine],
    extraVolumeMounts: [{ name: 'mine', ...mount }],
  });

  test.concurrent.each([
    ['raft', { dispatch: { backend: 'raft' } }],
    ['one PVC', { persistence: claimed }],
    ['a shared PVC', { persistence: { ...claimed, accessMode: 'ReadWriteMany' }, replicaCount: 2 }],
    ['the user’s volume at /data', mounting({ mountPath: '/data', subPath: 'xerv' })],
  ])('is the same directory as /data with %s', async (_, values) => {
    const rendering = await render(values);
    expect(mountAt(rendering, '/tmp/xerv')).toEqual({
      ...mountAt(rendering, '/data'),
      mountPath: '/tmp/xerv',
    });
  });

  test.concurrent.each([
    ['without a volume', {}],
    ['over the user’s volume there', mounting({ mountPath: '/tmp/xerv/' })],
    ['over the user’s volume at /tmp', mounting({ mountPath: '/tmp' })],
    ['in a read-only /tmp', mounting({ name: 'tmp', mountPath: '/tmp', readOnly: true })],
  ])('is not mounted %s', async (_, values) => {
    expect(mountAt(await render(values), '/tmp/xerv')).toBeUndefined();
  });
});

test.concurrent('an init container can make XERV the owner of its volume', async () => {
  const volumePermissions = { enabled: true };
  const dispatch = { backend: 'raft' };
  const raft = await render({ volumePermissions, dispatch, initContainers: [{ name: 'mine' }] });
  expect(raft.podTemplate.spec.initContainers).toMatchObject([
    {
      image: raft.container.image,
      command: ['chown', '-R', '1000', '/data', '/var/lib/xerv'],
      securityContext: { runAsUser: 0, runAsNonRoot: false },
      volumeMounts: [mountAt(raft, '/data'), mountAt(raft, '/var/lib/xerv')],
    },
    { name: 'mine' },
  ]);

  expect((await render({ volumePermissions })).podTemplate.spec).not.toHaveProperty(
    'initContainers',
  );
});
