import { expect, test } from 'vitest';
import { openLab } from '../../../support/memory/lab.ts';

const fitting = {
  storageClassName: 'manual',
  capacity: { storage: '20Gi' },
  accessModes: ['ReadWriteOnce'],
};
const single = '--persistence --persistence-class manual';
const threeMembers = '--backend raft --replicas 3 --storage-class manual';
const ownClaim = { namespace: 'xerv', name: 'xerv-data' };

async function checkWithoutClasses(flags: string, volumes: readonly object[]) {
  const { api, run } = await openLab();
  api.objects = api.objects.filter(({ kind }) => kind !== 'StorageClass');
  for (const [index, spec] of volumes.entries())
    api.put({
      kind: 'PersistentVolume',
      metadata: { name: `by-hand-${index}` },
      spec: { ...fitting, ...spec },
    });
  return run(`check ${flags}`);
}

test.each([
  { what: 'a free volume', volumes: [{}], code: 0 },
  { what: 'a volume that is reserved for it', volumes: [{ claimRef: ownClaim }], code: 0 },
  {
    what: 'a volume without a class',
    flags: '--persistence',
    volumes: [{ storageClassName: '' }],
    code: 0,
  },
  { what: 'a volume for each member', flags: threeMembers, volumes: [{}, {}, {}], code: 0 },
  { what: 'too few volumes', flags: threeMembers, volumes: [{}, {}], code: 3 },
  { what: 'no volume', volumes: [], code: 3 },
  { what: 'a small volume', volumes: [{ capacity: { storage: '1Gi' } }], code: 3 },
  { what: 'another class', volumes: [{ storageClassName: 'other' }], code: 3 },
  { what: 'another access mode', volumes: [{ accessModes: ['ReadOnlyMany'] }], code: 3 },
  { what: 'a block device', volumes: [{ volumeMode: 'Block' }], code: 3 },
  { what: 'a neighbour’s volume', volumes: [{ claimRef: { ...ownClaim, name: 'shop' } }], code: 3 },
  { what: 'a released volume', volumes: [{ claimRef: { ...ownClaim, uid: 'old' } }], code: 3 },
])(
  'without a StorageClass, $what leads to exit code $code',
  async ({ flags = single, volumes, code }) => {
    const result = await checkWithoutClasses(flags, volumes);
    expect(result.code, result.text).toBe(code);
  },
);

test('a cluster without classes is not told to name one', async () => {
  const { text } = await checkWithoutClasses('--persistence', []);
  expect(text).toMatch(/create a PersistentVolume.*--persistence-class/s);
  expect(text).not.toContain('Name one');
});

test('the fix names the class of a free volume', async () => {
  expect((await checkWithoutClasses('--persistence', [{}])).text).toContain('Use class manual');
});
