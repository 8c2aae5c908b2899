import { describe, expect, test } from 'vitest';
import { looksWrong } from '../../../../src/release/rollout/read-snapshot.ts';
import { logKey } from '../../../../src/release/rollout/snapshot.ts';
import { notePasswords } from '../../../../src/values/redact.ts';
import {
  diagnose,
  findCauses,
  now,
  onlyCause,
  target,
  waiting,
} from '../../../support/diagnose.ts';
import { makeEvent, makePod, makeSet, makeSnapshot } from '../../../support/snapshots.ts';

describe('containers', () => {
  test.each([
    ['secret "login" not found', 'controller'],
    ["couldn't find key url in Secret xerv/login", 'controller'],
    ['secret "other" not found', 'config'],
  ])(
    'the watch waits for a Secret that a controller creates for the release: %s',
    (message, settles) => {
      const metadata = { name: 'login', labels: {}, annotations: {} };
      const objects = [{ apiVersion: 'external-secrets.io/v1', kind: 'ExternalSecret', metadata }];
      const pods = [makePod('xerv-0', waiting('CreateContainerConfigError', message))];

      expect(onlyCause({ ...makeSnapshot({ pods }), objects }).settles).toBe(settles);
    },
  );

  test('the watch waits for a Secret if the pod mounts a Secrets Store volume', () => {
    const csi = {
      driver: 'secrets-store.csi.k8s.io',
      volumeAttributes: { secretProviderClass: 'vault' },
    };
    const spec = {
      containers: [{ name: 'xerv', volumeMounts: [{ name: 'store' }] }],
      volumes: [{ name: 'store', csi }],
    };
    const state = waiting('CreateContainerConfigError', 'secret "login" not found');
    const pods = [makePod('xerv-0', { ...state, spec })];

    expect(onlyCause(makeSnapshot({ pods })).settles).toBe('controller');
  });

  test.each([
    ['secret "login" not found', 'Create the secret login in namespace xerv'],
    ["couldn't find key url in Secret xerv/login", 'Add the key url to the Secret login'],
  ])('a missing reference: %s', (message, next) => {
    const { settles, diagnosis } = onlyCause(
      makeSnapshot({ pods: [makePod('xerv-0', waiting('CreateContainerConfigError', message))] }),
    );

    expect(settles).toBe('config');
    expect(diagnosis.cause).toBe('config');
    expect(diagnosis.message).toBe(`Container xerv of xerv-0 cannot start: ${message}`);
    expect(diagnosis.next).toContain(next);
  });

  test('a volume whose ConfigMap is missing', () => {
    const message =
      'MountVolume.SetUp failed for volume "config" : configmap "xerv-config" not found';
    const { settles, diagnosis } = onlyCause(
      makeSnapshot({
        pods: [makePod('xerv-0', waiting('ContainerCreating'))],
        events: [makeEvent('xerv-0', 'FailedMount', message)],
      }),
    );

    expect(settles).toBe('config');
    expect(diagnosis.cause).toBe('config');
  });

  test('a container that exited once may reach its backend next time', () => {
    const container = {
      restartCount: 1,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 1, reason: 'Error' } },
    };

    expect(onlyCause(makeSnapshot({ pods: [makePod('xerv-0', { container })] })).settles).toBe(
      'crash',
    );
    const thrice = { ...container, restartCount: 3 };
    expect(
      onlyCause(makeSnapshot({ pods: [makePod('xerv-0', { container: thrice })] })).settles,
    ).toBe('now');
  });

  test('a container that runs briefly between two crashes is unhealthy', () => {
    const container = {
      restartCount: 4,
      lastState: { terminated: { exitCode: 137, reason: 'Error' } },
    };

    const { diagnosis } = onlyCause(makeSnapshot({ pods: [makePod('xerv-0', { container })] }));

    expect(diagnosis.message).toContain('4 restarts, exit code 137: killed');
  });

  test('quotes the log with secrets masked', () => {
    const container = {
      restartCount: 3,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 1, reason: 'Error' } },
    };
    const logs = new Map([
      [
        logKey('xerv-0', 'xerv'),
        [
          'cannot reach redis://:hunter22@redis:6379',
          'config: password="hunter22" retries=3',
          'got s3cr3t',
        ],
      ],
    ]);
    notePasswords({ password: 's3cr3t' });

    const [diagnosis] = diagnose(makeSnapshot({ pods: [makePod('xerv-0', { container })], logs }), {
      target,
      now,
    });

    expect(diagnosis?.evidence.filter((line) => line.startsWith('log: '))).toEqual([
      'log: cannot reach redis://:[secret]@redis:6379',
      'log: config: password="[secret]" retries=3',
      'log: got [secret]',
    ]);
  });

  test('out of memory names the limit', () => {
    const { settles, diagnosis } = onlyCause(
      makeSnapshot({
        pods: [
          makePod('xerv-0', {
            container: {
              restartCount: 1,
              lastState: { terminated: { exitCode: 137, reason: 'OOMKilled' } },
            },
            spec: { containers: [{ name: 'xerv', resources: { limits: { memory: '1Gi' } } }] },
          }),
        ],
      }),
    );

    expect(settles).toBe('now');
    expect(diagnosis).toMatchObject({
      cause: 'out-of-memory',
      message: expect.stringContaining('(1Gi)'),
      next: expect.stringContaining('resources.limits.memory'),
    });
  });
});

