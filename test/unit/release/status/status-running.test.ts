import { expect, test } from 'vitest';
import { rolloutState } from '../../../../src/release/rollout/rollout-state.ts';
import { describeHiddenFailure } from '../../../../src/release/status/status-pods.ts';
import { describeRunning } from '../../../../src/release/status/status-running.ts';
import type { Target } from '../../../../src/release/target.ts';
import { object } from '../../../support/network-situations.ts';
import { makePod, makeSnapshot } from '../../../support/snapshots.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined } as Target;
const sidecar = { 'sidecar.istio.io/inject': 'true' };
const ambient = { 'sidecar.istio.io/inject': 'false', 'istio.io/dataplane-mode': 'ambient' };
const ready = makePod('xerv-0', { ready: true });
const settled = { ...rolloutState(makeSnapshot({ pods: [ready] }), 0), done: true };

test.each([
  { when: 'lacks its proxy', wanted: sidecar, mesh: 'none', advice: 'restart' },
  { when: 'no longer asks for it', wanted: sidecar, labels: {}, mesh: 'none', advice: 'overwrite' },
  { when: 'has its proxy', wanted: sidecar, proxy: 'istio-proxy', mesh: 'istio' },
  {
    when: 'lacks the selected one',
    wanted: sidecar,
    provider: 'istio',
    mesh: 'none',
    advice: 'restart',
  },
  { when: 'kept the label of another mesh', wanted: sidecar, provider: 'linkerd' },
  { when: 'is in ambient mode', wanted: ambient },
])('the mesh of a pod that $when', ({ wanted, labels = wanted, proxy, provider, mesh, advice }) => {
  const initContainers = ready.spec.containers.map((one) => ({ ...one, name: proxy ?? 'setup' }));
  const pod = {
    ...ready,
    metadata: { ...ready.metadata, labels },
    spec: { ...ready.spec, initContainers },
  };
  const template = { metadata: { labels: wanted }, spec: { containers: [{ name: 'xerv' }] } };
  const running = describeRunning(target, {
    objects: [{ ...object('Deployment', { template }), apiVersion: 'apps/v1' }],
    snapshot: makeSnapshot({ pods: [pod] }),
    rollout: settled,
    addresses: new Map(),
    callers: {},
    hasPipelines: true,
    possibleCauses: [],
    meshProvider: provider,
  });
  expect(running.mesh).toBe(mesh);
  expect(running.notices).toEqual(advice ? [expect.stringContaining(advice)] : []);
});

test('a failure gets its own headline only if every pod of XERV is ready', () => {
  const rollout = { ...settled, wanted: 2, ready: 2, earlierReady: 0 };
  const stuck = { ...rollout, done: false, waitingFor: ['redis-0 to be ready'] };
  expect(describeHiddenFailure(stuck, { health: 'failing' })).toContain('waiting for redis-0');
  expect(describeHiddenFailure({ ...stuck, ready: 1 }, { health: 'failing' })).toBeUndefined();
  expect(describeHiddenFailure(stuck, { health: 'progressing' })).toBeUndefined();
});
