import { describe, expect, it } from 'vitest';
import { createApi } from '../../../src/cluster/api/api.ts';
import { openClusterReader } from '../../../src/facts/reads.ts';
import { makeSubject } from '../../support/facts.ts';
import { readFacts } from '../../support/reads.ts';
import { fakeTransport } from '../cluster/fake-transport.ts';

type Reply = Parameters<typeof fakeTransport>[0];

async function gather(name: 'secretNames' | 'knownServices', reply: Reply) {
  const transport = fakeTransport(reply);
  const api = createApi(transport, 1000);
  const { signal } = new AbortController();
  const facts = await readFacts(
    openClusterReader({
      api,
      subject: makeSubject(),
      signal,
    }),
    [name],
  );
  return { fact: facts[name], requests: transport.requests };
}

const forbidden = () => ({
  status: 403,
  json: { kind: 'Status', status: 'Failure', reason: 'Forbidden', message: 'no', code: 403 },
});

describe('names of Secrets', () => {
  it('are listed by type with their keys, without their data', async () => {
    const managedFields = [{ fieldsV1: { 'f:data': { '.': {}, 'f:url': {} }, 'f:type': {} } }];
    const { fact, requests } = await gather('secretNames', ({ path }) => ({
      json: {
        items: [
          { metadata: { name: path.includes('tls') ? 'certificate' : 'other', managedFields } },
        ],
      },
    }));
    expect(fact).toEqual({
      state: 'known',
      value: {
        opaque: ['other'],
        keys: { other: ['url'] },
        tls: ['certificate'],
        registry: ['other'],
      },
    });
    expect(requests).toHaveLength(3);
    for (const { accept } of requests) expect(accept).toContain('PartialObjectMetadataList');
  });

  it('are unknown without permission to list them', async () => {
    const { fact } = await gather('secretNames', forbidden);
    expect(fact).toMatchObject({ state: 'unknown', reason: 'forbidden' });
  });
});

describe('known Services', () => {
  const service = (
    name: string,
    product: string,
    ports: readonly { readonly name?: string; readonly port: number }[],
    more: { readonly component?: string; readonly clusterIP?: string } = {},
  ) => ({
    metadata: {
      name,
      namespace: 'data',
      labels: {
        'app.kubernetes.io/name': product,
        ...(more.component && { 'app.kubernetes.io/component': more.component }),
      },
    },
    spec: { clusterIP: more.clusterIP ?? '10.0.0.1', ports },
  });

  it('are found by the labels of common charts', async () => {
    const services = [
      service('redis-master', 'redis', [{ port: 6379 }], { component: 'master' }),
      service('redis-replicas', 'redis', [{ port: 6379 }], { component: 'replica' }),
      service('redis-headless', 'redis', [{ port: 6379 }], { clusterIP: 'None' }),
      service('nats', 'nats', [{ port: 4222 }, { port: 8222 }]),
      service('tempo', 'tempo', [{ port: 3200 }, { port: 4317 }]),
      service('jaeger-query', 'jaeger', [{ port: 16686 }]),
      service('prometheus-server', 'prometheus', [{ name: 'http', port: 80 }]),
    ];
    const labels = { component: 'opentelemetry-collector' };
    const collector = service('otel', 'custom', [{ port: 4317 }], labels);
    const { fact } = await gather('knownServices', ({ path }) => {
      if (path.includes('opentelemetry-collector%20')) return { json: { items: [] } };
      return { json: { items: path.includes('component') ? [collector] : services } };
    });
    expect(fact).toEqual({
      state: 'known',
      value: [
        { kind: 'nats', namespace: 'data', name: 'nats', port: 4222 },
        { kind: 'otlp', namespace: 'data', name: 'otel', port: 4317 },
        { kind: 'prometheus', namespace: 'data', name: 'prometheus-server', port: 80 },
        { kind: 'redis', namespace: 'data', name: 'redis-master', port: 6379 },
        { kind: 'otlp', namespace: 'data', name: 'tempo', port: 4317 },
      ],
    });
  });

  it('are unknown without permission to list them', async () => {
    const { fact } = await gather('knownServices', forbidden);
    expect(fact).toMatchObject({ state: 'unknown', reason: 'forbidden' });
  });
});
