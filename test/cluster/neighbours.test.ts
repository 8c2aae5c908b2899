import { expect, onTestFinished, test } from 'vitest';
import { describeCluster, kubectl, makeNamespace, type SharedCluster } from '../support/cluster.ts';
import { findingsOf, openWorkplace } from '../support/on-cluster.ts';
import { apply } from '../support/pods.ts';

const port = { name: 'http', port: 80 };
const service = (name: string, spec: object) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { ports: [port], ...spec },
});
const ingress = (name: string, host: string, path: string, ingressClassName?: string) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name },
  spec: {
    ingressClassName,
    rules: [
      {
        host,
        http: {
          paths: [
            { path, pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } },
          ],
        },
      },
    ],
  },
});

/** Runs one check in its own namespace. */
async function judge(cluster: SharedCluster, check: string, ...flags: string[]) {
  const { run } = await openWorkplace(cluster, await makeNamespace(cluster));
  const findings = findingsOf(await run(['check', '-o', 'json', ...flags]));
  return findings.filter((finding) => finding.check === check);
}

describeCluster('what others already have in the cluster', (cluster) => {
  test('an Ingress of another team that serves the host', async () => {
    const shop = await makeNamespace(cluster);
    await apply(
      cluster,
      shop,
      ingress('web', `${shop}.example.com`, '/'),
      ingress('docs', `docs.${shop}.example.com`, '/manual'),
    );
    const at = (host: string) => judge(cluster, 'XV-716', '--ingress-host', host);

    expect(await at(`${shop}.example.com`)).toMatchObject([
      {
        status: 'warn',
        message: `Ingress ${shop}/web already serves ${shop}.example.com, so XERV may get no requests from there.`,
      },
    ]);
    expect(await at(`docs.${shop}.example.com`)).toMatchObject([{ status: 'pass' }]);
  });

  test('an Ingress that serves every host of the same controller', async () => {
    const shop = await makeNamespace(cluster);
    const ingressClass = (name: string, controller: string) => ({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'IngressClass',
      metadata: { name },
      spec: { controller },
    });
    const classes = [`${shop}-shared`, `${shop}-apart`] as const;
    onTestFinished(async () => {
      await kubectl(cluster, ['delete', 'ingressclass', ...classes]);
    });
    await apply(
      cluster,
      shop,
      ingressClass(classes[0], 'traefik.io/ingress-controller'),
      ingressClass(classes[1], 'ingress.k8s.aws/alb'),
      ...classes.map((name, index) => ingress(`web-${index}`, '', '/', name)),
    );
    const by = (name: string) =>
      judge(cluster, 'XV-716', '--expose', 'ingress', '--ingress-class', name);

    expect(await by(classes[0])).toMatchObject([
      {
        status: 'warn',
        message: `Ingress ${shop}/web-0 already serves every host, so XERV may get no requests from there.`,
      },
    ]);
    expect(await by(classes[1])).toMatchObject([{ status: 'pass' }]);
  });

  test('an install does not advertise an API address that others block', async () => {
    const shop = await makeNamespace(cluster);
    const namespace = await makeNamespace(cluster);
    const host = `${shop}.example.com`;
    await apply(cluster, shop, ingress('web', host, '/'));
    const { run } = await openWorkplace(cluster, namespace);
    const install = async (...flags: string[]) =>
      (await run(['install', '--confirm=xerv', ...flags])).stdout;

    const shared = await install('--ingress-host', host);
    expect(shared).toContain(`In the cluster     http://xerv.${namespace}.svc:8080`);
    expect(shared).toMatch(/From outside +not yet: .*already serves/);

    await apply(cluster, namespace, {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'closed' },
      spec: { podSelector: {}, policyTypes: ['Ingress'] },
    });
    expect(await install('--log-level', 'debug')).toContain(
      'In the cluster     not yet: NetworkPolicy closed blocks all traffic to the pods.',
    );
  });

  // Kubernetes assigns the node ports below 30086 last, so no other test's Service gets these.
  test('a Service with the same node port', async () => {
    const shop = await makeNamespace(cluster);
    await apply(
      cluster,
      shop,
      service('web', { type: 'NodePort', ports: [{ ...port, nodePort: 30_017 }] }),
    );
    const withPort = (number: number) => [
      ...['--expose', 'node-port', '--set', `service.nodePort=${number}`],
    ];

    expect(await judge(cluster, 'XV-717', ...withPort(30_017))).toMatchObject([
      { status: 'fail', message: `Node port 30017 belongs to Service ${shop}/web.` },
    ]);
    expect(await judge(cluster, 'XV-717', ...withPort(30_018))).toMatchObject([{ status: 'pass' }]);
  });

  test('a disruption budget for every pod of the namespace', async () => {
    const namespace = await makeNamespace(cluster);
    await apply(cluster, namespace, {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name: 'everyone' },
      spec: { maxUnavailable: 1, selector: {} },
    });
    const { run } = await openWorkplace(cluster, namespace);
    const flags = ['--preset', 'production-raft', '-o', 'json'];
    const findings = findingsOf(await run(['check', ...flags]));
    expect(findings.find(({ check }) => check === 'XV-812')).toMatchObject({
      status: 'warn',
      message: 'PodDisruptionBudget everyone covers the pods too, so they cannot be evicted.',
    });
  });
});

describeCluster('the data of a release that had another name', (cluster) => {
  test('stays in use under the name that the warning suggests', async () => {
    const { run } = await openWorkplace(cluster, await makeNamespace(cluster));
    const raft = ['--preset', 'production-raft', '--replicas', '3', '--yes'];
    expect(await run(['install', '--release', 'orders', ...raft])).toMatchObject({ code: 0 });
    const renamed = ['--release', 'invoices', '--preset', 'production-raft', '--replicas', '3'];
    const look = async (...more: string[]) =>
      findingsOf(await run(['check', ...renamed, ...more, '-o', 'json'])).find(
        ({ check }) => check === 'XV-311',
      );
    expect(await look()).toMatchObject({ status: 'pass' });
    await run(['uninstall', '--release', 'orders', '--keep-data', '--yes']);

    expect(await look()).toMatchObject({
      status: 'warn',
      message: 'The removed release orders left its data here, and this one starts empty.',
      remedies: [{ changes: [{ path: ['fullnameOverride'], value: 'orders-xerv' }] }],
    });

    const override = ['--set', 'fullnameOverride=orders-xerv'];
    expect(await look(...override)).toMatchObject({ status: 'pass' });
    const { stdout } = await run(['plan', ...renamed, ...override]);
    expect(stdout).toMatch(/data-orders-xerv-2 .* is used again, with its old data/);
  });
});
