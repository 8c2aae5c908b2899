import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createApi } from '../../../src/cluster/api/api.ts';
import type { ManifestObject } from '../../../src/cluster/objects/manifest.ts';
import { compareAccess } from '../../../src/plan/compare/access.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { balancerFor, deploymentOf, podWithKey, podWithoutKey } from '../../support/api-key.ts';
import { cacheLab } from '../../support/cached-lab.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { object } from '../../support/network-situations.ts';

// No change opens a protected outside address without the typed name, whatever settings remain.

const office = '192.0.2.0/24';
const [authUrl, allowList] = ['auth-url', 'whitelist-source-range'].map(
  (key) => `nginx.ingress.kubernetes.io/${key}`,
) as [string, string];
const login = { [authUrl]: 'https://login.example' };
const both = { ...login, [allowList]: office };
const middleware = { 'traefik.ingress.kubernetes.io/router.middlewares': 'login@file' };

const ingress = (className: string, annotations: Tree = both) => ({
  ingress: { enabled: true, className, hosts: ['a.example'], annotations },
});
const [nginx, traefik] = [ingress('nginx'), ingress('traefik')];
const key = { auth: { enabled: true } };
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
  const { code, text } = await lab.run('install -f before.yaml --confirm=xerv');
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
  expect(flat(text)).toContain('This opens the API at ');
  expect(text).toContain(flag);
  return flat(text);
}

describe('the comparison', () => {
  type Objects = ManifestObject | ManifestObject[];

  const via = (
    ingressClassName: string,
    annotations: Record<string, string> = both,
    host = 'a.example',
  ) => object('Ingress', { ingressClassName, rules: [{ host }] }, annotations);
  const [guarded, open] = [via('nginx'), via('traefik')];
  const withMiddleware = via('traefik', { ...both, ...middleware });
  const balancer = balancerFor(office);
  const external = (spec: Tree = {}) => object('Service', { externalIPs: ['192.0.2.10'], ...spec });
  const metadata = { labels: { 'sidecar.istio.io/inject': 'true' } };
  const routeFor = (source: Tree) => [
    object('Deployment', { selector: {}, template: { metadata, spec: podWithoutKey } }),
    object('HTTPRoute', { parentRefs: [{ name: 'public', namespace: 'edge' }] }),
    {
      ...object('AuthorizationPolicy', { action: 'ALLOW', rules: [{ from: [{ source }] }] }),
      apiVersion: 'security.istio.io/v1',
    },
  ];
  const forUsers = routeFor({ requestPrincipals: ['https://login.example/*'] });

  async function compare(before: Objects, after: Objects, refused?: RegExp) {
    const { api } = await openLab();
    api.put(nginxClass);
    if (refused) api.refuse(refused);
    const [recorded, wanted] = [[before].flat(), [after].flat()];
    const change = { running: recorded, recorded };
    const state = { objects: { wanted, recorded, dryRuns: [], live: new Map() }, workloads: [] };
    return compareAccess(createApi(api, 1_000), change as never, state as never);
  }

  test.each<[string, Objects, Objects]>([
    ['another controller', guarded, open],
    ['half of a login', guarded, via('nginx', { [authUrl]: ' ' })],
    ['a removed login', guarded, via('nginx', {})],
    [
      'a login that any address may skip',
      guarded,
      via('nginx', {
        ...login,
        [allowList]: '0.0.0.0/0',
        'nginx.ingress.kubernetes.io/satisfy': 'any',
      }),
    ],
    ['a removed middleware', withMiddleware, open],
    [
      'a policy that admits the gateway of an HTTPRoute',
      forUsers,
      routeFor({ namespaces: ['edge'] }),
    ],
    [
      'external IPs beside source ranges',
      balancer,
      external({ type: 'LoadBalancer', loadBalancerSourceRanges: [office] }),
    ],
    ['an open Ingress instead of source ranges', balancer, [object('Service'), open]],
    ['an open Ingress beside source ranges', balancer, [balancer, open]],
    ['another controller beside an open address', [guarded, external()], [open, external()]],
  ])('finds an opening in %s', async (_, before, after) => {
    expect((await compare(before, after)).opens).toEqual([
      expect.stringContaining('This opens the API at'),
    ]);
  });

  test.each<[string, Objects, Objects]>([
    ['another host behind a login', guarded, via('nginx', both, 'b.example')],
    ['an allow-list removed beside a login', guarded, via('nginx', login)],
    ['a change to an Ingress that was open', open, via('traefik', { ...both, a: 'b' })],
    ['a controller that reads the annotations', open, guarded],
    [
      'a policy for other users',
      forUsers,
      routeFor({ requestPrincipals: ['https://b.example/*'] }),
    ],
    ['a removed Ingress', guarded, []],
    ['a release’s first address', object('Service'), [object('Service'), open]],
    ['other source ranges', balancer, balancerFor('198.51.100.0/24')],
  ])('says nothing of %s', async (_, before, after) => {
    expect(await compare(before, after)).toEqual({ opens: [], notices: [] });
  });

  test.each([
    { when: 'the API key protects the API', after: [open, deploymentOf(podWithKey)] },
    { when: 'a middleware protects the API', after: withMiddleware },
    {
      when: 'the IngressClasses are unreadable',
      after: open,
      refused: /ingressclasses/,
      says: 'is unknown, and may ignore',
    },
  ])('names the lost annotations once if $when', async ({ after, refused, says = 'ignores' }) => {
    expect(await compare(guarded, after, refused)).toEqual({
      opens: [],
      notices: [`The new controller of Ingress xerv ${says} ${authUrl} and ${allowList}.`],
    });
    expect((await compare(after, after, refused)).notices).toEqual([]);
  });
});

