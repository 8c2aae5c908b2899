// Whole commands meet volumes that differ from a cloud's disk: a file server's, a node's, and a restored one.

import { describe, expect, test } from 'vitest';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';

const deleteData = 'uninstall --delete-data --confirm=xerv';

function patchVolume({ api }: Lab, claim: string, patch: object): void {
  api.patch('PersistentVolume', api.find('PersistentVolumeClaim', claim)?.spec.volumeName, patch);
}

describe('--delete-data', () => {
  async function uninstallFrom(provisioner: string, policy: string): Promise<string> {
    const lab = await openLab('install --persistence');
    patchVolume(lab, 'xerv-data', {
      metadata: { annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } },
      spec: { persistentVolumeReclaimPolicy: policy },
    });
    const { code, text } = await lab.run(deleteData);
    expect(code, text).toBe(0);
    return text;
  }

  test.each(['Delete', 'Retain'])('promises no erasure on a file server: %s', async (policy) => {
    const text = await uninstallFrom('efs.csi.aws.com', policy);
    expect(text).toMatch(/To erase the data, delete the files of \S+ on the storage itself/);
    expect(text).not.toMatch(/all data|the data of|for good/);
    if (policy === 'Delete') expect(text).toMatch(/Deletes +1 volume.*files may stay/);
  });

  test('erases a disk', async () => {
    const text = await uninstallFrom('ebs.csi.aws.com', 'Delete');
    expect(text).toMatch(/Deletes +all data/);
    expect(text).not.toMatch(/may stay|To erase/);
  });
});

test('check finds the lost node of a volume with a topology key of its driver', async () => {
  const lab = await openLab(raft);
  const key = 'topology.topolvm.io/node';
  const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: 'In', values: ['old'] }] }];
  patchVolume(lab, 'data-xerv-2', { spec: { nodeAffinity: { required: { nodeSelectorTerms } } } });
  expect((await lab.run('check')).text).toContain('on node old, which is not in the cluster');

  const [node] = lab.api.all('Node');
  lab.api.patch('Node', node?.metadata.name, { metadata: { labels: { [key]: 'old' } } });
  expect((await lab.run('check')).text).not.toContain('can only be used');
});

test('only an uninstall says that someone else has made a restored PVC', async () => {
  const lab = await openLab(raft);
  const usual = JSON.parse((await lab.run('status -o json')).stdout).claims;
  for (const { metadata } of lab.api.all('PersistentVolumeClaim')) metadata.labels = {};

  expect(JSON.parse((await lab.run('status -o json')).stdout).claims).toEqual(usual);
  expect(JSON.stringify((await lab.wizard([])).last?.panel)).toMatch(/3 × \d+Gi/);
  for (const command of ['status', 'upgrade --log-level debug --dry-run'])
    expect((await lab.run(command)).text).not.toContain('someone else');

  expect((await lab.run(deleteData)).text).toMatch(/3 volumes .*made by someone else/);
  expect(lab.api.all('PersistentVolumeClaim')).toHaveLength(3);
});
