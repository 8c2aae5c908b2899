import { describe, expect, test } from 'vitest';
import { openLabWithAddOns } from '../../support/memory/add-on-lab.ts';
import type { Stored } from '../../support/memory/api.ts';
import type { Lab } from '../../support/memory/lab.ts';
import { disturb } from '../../support/memory/troubles.ts';

const slow = { tags: 'slow' };

const istio = '--mesh istio --istio-revision canary';
const proxy = { name: 'istio-proxy', image: 'istio/proxyv2:1.30.4' };

async function openWith(...history: string[]): Promise<Lab> {
  const lab = await openLabWithAddOns();
  for (const line of history) {
    const { code, text } = await lab.run(`${line} --yes`);
    expect(code, text).toBe(0);
  }
  return lab;
}

const labelNamespace = ({ api }: Lab, labels: Stored) =>
  api.patch('Namespace', 'xerv', { metadata: { labels } });

/** The lab has no injector, so this adds the sidecar before each request. */
function injectSidecars({ api }: Lab): void {
  api.onRequest = () => {
    for (const { spec } of api.all('Pod'))
      if (!spec.containers.includes(proxy)) spec.containers = [...spec.containers, proxy];
  };
}

describe('joining Istio', () => {
  const warning = 'get 503 until a new pod is ready';
  const rule = 'serviceMesh.istio.destinationRule';
  const withoutTls = `--set ${rule}.tlsMode=`;
  const withoutHttp2 = `--set ${rule}.trafficPolicy.connectionPool.http.h2UpgradePolicy=DO_NOT_UPGRADE`;
  const withOnlyRuleFor = (host: string) => {
    const spec = { host, trafficPolicy: { tls: { mode: 'SIMPLE' } } };
    const own = {
      apiVersion: 'networking.istio.io/v1',
      kind: 'DestinationRule',
      metadata: { name: 'own' },
      spec,
    };
    return `--set ${rule}.enabled=false --set-json extraObjects=${JSON.stringify([own])}`;
  };

  test.for([
    ['the user’s rule for XERV', withOnlyRuleFor('xerv'), true],
    ['the user’s rule for every host', withOnlyRuleFor('*'), true],
    ['the user’s rule for Redis', withOnlyRuleFor('redis.data.svc.cluster.local'), false],
    ['the defaults', '', true],
    ['only TLS', withoutHttp2, true],
    ['only HTTP/2', withoutTls, true],
    ['the fix', `${withoutTls} ${withoutHttp2}`, false],
    ['no DestinationRule', `--set ${rule}.enabled=false`, false],
  ] as const)('with %s', slow, async ([, flags, warns]) => {
    const { run } = await openWith('install');
    const { code, text } = await run(`upgrade ${istio} ${flags} --yes`);
    expect(code, text).toBe(0);
    expect(text.includes(warning), text).toBe(warns);
  });

  test('warns neither an install, nor pods that have the sidecar', slow, async () => {
    const lab = await openWith();
    injectSidecars(lab);
    expect((await lab.run(`install ${istio} --yes`)).text).not.toContain(warning);
    expect((await lab.run('upgrade --cpu 300m --yes')).text).not.toContain(warning);
  });

  test('does not promise an end of the 503 if the new pods get no sidecar', async () => {
    const lab = await openWith('install');
    labelNamespace(lab, { 'istio-injection': 'disabled' });
    const { text } = await lab.run(`upgrade ${istio} ${withoutTls} --dry-run`);
    expect(text).toContain('the pods get no sidecar');
    expect(text).not.toContain(warning);
  });
});

test.for([
  ['lose', false, 'Turned off Istio.'],
  ['keep', true, 'The values no longer select Istio, but the pods are still in a mesh.'],
] as const)('the outcome says whether the pods %s their sidecar', async ([, keeps, sentence]) => {
  const lab = await openWith(`install ${istio}`);
  if (keeps) injectSidecars(lab);
  expect((await lab.run('upgrade --mesh none --yes')).text).toContain(sentence);
});