describe('before the containers', () => {
  const creating = makePod('xerv-0', waiting('ContainerCreating'));
  const noPath =
    'MountVolume.NewMounter initialization failed for volume "pv-1" : path "/data/1" does not exist';
  const noRuntime =
    'Failed to create pod sandbox: rpc error: code = Unknown desc = failed to get sandbox runtime: no runtime for "gvisor" is configured';
  const failing = (reason: string, message: string) =>
    makeSnapshot({ pods: [creating], events: [makeEvent('xerv-0', reason, message)] });

  test.each([
    [
      'FailedMount',
      noPath,
      'unmounted-volume',
      'its volume cannot be mounted (path "/data/1" does not exist)',
    ],
    ['FailedCreatePodSandBox', noRuntime, 'no-sandbox', 'its sandbox cannot be created on node-1'],
  ])(
    '%s ends the rollout after a while, with the kubelet’s message',
    (reason, said, cause, why) => {
      expect(onlyCause(failing(reason, said))).toMatchObject({
        settles: 'preparation',
        diagnosis: {
          cause,
          message: `xerv-0 cannot start: ${why}`,
          evidence: [`${reason}: ${said}`],
        },
      });
    },
  );

  test.each([
    'Multi-Attach error for volume "pv-1" Volume is already used by pod(s) xerv-0',
    'AttachVolume.Attach failed for volume "pv-1" : timed out waiting for external-attacher',
    'MountVolume.MountDevice failed: driver name ebs.csi.aws.com not found in the list of registered CSI drivers',
  ])('waits while it may be transient: %s', (message) => {
    expect(onlyCause(failing('FailedAttachVolume', message)).settles).toBe('never');
  });

  test('a failure no longer counts once the containers are starting', () => {
    const events = [
      makeEvent('xerv-0', 'FailedMount', noPath, 10),
      makeEvent('xerv-0', 'Pulling', 'Pulling image', 12),
    ];

    expect(onlyCause(makeSnapshot({ pods: [creating], events })).diagnosis.cause).toBe('not-ready');
  });
});

describe('controllers', () => {
  const set = (changed: string) => ({
    ...makeSet({ replicas: 3 }),
    metadata: {
      ...makeSet().metadata,
      managedFields: [{ time: changed }, { time: '2027-01-01T00:00:00Z', subresource: 'status' }],
    },
  });
  const refusal = makeEvent(
    'xerv',
    'FailedCreate',
    'create Pod xerv-0 in StatefulSet xerv failed error: pods "xerv-0" is forbidden: violates PodSecurity "restricted:latest"',
  );

  test('a Pod Security refusal is final', () => {
    const snapshot = makeSnapshot({ live: set('2026-01-31T10:00:29Z'), events: [refusal] });

    expect(onlyCause(snapshot)).toMatchObject({
      settles: 'now',
      diagnosis: { cause: 'pods-refused' },
    });
  });

  test.each([
    [
      'exceeded quota: small, requested: pods=1, used: pods=1, limited: pods=1',
      'quota small has too little room',
      /or have it raised\.\nkubectl --context lab -n xerv describe resourcequota$/,
    ],
    [
      'failed quota: small: must specify limits.cpu for: xerv',
      'quota small requires requests or limits that the pods do not set',
      /set the requests and limits/,
    ],
    [
      'no PriorityClass with name nope was found',
      'there is no PriorityClass nope',
      /\nkubectl --context lab get priorityclass$/,
    ],
    [
      'no idea',
      'see the message below',
      /\nkubectl --context lab -n xerv describe statefulset xerv$/,
    ],
  ])('explains refused pods: %s', (words, why, next) => {
    const message = `create Pod xerv-0 in StatefulSet xerv failed error: pods "xerv-0" is forbidden: ${words}`;
    const events = [makeEvent('xerv', 'FailedCreate', message)];
    expect(onlyCause(makeSnapshot({ live: set('2026-01-31T10:00:29Z'), events }))).toMatchObject({
      settles: 'refused',
      diagnosis: {
        message: `the cluster refuses pods of xerv: ${why}`,
        next: expect.stringMatching(next),
      },
    });
  });

  test('reports a deleted controller once it is certainly gone', () => {
    const found = onlyCause(makeSnapshot({ live: undefined, pods: [makePod('xerv-0')] }));
    expect(found).toMatchObject({ settles: 'gone', diagnosis: { cause: 'gone' } });
    expect(found.diagnosis.message).toMatch(/ is missing$/);
    expect(looksWrong(makeSnapshot({ live: undefined }), now)).toBe(true);
  });

  test('an event from before the specification changed does not count', () => {
    const snapshot = makeSnapshot({ live: set('2026-01-31T10:05:00Z'), events: [refusal] });

    expect(findCauses(snapshot)).toEqual([]);
  });

  test('an event does not count if all pods were created after it', () => {
    const pods = ['xerv-0', 'xerv-1', 'xerv-2'].map((name) => makePod(name, { ready: true }));

    expect(
      findCauses(makeSnapshot({ live: set('2026-01-31T10:00:00Z'), pods, events: [refusal] })),
    ).toEqual([]);
  });
});

