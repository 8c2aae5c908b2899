import { expect, test } from 'vitest';
import type { DryRunAnswer } from '../../../../src/cluster/types.ts';
import { admitPod, podOfTemplate } from '../../../../src/plan/dry-run/pod.ts';
import { getNode } from '../../../../src/values/tree.ts';
import { object } from '../../../support/network-situations.ts';

const template = { spec: { containers: [{ name: 'xerv' }] } };

test.each([
  ['Deployment', 'apps/v1', 'ReplicaSet'],
  ['StatefulSet', 'apps/v1', 'StatefulSet'],
  ['CronJob', 'batch/v1', 'Job'],
])('the pod of a %s has an owner of %s %s', (workload, apiVersion, kind) => {
  const source = object(workload, { template, jobTemplate: { spec: { template } } });
  expect(podOfTemplate(source, 'xerv', [])?.owner).toEqual({
    apiVersion,
    kind,
    name: source.metadata.name,
    uid: expect.any(String),
    controller: true,
  });
});

test.each([
  ['', false],
  ['admission webhook "gate" denied the request', true],
  ['failed calling webhook "gate"', false],
  ['pods is forbidden: User "kim" cannot create resource "pods" in API group ""', false],
])(
  'after the refusal "%s", the pod is sent again with its owner: %s',
  async (message, isRepeated) => {
    const owner = { kind: 'ReplicaSet' };
    const result: DryRunAnswer['result'] = message
      ? { ok: false, failure: { kind: 'forbidden', message } }
      : { ok: true, value: {} };
    const owners: unknown[] = [];
    await admitPod({ object: {}, owner, hasOtherAccount: false }, async (pod) => {
      owners.push(getNode(pod, ['metadata', 'ownerReferences']));
      return { result, warnings: [] };
    });
    expect(owners).toEqual(isRepeated ? [undefined, [owner]] : [undefined]);
  },
);
