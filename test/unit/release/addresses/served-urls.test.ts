import { describe, expect, test } from 'vitest';
import { idOf } from '../../../../src/cluster/objects/identity.ts';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
import { listAddresses, newAddresses } from '../../../../src/release/addresses/next-steps.ts';
import { readAddresses } from '../../../../src/release/addresses/read-addresses.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { statusesOf } from '../../../support/check-input.ts';
import { object } from '../../../support/network-situations.ts';
import { memoryApi } from '../memory-api.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const service = object('Service', { ports: [{ name: 'http', port: 8080 }] });
const loadBalancer = { ingress: [{ ip: '203.0.113.7' }] };
const home = '/apis/v1/namespaces/xerv';

/** The served URLs of an object that the cluster has, and the status of XV-721. */
async function follow(way: ManifestObject, others: Parameters<typeof memoryApi>[0] = {}) {
  const stored = { ...way, status: { loadBalancer } };
  const { api } = memoryApi({
    [`${home}/ingresses/xerv`]: stored,
    [`${home}/httproutes/xerv`]: stored,
    ...others,
  });
  const objects = [service, way];
  const [address] = (await readAddresses(api, 'xerv', objects)).values();
  return [address?.served?.join(' '), ...(await statusesOf('XV-721', { objects }))];
}

const backend = { service: { name: 'xerv', port: { number: 8080 } } };
const rule = (host: string, path = '/', pathType = 'Prefix', to: Tree = backend) => ({
  host,
  http: { paths: [{ path, pathType, backend: to }] },
});
const ingressAt = (path: string) => object('Ingress', { rules: [rule('a.test', path)] });

describe('an Ingress', () => {
  const rewrite = (to: string) => ({ 'nginx.ingress.kubernetes.io/rewrite-target': to });
  const middleware = { 'traefik.ingress.kubernetes.io/router.middlewares': 'strip@file' };
  const own = 'ImplementationSpecific';

  test.each([
    ['/', 'Prefix', {}, 'http://a.test', 'pass'],
    ['/api', 'Prefix', {}, 'http://a.test', 'pass'],
    ['/api/v1/', 'Prefix', {}, 'http://a.test', 'pass'],
    ['/*', own, {}, 'http://a.test', 'pass'],
    ['/api/v1/pipelines', 'Prefix', {}, '', 'pass'],
    ['/', 'Exact', {}, 'http://a.test', 'warn'],
    ['/xerv', 'Prefix', {}, 'http://a.test/xerv', 'warn'],
    ['/apis', 'Prefix', {}, 'http://a.test/apis', 'warn'],
    ['/xerv/api/v1', 'Prefix', {}, 'http://a.test/xerv', 'warn'],
    ['/xerv/*', own, {}, 'http://a.test/xerv', 'warn'],
    ['/xerv(/|$)(.*)', own, rewrite('/$2'), 'http://a.test/xerv', 'pass'],
    ['/xerv/?(.*)', own, rewrite('/$1'), 'http://a.test/xerv', 'pass'],
    ['/xerv(/|$)(.*)', own, rewrite('/$1'), 'http://a.test/xerv', 'warn'],
    ['/xerv', 'Prefix', rewrite('/'), 'http://a.test/xerv', 'warn'],
    ['/', 'Prefix', rewrite('/'), 'http://a.test', 'pass'],
    ['/xerv', 'Prefix', middleware, 'http://a.test/xerv', 'skip'],
    ['/xerv', 'Prefix', { 'konghq.com/strip-path': 'false' }, 'http://a.test/xerv', 'warn'],
    ['/(a|b)/(.*)', own, rewrite('/$2'), '', 'skip'],
    ['/xerv(', own, {}, '', 'skip'],
  ])('with the path %s (%s) and %j', async (path, type, annotations, ...expected) => {
    const way = object('Ingress', { rules: [rule('a.test', path, type)] }, annotations);
    expect(await follow(way)).toEqual(expected);
  });

  const hooks = { service: { name: 'xerv', port: { name: 'hooks' } } };
  test.each<[string, Tree, string]>([
    [
      'TLS for one host',
      { rules: [rule('a.test'), rule('*.b.test')], tls: [{ hosts: ['*.b.test'] }] },
      'https://*.b.test http://a.test',
    ],
    ['no host', { rules: [rule('')] }, 'http://203.0.113.7'],
    ['a default backend', { defaultBackend: backend }, 'http://203.0.113.7'],
    [
      'a host for another port',
      { rules: [rule('a.test'), rule('b.test', '/hooks', 'Prefix', hooks)] },
      'http://a.test',
    ],
  ])('with %s', async (_, spec, served) => {
    expect(await follow(object('Ingress', spec))).toEqual([served, 'pass']);
  });

  test.each([
    [{}, 'http://a.test'],
    [{ 'alb.ingress.kubernetes.io/certificate-arn': 'arn' }, 'https://a.test'],
    [{ 'alb.ingress.kubernetes.io/listen-ports': '[{"HTTPS": 8443}]' }, 'https://a.test:8443'],
  ])('on an AWS load balancer with %j', async (annotations, served) => {
    const spec = { ingressClassName: 'edge', rules: [rule('a.test')], tls: [{ secretName: 'a' }] };
    const classes = {
      '/apis/networking.k8s.io/v1/ingressclasses/edge': {
        metadata: { name: 'edge' },
        spec: { controller: 'ingress.k8s.aws/alb' },
      },
    };
    expect(await follow(object('Ingress', spec, annotations), classes)).toEqual([served, 'pass']);
  });

  test('shows its address again only after a change of it', async () => {
    const after = [service, ingressAt('/xerv')];
    const addresses = new Map([
      [
        idOf(ingressAt('/'), target.namespace),
        { state: 'exists', served: ['http://a.test/xerv'] } as const,
      ],
    ]);
    expect(listAddresses(after, target, { addresses }).at(-1)).toBe('http://a.test/xerv');
    expect(newAddresses([service, ingressAt('/')], after, target, { addresses })).toHaveLength(2);
    expect(newAddresses(after, after, target, { addresses })).toEqual([]);
  });
});

