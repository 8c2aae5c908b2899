import { describe, expect, test } from 'vitest';
import * as z from 'zod/mini';
import { node } from '../../../../src/cluster/objects/objects.ts';
import { nodeArchitecture } from '../../../../src/release/events.ts';
import {
  findImageCauses,
  lacksDefaultImage,
} from '../../../../src/release/rollout/causes/image.ts';
import { findPossibleCauses } from '../../../../src/release/rollout/diagnose.ts';
import { looksWrong } from '../../../../src/release/rollout/read-snapshot.ts';
import { logKey, type Snapshot } from '../../../../src/release/rollout/snapshot.ts';
import { notePasswords } from '../../../../src/values/redact.ts';
import { diagnose } from '../../../support/diagnose.ts';
import { printed } from '../../../support/printed.ts';
import {
  makeClaim,
  makeEvent,
  makePod,
  makeSet,
  makeSnapshot,
} from '../../../support/snapshots.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const now = Date.parse('2026-01-31T10:01:00Z');
const find = (snapshot: Snapshot) => printed(findPossibleCauses(snapshot, { target, now }));
const only = (snapshot: Snapshot) => {
  const [found, ...others] = find(snapshot);
  expect(others).toEqual([]);
  if (!found) throw new Error('nothing was found');
  return found;
};

const waiting = (reason: string, message = '') => ({
  container: { state: { waiting: { reason, message } } },
});

