// @module-tag slow
import { describe, expect, test } from 'vitest';
import steps from '../../charts/xerv/files/next-steps.json' with { type: 'json' };
import { render, renderNotes } from '../support/render.ts';

const ingressOf = async (ingress: object, more: object = {}) =>
  (await render({ ingress: { enabled: true, ...ingress }, ...more })).get('Ingress');
const rulesOf = async (ingress: object, more: object = {}) =>
  (await ingressOf(ingress, more)).spec.rules;
const to = (path: string, port: object = { number: 8080 }, pathType = 'Prefix') => ({
  path,
  pathType,
  backend: { service: { name: 'xerv', port } },
});

test.concurrent('off by default', async () => {
  expect((await render({})).find('Ingress')).toBeUndefined();
});

describe('hosts', () => {
  test.concurrent('as text', async () => {
    const values = 'ingress: { enabled: true, hosts: [xerv.example.com, "*.example.com"] }';
    const { apiVersion, spec } = (await render(values)).get('Ingress');
    expect(apiVersion).toBe('networking.k8s.io/v1');
    expect(spec).toEqual({
      rules: [
        { host: 'xerv.example.com', http: { paths: [to('/')] } },
        { host: '*.example.com', http: { paths: [to('/')] } },
      ],
    });
  });

  test.concurrent('as maps, as in the 0.1.0 chart', async () => {
    const hosts = [
      { host: 'xerv.local', paths: [{ path: '/', pathType: 'Exact' }, { path: '/api' }] },
    ];
    const rendering = await render({ ingress: { enabled: true, hosts } });
    expect(rendering.get('Ingress').spec.rules).toEqual([
      { host: 'xerv.local', http: { paths: [to('/', undefined, 'Exact'), to('/api')] } },
    ]);
  });

  test.concurrent('mixed; paths as text; a port by name or number', async () => {
    const hosts = [
      'a.example.com',
      { host: 'b.example.com', paths: ['/x', { path: '/y', port: 'hooks' }, { port: 81 }] },
      { paths: ['/z'] },
    ];
    expect(await rulesOf({ hosts }, { server: { apiPort: 9000 } })).toEqual([
      { host: 'a.example.com', http: { paths: [to('/', { number: 9000 })] } },
      {
        host: 'b.example.com',
        http: {
          paths: [to('/x', { number: 9000 }), to('/y', { name: 'hooks' }), to('/', { number: 81 })],
        },
      },
      { http: { paths: [to('/z', { number: 9000 })] } },
    ]);
  });

  test.concurrent('without hosts it matches every host name', async () => {
    expect(await rulesOf({})).toEqual([{ http: { paths: [to('/')] } }]);
  });

  test.concurrent('a host without paths gets the default path', async () => {
    expect(
      await rulesOf({ path: '/xerv', pathType: 'ImplementationSpecific', hosts: ['a'] }),
    ).toEqual([{ host: 'a', http: { paths: [to('/xerv', undefined, 'ImplementationSpecific')] } }]);
  });
});

test.concurrent('class, TLS, labels and annotations', async () => {
  const tls = [{ secretName: 'xerv-tls', hosts: ['a.example.com'] }];
  const { metadata, spec } = await ingressOf({
    className: 'nginx',
    tls,
    labels: { tier: 'edge', 'app.kubernetes.io/instance': 'other' },
    annotations: { 'nginx.ingress.kubernetes.io/proxy-read-timeout': 3600 },
  });
  expect(spec).toMatchObject({ ingressClassName: 'nginx', tls });
  expect(metadata).toMatchObject({
    name: 'xerv',
    namespace: 'team',
    labels: { tier: 'edge', 'app.kubernetes.io/instance': 'xerv' },
    annotations: { 'nginx.ingress.kubernetes.io/proxy-read-timeout': '3600' },
  });
});

test.concurrent('every value of it may be null', async () => {
  const ingress = { enabled: true, path: null, pathType: null, hosts: null, tls: null };
  const rendering = await render({ ingress });
  expect(rendering.get('Ingress').spec.rules).toEqual([{ http: { paths: [to('/')] } }]);
});

describe('the notes', () => {
  test.concurrent.each([
    ['Ingress', { ingress: { enabled: true, hosts: ['a'] } }],
    ['HTTPRoute', { httpRoute: { enabled: true } }],
    ['NodePort Service', { service: { type: 'NodePort' } }],
    ['LoadBalancer Service', { service: { type: 'LoadBalancer' } }],
  ])('warn of an %s', async (way, values) => {
    expect(await renderNotes(values)).toContain(
      `WARNING: ${steps.open}\nIt is published by its ${way}: `,
    );
  });

  test.concurrent('warn of several exposures at once, and stay silent without any', async () => {
    const values = { ingress: { enabled: true }, service: { type: 'NodePort' } };
    expect(await renderNotes(values)).toContain(
      'published by its Ingress and its NodePort Service:',
    );
    expect(await renderNotes({})).not.toContain('is published by');
  });

  test.concurrent('name the addresses', async () => {
    const hosts = ['a.example.com', { host: 'b.example.com' }];
    const notes = await renderNotes({ ingress: { enabled: true, hosts } });
    expect(notes).toContain('From outside       http://a.example.com, http://b.example.com\n');
    expect(notes).toContain('WARNING: the Ingress has no certificate');
    const tls = [{ secretName: 'a' }];
    const encrypted = await renderNotes({ ingress: { enabled: true, hosts, tls } });
    expect(encrypted).toContain('From outside       https://a.example.com, ');
    expect(encrypted).not.toContain('no certificate');
    expect(await renderNotes({ ingress: { enabled: true } })).toContain('set ingress.hosts');
  });
});

describe.concurrent('a TLS entry without hosts', () => {
  const hosts = ['a.example.com', { host: 'b.example.org' }, 'a.example.com', {}];
  const own = { secretName: 'own' };

  test.each([
    [[], ['a.example.com', 'b.example.org']],
    [[{ secretName: 'other', hosts: ['a.example.com'] }, {}], ['b.example.org']],
    [[{ hosts: ['*.example.org'] }], ['a.example.com']],
  ])('gets the hosts that %j leaves', async (others, expected) => {
    const { spec } = await ingressOf({ hosts, tls: [own, ...others] });
    expect(spec.tls).toEqual([{ ...own, hosts: expected }, ...others]);
  });

  test.each([
    ['without a Secret', { hosts, tls: [{}] }],
    ['next to a second one', { hosts, tls: [own, { secretName: 'other' }] }],
    ['if no rule has a host', { tls: [own] }],
  ])('stays as it is %s', async (_, ingress) => {
    expect((await ingressOf(ingress)).spec.tls).toEqual(ingress.tls);
  });
});

test.concurrent.each([
  ['http', {}],
  ['https', { 'alb.ingress.kubernetes.io/certificate-arn': 'arn:aws:acm:a' }],
])('the notes print %s for an AWS load balancer with %j', async (scheme, annotations) => {
  const tls = [{ secretName: 'unread' }];
  const notes = await renderNotes({
    ingress: { enabled: true, className: 'alb', hosts: ['a.example.com'], tls, annotations },
  });
  expect(notes).toContain(`${scheme}://a.example.com`);
  expect(notes.includes('the Ingress has no certificate')).toBe(scheme === 'http');
});
