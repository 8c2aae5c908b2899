import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { idOf } from '../../../src/cluster/objects/identity.ts';
import type { ManifestObject } from '../../../src/cluster/objects/manifest.ts';
import { compareAccess } from '../../../src/plan/compare/access.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { balancerFor, deploymentOf, podWithoutKey } from '../../support/api-key.ts';
import { cacheLab } from '../../support/cached-lab.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { object } from '../../support/network-situations.ts';

const slow = { tags: 'slow' };

// Without the API key, every new or changed outside address needs the typed name.

const office = '192.0.2.0/24';
const login = { 'nginx.ingress.kubernetes.io/auth-url': 'https://login.example' };

const noKey = { auth: { enabled: false } };
const key = { auth: { enabled: true } };
const ingress = (className: string, annotations: Tree = login) => ({
  ...noKey,
  ingress: { enabled: true, className, hosts: ['a.example'], annotations },
});
const [nginx, traefik] = [ingress('nginx'), ingress('traefik')];
const balanced = (...loadBalancerSourceRanges: string[]) => ({
  ...noKey,
  service: { type: 'LoadBalancer', loadBalancerSourceRanges },
});
const upgrade = 'upgrade --reset-values -f after.yaml';

const nginxClass = {
  kind: 'IngressClass',
  metadata: { name: 'nginx' },
  spec: { controller: 'k8s.io/ingress-nginx' },
};

const openInstalled = cacheLab(async (values: Tree) => {
  const lab = await openLab();
  lab.api.put(nginxClass);
  await writeFile(join(lab.directory, 'before.yaml'), JSON.stringify(values));
  const { code, text } = await lab.run('install -f before.yaml --confirm=xerv:access');
  expect(code, text).toBe(0);
  return lab;
});

/** Installs `before`, and writes `after` to after.yaml. The default IngressClass is Traefik's. */
async function labWith(before: Tree, after: Tree): Promise<Lab> {
  const lab = await openInstalled(before);
  await writeFile(join(lab.directory, 'after.yaml'), JSON.stringify(after));
  return lab;
}

const flat = (text: string) => text.replace(/\s+/g, ' ');

async function expectRefusal({ run }: Lab, line: string): Promise<string> {
  const { code, writes, text } = await run(`${line} --yes`);
  expect({ code, writes }, text).toEqual({ code: 2, writes: [] });
  const flag = line.startsWith('rollback') ? '--confirm=xerv;' : '--confirm=xerv:access;';
  expect(flat(text)).toMatch(/This (opens the API at|changes) (Ingress|Service) /);
  expect(text).toContain(flag);
  return flat(text);
}

describe('the comparison', () => {
  const injected = { 'sidecar.istio.io/inject': 'true' };
  const behindIstio = (
    labels: Tree,
    source: Tree = { requestPrincipals: ['https://a.example/*'] },
  ) => [
    object('Deployment', { selector: {}, template: { metadata: { labels }, spec: podWithoutKey } }),
    object('HTTPRoute', { parentRefs: [{ name: 'public', namespace: 'edge' }] }),
    {
      ...object('AuthorizationPolicy', { action: 'ALLOW', rules: [{ from: [{ source }] }] }),
      apiVersion: 'security.istio.io/v1',
    },
  ];
  const forUsers = behindIstio(injected);
  const forShop = behindIstio(injected, { namespaces: ['shop'] });
  const balancer = [deploymentOf(podWithoutKey), balancerFor(office)];

  /** @param changed the kind of the object that changes, and the path of its field */
  function compare(recorded: ManifestObject[], wanted: ManifestObject[], changed = '') {
    const [kind, path] = changed.split(' ');
    const planned = wanted
      .filter((one) => one.kind === kind)
      .map((one) => ({ id: idOf(one, 'xerv'), action: 'changed', changes: [{ path }] }));
    const objects = { namespace: 'xerv', wanted, recorded, dryRuns: [], live: new Map() };
    const state = { objects, workloads: [] };
    return compareAccess(
      { change: { running: recorded, recorded } } as never,
      state as never,
      planned as never,
    );
  }

  const policy = 'AuthorizationPolicy spec.rules';

  test.each<[string, ManifestObject[], ManifestObject[], string?]>([
    ['pods that leave Istio', forUsers, behindIstio({})],
    ['a removed policy', forUsers, forUsers.slice(0, 2)],
    ['a policy that admits the gateway', forUsers, behindIstio(injected, { namespaces: ['edge'] })],
    ['a change of an unverified policy', forShop, forShop, policy],
    ['a first address behind Istio’s policy', [], forUsers],
  ])('finds a danger in %s', (_, ...change) => {
    expect(compare(...change).opens).toEqual([expect.stringContaining('HTTPRoute xerv')]);
  });

  test.each<[string, ManifestObject[], ManifestObject[], string?]>([
    ['a policy for other users', forUsers, forUsers, policy],
    ['the labels of a new chart', balancer, balancer, 'Service metadata.labels.helm.sh/chart'],
    ['the affinity for more pods', balancer, balancer, 'Service spec.sessionAffinity'],
  ])('says nothing of %s', (_, ...change) => {
    expect(compare(...change)).toEqual({ opens: [], remarks: [] });
  });
});

