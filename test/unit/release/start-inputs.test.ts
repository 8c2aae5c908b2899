import { expect, test } from 'vitest';
import { Manifest } from '../../../src/cluster/objects/manifest.ts';
import { pod, workload } from '../../../src/cluster/objects/objects.ts';
import { compareInputs, digestsOf } from '../../../src/release/start-inputs/compare.ts';
import { findOutdated } from '../../../src/release/start-inputs/outdated.ts';
import { inputUses } from '../../../src/release/start-inputs/references.ts';
import { printed } from '../../support/printed.ts';
import { memoryApi } from './memory-api.ts';

const at = (second: number) => `2026-01-01T00:00:0${second}Z`;
const podWith = (container: object, volumes: object[] = []) =>
  pod.parse({
    metadata: { uid: 'one', resourceVersion: '50' },
    spec: { containers: [{ name: 'xerv', ...container }], volumes },
    status: { containerStatuses: [{ name: 'xerv', state: { running: { startedAt: at(5) } } }] },
  });
const env = [{ name: 'URL', valueFrom: { secretKeyRef: { name: 'mine', key: 'url' } } }];
const url = { 'f:data': { 'f:url': {} } };
const label = { 'f:metadata': {} };

function written(second: number, fieldsV1: object, resourceVersion = '60', content = 'a') {
  const metadata = {
    name: 'mine',
    resourceVersion,
    managedFields: [{ time: at(second), fieldsV1 }],
  };
  return memoryApi({ '/api/v1/namespaces/n/secrets/mine': { metadata, data: { url: content } } })
    .api;
}

test('a container reads variables and subPath mounts only at its start', () => {
  const volumeMounts = [{ name: 'whole' }, { name: 'file', subPath: 'ca.pem' }];
  const volumes = [
    { name: 'whole', configMap: { name: 'whole' } },
    {
      name: 'file',
      secret: {
        secretName: 'tls',
        items: [
          { key: 'ca', path: 'ca.pem' },
          { key: 'b', path: 'b' },
        ],
      },
    },
  ];
  const uses = inputUses(
    podWith({ env, envFrom: [{ configMapRef: { name: 'all' } }], volumeMounts }, volumes),
  );
  expect(uses.map(({ kind, name, key = '*' }) => `${kind} ${name} ${key}`)).toEqual([
    'Secret mine url',
    'ConfigMap all *',
    'Secret tls ca',
  ]);
});

test.each([
  ['an earlier write', 'current', written(4, url)],
  ['a later write', 'changed', written(6, url)],
  ['a later write in the same second', 'changed', written(5, url)],
  ['an earlier write in the same second', 'current', written(5, url, '40')],
  ['a new label', 'current', written(6, label)],
  ['another key', 'current', written(6, { 'f:data': { 'f:other': {} } })],
  ['a write to the key or a label', 'touched', written(6, { ...url, ...label })],
  ['a deletion', 'missing', memoryApi({}).api],
])('without digests, %s counts as %s', async (_, state, api) => {
  expect(await compareInputs(api, 'n', [podWith({ env })], undefined)).toMatchObject([{ state }]);
});

test.each([
  ['current', written(6, url)],
  ['changed', written(4, url, '40', 'b')],
])('with digests, only the content decides: %s', async (state, api) => {
  const pods = [podWith({ env })];
  const noted = digestsOf(await compareInputs(written(4, url), 'n', pods, undefined));
  const compared = await compareInputs(api, 'n', pods, noted);
  expect(compared).toMatchObject([{ state }]);
  expect(digestsOf(compared)).toEqual(noted);
});

test.each([
  ['xerv:latest', 'Always', /create-xerv-deploy restart/],
  ['host:5000/xerv:0.1', 'IfNotPresent', /name its version or digest/],
  ['xerv:0.1.0', 'Always', /^$/],
  ['xerv:latest@sha256:0', 'Always', /^$/],
])('the note on %s with pull policy %s', async (image, imagePullPolicy, said) => {
  const one = podWith({ image, imagePullPolicy });
  const live = workload.parse({ metadata: {}, spec: { template: one } });
  const target = { context: 'lab', namespace: 'n', release: 'xerv', flags: undefined };
  const { movingTags } = await findOutdated(
    memoryApi({}).api,
    target,
    { manifest: new Manifest('') },
    undefined,
    [{ kind: 'Deployment', name: 'xerv', live, replicas: 1, replicaSets: [], pods: [one] }],
  );
  expect(printed(movingTags.join())).toMatch(said);
});

const member = (revision: string, second: number, isReady: boolean) =>
  pod.parse({
    metadata: { uid: revision, labels: { 'controller-revision-hash': revision } },
    spec: { containers: [{ name: 'xerv', image: 'xerv:latest', env }] },
    status: {
      conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }],
      containerStatuses: [{ name: 'xerv', state: { running: { startedAt: at(second) } } }],
    },
  });
const oldPod = member('old', 5, true);

test.each([
  ['a new pod is not ready', [oldPod, member('new', 7, false)], 'deployed', false],
  ['the new pod is missing', [oldPod], 'deployed', false],
  ['helm has failed before it changed the pods', [member('new', 5, true)], 'failed', false],
  ['the new pod is older than the write, too', [oldPod, member('new', 5, false)], 'deployed', true],
  ['a partition holds the old pod', [oldPod, member('new', 7, true)], 'deployed', true],
  ['all pods are current', [member('new', 5, true)], 'deployed', true],
])('whether to advise a restart after a write if %s', async (_, pods, status, helps) => {
  const containers = [{ name: 'xerv', image: 'xerv:latest', imagePullPolicy: 'Always' }];
  const replicas = pods.includes(oldPod) ? 2 : 1;
  const live = workload.parse({
    metadata: {},
    spec: { replicas, template: { spec: { containers } } },
    status: { updateRevision: 'new' },
  });
  const { notices, movingTags, untilRestart } = await findOutdated(
    written(6, url),
    { context: 'lab', namespace: 'n', release: 'xerv', flags: undefined },
    { manifest: new Manifest('{apiVersion: v1, kind: Secret, metadata: {name: mine}}'), status },
    undefined,
    [{ kind: 'StatefulSet', name: 'xerv', live, replicas, replicaSets: [], pods }],
  );
  expect([...notices, ...movingTags].join().includes('Restart the pods')).toBe(helps);
  expect(untilRestart).toHaveLength(helps ? 0 : 1);
});
