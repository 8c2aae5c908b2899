import { describe, expect, test } from 'vitest';
import { parseMesh, requestedRevision } from '../../../../src/facts/reads/istio.ts';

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
