import { expect, test } from 'vitest';
import { otherValues } from '../../../../src/plan/values/other-values.ts';
import { changedRows, describeSides, type Settings } from '../../../../src/questions/describe.ts';
import { chartDefaults, typedValues } from '../../../../src/values/chart-values.ts';
import { describeTransition } from '../../../../src/values/diff.ts';
import { coalesce } from '../../../../src/values/merge.ts';
import type { Tree, TreeNode } from '../../../../src/values/tree.ts';

function describeChange(before: Tree, after: Tree): readonly string[] {
  const draft = {
    chart: { bundled: true },
    chartDefaults,
    effective: coalesce(chartDefaults, after),
    live: { values: before },
    layers: [],
  };
  return otherValues(draft as never, describeTransition);
}

function describeHosts(before: TreeNode, after: TreeNode): readonly string[] {
  const valuesOf = (host: TreeNode) => ({ ingress: { enabled: true, hosts: [host] } });
  return describeChange(valuesOf(before), valuesOf(after));
}

test('a new host name has its own row, but a path that changes with it is named here', () => {
  expect(describeHosts('a.example', 'b.example')).toEqual([]);
  const served = (host: string, path: string) => ({ host, paths: [{ path }] });
  expect(describeHosts(served('a.example', '/old'), served('b.example', '/new'))).toEqual([
    expect.stringContaining('ingress.hosts[0].paths[0].path: /old → /new'),
  ]);
});

test.each<[Tree, string]>([
  [{ autoscaling: { maxReplicas: 15 } }, '15 (no effect: autoscaling.enabled is false)'],
  [
    { serviceMesh: { istio: { ambient: { enabled: true } } } },
    '(no effect: serviceMesh.enabled is false)',
  ],
  [
    { metrics: { serviceMonitor: { labels: { a: 'b' } } } },
    '(no effect: metrics.serviceMonitor.enabled is false)',
  ],
  [{ storage: { size: '30Gi' } }, '30Gi (no effect)'],
])('with KEDA, the edit %j is marked as %s', (edit, mark) => {
  const keda = { dispatch: { backend: 'redis' }, keda: { enabled: true } };
  expect(describeChange(keda, { ...keda, ...edit })).toEqual([expect.stringContaining(mark)]);
});

test('a choice with a row of its own names its switch, too', () => {
  const settings = (enabled: boolean, revision: string) => {
    const serviceMesh = {
      enabled: true,
      provider: 'istio',
      istio: { injection: { enabled, revision } },
    };
    return { values: typedValues(coalesce(chartDefaults, { serviceMesh })) };
  };
  const rowsAfter = (before: Settings) =>
    changedRows(before, settings(false, 'new')).map(describeSides).join('\n');
  expect(rowsAfter(settings(false, 'old'))).toContain(
    'new (no effect: serviceMesh.istio.injection.enabled is false)',
  );
  expect(rowsAfter(settings(true, 'new'))).toContain('no longer in effect: revision new');
});
