// @module-tag slow
// Gives every value of the schema a mark of its own, and follows the marks through the real chart.
import { cp, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { reachesPod, valueBehind } from '../../src/cluster/objects/value-behind.ts';
import {
  containerRows,
  objectRows,
  partialValues,
  podRows,
} from '../../src/cluster/objects/value-table.ts';
import { overlap, parsePath, printPath } from '../../src/values/path.ts';
import { describeValues, leavesOf } from '../../src/values/schema/describe.ts';
import { getNode, leaves, setNode, type Tree, type TreeNode } from '../../src/values/tree.ts';
import { chart, type KubernetesObject, render } from '../support/render.ts';

const kinds = ['Pod', 'Deployment', 'StatefulSet', 'Service', 'Ingress', 'HTTPRoute'];
const table = 'src/cluster/objects/value-table.ts';
const here = 'test/chart/value-table.slow.test.ts';
const pathOf = (name: string) => parsePath(name) ?? [];
const schema = describeValues().flatMap(({ values }) => leavesOf(values));

/** The chart without its schema, which would refuse the marks, and without the other kinds. */
let bareChart = '';
beforeAll(async () => {
  bareChart = await mkdtemp(join(tmpdir(), 'bare-chart-'));
  await cp(chart, bareChart, { recursive: true });
  await rm(join(bareChart, 'values.schema.json'));
  for (const name of await readdir(join(bareChart, 'templates'))) {
    const file = join(bareChart, 'templates', name);
    if (!/\.(?:yaml|txt)$/.test(name)) continue;
    const text = await readFile(file, 'utf8');
    if (!kinds.some((kind) => text.includes(`\nkind: ${kind}\n`))) await rm(file);
  }
});
afterAll(() => rm(bareChart, { recursive: true }));

async function objectsFor(values: Tree): Promise<readonly KubernetesObject[]> {
  const { objects } = await render(values, { chart: bareChart });
  return objects.filter(({ kind }) => kinds.includes(kind)).map(withKnownFields);
}

/** The table knows only the host names of an HTTPRoute. */
function withKnownFields(object: KubernetesObject): KubernetesObject {
  if (object.kind !== 'HTTPRoute') return object;
  const hostnames = getNode(object, ['spec', 'hostnames']) ?? [];
  return { ...object, metadata: { name: 'route' }, spec: { hostnames } };
}

/** A mark has five digits, so that it survives as a number and as a part of a text. */
let lastMark = 70_000;
const text = () => `m${++lastMark}`;
const number = () => ++lastMark;
const marksIn = (node: unknown): string[] => String(node).match(/(?<!\d)7\d{4}(?!\d)/g) ?? [];

const container = () => ({ name: text(), image: text(), env: [{ name: text() }] });
const term = () => ({ [text()]: text() });

/** The values whose items have a form that the templates read. */
const forms: Readonly<Record<string, () => TreeNode>> = {
  global: () => ({ imageRegistry: text(), imagePullSecrets: [text()] }),
  affinity: () => ({ nodeAffinity: term(), podAntiAffinity: term() }),
  lifecycle: () => ({ postStart: { exec: { command: [text()] } }, preStop: term() }),
  updateStrategy: () => ({ type: text() }),
  extraContainers: () => [container(), container()],
  initContainers: () => [container(), container()],
  extraEnv: () => [{ name: text(), value: text() }],
  extraVolumes: () => [{ name: text() }, { name: text(), secret: term() }],
  extraVolumeMounts: () => [{ name: text(), mountPath: text() }],
  extraPorts: () => [
    { name: text(), port: number(), nodePort: number(), appProtocol: text(), protocol: text() },
    { name: text(), port: number(), targetPort: number() },
  ],
  'ingress.hosts': () => [
    text(),
    { host: text(), paths: [text(), { path: text(), pathType: text(), port: number() }] },
  ],
  'httpRoute.hostnames': () => [text()],
  'ingress.tls': () => [{ secretName: text(), hosts: [text()] }, { secretName: text() }],
};

function markFor(path: string, fallback: unknown): TreeNode {
  const form = forms[path];
  if (form) return form();
  if (Array.isArray(fallback)) return [typeof fallback[0] === 'string' ? text() : term()];
  if (typeof fallback === 'object') return term();
  return typeof fallback === 'number' ? number() : text();
}

/** A marked switch is on. */
const marked = schema.reduce<Tree>(
  (values, { path, fallback }) => setNode(values, pathOf(path), markFor(path, fallback)),
  {},
);

/** The values that need a real setting instead of a mark, such as a switch that shows only when off. */
const situation = (changes: Readonly<Record<string, TreeNode>>): Tree =>
  Object.entries({
    'autoscaling.enabled': false,
    'keda.enabled': false,
    externalAutoscaler: false,
    'serviceAccount.create': true,
    'metrics.onApiPort': false,
    'service.type': 'LoadBalancer',
    'service.sessionAffinity': 'ClientIP',
    'service.allocateLoadBalancerNodePorts': false,
    'persistence.accessMode': 'ReadWriteMany',
    'podAntiAffinity.type': 'required',
    'serviceMesh.provider': 'linkerd',
    'serviceMesh.istio.ambient.enabled': false,
    ...changes,
  }).reduce((values, [path, value]) => setNode(values, pathOf(path), value), marked);

/** Where one value takes the place of another, each gets its turn. */
const situations = [
  situation({ 'dispatch.backend': 'redis', 'pipeline.existingSecret': '' }),
  situation({ 'dispatch.backend': 'nats', 'auth.enabled': false, 'metrics.exposeOutside': false }),
  situation({ 'dispatch.backend': 'raft', 'serviceMesh.provider': 'istio', lifecycle: {} }),
  ...['redis', 'nats'].flatMap((backend) =>
    [text(), ''].map((existingSecret) =>
      situation({
        'dispatch.backend': backend,
        [`dispatch.${backend}.bundled.enabled`]: false,
        [`dispatch.${backend}.existingSecret`]: existingSecret,
        'monitoring.logging.filter': '',
        'serviceAccount.name': '',
        'persistence.existingClaim': '',
        'tests.image': '',
        'serviceMesh.linkerd.trafficSplit.canary.image': { repository: '', tag: '', digest: '' },
        fullnameOverride: existingSecret && text(),
        affinity: {},
      }),
    ),
  ),
];

/** These values are a part of many names and images, whose rows lead to a closer value. */
const ingredients = [
  ...partialValues,
  'nameOverride',
  'fullnameOverride',
  // The chart's own commands, probes and hooks name XERV's address and its user.
  'server',
  'podSecurityContext.runAsUser',
].map(pathOf);

/** Each field of the rendered objects, with the table's answer and the values whose marks it holds. */
async function followMarks(values: Tree) {
  const owners = new Map(
    [...leaves(values)].flatMap(({ path, node }) => marksIn(node).map((mark) => [mark, path])),
  );
  return (await objectsFor(values)).flatMap((object) =>
    [...leaves(object as unknown as Tree)].map(({ path, node }) => ({
      name: `${object.kind} ${printPath(path)}`,
      isOfPod: object.kind !== 'Pod' && path[1] === 'template',
      answer: valueBehind(object, path, values),
      sources: marksIn(node).flatMap((mark) => [owners.get(mark) ?? []]),
    })),
  );
}

const tableValues = [podRows, containerRows, objectRows]
  .flatMap((table) => Object.values(table).flatMap((rows) => Object.values<string>(rows)))
  .flatMap((value) => value.replaceAll('+', '').split('|'))
  .flatMap((value) => ['redis', 'nats'].map((server) => value.replace('$backend', server)))
  .filter((value, index, all) => value !== '' && all.indexOf(value) === index);

describe('with every value marked', () => {
  let fields: Awaited<ReturnType<typeof followMarks>> = [];
  beforeAll(async () => {
    fields = (await Promise.all(situations.map(followMarks))).flat();
  }, 60_000);

  test('a field that holds a mark leads to the value with that mark', () => {
    const wrong = fields.filter(
      ({ answer, sources }) =>
        !sources.some((source) => answer && overlap(answer, source)) &&
        !sources.every((source) => ingredients.some((one) => overlap(one, source))),
    );
    const lines = wrong.map(
      ({ name, answer = [], sources }) =>
        `${name} holds ${sources.map(printPath)}, but leads to "${printPath(answer)}"`,
    );
    expect([...new Set(lines)], `Give each of these fields a row in ${table}.`).toEqual([]);
  });

  test('the chart confirms each value of the table, except the switches below', () => {
    const confirmed = fields.flatMap(({ answer, sources }) =>
      answer && sources.some((source) => overlap(answer, source))
        ? `${answer.map((step) => (typeof step === 'number' ? '#' : step)).join('.')}.`
        : [],
    );
    const unconfirmed = tableValues.filter(
      (value) => !confirmed.some((one) => one.startsWith(`${value.replace('.*', '')}.`)),
    );
    const advice = `A value that leaves no mark, such as a boolean, needs an entry in \`switches\` in ${here}. For any other, correct the template or its row in ${table}.`;
    expect(unconfirmed.sort(), advice).toEqual(Object.keys(switches).sort());
  });

  test('reachesPod knows each value whose mark is in a pod', () => {
    const inPods = fields.flatMap(({ isOfPod, sources }) => (isOfPod ? sources : []));
    expect(inPods.length).toBeGreaterThan(100);
    expect(
      inPods.filter((path) => !reachesPod(path)).map(printPath),
      `Add these values to \`podRows\` or \`containerRows\` in ${table}.`,
    ).toEqual([]);
    expect(['ingress.hosts', 'service.type', 'tests.image'].map(pathOf).some(reachesPod)).toBe(
      false,
    );
  });
});

/** The values that leave no mark, each with a setting that changes its field, and an index into `situations`. */
const switches: Readonly<Record<string, readonly [TreeNode, number]>> = {
  'dispatch.backend': ['memory', 0],
  'dispatch.redis.bundled.enabled': [false, 0],
  'dispatch.nats.bundled.enabled': [false, 1],
  'metrics.enabled': [false, 0],
  'monitoring.tracing.enabled': [false, 0],
  probeEveryContainer: [false, 0],
  volumePermissions: [{ enabled: false }, 0],
  'service.type': ['NodePort', 0],
  'service.sessionAffinity': ['None', 0],
  'service.publishNotReadyAddresses': [false, 0],
  'service.allocateLoadBalancerNodePorts': [true, 0],
};

test.concurrent.each(Object.entries(switches))(
  'a field that leads to %s changes with it',
  async (name, [other, index]) => {
    const values = situations[index] ?? {};
    const contents = async (given: Tree) =>
      (await objectsFor(given)).flatMap((object) =>
        [...leaves(object as unknown as Tree)]
          .filter(({ path }) => printPath(valueBehind(object, path, values) ?? []) === name)
          .map(({ node }) => node),
      );
    const before = await contents(values);
    expect(
      await contents(setNode(values, pathOf(name), other)),
      `In \`switches\` in ${here}, give ${name} a setting that changes its field. If that field needs other values, add them to \`situation\`.`,
    ).not.toEqual(before);
  },
);

test('a switch without a row changes no pod, Service or Ingress', async () => {
  // These only decide whether an object exists, and who sets the number of replicas.
  const ofObjects = [
    'autoscaling.enabled',
    'externalAutoscaler',
    'keda.enabled',
    'ingress.enabled',
    'httpRoute.enabled',
    'metrics.exposeOutside',
    'serviceMesh.linkerd.trafficSplit.enabled',
  ];
  const known = [...tableValues, ...partialValues, ...ofObjects].map(pathOf);
  const others = schema
    .filter(({ fallback }) => typeof fallback === 'boolean')
    .map(({ path }) => pathOf(path))
    .filter((path) => !known.some((one) => overlap(one, path)));
  expect(others.length).toBeGreaterThan(10);
  for (const values of situations.slice(0, 3)) {
    const off = others.reduce((tree, path) => setNode(tree, path, false), values);
    expect(
      await objectsFor(off),
      `A boolean changes this field. Give it a row in ${table}.`,
    ).toEqual(await objectsFor(values));
  }
});

describe('in a pod', () => {
  const values = {
    auth: { enabled: true },
    pipeline: { existingSecret: 'flow' },
    extraContainers: [{ name: '{{ .Release.Name }}-helper', image: 'helper' }],
    extraVolumes: [{ name: 'mine' }, { name: 'state', emptyDir: {} }, { name: 'mine' }],
  };

  test.each([
    ['spec.containers[0]', undefined, undefined],
    ['spec.containers[1]', 'auth', 'auth'],
    ['spec.containers[2].image', 'extraContainers[0].image', 'extraContainers[0].image'],
    ['spec.containers[9]', undefined, undefined],
    [
      'spec.containers[0].lifecycle.postStart',
      'pipeline.existingSecret',
      'pipeline.existingSecret',
    ],
    ['spec.containers[0].env[0]', undefined, undefined],
    ['spec.volumes[0]', undefined, undefined],
    ['spec.volumes[1]', undefined, undefined],
    ['spec.volumes[3]', 'extraVolumes[1]', undefined],
    ['spec.volumes[4].name', 'extraVolumes[2].name', 'extraVolumes'],
  ])('%s leads to %s, and without the values to %s', async (field, ...expected) => {
    const pod = { kind: 'Pod', ...(await render(values)).podTemplate };
    const answers = [values, undefined].map((given) => valueBehind(pod, pathOf(field), given));
    expect(answers.map((path) => path && printPath(path))).toEqual(expected);
  });

  test('no value makes a container or a volume that a webhook has added', async () => {
    const template = (await render(values)).podTemplate as unknown as Tree;
    const added = [pathOf('spec.containers[3]'), pathOf('spec.volumes[5]')];
    const pod = added.reduce((tree, path) => setNode(tree, path, { name: 'proxy' }), template);
    for (const field of added)
      expect(valueBehind({ ...pod, kind: 'Pod' }, field, values)).toBeUndefined();
  });
});