describe('an HTTPRoute', () => {
  const listeners = [
    { name: 'plain', protocol: 'HTTP', port: 8000 },
    { name: 'tls', protocol: 'HTTPS', port: 443, hostname: '*.a.test' },
  ];
  const gateways = {
    [`${home}/gateways/edge`]: {
      metadata: { name: 'edge', namespace: 'xerv' },
      spec: { listeners },
      status: { addresses: [{ value: '2001:db8::1' }] },
    },
  };
  const matches = [{ path: { type: 'PathPrefix', value: '/xerv' } }];
  const path = { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' };
  const filters = [{ type: 'URLRewrite', urlRewrite: { path } }];

  test.each<[string[], Tree, Tree, string, string]>([
    [[], {}, {}, 'https://*.a.test http://[2001:db8::1]:8000', 'pass'],
    [['x.a.test', 'b.test'], { sectionName: 'tls' }, {}, 'https://x.a.test', 'pass'],
    [['b.test'], {}, { matches }, 'http://b.test:8000/xerv', 'warn'],
    [['x.a.test'], { port: 443 }, { matches, filters }, 'https://x.a.test/xerv', 'pass'],
  ])('for %j at %j with %j', async (hostnames, parent, more, ...expected) => {
    const way = object('HTTPRoute', {
      hostnames,
      parentRefs: [{ name: 'edge', ...parent }],
      rules: [{ backendRefs: [{ name: 'xerv', port: 8080 }], ...more }],
    });
    expect(await follow(way, gateways)).toEqual(expected);
  });
});

describe('a VirtualService', () => {
  const servers = [
    { port: { number: 80, protocol: 'HTTP' }, hosts: ['*'], tls: { httpsRedirect: true } },
    { port: { number: 8443, protocol: 'HTTPS' }, hosts: ['xerv/*.a.test'] },
    { port: { number: 443, protocol: 'HTTPS' }, hosts: ['other/*'] },
  ];
  const gateways = { [`${home}/gateways/edge`]: { metadata: { name: 'edge' }, spec: { servers } } };
  const under = (...prefixes: string[]) => prefixes.map((prefix) => ({ uri: { prefix } }));
  const uriRegexRewrite = { match: '^/xerv/(.*)', rewrite: '/\\1' };

  test.each<[Tree, string, string]>([
    [{}, '', 'pass'],
    [{ match: under('/xerv') }, '/xerv', 'warn'],
    [{ match: under('/xerv/', '/xerv'), rewrite: { uri: '/' } }, '/xerv', 'pass'],
    [{ match: under('/xerv/'), rewrite: { uriRegexRewrite } }, '/xerv', 'pass'],
  ])('with %j', async (more, base, status) => {
    const way = object('VirtualService', {
      hosts: ['xerv.xerv.svc.cluster.local', 'x.a.test', 'b.test'],
      gateways: ['edge', 'mesh'],
      http: [{ route: [{ destination: { host: 'xerv.xerv.svc.cluster.local' } }], ...more }],
    });
    expect(await follow(way, gateways)).toEqual([`https://x.a.test:8443${base}`, status]);
  });
});

const aws = 'service.beta.kubernetes.io/aws-load-balancer-ssl';
test.each([
  [{}, 'http://203.0.113.7:8080'],
  [{ [`${aws}-cert`]: 'arn' }, 'https://203.0.113.7:8080'],
  [{ [`${aws}-cert`]: 'arn', [`${aws}-ports`]: '443' }, 'http://203.0.113.7:8080'],
])('a load balancer with %j', async (annotations, served) => {
  const spec = { type: 'LoadBalancer', ports: [{ name: 'http', port: 8080 }] };
  const way = object('Service', spec, annotations);
  const live = { '/api/v1/namespaces/xerv/services/xerv': { ...way, status: { loadBalancer } } };
  expect(await follow(way, live)).toEqual([served]);
});
