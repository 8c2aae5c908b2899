import { describe, expect, test } from 'vitest';
import * as z from 'zod/mini';
import { mayRunOn } from '../../../../src/facts/scheduling/nodes.ts';
import { nodeResources, schedulingSpec, sumOf } from '../../../../src/facts/scheduling/pods.ts';

describe('requests of a pod', () => {
  const gib = 1024 ** 3;
  const container = (cpu: string, memory: string, rest: object = {}) => ({
    resources: { requests: { cpu, memory } },
    ...rest,
  });
  const read = (spec: object) => {
    const pod = z.parse(schedulingSpec, spec);
    const [cpu, memory, disk] = nodeResources.map((one) => sumOf(pod, 'requests', one));
    return { cpu, memory, 'ephemeral-storage': disk };
  };

  test('are the sum of its containers', () => {
    const containers = [container('100m', '1Gi'), container('1', '512Mi'), {}];
    expect(read({ containers })).toMatchObject({ cpu: 1.1, memory: 1.5 * gib });
  });

  test('or the largest init step', () => {
    const initContainers = [container('2', '1Gi'), container('500m', '4Gi')];
    expect(read({ containers: [container('1', '2Gi')], initContainers })).toMatchObject({
      cpu: 2,
      memory: 4 * gib,
    });
  });

  test('include sidecars in both cases', () => {
    const initContainers = [
      container('250m', '1Gi', { restartPolicy: 'Always' }),
      container('2', '1Gi'),
    ];
    expect(read({ containers: [container('1', '2Gi')], initContainers })).toMatchObject({
      cpu: 2.25,
      memory: 3 * gib,
    });
  });

  test('or pod-level requests, always plus the overhead', () => {
    const resources = { requests: { cpu: '3' } };
    const overhead = { cpu: '100m', memory: '1Gi' };
    expect(read({ containers: [container('1', '2Gi')], resources, overhead })).toMatchObject({
      cpu: 3.1,
      memory: 3 * gib,
    });
  });

  test('include ephemeral storage', () => {
    const resources = { requests: { 'ephemeral-storage': '2Gi' } };
    expect(read({ containers: [{ resources }, { resources }] })).toMatchObject({
      'ephemeral-storage': 4 * gib,
    });
  });
});

describe('pods may use a node', () => {
  const node = {
    name: 'n1',
    labels: { disk: 'ssd', generation: '5' },
    taints: [] as { key: string; value: string; effect: string }[],
  };
  const dedicated = { key: 'dedicated', value: 'batch', effect: 'NoSchedule' };
  const tolerate = (parts: object) => ({ tolerations: [parts] });
  const require = (...matchExpressions: object[]) => ({
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [{ matchExpressions }],
        },
      },
    },
  });

  test.each<[string, typeof node, object, boolean]>([
    ['free for all', node, {}, true],
    ['with the label', node, { nodeSelector: { disk: 'ssd' } }, true],
    ['without the label', node, { nodeSelector: { disk: 'hdd' } }, false],
    ['with a taint', { ...node, taints: [dedicated] }, {}, false],
    [
      'with a taint that only advises',
      { ...node, taints: [{ ...dedicated, effect: 'PreferNoSchedule' }] },
      {},
      true,
    ],
    [
      'with a taint that is tolerated',
      { ...node, taints: [dedicated] },
      tolerate({ key: 'dedicated', value: 'batch' }),
      true,
    ],
    [
      'with another value',
      { ...node, taints: [dedicated] },
      tolerate({ key: 'dedicated', value: 'web' }),
      false,
    ],
    [
      'with another effect',
      { ...node, taints: [dedicated] },
      tolerate({ key: 'dedicated', operator: 'Exists', effect: 'NoExecute' }),
      false,
    ],
    [
      'if they tolerate everything',
      { ...node, taints: [dedicated] },
      tolerate({ operator: 'Exists' }),
      true,
    ],
    ['of the kind', node, require({ key: 'disk', operator: 'In', values: ['ssd'] }), true],
    ['not of the kind', node, require({ key: 'disk', operator: 'NotIn', values: ['ssd'] }), false],
    ['that is new', node, require({ key: 'generation', operator: 'Gt', values: ['4'] }), true],
    ['that is old', node, require({ key: 'generation', operator: 'Lt', values: ['4'] }), false],
    ['without a key', node, require({ key: 'gpu', operator: 'Exists', values: [] }), false],
  ])('%s', (_, candidate, choice, expected) => {
    expect(mayRunOn(candidate, z.parse(schedulingSpec, choice))).toBe(expected);
  });
});
