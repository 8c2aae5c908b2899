import { expect, test } from 'vitest';
import { storageProblems } from '../../../../src/checks/storage/storage-classes.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { checkInput } from '../../../support/check-input.ts';
import { printed } from '../../../support/printed.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const target = { context: 'lab', namespace: 'flows', release: 'xerv', flags: undefined };
const wanted = parseManifest(`
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: xerv-data}
spec: {resources: {requests: {storage: 1Gi}}}
`);
const storageClass = (name: string, provisioner: string, isDefault = false) => ({
  metadata: {
    name,
    annotations: { 'storageclass.kubernetes.io/is-default-class': String(isDefault) },
  },
  provisioner,
});
const pending = (storageClassName: string, volumeName = '') => ({
  metadata: { name: 'xerv-data' },
  spec: { storageClassName, volumeName },
  status: { phase: 'Pending' },
});

/** The results for these classes and drivers, and optionally an earlier claim. */
function find(classes: object[], drivers: readonly string[], claim?: object) {
  const transport = fakeTransport(({ path }) => {
    const name = path.split('/').at(-1) ?? '';
    if (path.includes('/storageclasses')) return { json: { metadata: {}, items: classes } };
    const found = path.includes('/csidrivers/')
      ? drivers.includes(name) && { metadata: {} }
      : claim;
    return found ? { json: found } : { status: 404, json: { kind: 'Status', reason: 'NotFound' } };
  });
  return storageProblems(checkInput({ target, objects: wanted }), createApi(transport, 1_000));
}

test.each([
  ['kubernetes.io/aws-ebs', 'ebs.csi.aws.com'],
  ['rbd.csi.ceph.com', 'rbd.csi.ceph.com'],
])('XV-301: a default class of %s needs the driver %s', async (provisioner, driver) => {
  const classes = [storageClass('gp2', provisioner, true)];
  expect(await find(classes, [driver])).toEqual([]);
  expect(await find(classes, [])).toMatchObject([
    {
      message: `StorageClass gp2 needs the driver ${driver}, which this cluster does not have.`,
    },
  ]);
});

test.each([
  'rancher.io/local-path',
  // AWS runs the driver of EKS Auto Mode.
  'ebs.csi.eks.amazonaws.com',
])('XV-301: a default class of %s needs no driver in the cluster', async (provisioner) => {
  expect(await find([storageClass('usual', provisioner, true)], [])).toEqual([]);
});

test('an earlier unbound claim keeps its class, and may be deleted', async () => {
  const classes = [
    storageClass('gp2', 'kubernetes.io/aws-ebs'),
    storageClass('standard', 'rancher.io/local-path', true),
  ];
  const stuck = {
    message: 'xerv-data from an earlier install waits for a volume that will never be created.',
    remedies: [
      { text: expect.stringMatching(/empty PVCs.*kubectl .*-n flows delete pvc xerv-data$/) },
    ],
  };
  expect(printed(await find(classes, [], pending('gp2')))).toMatchObject([stuck]);
  expect(printed(await find(classes, [], pending('gone')))).toMatchObject([stuck]);
  // It waits for its pod, or has its volume.
  expect(await find(classes, [], pending('standard'))).toEqual([]);
  expect(await find(classes, [], pending('gp2', 'pvc-1'))).toEqual([]);
});