test.each([
  ['external IPs', noKey, { ...noKey, service: { externalIPs: ['192.0.2.10'] } }],
  ['a load balancer for known addresses', noKey, balanced(office)],
  ['an Ingress with a login', noKey, nginx],
  ['another ingress class', nginx, traefik],
  [
    'another login',
    nginx,
    ingress('nginx', { 'nginx.ingress.kubernetes.io/auth-url': 'http://b' }),
  ],
])('the typed name is needed for %s', async (_, before, after) => {
  const lab = await labWith(before, after);
  await expectRefusal(lab, upgrade);
  expect(await lab.run(`${upgrade} --confirm=xerv:access`)).toMatchObject({ code: 0 });
});

test.each([
  ['a rerun', {}],
  ['a change of the pods', { podLabels: { a: 'b' } }],
  ['an annotation without a prefix', { commonAnnotations: { commit: 'b' } }],
  ['the removal of the Ingress', { ingress: {} }],
  ['the removal of the load balancer', { service: {} }],
])('with two addresses, --yes is enough for %s', async (_, change) => {
  const both = { ...nginx, ...balanced(office) };
  const { run } = await labWith(both, { ...both, ...change });
  const { code, text } = await run(`${upgrade} --yes`);
  expect(code, text).toBe(0);
});

test('a rollback that brings an address back needs the typed name', slow, async () => {
  const lab = await labWith(nginx, noKey);
  expect(await lab.run(`${upgrade} --yes`)).toMatchObject({ code: 0 });
  await expectRefusal(lab, 'rollback');
});

test.each([
  ['another class', nginx, traefik, true],
  ['the removal of an address with a login', nginx, noKey, true],
  ['a first login', ingress('nginx', {}), nginx, false],
  ['the removal of an open address', ingress('nginx', {}), noKey, false],
])(
  'an automatic rollback undoes %s unless that opens the API',
  slow,
  async (_, before, after, runs) => {
    const { run } = await labWith(before, after);
    const flags = `${unpullable} --rollback-on-failure --confirm=xerv:access`;
    const { code, text, writes } = await run(`${upgrade} ${flags}`);
    expect([code, writes.includes('helm rollback xerv 1')], text).toEqual([4, runs]);
  },
);

test(
  'an automatic rollback restores no address that an earlier command has removed',
  slow,
  async () => {
    const { api, run } = await labWith(nginx, noKey);
    expect((await run(`${upgrade} ${unpullable} --yes`)).code).toBe(4);
    const { text } = await run('upgrade --log-level debug --rollback-on-failure --yes');
    expect(text).toContain('The rollback needs separate consent');
    expect(api.names('Ingress')).toEqual([]);
  },
);

test('the refusal names the field that changes', slow, async () => {
  const lab = await labWith(nginx, { ...nginx, commonAnnotations: { 'a.example/commit': 'b' } });
  expect(await expectRefusal(lab, upgrade)).toMatch(/Ingress xerv \(\S*a\.example\/commit/);
});

test('a saved plan says what it opens, and needs the typed name', slow, async () => {
  const lab = await labWith(nginx, traefik);
  const { stdout } = await lab.run('plan -f after.yaml --reset-values --out plan.json -o json');
  expect(JSON.parse(stdout).opens).toEqual([expect.stringContaining('Ingress xerv')]);
  await expectRefusal(lab, 'install --plan plan.json');
});

test.each([
  { answer: 'y', runs: false },
  { answer: 'xerv', runs: true },
])('the wizard opens an address after $answer: $runs', slow, async ({ answer, runs }) => {
  const lab = await labWith(nginx, traefik);
  const answers = [answer];
  const { writes, screens } = await lab.wizard(
    ({ verb }) => (verb || answers.length === 0 ? answers.pop() : 'enter'),
    'upgrade -f after.yaml --context lab',
  );
  expect(screens.find(({ verb }) => verb)?.typed?.reasons.join()).toContain('This changes Ingress');
  expect(writes.length > 0).toBe(runs);
});

test('a login that was added by hand, and stays, needs no typed name', slow, async () => {
  const open = ingress('nginx', {});
  const { api, run } = await labWith(open, { ...open, podLabels: { a: 'b' } });
  api.patch('Ingress', 'xerv', { metadata: { annotations: login } });
  const { code, text } = await run(`${upgrade} --yes`);
  expect(code, text).toBe(0);
});

test('overwriting a class that was corrected by hand needs the typed name', slow, async () => {
  const lab = await labWith(traefik, traefik);
  lab.api.patch('Ingress', 'xerv', { spec: { ingressClassName: 'nginx' } });
  await expectRefusal(lab, `${upgrade} --manual-changes overwrite`);
});

test(
  'turning off the key behind someone else’s open route needs the typed name',
  slow,
  async () => {
    const lab = await labWith(key, noKey);
    const defaultBackend = { service: { name: 'xerv', port: { number: 8080 } } };
    const metadata = { name: 'mine', namespace: 'xerv' };
    lab.api.put({ kind: 'Ingress', metadata, spec: { defaultBackend } });
    await expectRefusal(lab, upgrade);
  },
);

test('an Ingress that loses its last host says that it serves every one', slow, async () => {
  const { run, api } = await openLab(
    'install --require-api-key --ingress-host a.example,b.example',
  );
  const warning = /serves every host name.*--expose none/;
  expect((await run('upgrade --ingress-host a.example --dry-run')).text).not.toMatch(warning);
  expect((await run('upgrade --ingress-host= --yes')).text).toMatch(warning);
  expect((await run('upgrade --log-level debug --dry-run')).text).not.toMatch(warning);

  await run('upgrade --expose none --yes');
  expect(api.names('Ingress')).toEqual([]);
});
