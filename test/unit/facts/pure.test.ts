import { describe, expect, test } from 'vitest';
import { volumeZones } from '../../../src/facts/reads/claims.ts';
import { controllerVersion } from '../../../src/facts/reads/controllers.ts';
import { domainsIn } from '../../../src/facts/reads/domains.ts';
import { parseMesh, requestedRevision } from '../../../src/facts/reads/istio.ts';
import { parseLinkerdValues, proxyRequestsOf } from '../../../src/facts/reads/linkerd.ts';
import { releaseFact } from '../../../src/facts/reads/release.ts';
import { type LabelSelector, selectorText, selects } from '../../../src/facts/reads/selectors.ts';

describe('requests of Linkerd’s proxies', () => {
  test.each<[string, Record<string, string>]>([
    ['', {}],
    ['proxy: {opaquePorts: "25"}', {}],
    ['proxy: {resources: {cpu: {request: "", limit: ""}, memory: {}}}', {}],
    [
      'proxy: {resources: {cpu: {request: 100m}, memory: {request: 20Mi}}}',
      { cpu: '100m', memory: '20Mi' },
    ],
    ['proxy: {resources: {cpu: {request: 1}}}', { cpu: '1' }],
  ])('%j', (values, expected) => {
    expect(proxyRequestsOf(parseLinkerdValues(values))).toEqual(expected);
  });
});

describe('domains of CoreDNS', () => {
  test.each<[string, string[]]>([
    ['', []],
    ['.:53 {\n  errors\n}', []],
    [
      '.:53 {\n    kubernetes cluster.local in-addr.arpa ip6.arpa {\n       pods insecure\n    }\n}',
      ['cluster.local'],
    ],
    ['.:53 {\n  kubernetes corp.example. cluster.local\n}', ['corp.example', 'cluster.local']],
    ['.:53 {\n  # kubernetes old.example\n  kubernetes\n}', []],
    ['.:53 {\n\tkubernetes cluster.local 10.in-addr.arpa {\n\t}\n}', ['cluster.local']],
  ])('%j', (corefile, expected) => {
    expect(domainsIn(corefile)).toEqual(expected);
  });
});

describe('selectors', () => {
  const selector: LabelSelector = {
    matchLabels: { app: 'xerv' },
    matchExpressions: [
      { key: 'tier', operator: 'In', values: ['a', 'b'] },
      { key: 'old', operator: 'DoesNotExist', values: [] },
      { key: 'stage', operator: 'NotIn', values: ['test'] },
      { key: 'team', operator: 'Exists', values: [] },
    ],
  };

  test.each([
    [{ app: 'xerv', tier: 'a', team: 'x' }, true],
    [{ app: 'xerv', tier: 'c', team: 'x' }, false],
    [{ app: 'xerv', tier: 'a' }, false],
    [{ app: 'xerv', tier: 'a', team: 'x', old: '' }, false],
    [{ app: 'xerv', tier: 'a', team: 'x', stage: 'test' }, false],
    [{ tier: 'a', team: 'x' }, false],
  ])('%j: %s', (labels: Record<string, string>, expected) => {
    expect(selects(selector, labels)).toBe(expected);
  });

  test('as kubectl writes them', () => {
    expect(selectorText(selector)).toBe('app=xerv,tier in (a,b),!old,stage notin (test),team');
    expect(selectorText(null)).toBe('');
  });
});

test.each([
  ['docker.io/istio/pilot:1.30.4', '', '1.30.4'],
  ['registry:5000/keda', '2.20.2', '2.20.2'],
  ['keda:2.20.2@sha256:abc', '1.0', '2.20.2'],
  ['keda:latest', '2.20.2', '2.20.2'],
  ['keda:latest', '', 'latest'],
  ['keda', '', ''],
])('the version of %s, labelled "%s", is "%s"', (image, label, version) => {
  expect(controllerVersion(image, label)).toBe(version);
});

describe('Istio', () => {
  test.each([
    [{}, undefined],
    [{ 'istio-injection': 'enabled' }, 'default'],
    [{ 'istio-injection': 'disabled' }, undefined],
    [{ 'istio.io/rev': 'canary' }, 'canary'],
    [{ 'istio-injection': 'enabled', 'istio.io/rev': 'canary' }, 'default'],
  ])('%j asks for revision %s', (labels: Record<string, string>, revision) => {
    expect(requestedRevision(labels)).toBe(revision);
  });

  test('reads the mesh configuration with its defaults', () => {
    expect(parseMesh(undefined)).toEqual({
      outboundPolicy: 'ALLOW_ANY',
      prometheusMerge: true,
      trustDomain: 'cluster.local',
    });
    expect(parseMesh('outboundTrafficPolicy: {}\ntrustDomain: example.test')).toMatchObject({
      outboundPolicy: 'ALLOW_ANY',
      trustDomain: 'example.test',
    });
  });
});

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

  test('come from its label otherwise, or are empty', () => {
    const labels = { 'topology.kubernetes.io/zone': 'a__b' };
    const spec = { accessModes: [], capacity: {} };
    expect(volumeZones({ metadata: { ...metadata, labels }, spec })).toEqual(['a', 'b']);
    expect(volumeZones({ metadata, spec })).toEqual([]);
  });
});

test('a missing or uninstalled release is not installed', () => {
  const none = { installed: false, revision: 0, status: '', chartVersion: '' };
  expect(releaseFact(undefined)).toEqual(none);
});
