import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import {
  describeAtRisk,
  findAtRisk,
  readPosted,
} from '../../../../src/release/pipelines/forgotten.ts';
import { makePod, makeSet } from '../../../support/snapshots.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const containers = [{ name: 'xerv', ports: [{ name: 'http', containerPort: 8080 }] }];
const pods = ['xerv-0', 'xerv-1', 'xerv-2'].map((name) => makePod(name, { spec: { containers } }));
const makeOwn = (replicas: number) =>
  makeSet({ replicas, spec: { template: { spec: { containers } } } });
const set = makeOwn(3);
const former = parseManifest(JSON.stringify({ apiVersion: 'apps/v1', ...set }));

const message = 'error trying to reach service: dial tcp 10.0.0.3:8080: connect: refused';

/** The last pod is out of reach. */
const api = createApi(
  fakeTransport(({ path }) => {
    if (path.includes('/pods/xerv-2:'))
      return { status: 503, json: { kind: 'Status', reason: 'ServiceUnavailable', message } };
    if (path.endsWith('/status'))
      return { json: { uptime_seconds: 5, pipelines: { ids: ['hello@v1'] } } };
    return { body: 'name: hello' };
  }),
  1000,
);
const find = async (restarts: number, wanted = former) => {
  const runInPod = async () => ({ ran: false, why: 'exec is forbidden' }) as const;
  const input = { target, wanted, pods: pods.slice(3 - restarts) };
  return findAtRisk(await readPosted({ api, runInPod }, input), input);
};

test('only the pods that stop lose their pipelines', async () => {
  expect(await find(0)).toBeUndefined();
  expect(await find(2)).toMatchObject({
    pipelines: [
      {
        pod: 'xerv-1',
        deploy: expect.stringContaining(
          '/pods/xerv-1:8080/proxy/api/v1/pipelines -f ./xerv-private/xerv-1-hello@v1.yaml',
        ),
        save: expect.stringMatching(/^mkdir .* >> xerv-private\/\.gitignore && kubectl/),
      },
    ],
    isComplete: false,
  });
});

test('the Secret with the pipeline is read once for all pods', async () => {
  const volumes = [{ name: 'pipeline', secret: { secretName: 'own', items: [{ key: 'yaml' }] } }];
  const loading = ['xerv-0', 'xerv-1'].map((name) =>
    makePod(name, { spec: { containers, volumes } }),
  );
  const transport = fakeTransport(({ path }) => {
    if (path.endsWith('/secrets/own'))
      return { json: { metadata: { name: 'own' }, data: { yaml: btoa('name: hello') } } };
    if (path.endsWith('/status'))
      return { json: { uptime_seconds: 5, pipelines: { ids: ['hello@v1'] } } };
    return { body: 'name: hello' };
  });
  const runInPod = async () => ({ ran: false, why: 'exec is forbidden' }) as const;
  const access = { api: createApi(transport, 1000), runInPod };
  const posted = await readPosted(access, { target, pods: loading });
  expect(posted).toMatchObject({ held: [], asked: ['xerv-0', 'xerv-1'] });
  expect(transport.requests.filter(({ path }) => path.includes('/secrets/'))).toHaveLength(1);
});

test('a removed pod’s pipelines are deployed again through the Service', async () => {
  const found = await find(
    2,
    parseManifest(JSON.stringify({ apiVersion: 'apps/v1', ...makeOwn(1) })),
  );
  expect(found?.pipelines[0]?.deploy).toContain('/services/xerv:http/proxy/');
});

test('without an answer, the warning names the pod and the reason', async () => {
  const found = await find(1);
  expect(found).toMatchObject({ pipelines: [], isComplete: false });
  expect(found && describeAtRisk(found, 'all')).toMatch(
    /clears the deployed pipelines.*Some pods could not be queried.*xerv-2: the API server cannot reach it/,
  );
});

test('the review says how long a saved pipeline is away', async () => {
  const found = await find(2);

  expect(found && describeAtRisk(found, 'all')).toContain(
    'returns only after the whole rollout, unlike one from --pipeline',
  );
});
