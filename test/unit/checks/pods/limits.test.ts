import { describe, expect, test } from 'vitest';
import type { Tree } from '../../../../src/values/tree.ts';
import { fix, runCheck } from '../../../support/check-input.ts';
import { fixed, half, judge, quota, range } from '../../../support/limit-situations.ts';
import type { FactValue } from '../../../support/reads.ts';
import { allNodes, makeNode, makeWorkload } from '../../../support/workloads.ts';

describe('XV-803: limit ranges', () => {
  const outside: [string, FactValue<'limitRanges'>[number]][] = [
    ['above the maximum of a request', range('Container', { max: { cpu: '400m' } })],
    ['above the maximum of a limit', range('Container', { max: { memory: '768Mi' } })],
    ['below the minimum', range('Container', { min: { memory: '1Gi' } })],
    ['below a minimum that is not a whole Mi', range('Container', { min: { memory: '600M' } })],
    ['above the maximum of the pod', range('Pod', { max: { cpu: '800m' } })],
    [
      'a limit too far above the request',
      range('Container', { maxLimitRequestRatio: { cpu: '1' } }),
    ],
  ];
  test.each(outside)('fails, and the suggested fix works: %s', async (_, one) => {
    const result = await judge('XV-803', { ranges: [one] });
    expect(result?.status).toBe('fail');
    expect(result?.evidence?.[0]).toMatch(/^LimitRange bounds: /);
    const workload = fixed(half, result);
    const values = fix(result, {});
    expect((await judge('XV-803', { ranges: [one], workload, values }))?.status).toBe('pass');
  });

  test.each<[string, FactValue<'limitRanges'>]>([
    ['no LimitRange', []],
    ['within the bounds', [range('Container', { min: { cpu: '10m' }, max: { cpu: '2' } })]],
    ['of another resource', [range('PersistentVolumeClaim', { max: { storage: '1Gi' } })]],
  ])('passes: %s', async (_, ranges) => {
    expect((await judge('XV-803', { ranges }))?.status).toBe('pass');
  });

  test.each<[string, FactValue<'limitRanges'>[number]]>([
    ['a minimum', range('Container', { min: { cpu: '200m', memory: '90Mi' } })],
    ['a minimum of the pod', range('Pod', { min: { memory: '100M' } })],
    [
      'a ratio, with the chart’s CPU limit',
      range('Container', { maxLimitRequestRatio: { cpu: '3' } }),
    ],
  ])('only warns if the pod of helm test breaks %s', async (_, one) => {
    const statusWith = async (values: Tree) =>
      (await judge('XV-803', { ranges: [one], values }))?.status;
    const result = await judge('XV-803', { ranges: [one] });
    expect(result).toMatchObject({ status: 'warn', message: expect.stringContaining('helm test') });
    expect(await statusWith(fix(result, {}))).toBe('pass');
    expect(await statusWith({ tests: { enabled: false } })).toBe('pass');
  });

  test('for claims', async () => {
    const claim = {
      metadata: { name: 'data' },
      spec: { resources: { requests: { storage: '10Gi' } } },
    };
    const result = await judge('XV-803', {
      ranges: [range('PersistentVolumeClaim', { max: { storage: '5Gi' } })],
      values: { dispatch: { backend: 'raft' } },
      workload: { ...half, kind: 'StatefulSet', spec: { volumeClaimTemplates: [claim] } },
    });
    expect(result).toMatchObject({ status: 'fail' });
    expect(result?.remedies?.[0]?.changes).toEqual([{ path: ['storage', 'size'], value: '5Gi' }]);
  });
});

describe('the API key container', () => {
  const values = { auth: { enabled: true } };
  const beside = (resources: Tree) => ({
    pod: {
      containers: [
        { name: 'xerv', resources: half },
        { name: 'auth', resources },
      ],
    },
  });
  const small = beside({ requests: { cpu: '25m', memory: '32Mi' } });

  test('counts towards a quota', async () => {
    const quotas = [quota({ 'requests.cpu': '500m' })];
    expect((await judge('XV-802', { quotas }))?.status).toBe('pass');
    expect((await judge('XV-802', { quotas, values, workload: small }))?.status).toBe('fail');
  });

  test('gets the limit that a quota demands, unless it is the user’s own', async () => {
    const situation = { quotas: [quota({ 'limits.memory': '9Gi' })], workload: small };
    expect(fix(await judge('XV-802', { ...situation, values }), {})).toEqual({
      auth: { resources: { limits: { memory: '128Mi' } } },
    });
    expect(fix(await judge('XV-802', situation), {})).toEqual({});
  });

  test('is adjusted to fit a LimitRange', async () => {
    const ranges = [range('Container', { min: { memory: '64Mi' } })];
    expect(fix(await judge('XV-803', { ranges, values, workload: small }), {})).toEqual({
      auth: { resources: { requests: { memory: '64Mi' } } },
      tests: { resources: { requests: { memory: '64Mi' } } },
    });
  });
});

describe('XV-804: the maximum of the VerticalPodAutoscaler', () => {
  const vpa = (maxAllowed: Tree): Tree => ({
    vpa: { enabled: true, containerPolicies: [{ containerName: '*', maxAllowed }] },
  });
  const look = async (values: Tree, more: { quotas?: FactValue<'quotas'>; seen?: number } = {}) =>
    (
      await runCheck('XV-804', {
        values,
        objects: [makeWorkload()],
        facts: {
          nodes: { ...allNodes(makeNode('n1')), total: more.seen ?? 1 },
          quotas: more.quotas ?? [],
          limitRanges: [range('Container', { max: { memory: '8Gi' } })],
        },
      })
    )[0];

  test('is within the limits', async () => {
    expect((await look(vpa({ cpu: 4, memory: '8Gi' })))?.status).toBe('pass');
  });
  test.each<[string, Tree, FactValue<'quotas'>]>([
    ['above the largest node', { cpu: 8 }, []],
    ['above the quota', { cpu: 2 }, [quota({ 'requests.cpu': '1' })]],
    ['above the LimitRange', { memory: '9Gi' }, []],
  ])('warns, and the suggested fix works: %s', async (_, maxAllowed, quotas) => {
    const values = vpa(maxAllowed);
    const result = await look(values, { quotas });
    expect(result?.status).toBe('warn');
    expect((await look(fix(result, values), { quotas }))?.status).toBe('pass');
  });
  test('unread nodes may be larger', async () => {
    expect((await look(vpa({ cpu: 8 }), { seen: 9 }))?.status).toBe('unknown');
  });
});
