import { expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';

const check = 'check --facts facts.json --backend raft --replicas 3';

async function saveFacts() {
  const lab = await openLab();
  lab.api.put({ kind: 'StorageClass', metadata: { name: 'gp3' }, provisioner: 'ebs.csi.aws.com' });
  await outputOf(lab, 'check --facts-out facts.json');
  return lab;
}

test('check --facts judges a StorageClass by its file, and says what the file lacks', async () => {
  const lab = await saveFacts();
  const failed = await outputOf(lab, `${check} --storage-class ssd`, 3);
  expect(failed).toMatch(
    /XV-301 Failed: The cluster has no StorageClass ssd\.\s+It has .*standard/,
  );

  const passed = await outputOf(lab, check);
  expect(passed).not.toContain('XV-301');
  expect(passed).toContain('the facts file lacks the answer');
  expect(passed).not.toContain('no cluster was queried');

  expect(await outputOf(lab, `${check} --storage-class gp3`)).toContain(
    'Could not check the CSI driver ebs.csi.aws.com: the facts file lacks the answer.',
  );
});

test('PVCs that have their volumes need no StorageClass', { tags: 'slow' }, async () => {
  const lab = await openLab('install --backend raft --replicas 3 --storage-class standard');
  lab.api.remove('StorageClass', 'standard');
  await outputOf(lab, 'check --facts-out facts.json');
  expect(await outputOf(lab, `${check} --storage-class standard`)).not.toContain('XV-301');
});