test('an opening needs the typed name, and the refusal names every annotation that stops working', async () => {
  const lab = await labWith(nginx, traefik);
  const text = await expectRefusal(lab, upgrade);
  expect(text.split('This opens').at(-1)).toContain(`ignores ${authUrl} and ${allowList}`);
  expect(text).not.toContain('The new controller');
  expect(await lab.run(`${upgrade} --confirm=xerv:access`)).toMatchObject({ code: 0 });
});

test('with unreadable IngressClasses, another class only gets a warning', async () => {
  const { api, run } = await labWith(nginx, traefik);
  api.refuse(/ingressclasses/);
  const { code, text } = await run(`${upgrade} --yes`);
  expect(code, text).toBe(0);
  expect(flat(text)).toContain(`is unknown, and may ignore ${authUrl} and ${allowList}.`);
});

test('a rollback that opens an address needs the typed name', async () => {
  const lab = await labWith(traefik, nginx);
  expect(await lab.run(`${upgrade} --yes`)).toMatchObject({ code: 0 });
  await expectRefusal(lab, 'rollback');
});

test('a saved plan says what it opens, and needs the typed name', async () => {
  const lab = await labWith(nginx, traefik);
  const { stdout } = await lab.run('plan -f after.yaml --reset-values --out plan.json -o json');
  expect(JSON.parse(stdout).opens).toEqual([expect.stringContaining('Ingress xerv')]);
  await expectRefusal(lab, 'install --plan plan.json');
});

test.each([
  { answer: 'y', runs: false },
  { answer: 'xerv', runs: true },
])('the wizard opens an address after $answer: $runs', async ({ answer, runs }) => {
  const lab = await labWith(nginx, traefik);
  const answers = [answer];
  const { writes, screens } = await lab.wizard(
    ({ verb }) => (verb || answers.length === 0 ? answers.pop() : 'enter'),
    'upgrade -f after.yaml --context lab',
  );
  expect(screens.find(({ verb }) => verb)?.typed?.reasons.join()).toContain('This opens the API');
  expect(writes.length > 0).toBe(runs);
});

test('a login that was added by hand, and stays, needs no typed name', async () => {
  const { api, run } = await labWith(traefik, ingress('traefik', { ...both, a: 'b' }));
  api.patch('Ingress', 'xerv', { metadata: { annotations: middleware } });
  const { code, text } = await run(`${upgrade} --yes`);
  expect(code, text).toBe(0);
});

test('overwriting a class that was corrected by hand needs the typed name', async () => {
  const lab = await labWith(traefik, traefik);
  lab.api.patch('Ingress', 'xerv', { spec: { ingressClassName: 'nginx' } });
  await expectRefusal(lab, `${upgrade} --manual-changes overwrite`);
});

test('turning off the key behind someone else’s open route needs the typed name', async () => {
  const lab = await labWith(key, {});
  const defaultBackend = { service: { name: 'xerv', port: { number: 8080 } } };
  const metadata = { name: 'mine', namespace: 'xerv' };
  lab.api.put({ kind: 'Ingress', metadata, spec: { defaultBackend } });
  await expectRefusal(lab, upgrade);
});

test('an Ingress that loses its last host says that it serves every one', async () => {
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
