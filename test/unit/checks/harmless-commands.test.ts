import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../../src/checks/catalogue.ts';
import type { CheckId } from '../../../src/checks/types.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { hpaValues, kedaValues, operatorWith } from '../../support/check-facts.ts';
import { type CheckSituation, type KnownFacts, runCheck } from '../../support/check-input.ts';
import {
  ambientInstalled,
  ambientValues,
  controller,
  injection,
  istio,
  linkerd,
  mesh,
  namespace,
  noLinkerd,
  object,
  onAmbient,
  revision,
} from '../../support/mesh-situations.ts';
import type { FactName } from '../../support/reads.ts';
import { readRecording } from '../../support/recordings.ts';

const root = join(import.meta.dirname, '../../..');

const commandsOf = async (id: CheckId, situation: CheckSituation) =>
  (await runCheck(id, situation))
    .flatMap(({ remedies = [] }) => remedies)
    .flatMap(({ command }) => command?.split('\n') ?? []);

const onlyReads =
  /^(kubectl (-n \S+ )?(get|describe|logs) |helm (repo add|get) |linkerd check|istioctl tag list|aws eks list-)/;

/** Each command that installs, with the API group whose absence alone allows it. */
const installs: readonly (readonly [RegExp, string])[] = [
  [/^istioctl install /, 'networking.istio.io'],
  [/^linkerd install( |$)/, 'linkerd.io'],
  [/^kubectl apply .*\/gateway-api\//, 'gateway.networking.k8s.io'],
  [/^helm install keda /, 'keda.sh'],
  [/^helm install vpa /, 'autoscaling.k8s.io'],
  [/^helm install metrics-server /, 'metrics.k8s.io'],
  [/^helm install kps /, 'monitoring.coreos.com'],
];

/** The other commands that write, by the reason why they harm nothing else. */
const harmless: Readonly<Record<string, RegExp>> = {
  'ends the pipe of an install': /^kubectl apply -f -$/,
  'fails if the object exists': /^kubectl (-n \S+ )?create /,
  'acts on the release’s workload, volumes or autoscaler': /^kubectl -n \S+ (scale|delete) /,
  'acts on volumes that the release has left': /^kubectl patch pv /,
  'adds labels to the release’s namespace, and overwrites none':
    /^kubectl label namespace (xerv|\$\{namespace\}) \S+$/,
  'repairs the label of a namespace that asks for sidecars':
    /^kubectl label namespace \S+ istio-injection- istio.io\/rev=(default|\$\{usable\S+) --overwrite$/,
  'serves XERV alone': /^istioctl waypoint apply -n \S+ --name \S+$/,
  'keeps an object of the release': /^kubectl -n \S+ annotate --overwrite \S+ \S+ \$\{keep\}$/,
  'only allows something':
    /^kubectl (uncordon |patch storageclass .*allowVolumeExpansion|taint nodes .*removals)/,
};

const isHarmless = (command: string) =>
  [onlyReads, ...Object.values(harmless)].some((form) => form.test(command));

test('every command in a check reads, installs, or has a reason to be harmless', async () => {
  const folder = join(root, 'src/checks');
  const files = (await readdir(folder, { recursive: true })).filter((name) => name.endsWith('.ts'));
  const texts = await Promise.all(files.map((name) => readFile(join(folder, name), 'utf8')));
  const commands = [...texts.join().matchAll(/cmd`([^`]+)`/g)].map(([, text = '']) =>
    text.replace(/-n \$\{.*?\}/, '-n xerv'),
  );
  expect(commands.length).toBeGreaterThan(30);
  expect(
    commands.filter((one) => !isHarmless(one) && !installs.some(([form]) => form.test(one))),
  ).toEqual([]);
});

test('no note, preset, companion or manual has a command that overwrites an add-on', async () => {
  const folders = ['charts', 'presets', 'companions', 'docs'];
  const overwrites =
    /helm upgrade --install (?!xerv|--wait)|istioctl (upgrade|install .*(-y|--skip-confirmation) +\\)|linkerd upgrade|--enroll-namespace|kubectl label namespace/;
  for (const folder of folders)
    for (const file of await readdir(join(root, folder), { recursive: true }))
      if (/\.(md|yaml|tpl|txt|json)$/.test(file))
        expect(await readFile(join(root, folder, file), 'utf8'), file).not.toMatch(overwrites);
});

describe('an install command is shown only if the add-on is known to be absent', () => {
  const canary = { trafficSplit: { enabled: true } };
  const monitored = { enabled: true, serviceMonitor: { enabled: true } };
  const requests: readonly Tree[] = [
    mesh('istio', {}, { metrics: monitored, monitoring: { dashboards: { enabled: true } } }),
    { ...ambientValues(), httpRoute: { enabled: true } },
    mesh('linkerd', canary, hpaValues()),
    kedaValues(),
    { vpa: { enabled: true, updateMode: 'InPlaceOrRecreate' } },
  ];
  const checks = catalogue.filter(({ category }) =>
    ['scaling', 'mesh', 'observability', 'network'].includes(category),
  );
  const hidden: readonly FactName[][] = [[], ['apis'], ['apiServices', 'webhooks']];

  test.each(['bare', 'kinds-only', 'add-ons', 'add-ons-broken', 'two-meshes', 'viewer'])(
    'in the recorded cluster %s',
    async (name) => {
      const recorded = Object.entries((await readRecording(name)).facts);
      const facts: KnownFacts = Object.fromEntries(
        recorded.flatMap(([key, fact]) => (fact.state === 'known' ? [[key, fact.value]] : [])),
      );
      const shown = new Set<string>();
      for (const values of requests)
        for (const unknown of hidden)
          for (const { id } of checks)
            for (const command of await commandsOf(id, { values, facts, unknown }))
              if (!isHarmless(command))
                shown.add(installs.find(([form]) => form.test(command))?.[1] ?? command);
      const absent = installs
        .map(([, group]) => group)
        .filter((group) => facts.apis?.every((api) => !api.startsWith(`${group}/`)));
      expect([...shown].filter((group) => !absent.includes(group))).toEqual([]);
      if (name === 'bare') expect(shown.size).toBe(installs.length);
    },
    60_000,
  );
});

const old = (name: string, version: string) => ({ ...controller(name), version });
const restricted = { 'pod-security.kubernetes.io/enforce': 'restricted' };
const oldGatewayApi = ['gateway.networking.k8s.io/v1beta1'];

test.each<[CheckId, CheckSituation, string]>([
  [
    'XV-501',
    {
      values: mesh('istio'),
      objects: [object('DestinationRule', {}, 'networking.istio.io/v1')],
      facts: { istio: istio(), apis: [] },
    },
    'Upgrade Istio',
  ],
  ['XV-502', injection({ 'istio-injection': 'disabled' }), 'istio-injection'],
  [
    'XV-502',
    injection({ 'istio-injection': 'enabled' }, { revision: 'next' }),
    'label istio.io/rev',
  ],
  ['XV-503', onAmbient(ambientValues(), {}), 'ztunnel'],
  [
    'XV-504',
    onAmbient(mesh('istio', {}, { metrics: { enabled: true } }), {
      revisions: [revision('default', { prometheusMerge: false })],
    }),
    'meshConfig.enablePrometheusMerge',
  ],
  ['XV-541', onAmbient(mesh('istio'), {}, restricted), 'components.cni.enabled'],
  [
    'XV-541',
    { values: mesh('linkerd'), facts: { linkerd: linkerd(), namespace: namespace(restricted) } },
    'cniEnabled',
  ],
  [
    'XV-523',
    {
      values: mesh('linkerd', { trafficSplit: { enabled: true } }),
      facts: { apis: oldGatewayApi },
    },
    'Upgrade the Gateway API',
  ],
  [
    'XV-424',
    {
      values: kedaValues(),
      live: hpaValues(),
      facts: { keda: { served: true, controllers: [old('keda-operator', '2.13.0')] } },
    },
    'Upgrade KEDA',
  ],
  [
    'XV-417',
    {
      values: { vpa: { enabled: true, updateMode: 'InPlaceOrRecreate' } },
      facts: {
        vpa: { served: true, recommender: old('vpa', '1.2.0'), updater: null, admission: null },
      },
    },
    'and its CRDs',
  ],
  [
    'XV-601',
    {
      values: { metrics: { enabled: true, podMonitor: { enabled: true } } },
      facts: { apis: ['monitoring.coreos.com/v1'], prometheusOperator: operatorWith() },
    },
    'missing CRDs',
  ],
])(
  '%s names the setting of the existing add-on, and changes nothing (%#)',
  async (id, situation, text) => {
    const remedies = (await runCheck(id, situation)).flatMap(({ remedies = [] }) => remedies);
    expect(remedies.map((one) => one.text).join('\n')).toContain(text);
    expect((await commandsOf(id, situation)).filter((one) => !onlyReads.test(one))).toEqual([]);
  },
);

test('Linkerd gets the Gateway API that it supports, and only if none is installed', async () => {
  const steps = async (facts: KnownFacts) =>
    (
      await commandsOf('XV-520', {
        values: mesh('linkerd'),
        facts: { linkerd: noLinkerd, ...facts },
      })
    ).join('\n');
  expect(await steps({ apis: ['v1'] })).toContain('/v1.2.1/standard-install.yaml');
  expect(await steps({ apis: oldGatewayApi })).toMatch(/^linkerd install --crds/);
  expect(await steps({})).not.toContain('standard-install.yaml');
});

test('the waypoint covers XERV’s Service, not the whole namespace', async () => {
  const [result] = await runCheck('XV-503', onAmbient(ambientValues(), ambientInstalled));
  expect(result?.remedies?.[0]).toMatchObject({
    command: 'istioctl waypoint apply -n xerv --name xerv-waypoint',
    changes: [{ path: ['service', 'labels', 'istio.io/use-waypoint'], value: 'xerv-waypoint' }],
  });
});