describe('a NetworkPolicy that cuts off the namespace’s mesh', () => {
  const warning = /no new pod may start/;

  async function openCutOff(): Promise<Lab> {
    const lab = await openWith('install --network-policy', 'upgrade --cpu 300m');
    lab.api.patch('Namespace', 'xerv', {
      metadata: { annotations: { 'linkerd.io/inject': 'enabled' } },
    });
    return lab;
  }

  test.for(['status', 'restart --yes', 'rollback --yes', 'upgrade --cpu 200m --yes'])(
    '%s warns, and succeeds',
    async (line) => {
      const { code, text } = await (await openCutOff()).run(line);
      expect(code, text).toBe(0);
      expect(text).toMatch(warning);
    },
  );

  test.for(['status', 'restart --yes'])('%s judges the live policy', slow, async (line) => {
    const { api, run } = await openCutOff();
    api.patch('NetworkPolicy', 'xerv', { spec: { ingress: [{}], policyTypes: ['Ingress'] } });
    expect((await run(line)).text).not.toContain('XV-710');
  });

  test('the command that status prints ends the warning', slow, async () => {
    const { run } = await openCutOff();
    const [upgrade = ''] = /upgrade .*serviceMesh.*/.exec((await run('status')).text) ?? [];
    const { code, text } = await run(`${upgrade} --yes`);
    expect(code, text).toBe(0);
    expect((await run('status')).text).not.toContain('XV-710');
  });

  test.for([
    ['upgrade --cpu 200m', 'linkerd-proxy', true],
    ['restart', 'linkerd-proxy', true],
    ['rollback', 'linkerd-proxy', true],
    ['restart', 'xerv', false],
  ] as const)(
    'a failed %s, with %s not ready, repeats it: %s',
    slow,
    async ([line, name, repeats]) => {
      const lab = await openCutOff();
      disturb(lab, { containerStatuses: [{ name, ready: false, state: { running: {} } }] });
      // The lab replaces no pod in a restart, so the running one counts as new.
      if (line === 'restart')
        for (const pod of lab.api.all('Pod')) pod.metadata.uid += '-successor';
      const { code, text } = await lab.run(`${line} --yes --timeout 30s`);
      expect(code, text).toBe(4);
      const failure = text.slice(text.indexOf('did not finish'));
      expect(warning.test(failure), text).toBe(repeats);
      expect(failure).toContain('See why');
      expect(failure.includes('--set serviceMesh.provider=linkerd'), text).toBe(repeats);
      expect((await lab.run('status')).text).toMatch(warning);
    },
  );
});

describe('the resources of Linkerd’s proxy', () => {
  const highAvailability = 'proxy: {resources: {cpu: {request: 100m}, memory: {limit: 250Mi}}}';
  const ofNamespace = {
    'config.linkerd.io/proxy-cpu-request': '100m',
    'config.linkerd.io/proxy-memory-limit': '250Mi',
  };
  const settings = (lab: Lab, values = highAvailability) =>
    lab.api.put({
      kind: 'ConfigMap',
      metadata: { name: 'linkerd-config', namespace: 'linkerd' },
      data: { values },
    });
  const annotate = (lab: Lab) =>
    lab.api.patch('Namespace', 'xerv', { metadata: { annotations: ofNamespace } });
  const tooLarge = highAvailability.replace('250Mi', '99Gi');

  test.for<[string, (lab: Lab) => unknown, string[]]>([
    ['are set nowhere', () => {}, ['fail', 'fail']],
    ['come from its settings', settings, ['pass', 'pass']],
    ['come from the namespace', annotate, ['pass', 'pass']],
    ['are too large in its settings', (lab) => settings(lab, tooLarge), ['pass', 'fail']],
    [
      'are lowered by the namespace',
      (lab) => [settings(lab, tooLarge), annotate(lab)],
      ['pass', 'pass'],
    ],
    [
      'cannot be read',
      ({ api }) => api.refuse(/configmaps\/linkerd-config/),
      ['unknown', 'unknown'],
    ],
  ])('%s', slow, async ([, prepare, expected]) => {
    const lab = await openWith();
    const hard = { 'requests.cpu': '50', 'limits.memory': '50Gi' };
    lab.api.put({
      kind: 'ResourceQuota',
      metadata: { name: 'team' },
      spec: { hard },
      status: { hard },
    });
    prepare(lab);
    const flags = '--mesh linkerd --backend redis --redis-bundled --autoscaling hpa';
    const { findings } = JSON.parse((await lab.run(`check ${flags} -o json`)).stdout);
    const statusOf = (id: string) => findings.find(({ check }: Stored) => check === id).status;
    expect(['XV-404', 'XV-802'].map(statusOf)).toEqual(expected);
  });
});
