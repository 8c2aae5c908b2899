import { describe, expect, test } from 'vitest';
import {
  findImageCauses,
  lacksDefaultImage,
} from '../../../../src/release/rollout/causes/image.ts';
import { findPossibleCauses } from '../../../../src/release/rollout/diagnose.ts';
import { logKey } from '../../../../src/release/rollout/snapshot.ts';
import { diagnose, now, onlyCause, target, waiting } from '../../../support/diagnose.ts';
import { printed } from '../../../support/printed.ts';
import { makeEvent, makePod, makeSnapshot } from '../../../support/snapshots.ts';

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
    const { settles, diagnosis } = onlyCause(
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

    expect(onlyCause(makeSnapshot({ pods })).settles).toBe('image');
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
    const { diagnosis } = onlyCause(makeSnapshot({ pods }));
    expect(diagnosis.message).toContain(expected);
    expect(diagnosis.next).toMatch(next);
  });

  const onAks = (answer: string) =>
    `[${answer}, failed to pull and unpack image "a.example/xerv:1": failed to authorize: failed to fetch anonymous token: unexpected status: 401 Unauthorized]`;
  const behindMirrors = (answer: string) =>
    `(Mirrors also failed: [a.example/xerv:1: manifest unknown]\n[b.example/xerv:1: denied]): ${answer}`;
  const pullOf = (said: string, name = 'a.example/xerv:1') => {
    const spec = { containers: [{ name: 'xerv', image: name }] };
    return onlyCause(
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
    const { message, next } = onlyCause(makeSnapshot({ pods })).diagnosis;
    expect(message).not.toContain('credentials');
    expect(next).toMatch(/credsStore.*"auths": \{"registry.example": /s);
    expect(next).toMatch(/secret docker-registry login --from-file=.dockerconfigjson=login.json$/);
  });

  test.each(['403 Forbidden', 'not found', ''])(
    'the default image may not be published: %s',
    (said) => {
      const { diagnosis } = onlyCause(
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
    expect(onlyCause(makeSnapshot({ pods })).diagnosis.evidence).toContain(`ErrImagePull: ${said}`);
  });

  test('explains a crash on another architecture', () => {
    const pods = [makePod('xerv-0', waiting('CrashLoopBackOff'))];
    const logs = new Map([[logKey('xerv-0', 'xerv'), ['exec /usr/bin/xerv: exec format error']]]);
    const architectures = new Map([['node-1', 'amd64']]);
    const { diagnosis } = onlyCause(makeSnapshot({ pods, logs, architectures }));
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
    expect(found?.diagnosis.nodeArchitecture).toBe('s390x');
  });

  test('takes the cause from the events if the back-off hides it', () => {
    const snapshot = makeSnapshot({
      pods: [makePod('xerv-0', waiting('ImagePullBackOff', `Back-off pulling image "${image}"`))],
      events: [makeEvent('xerv-0', 'Failed', `Failed to pull image "${image}": not found`)],
    });

    expect(onlyCause(snapshot).settles).toBe('now');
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

    expect(onlyCause(snapshot).diagnosis.evidence).toEqual([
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