describe('rolling updates', () => {
  const broken = makePod('xerv-1', { revision: 'old', ...waiting('ErrImagePull', 'not found') });

  test('a broken old pod is not a cause while a Parallel StatefulSet is busy with another', () => {
    const spec = { podManagementPolicy: 'Parallel' };
    const blocked = (other: Parameters<typeof makePod>[1], status = {}) =>
      findCauses(
        makeSnapshot({
          live: makeSet({ replicas: 3, spec, status }),
          pods: [broken, makePod('xerv-2', other)],
        }),
      ).filter(({ group }) => group === 'blocked');

    expect(blocked({ ready: false })).toEqual([]);
    expect(blocked({ revision: 'old', deleted: '2026-01-31T10:01:00Z' })).toEqual([]);
    expect(blocked({ ready: true }, { availableReplicas: 1, readyReplicas: 2 })).toEqual([]);
    expect(blocked({ ready: true })).toHaveLength(1);
  });

  test('an old pod that may still become ready is named, but ends no rollout', () => {
    const pods = [makePod('xerv-0', { revision: 'old' })];

    expect(onlyCause(makeSnapshot({ pods }))).toMatchObject({ group: 'blocked', settles: 'never' });
  });

  test('a broken pod below the partition gets its own cause', () => {
    const spec = { updateStrategy: { rollingUpdate: { partition: 2 } } };
    const snapshot = makeSnapshot({ live: makeSet({ replicas: 3, spec }), pods: [broken] });

    expect(onlyCause(snapshot).diagnosis.cause).toBe('image-pull');
  });

  test.each(['OrderedReady', 'Parallel'])('a broken old pod blocks an update with %s', (policy) => {
    const live = makeSet({ replicas: 2, spec: { podManagementPolicy: policy } });
    const { settles, diagnosis } = onlyCause(makeSnapshot({ live, pods: [broken] }));

    expect(settles).toBe('blocked');
    expect(diagnosis.next).toContain('kubectl --context lab -n xerv delete pod xerv-1');
  });

  test('nothing is concluded before the controller has seen the change', () => {
    const live = makeSet({ generation: 3, spec: { podManagementPolicy: 'Parallel' } });
    const pods = [makePod('xerv-0', waiting('ErrImagePull', 'not found'))];

    expect(findCauses(makeSnapshot({ live, pods }))).toEqual([]);
  });
});

test('names the probe that fails', () => {
  const said = 'Startup probe failed: HTTP probe failed with statuscode: 503';
  const events = [makeEvent('xerv-0', 'Unhealthy', said)];

  expect(onlyCause(makeSnapshot({ pods: [makePod('xerv-0')], events })).diagnosis).toMatchObject({
    message: 'Container xerv of xerv-0 is not ready: its startup probe fails',
    evidence: [`Unhealthy: ${said}`],
  });
});

test('reports a pod that does not stop once its grace period is over', () => {
  const stopping = (deleted: string) =>
    makeSnapshot({ pods: [makePod('xerv-0', { deleted, revision: 'old' })] });

  expect(findCauses(stopping('2026-01-31T10:00:55Z'))).toEqual([]);
  expect(onlyCause(stopping('2026-01-31T10:00:30Z'))).toMatchObject({
    settles: 'blocked',
    diagnosis: { message: 'xerv-0 was told to stop but is still running' },
  });
});

test('certain causes come before transient ones', () => {
  const snapshot = makeSnapshot({
    pods: [makePod('xerv-0'), makePod('xerv-1', waiting('ErrImagePull', 'not found'))],
  });

  expect(diagnose(snapshot, { target, now }).map(({ cause }) => cause)).toEqual([
    'image-pull',
    'not-ready',
  ]);
});