describe('images', () => {
  const image = 'ghcr.io/ml-rust/xerv:0.1.0';

  test.each([
    [
      'ErrImagePull',
      `rpc error: code = NotFound desc = ${image}: not found`,
      'the registry has no image',
    ],
    [
      'ImagePullBackOff',
      `Back-off pulling image "${image}": ErrImagePull: manifest unknown`,
      'the registry has no image',
    ],
    [
      'ErrImagePull',
      'pull access denied, repository does not exist or may require authorization',
      'denies access',
    ],
    ['ErrImagePull', '401 Unauthorized', 'denies access'],
    [
      'ErrImagePull',
      '[rpc error: code = NotFound desc = not found, failed to fetch anonymous token: 401 Unauthorized]',
      'the registry has no image',
    ],
    [
      'InvalidImageName',
      'couldn\'t parse image reference "x:y:z"',
      'is not a valid image reference',
    ],
    ['ErrImagePull', 'no match for platform in manifest: not found', 'not built for this node'],
    [
      'ErrImageNeverPull',
      'Container image is not present with pull policy of Never',
      'cannot be pulled',
    ],
  ])('%s with “%s” is final', (reason, message, expected) => {
    const { settles, diagnosis } = only(
      makeSnapshot({ pods: [makePod('xerv-0', waiting(reason, message))] }),
    );

    expect(settles).toBe('now');
    expect(diagnosis.cause).toBe('image-pull');
    expect(diagnosis.message).toContain(expected);
  });

  test.each([
    'toomanyrequests: You have reached your pull rate limit. Authentication required for more',
    'dial tcp: lookup ghcr.io: i/o timeout',
    '',
  ])('“%s” may be transient', (message) => {
    const pods = [makePod('xerv-0', waiting('ImagePullBackOff', message))];

    expect(only(makeSnapshot({ pods })).settles).toBe('image');
  });

  test.each([
    ['dial tcp: lookup ghcr.io: i/o timeout', 'cannot reach the registry ghcr.io', /of the nodes/],
    [
      'proxyconnect tcp: dial tcp 10.0.0.1:3128: connect: connection refused',
      'cannot reach the registry',
      /proxy of the nodes/,
    ],
    [
      'x509: certificate signed by unknown authority',
      'its node does not trust the certificate of ghcr.io',
      /certs\.d\/ghcr\.io/,
    ],
    [
      'x509: certificate has expired or is not yet valid: current time 2026-01-01T00:00:00Z is before 2026-01-02T00:00:00Z',
      'the clock of its node is behind',
      /Set the clock of node node-1/,
    ],
    ['toomanyrequests: You have reached your pull rate limit', 'limits how often', /^Wait/],
  ])('names what prevents the pull: %s', (message, expected, next) => {
    const pods = [makePod('xerv-0', waiting('ErrImagePull', message))];
    const { diagnosis } = only(makeSnapshot({ pods }));
    expect(diagnosis.message).toContain(expected);
    expect(diagnosis.next).toMatch(next);
  });

  const onAks = (answer: string) =>
    `[${answer}, failed to pull and unpack image "a.example/xerv:1": failed to authorize: failed to fetch anonymous token: unexpected status: 401 Unauthorized]`;
  const behindMirrors = (answer: string) =>
    `(Mirrors also failed: [a.example/xerv:1: manifest unknown]\n[b.example/xerv:1: denied]): ${answer}`;
  const pullOf = (said: string, name = 'a.example/xerv:1') => {
    const spec = { containers: [{ name: 'xerv', image: name }] };
    return only(
      makeSnapshot({ pods: [makePod('xerv-0', { ...waiting('ErrImagePull', said), spec })] }),
    );
  };

  describe.each([onAks, behindMirrors])('the registry’s own answer counts %o', (wrap) => {
    test.each(['unexpected status: 503 Service Unavailable', 'failed to copy: unexpected EOF'])(
      '“%s” may pass',
      (answer) => {
        expect(pullOf(wrap(answer))).toMatchObject({ settles: 'image', isTrouble: true });
      },
    );

    test.each([
      ['xerv:1: not found', 'has no image'],
      ['failed to fetch oauth token: unexpected status: 401 Unauthorized', 'denies access'],
    ])('“%s” is final', (answer, expected) => {
      const diagnosis = { message: expect.stringContaining(expected) };
      expect(pullOf(wrap(answer))).toMatchObject({ settles: 'now', diagnosis });
    });
  });

  test.each([
    ['dial tcp: connection refused', 'unauthorized', 'image', true],
    ['toomanyrequests', 'manifest unknown', 'image', true],
    ['manifest unknown', 'registry quay.io is blocked in registries.conf', 'now', false],
    ['x509: certificate signed by unknown authority', 'dial tcp: i/o timeout', 'image', false],
    [
      'x509: certificate signed by unknown authority',
      'status: 503 Service Unavailable',
      'image',
      true,
    ],
  ])(
    'a mirror that says “%s”, before a registry that says “%s”',
    (mirror, registry, settles, isTrouble) => {
      const said = `(Mirrors also failed: [mirror.example/xerv:1: ${mirror}]): a.example/xerv:1: ${registry}`;
      expect(pullOf(said)).toMatchObject({ settles, isTrouble });
    },
  );

  test('mentions the pull Secret after “not found”, because a mirror can hide a refusal', () => {
    expect(pullOf('not found').diagnosis.next).toMatch(/exists.*\nIf .* check the pull Secret/s);
  });

  test('advises the full name if CRI-O refuses a short one', () => {
    const said = 'short name mode is enforcing, but image name acme/xerv:1 returns ambiguous list';
    const { settles, diagnosis } = pullOf(said, 'acme/xerv:1');
    expect(settles).toBe('now');
    expect(diagnosis.next).toContain('--image REGISTRY/acme/xerv:1');
  });

  test('says how a pull Secret can lack its login, and how to make it again from a file', () => {
    const spec = {
      imagePullSecrets: [{ name: 'login' }],
      containers: [{ name: 'xerv', image: 'registry.example/xerv:1' }],
    };
    const pods = [makePod('xerv-0', { ...waiting('ErrImagePull', '403 Forbidden'), spec })];
    const { message, next } = only(makeSnapshot({ pods })).diagnosis;
    expect(message).not.toContain('credentials');
    expect(next).toMatch(/credsStore.*"auths": \{"registry.example": /s);
    expect(next).toMatch(/secret docker-registry login --from-file=.dockerconfigjson=login.json$/);
  });

  test.each(['403 Forbidden', 'not found', ''])(
    'the default image may not be published: %s',
    (said) => {
      const { diagnosis } = only(
        makeSnapshot({ pods: [makePod('xerv-0', waiting('ErrImagePull', said))] }),
      );
      expect(diagnosis.message).toContain('may not be published');
      expect(diagnosis.next).toContain('--image REPOSITORY:0.1.0');
    },
  );

  test.each([
    '403 Forbidden',
    'dial tcp: lookup ghcr.io: i/o timeout',
    'x509: certificate signed by unknown authority',
    'no match for platform in manifest',
    'ErrImageNeverPull',
  ])('only the default image leads to a build: %s', (said) => {
    const diagnosisOf = (name: string) => {
      const spec = { containers: [{ name: 'xerv', image: name }] };
      const pods = [makePod('xerv-0', { ...waiting('ErrImagePull', said), spec })];
      return diagnose(makeSnapshot({ pods }), { target, now });
    };
    const usual = diagnosisOf(image);
    const own = diagnosisOf('registry.example/xerv:1');

    expect(printed(usual[0]?.next)).toContain('dockerfile | docker build');
    expect(printed(own[0]?.next)).not.toContain('docker build');
    expect([...usual, ...own].map(lacksDefaultImage)).toEqual([true, false]);
  });

  test('does not mistake the registry’s refusal for a token', () => {
    const said = 'failed to fetch anonymous token: unexpected status: 403 Forbidden';
    const pods = [makePod('xerv-0', waiting('ErrImagePull', said))];
    expect(only(makeSnapshot({ pods })).diagnosis.evidence).toContain(`ErrImagePull: ${said}`);
  });

  test('explains a crash on another architecture', () => {
    const pods = [makePod('xerv-0', waiting('CrashLoopBackOff'))];
    const logs = new Map([[logKey('xerv-0', 'xerv'), ['exec /usr/bin/xerv: exec format error']]]);
    const architectures = new Map([['node-1', 'amd64']]);
    const { diagnosis } = only(makeSnapshot({ pods, logs, architectures }));
    expect(diagnosis.message).toContain(`${image} is not built for this node’s architecture`);
    expect(diagnosis.next).toContain('--platform linux/amd64');
    expect(diagnosis.next).toContain('--image REPOSITORY:TAG');
  });

  test('after a trial, the build is for the node, and ends with the typed command', () => {
    const flags = new Map([['set', ['replicaCount=2']]]);
    const typed = () => ({ command: 'upgrade', operands: [], chart: undefined, flags }) as const;
    const [found] = findImageCauses(makePod('trial', waiting('ErrImagePull', 'not found')), {
      target: { ...target, typed },
      snapshot: makeSnapshot({ architectures: new Map([['node-1', 's390x']]) }),
      now,
      isTrial: true,
    });

    const next = printed(found?.diagnosis.next);
    expect(next).toContain('docker build --platform linux/s390x');
    expect(next).toContain('upgrade --set replicaCount=2 --image REPOSITORY:0.1.0');
    expect(found?.diagnosis[nodeArchitecture]).toBe('s390x');
  });

  test('takes the cause from the events if the back-off hides it', () => {
    const snapshot = makeSnapshot({
      pods: [makePod('xerv-0', waiting('ImagePullBackOff', `Back-off pulling image "${image}"`))],
      events: [makeEvent('xerv-0', 'Failed', `Failed to pull image "${image}": not found`)],
    });

    expect(only(snapshot).settles).toBe('now');
  });

  test('quotes one of the reports that the kubelet repeats', () => {
    const why = `failed to pull and unpack image "${image}": dial tcp: network is unreachable`;
    const snapshot = makeSnapshot({
      pods: [
        makePod(
          'xerv-0',
          waiting('ImagePullBackOff', `Back-off pulling image "${image}": ErrImagePull: ${why}`),
        ),
      ],
      events: [
        makeEvent('xerv-0', 'BackOff', `Back-off pulling image "${image}"`),
        makeEvent('xerv-0', 'Failed', 'Error: ImagePullBackOff'),
        makeEvent('xerv-0', 'Failed', `Failed to pull image "${image}": ${why}`),
      ],
    });

    expect(only(snapshot).diagnosis.evidence).toEqual([
      `image ${image}, on node node-1`,
      `ImagePullBackOff: Back-off pulling image "${image}": ErrImagePull: ${why}`,
    ]);
  });

  test('reports several pods with the same image once', () => {
    const pods = ['xerv-0', 'xerv-1', 'xerv-2'].map((name) =>
      makePod(name, waiting('ErrImagePull', 'not found')),
    );

    const [first, ...others] = diagnose(makeSnapshot({ pods }), { target, now });

    expect(others).toEqual([]);
    expect(first?.object).toBe('Pod xerv-0');
    expect(first?.evidence.at(-1)).toBe('the same with xerv-1, xerv-2');
  });
});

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

      expect(only({ ...makeSnapshot({ pods }), objects }).settles).toBe(settles);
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

    expect(only(makeSnapshot({ pods })).settles).toBe('controller');
  });

  test.each([
    ['secret "login" not found', 'Create the secret login in namespace xerv'],
    ["couldn't find key url in Secret xerv/login", 'Add the key url to the Secret login'],
  ])('a missing reference: %s', (message, next) => {
    const { settles, diagnosis } = only(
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
    const { settles, diagnosis } = only(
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

    expect(only(makeSnapshot({ pods: [makePod('xerv-0', { container })] })).settles).toBe('crash');
    const thrice = { ...container, restartCount: 3 };
    expect(only(makeSnapshot({ pods: [makePod('xerv-0', { container: thrice })] })).settles).toBe(
      'now',
    );
  });

  test('a container that runs briefly between two crashes is unhealthy', () => {
    const container = {
      restartCount: 4,
      lastState: { terminated: { exitCode: 137, reason: 'Error' } },
    };

    const { diagnosis } = only(makeSnapshot({ pods: [makePod('xerv-0', { container })] }));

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
    const { settles, diagnosis } = only(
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
      expect(only(failing(reason, said))).toMatchObject({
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
    expect(only(failing('FailedAttachVolume', message)).settles).toBe('never');
  });

  test('a failure no longer counts once the containers are starting', () => {
    const events = [
      makeEvent('xerv-0', 'FailedMount', noPath, 10),
      makeEvent('xerv-0', 'Pulling', 'Pulling image', 12),
    ];

    expect(only(makeSnapshot({ pods: [creating], events })).diagnosis.cause).toBe('not-ready');
  });
});

describe('nodes', () => {
  const pending = (message: string, spec = {}) =>
    makePod('xerv-0', {
      spec,
      node: null,
      phase: 'Pending',
      container: { state: {} },
      conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }],
    });

  test.each([
    ['0/3 nodes are available: 3 Insufficient memory.', 'lower resources.requests'],
    ["0/3 nodes are available: 3 node(s) didn't match pod anti-affinity rules.", 'anti-affinity'],
    ['0/3 nodes are available: 3 node(s) had untolerated taint {gpu: true}.', 'tolerations'],
    [
      '0/3 nodes are available: 3 node(s) had untolerated taint {node.cilium.io/agent-not-ready: true}.',
      'get pods -l k8s-app=cilium',
    ],
    [
      '0/3 nodes are available: 3 node(s) had untolerated taint {CriticalAddonsOnly: true}.',
      'Add a node pool',
    ],
    [
      "0/3 nodes are available: 3 node(s) didn't match Pod's node affinity/selector.",
      'nodeSelector',
    ],
    ['0/3 nodes are available: 3 node(s) had untolerated taint(s).', 'create-xerv-deploy check'],
    ["0/6 nodes are available: 6 node(s) didn't satisfy plugin(s) [NodeAffinity].", 'nodeSelector'],
    ['0/2 nodes are available: 1 Too many pods, 1 node(s) had untolerated taint(s).', 'Add nodes.'],
    [
      '0/6 nodes are available: 1 node(s) had untolerated taint(s), 5 node(s) exceed max volume count.',
      'other pods’ volumes',
    ],
    [
      "0/2 nodes are available: 1 node(s) had untolerated taint(s), 1 node(s) didn't match pod topology spread constraints.",
      'ScheduleAnyway',
    ],
  ])('%s', (message, next) => {
    const { settles, diagnosis } = only(makeSnapshot({ pods: [pending(message)] }));

    expect(settles).toBe('unschedulable');
    expect(diagnosis.next).toContain(next);
    expect(diagnosis.evidence).toEqual([message]);
  });

  test('a lack of storage names the size, and no taint', () => {
    const pod = pending(
      '0/6 nodes are available: 1 node(s) had untolerated taint(s), 5 node(s) did not have enough free storage.',
    );
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-xerv-0' } }];
    const pods = [{ ...pod, spec: { ...pod.spec, volumes } }];
    const claims = [makeClaim('data-xerv-0', { phase: 'Pending' })];

    expect(only(makeSnapshot({ pods, claims })).diagnosis).toMatchObject({
      message: 'xerv-0 fits on no node: none has enough free storage for its volume of 1Gi',
      next: expect.stringMatching(/^Add storage/),
    });
  });

  describe('taints that the scheduler does not name', () => {
    const controlPlane = 'node-role.kubernetes.io/control-plane';
    const cilium = 'node.cilium.io/agent-not-ready';

    /** Each node has a list of taints, and a label with its number. */
    function adviceFor(taintsByNode: string[][], spec = {}, isWhole = true) {
      const items = taintsByNode.map((keys, index) =>
        z.parse(node, {
          metadata: { name: `node-${index}`, labels: { number: String(index) } },
          spec: { taints: keys.map((key) => ({ key, effect: 'NoSchedule' })) },
        }),
      );
      const total = isWhole ? items.length : 500;
      const said = `0/${total} nodes are available: ${total} node(s) had untolerated taint(s).`;
      const pods = [pending(said, spec)];
      return only(makeSnapshot({ pods, nodes: { items, isWhole } })).diagnosis.next;
    }

    test.each([
      [
        [[cilium], [cilium, 'dedicated']],
        /^Nodes with the taint node.cilium.*k8s-app=cilium[^\n]*$/,
      ],
      [[[controlPlane], [cilium]], /^Nodes with the taint node.cilium[^\n]*$/],
      [[[controlPlane], ['dedicated']], /^Set tolerations for dedicated,/],
      [[[controlPlane]], /^The cluster has only its control plane/],
    ])('come from the nodes: %j', (taints, expected) => {
      expect(adviceFor(taints)).toMatch(expected);
    });

    test('count only if the pod does not tolerate them, and could use their node', () => {
      const tolerations = [{ key: 'spot', operator: 'Exists' }];
      const spec = { tolerations, nodeSelector: { number: '1' } };

      expect(adviceFor([[cilium], ['spot', 'batch']], spec)).toMatch(/^Set tolerations for batch,/);
      expect(adviceFor([[controlPlane]], spec)).toMatch(/\nSet nodeSelector/);
    });

    test('say nothing about nodes that were not read', () => {
      expect(adviceFor([[controlPlane]], {}, false)).not.toContain('only its control plane');
      expect(adviceFor([[]], { nodeSelector: { a: 'b' } }, false)).toContain('deploy check');
    });
  });

  test.each(['TriggeredScaleUp', 'Nominated'])('waits for an active autoscaler (%s)', (reason) => {
    const snapshot = makeSnapshot({
      pods: [pending('0/3 nodes are available: 3 Insufficient cpu.')],
      events: [makeEvent('xerv-0', reason, 'pod triggered scale-up')],
    });

    expect(only(snapshot).settles).toBe('never');
  });

  describe.each([
    ['FailedScaleUp', 'Node scale up in zones a failed: GCE quota exceeded.'],
    ['NotTriggerScaleUp', "pod didn't trigger scale-up: 1 max node group size reached"],
    ['FailedScheduling', 'Failed to schedule pod, all available instance types exceed limits'],
  ])('an autoscaler’s refusal (%s)', (reason, message) => {
    const refusedAt = (second: number) =>
      only(
        makeSnapshot({
          pods: [pending('0/3 nodes are available: 3 Insufficient cpu.')],
          events: [
            makeEvent('xerv-0', reason, message, second),
            makeEvent('xerv-0', 'TriggeredScaleUp', 'pod triggered scale-up', 30),
            makeEvent('xerv-0', 'FailedScheduling', '0/3 nodes are available', 50),
          ],
        }),
      );

    test('is quoted, and limits the wait after an earlier scale-up', () => {
      const { settles, diagnosis } = refusedAt(40);

      expect(settles).toBe('newNode');
      expect(diagnosis.message).toContain('fits on no node');
      expect(diagnosis.evidence.at(-1)).toBe(`${reason}: ${message}`);
    });

    test('does not end the wait for a later scale-up', () => {
      const { settles, diagnosis } = refusedAt(20);

      expect(settles).toBe('never');
      expect(diagnosis.message).toContain('the autoscaler is adding');
    });
  });

  test('blames the claim if a pod is waiting for it', () => {
    const pods = [pending('pod has unbound immediate PersistentVolumeClaims')];

    expect(find(makeSnapshot({ pods })).map(({ settles }) => settles)).toEqual(['never']);
  });
});

describe('claims', () => {
  test.each([
    [
      'ProvisioningFailed',
      'storageclass.storage.k8s.io "nope" not found',
      'now',
      'no StorageClass nope',
    ],
    [
      'FailedBinding',
      'no persistent volumes available for this claim and no storage class is set',
      'now',
      'no default',
    ],
    [
      'ProvisioningFailed',
      'failed to provision volume: quota exceeded',
      'claim',
      'the provisioner failed',
    ],
  ])('%s: %s', (reason, message, settles, expected) => {
    const found = only(
      makeSnapshot({
        claims: [
          makeClaim('data-xerv-0', { phase: 'Pending', spec: { storageClassName: 'nope' } }),
        ],
        events: [makeEvent('data-xerv-0', reason, message)],
      }),
    );

    expect(found.settles).toBe(settles);
    expect(found.diagnosis.message).toContain(expected);
  });

  const advice = (storageClassName: string | undefined, message: string, classes: string[]) =>
    only(
      makeSnapshot({
        claims: [makeClaim('data-xerv-0', { phase: 'Pending', spec: { storageClassName } })],
        events: [makeEvent('data-xerv-0', 'FailedBinding', message)],
        storageClasses: classes,
      }),
    ).diagnosis.next;
  const noClass = 'no persistent volumes available for this claim and no storage class is set';

  test.each([
    [['gp3'], 'kubectl annotate storageclass gp3 storageclass.kubernetes.io/is-default-class=true'],
    [['gp2', 'gp3'], 'kubectl annotate storageclass NAME storageclass.kubernetes.io/'],
    [[], 'Install a storage provisioner'],
  ])('PVCs that wait for a default StorageClass bind once there is one (%s)', (classes, next) => {
    const said = advice(undefined, noClass, classes);
    expect(said).toContain('bind by themselves');
    expect(said?.replace(' --context lab', '')).toContain(next);
    expect(said).not.toMatch(/delete|uninstall/);
  });

  test('a PVC without a class waits for a PersistentVolume, not for a default class', () => {
    expect(advice('', noClass, ['gp3'])).toContain('Create a PersistentVolume');
  });

  test('changing the class of one PVC keeps the data of the others', () => {
    const claims = [
      makeClaim('data-xerv-0', { phase: 'Pending', spec: { storageClassName: 'nope' } }),
      makeClaim('data-xerv-1', { phase: 'Bound' }),
    ];
    const said = only(makeSnapshot({ claims, storageClasses: ['gp3'] })).diagnosis.next;
    expect(said).toContain('Create StorageClass nope');
    expect(said).toContain('uninstall --keep-data');
    expect(said).toContain('delete pvc data-xerv-0');
    expect(said).not.toContain('--delete-data');
  });

  test('detects a missing class from the list of classes alone', () => {
    const found = only(
      makeSnapshot({
        claims: [
          makeClaim('data-xerv-0', { phase: 'Pending', spec: { storageClassName: 'nope' } }),
        ],
        storageClasses: ['standard'],
      }),
    );

    // A free volume of that class may still bind.
    expect(found.settles).toBe('claim');
    expect(found.diagnosis.evidence).toContain('StorageClasses: standard');
  });

  test('a claim that waits for its pod is healthy', () => {
    const snapshot = makeSnapshot({
      claims: [makeClaim('data-xerv-0', { phase: 'Pending' })],
      events: [makeEvent('data-xerv-0', 'WaitForFirstConsumer', 'waiting for first consumer')],
      storageClasses: ['standard'],
    });

    expect(find(snapshot)).toEqual([]);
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

    expect(only(snapshot)).toMatchObject({ settles: 'now', diagnosis: { cause: 'pods-refused' } });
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
    expect(only(makeSnapshot({ live: set('2026-01-31T10:00:29Z'), events }))).toMatchObject({
      settles: 'refused',
      diagnosis: {
        message: `the cluster refuses pods of xerv: ${why}`,
        next: expect.stringMatching(next),
      },
    });
  });

  test('reports a deleted controller once it is certainly gone', () => {
    const found = only(makeSnapshot({ live: undefined, pods: [makePod('xerv-0')] }));
    expect(found).toMatchObject({ settles: 'gone', diagnosis: { cause: 'gone' } });
    expect(found.diagnosis.message).toMatch(/ is missing$/);
    expect(looksWrong(makeSnapshot({ live: undefined }), now)).toBe(true);
  });

  test('an event from before the specification changed does not count', () => {
    const snapshot = makeSnapshot({ live: set('2026-01-31T10:05:00Z'), events: [refusal] });

    expect(find(snapshot)).toEqual([]);
  });

  test('an event does not count if all pods were created after it', () => {
    const pods = ['xerv-0', 'xerv-1', 'xerv-2'].map((name) => makePod(name, { ready: true }));

    expect(
      find(makeSnapshot({ live: set('2026-01-31T10:00:00Z'), pods, events: [refusal] })),
    ).toEqual([]);
  });
});

describe('rolling updates', () => {
  const broken = makePod('xerv-1', { revision: 'old', ...waiting('ErrImagePull', 'not found') });

  test('a broken old pod is not a cause while a Parallel StatefulSet is busy with another', () => {
    const spec = { podManagementPolicy: 'Parallel' };
    const blocked = (other: Parameters<typeof makePod>[1], status = {}) =>
      find(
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

    expect(only(makeSnapshot({ pods }))).toMatchObject({ group: 'blocked', settles: 'never' });
  });

  test('a broken pod below the partition gets its own cause', () => {
    const spec = { updateStrategy: { rollingUpdate: { partition: 2 } } };
    const snapshot = makeSnapshot({ live: makeSet({ replicas: 3, spec }), pods: [broken] });

    expect(only(snapshot).diagnosis.cause).toBe('image-pull');
  });

  test.each(['OrderedReady', 'Parallel'])('a broken old pod blocks an update with %s', (policy) => {
    const live = makeSet({ replicas: 2, spec: { podManagementPolicy: policy } });
    const { settles, diagnosis } = only(makeSnapshot({ live, pods: [broken] }));

    expect(settles).toBe('blocked');
    expect(diagnosis.next).toContain('kubectl --context lab -n xerv delete pod xerv-1');
  });

  test('nothing is concluded before the controller has seen the change', () => {
    const live = makeSet({ generation: 3, spec: { podManagementPolicy: 'Parallel' } });
    const pods = [makePod('xerv-0', waiting('ErrImagePull', 'not found'))];

    expect(find(makeSnapshot({ live, pods }))).toEqual([]);
  });
});

test('names the probe that fails', () => {
  const said = 'Startup probe failed: HTTP probe failed with statuscode: 503';
  const events = [makeEvent('xerv-0', 'Unhealthy', said)];

  expect(only(makeSnapshot({ pods: [makePod('xerv-0')], events })).diagnosis).toMatchObject({
    message: 'Container xerv of xerv-0 is not ready: its startup probe fails',
    evidence: [`Unhealthy: ${said}`],
  });
});

test('reports a pod that does not stop once its grace period is over', () => {
  const stopping = (deleted: string) =>
    makeSnapshot({ pods: [makePod('xerv-0', { deleted, revision: 'old' })] });

  expect(find(stopping('2026-01-31T10:00:55Z'))).toEqual([]);
  expect(only(stopping('2026-01-31T10:00:30Z'))).toMatchObject({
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

describe('a pod that no node with its volume can take', () => {
  const said =
    "0/3 nodes are available: 1 Insufficient cpu, 2 node(s) didn't match PersistentVolume's node affinity.";
  const pod = makePod('xerv-2', {
    node: null,
    phase: 'Pending',
    conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: said }],
    spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-xerv-2' } }] },
  });
  const claims = [makeClaim('data-xerv-2', { spec: { volumeName: 'pv-2' } })];
  const next = (snapshot: Snapshot) => only(snapshot).diagnosis.next;

  test('is not told to change nodeSelector', () => {
    expect(next(makeSnapshot({ pods: [pod], claims }))).toMatch(
      /Make room on a node .* describe pv pv-2$/,
    );
  });

  test('needs that node or a new volume, if the node is gone', () => {
    const others = ['xerv-0', 'xerv-1'].map((name) => makePod(name, { ready: true }));
    const snapshot = makeSnapshot({
      pods: [...others, pod],
      claims,
      live: makeSet({ replicas: 3 }),
    });
    const lostVolumes = [{ claim: 'data-xerv-2', boundTo: 'node', places: ['node-3'] }] as const;
    expect(next({ ...snapshot, lostVolumes })).toMatch(
      /^Bring node node-3 back\.\n.*its data is lost.*:\nkubectl --context lab -n xerv delete pvc\/data-xerv-2 pod\/xerv-2/,
    );
  });
});

test.each([
  ['xerv:0.1.0', 'IfNotPresent', 'pull access denied', /k3d image import.*localhost\/xerv/s],
  ['xerv:0.1.0', 'IfNotPresent', 'no such host', /k3d image import/],
  ['xerv:0.1.0', 'Always', 'pull access denied', /image.pullPolicy=IfNotPresent/],
])(
  'on a local cluster, the advice fits %s with %s after “%s”',
  (image, imagePullPolicy, said, advice) => {
    const spec = { containers: [{ name: 'xerv', image, imagePullPolicy }] };
    const pod = makePod('xerv-0', { ...waiting('ErrImagePull', said), spec });
    const [found] = findPossibleCauses(makeSnapshot({ pods: [pod] }), {
      target: { ...target, context: 'k3d-dev' },
      now,
    });
    expect(printed(found?.diagnosis.next)).toMatch(advice);
  },
);
