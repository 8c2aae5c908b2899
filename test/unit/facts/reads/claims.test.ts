import { describe, expect, test } from 'vitest';
import { volumeTopologies, volumeZones } from '../../../../src/facts/reads/claims.ts';

describe('the zones of a volume', () => {
  const metadata = { name: 'pv', labels: {}, annotations: {}, ownerReferences: [], finalizers: [] };
  const term = (key: string, ...values: string[]) => ({
    matchExpressions: [{ key, operator: 'In', values }],
    matchFields: [],
  });
  const zones = (...nodeSelectorTerms: ReturnType<typeof term>[]) =>
    volumeZones({
      metadata,
      spec: { accessModes: [], capacity: {}, nodeAffinity: { required: { nodeSelectorTerms } } },
    });

  test('come from its node affinity, with any topology key', () => {
    expect(zones(term('topology.kubernetes.io/zone', 'a'))).toEqual(['a']);
    expect(zones(term('topology.ebs.csi.aws.com/zone', 'a'))).toEqual(['a']);
    expect(zones(term('topology.gke.io/zone', 'a'), term('topology.gke.io/zone', 'b'))).toEqual([
      'a',
      'b',
    ]);
    expect(zones(term('topology.gke.io/zone', 'a'), term('kubernetes.io/hostname', 'n'))).toEqual(
      [],
    );
  });

  test('imply the region, whose old label the nodes may lack', () => {
    const matchExpressions = ['zone', 'region'].flatMap(
      (key) => term(`failure-domain.beta.kubernetes.io/${key}`, 'a').matchExpressions,
    );
    const required = { nodeSelectorTerms: [{ matchExpressions, matchFields: [] }] };
    const spec = { accessModes: [], capacity: {}, nodeAffinity: { required } };
    expect(volumeTopologies({ metadata, spec })).toEqual({ zones: ['a'], hosts: [] });
  });

  test('come from its label otherwise, or are empty', () => {
    const labels = { 'topology.kubernetes.io/zone': 'a__b' };
    const spec = { accessModes: [], capacity: {} };
    expect(volumeZones({ metadata: { ...metadata, labels }, spec })).toEqual(['a', 'b']);
    expect(volumeZones({ metadata, spec })).toEqual([]);
  });
});
