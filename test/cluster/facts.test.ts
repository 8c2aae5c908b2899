import { beforeAll, expect, test } from 'vitest';
import { applyCrds } from '../../scripts/control-plane/crds.mjs';
import {
  configMapObject,
  daemonSet,
  istio,
  istioTag,
  linkerd,
  namespaceObject,
  podRule,
  webhookObject,
} from '../support/add-ons.ts';
import {
  clientOf,
  describeCluster,
  eventually,
  kubectl,
  type SharedCluster,
} from '../support/cluster.ts';
import { applyObjects, makeSubject, seeFacts } from '../support/facts.ts';
import { useOwnCluster } from '../support/own-cluster.ts';
import type { FactName } from '../support/reads.ts';

/** The recorded facts cover all other reads. */
describeCluster('reading a cluster', (shared) => {
  let cluster: SharedCluster;
  useOwnCluster(shared, (own) => {
    cluster = own;
  });
  beforeAll(async () => {
    await applyCrds(await clientOf(cluster), cluster.crdsDirectory, ['istio', 'linkerd']);
  });

  /** @throws if the fact is unknown */
  async function read<Name extends FactName>(
    name: Name,
    options: Parameters<typeof seeFacts>[2] = {},
  ) {
    const facts = await seeFacts(cluster, [name], options);
    const fact = facts[name];
    if (fact?.state !== 'known') throw new Error(`${name}: ${JSON.stringify(fact)}`);
    return fact.value;
  }

  /** Runs kubectl. @throws with its error output */
  async function run(...args: string[]) {
    const { code, stderr } = await kubectl(cluster, args);
    if (code !== 0) throw new Error(stderr);
  }

  test('the cluster domain, if the DNS configuration has it', async () => {
    expect(await read('domains')).toEqual([]);
    const Corefile = '.:53 {\n    kubernetes corp.example in-addr.arpa {\n    }\n}\n';
    await applyObjects(cluster, [configMapObject('kube-system', 'coredns', { Corefile })]);
    expect(await read('domains')).toEqual(['corp.example']);
    await run('-n', 'kube-system', 'delete', 'configmap', 'coredns');
  });

  test('webhooks that apply to our objects, and whether they respond', async () => {
    const service = { namespace: 'gone', name: 'policy' };
    const selective = { matchLabels: { team: 'other' } };
    await applyObjects(cluster, [
      namespaceObject('shop'),
      webhookObject('Validating', { name: 'policy', clientConfig: { service } }),
      webhookObject('Validating', {
        name: 'others',
        clientConfig: { service },
        namespaceSelector: selective,
      }),
      webhookObject('Mutating', {
        name: 'remote',
        clientConfig: { url: 'https://policy.example.com/x' },
        rules: [{ ...podRule, apiGroups: ['apps'], resources: ['statefulsets'] }],
      }),
      webhookObject('Mutating', {
        name: 'conditional',
        clientConfig: { service },
        matchConditions: [{ name: 'ours', expression: 'object.metadata.name != "xerv"' }],
      }),
      webhookObject('Mutating', {
        name: 'of-the-cluster',
        clientConfig: { service },
        rules: [{ ...podRule, scope: 'Cluster' }],
      }),
      webhookObject('Mutating', {
        name: 'jobs',
        clientConfig: { service },
        rules: [{ ...podRule, apiGroups: ['batch'], resources: ['jobs'] }],
      }),
    ]);
    const subject = makeSubject({ namespace: 'shop' });
    const seen = await read('webhooks', { subject });
    expect(Object.fromEntries(seen.map((one) => [one.configuration, one]))).toMatchObject({
      policy: {
        mutating: false,
        failurePolicy: 'Ignore',
        sideEffects: 'None',
        service: 'gone/policy',
        reachable: false,
        resources: ['/pods'],
        matchesNamespace: true,
        caBundle: false,
      },
      others: { matchesNamespace: false, reachable: null },
      remote: { service: 'https://policy.example.com/x', reachable: null },
      conditional: { matchesNamespace: null, reachable: false },
    });
    expect(seen).toHaveLength(4);
    await run('delete', 'validatingwebhookconfigurations,mutatingwebhookconfigurations', '--all');
  });

  test('Istio: revisions, mesh configuration, tags and the injecting revision', async () => {
    await applyObjects(cluster, [
      ...istio(),
      ...istio({
        revision: '1-31',
        version: '1.31.0',
        mesh: 'outboundTrafficPolicy: {mode: REGISTRY_ONLY}\nenablePrometheusMerge: false\n',
      }),
      istioTag('stable', '1-31'),
      namespaceObject('by-injection', { 'istio-injection': 'enabled' }),
      namespaceObject('by-tag', { 'istio.io/rev': 'stable' }),
      namespaceObject('by-stale-revision', { 'istio.io/rev': '1-28' }),
      namespaceObject('disabled', { 'istio-injection': 'disabled', 'istio.io/rev': '1-31' }),
    ]);
    const inNamespace = (namespace: string) =>
      read('istio', { subject: makeSubject({ namespace }) });
    const seen = await eventually(async () => {
      const value = await inNamespace('by-injection');
      return value.revisions.every(({ controller }) => controller?.ready) ? value : undefined;
    });
    expect(seen).toMatchObject({
      served: true,
      tags: { stable: '1-31' },
      injectsNamespace: 'default',
      ambient: false,
      cni: false,
    });
    expect(Object.fromEntries(seen.revisions.map((one) => [one.revision, one]))).toMatchObject({
      default: {
        controller: { namespace: 'istio-system', version: '1.30.4', wanted: 1, ready: 1 },
        outboundPolicy: 'ALLOW_ANY',
        prometheusMerge: true,
      },
      '1-31': { outboundPolicy: 'REGISTRY_ONLY', prometheusMerge: false },
    });
    expect((await inNamespace('by-tag')).injectsNamespace).toBe('1-31');
    expect((await inNamespace('by-stale-revision')).injectsNamespace).toBe('');
    expect((await inNamespace('disabled')).injectsNamespace).toBe('');
    // Without access to webhooks, a revision is known, but a tag is not.
    const viewed = (namespace: string) =>
      seeFacts(cluster, ['istio'], { user: 'viewer', subject: makeSubject({ namespace }) });
    expect((await viewed('by-injection')).istio).toMatchObject({
      value: { injectsNamespace: 'default' },
    });
    expect((await viewed('by-tag')).istio).toMatchObject({ reason: 'forbidden' });
  });

  test('Istio: mTLS mode of the namespace, or else of the mesh', async () => {
    const peers = (namespace: string, mode: string, spec: object = {}) => ({
      apiVersion: 'security.istio.io/v1',
      kind: 'PeerAuthentication',
      metadata: { namespace, name: `all-${mode.toLowerCase()}` },
      spec: { mtls: { mode }, ...spec },
    });
    const seen = async (namespace: string) =>
      (await read('istio', { subject: makeSubject({ namespace }) })).peers;
    expect(await seen('by-tag')).toEqual({ mode: 'PERMISSIVE', source: '' });
    await applyObjects(cluster, [
      peers('istio-system', 'STRICT'),
      peers('by-injection', 'PERMISSIVE'),
      peers('by-tag', 'DISABLE', { selector: { matchLabels: { app: 'other' } } }),
    ]);
    const strict = { mode: 'STRICT', source: 'istio-system/all-strict' };
    expect(await seen('by-tag')).toEqual(strict);
    expect(await seen('by-injection')).toEqual({
      mode: 'PERMISSIVE',
      source: 'by-injection/all-permissive',
    });
    const viewed = await seeFacts(cluster, ['istio'], {
      user: 'viewer',
      subject: makeSubject({ namespace: 'by-injection' }),
    });
    expect(viewed.istio).toMatchObject({ value: { peers: null } });
    await run('-n', 'istio-system', 'delete', 'peerauthentications', '--all');
  });

  test('Istio: ambient and CNI', async () => {
    const namespace = 'istio-system';
    await applyObjects(cluster, [
      daemonSet({ namespace, name: 'ztunnel', image: 'istio/ztunnel:1.30.4' }),
      daemonSet({ namespace, name: 'istio-cni-node', image: 'istio/install-cni:1.30.4' }),
    ]);
    expect(await read('istio')).toMatchObject({ ambient: true, cni: true });
  });

  test('Linkerd, with its configuration', async () => {
    await applyObjects(cluster, [
      ...linkerd(),
      namespaceObject(
        'meshed',
        {},
        {
          'linkerd.io/inject': 'enabled',
          'config.linkerd.io/default-inbound-policy': 'cluster-authenticated',
        },
      ),
    ]);
    const seen = await read('linkerd', { subject: makeSubject({ namespace: 'meshed' }) });
    expect(seen).toMatchObject({
      clusterDomain: 'cluster.test',
      opaquePorts: '25,4222',
      defaultInboundPolicy: 'deny',
      namespaceInboundPolicy: 'cluster-authenticated',
      cni: true,
      injectsNamespace: true,
    });
    expect(seen.controllers.map(({ name, version }) => [name, version])).toEqual([
      ['linkerd-destination', 'edge-26.8.1'],
      ['linkerd-identity', 'edge-26.8.1'],
      ['linkerd-proxy-injector', 'edge-26.8.1'],
    ]);
  });
});
