import { describe, expect, test } from 'vitest';
import { defaultImage, findImageCauses } from '../../../../src/release/rollout/causes/image.ts';
import { failureLines } from '../../../../src/wizard/failure/failure-lines.ts';
import { printed } from '../../../support/printed.ts';
import { makePod, makeSet, makeSnapshot } from '../../../support/snapshots.ts';

const denied = 'pull access denied, repository does not exist or may require authorization';
const notFound = 'rpc error: code = NotFound desc = not found';
const noConnection = 'dial tcp 127.0.0.1:443: connect: connection refused';

const auth = { name: 'auth', env: [{ name: 'API_KEY' }] };

interface Situation {
  readonly said?: string;
  readonly policy?: string;
  /** The name of the container that fails. The release has `xerv`, `auth` and the user's `sidecar`. */
  readonly container?: string;
  readonly secrets?: readonly string[];
}

function pullOf(context: string, image: string, situation: Situation = {}) {
  const { said = denied, policy, container = 'xerv', secrets = [] } = situation;
  const containers = [{ name: 'xerv' }, { name: 'sidecar' }, auth].map((one) => ({
    ...one,
    image,
    imagePullPolicy: policy,
  }));
  const reason = policy === 'Never' ? 'ErrImageNeverPull' : 'ErrImagePull';
  const pod = makePod('xerv-0', {
    container: { name: container, state: { waiting: { reason, message: said } } },
    spec: {
      containers: [...containers, { name: 'injected', image }],
      imagePullSecrets: secrets.map((name) => ({ name })),
    },
  });
  const live = makeSet({ spec: { template: { spec: { containers } } } });
  const [found] = findImageCauses(pod, {
    target: { context, namespace: 'xerv', release: 'xerv', flags: undefined },
    snapshot: makeSnapshot({ live, pods: [pod] }),
    now: 0,
  });
  if (!found) throw new Error('nothing was found');
  const { message, next, imageLoad: load } = found.diagnosis;
  return {
    diagnosis: found.diagnosis,
    settles: found.settles,
    message,
    next: printed(next),
    load: printed(load?.join('\n')),
  };
}

describe('on a local cluster', () => {
  test.each([
    ['myxerv:dev', denied],
    ['myxerv:latest', denied],
    ['team/xerv:1', denied],
    ['team/xerv:1', notFound],
    ['localhost/xerv:1', noConnection],
  ])('%s leads to the command that loads it after “%s”', (image, said) => {
    const { message, next, load } = pullOf('kind-dev', image, { said, policy: 'IfNotPresent' });

    expect(message).toContain(`its node does not have the image ${image}`);
    for (const advice of [next, load])
      expect(advice).toContain(`kind load docker-image ${image} --name dev`);
    expect(next).toContain(`upgrade --image ${image} --context kind-dev`);
    expect(next).toMatch(/If the name is wrong.*--image REPOSITORY:TAG/s);
    expect(next).not.toMatch(/Secret|pullPolicy/);
  });

  test('the wizard shows the load, and leaves the next try to its menu', () => {
    const { diagnosis, message } = pullOf('kind-dev', 'myxerv:dev');
    const failure = { event: { message, state: '', diagnoses: [diagnosis], problems: [] } };

    const shown = failureLines(failure as never, undefined).map(({ text }) => text);

    expect(printed(shown.join('\n'))).toContain('myxerv:dev --name dev\nThen try again.\n');
  });

  test('podman’s image reaches kind through a file', () => {
    expect(pullOf('kind-dev', 'localhost/xerv:1').next).toMatch(
      /podman save -o (\S+) localhost\/xerv:1\n.*kind load image-archive \1 --name dev/,
    );
    expect(pullOf('kind-dev', 'myxerv:dev').next).not.toContain('podman');
  });

  test('an engine that shares its images needs no load', () => {
    expect(pullOf('docker-desktop', 'myxerv:dev').next).toMatch(/^Build or pull myxerv:dev in/);
  });

  test.each(['rancher-desktop', 'colima'])('%s on containerd needs no registry', (context) => {
    const { load } = pullOf(context, 'tool:dev', { container: 'sidecar' });

    expect(load).toMatch(/containerd.*nerdctl.*k8s\.io/);
    expect(load).not.toContain('dockerfile');
  });

  test.each([
    ['xerv:0.1.0', 'xerv', 'image.pullPolicy'],
    [defaultImage, 'xerv', 'image.pullPolicy'],
    ['myxerv:dev', 'xerv', 'image.pullPolicy'],
    ['tool:dev', 'sidecar', 'extraContainers[0].imagePullPolicy'],
  ])('Docker Desktop may have to pull %s, so only kind keeps Never', (image, container, path) => {
    const situation = { container, policy: 'Never', said: 'not present' };
    const withoutRegistry = (context: string) =>
      pullOf(context, image, situation).next.split('Or push')[0];

    expect(withoutRegistry('docker-desktop')).toContain(`${path}=IfNotPresent`);
    expect(withoutRegistry('kind-dev')).not.toContain('IfNotPresent');
  });

  test('on Docker Desktop, the policy Never does not lead to a second build', () => {
    const { next, load } = pullOf('docker-desktop', 'xerv:0.1.0', { policy: 'Never' });

    expect(load).toContain('set image.pullPolicy to IfNotPresent');
    expect(next).not.toContain('docker build');
  });

  test.each<[string, Situation, string]>([
    ['myxerv:dev', { policy: 'Always' }, 'image.pullPolicy=IfNotPresent'],
    ['tool:latest', { container: 'sidecar' }, 'extraContainers[0].imagePullPolicy=IfNotPresent'],
    ['tool', { container: 'sidecar' }, 'extraContainers[0].imagePullPolicy=IfNotPresent'],
    ['proxy:latest', { container: 'auth' }, 'another tag than latest'],
  ])('a loaded %s with %o must no longer be pulled', (image, situation, fix) => {
    const { message, next } = pullOf('kind-dev', image, situation);

    expect(message).toContain('the pull policy Always');
    expect(next).toContain('kind load');
    expect(next).toContain(fix);
  });

  test.each([
    ['toomanyrequests: authentication required for more', 'limits how often'],
    ['dial tcp: lookup registry-1.docker.io: i/o timeout', 'cannot reach the registry'],
  ])('“%s” stays the cause, and a load is a way around it', (said, cause) => {
    const { settles, message, next } = pullOf('kind-dev', 'myxerv:dev', { said });

    expect(settles).toBe('image');
    expect(message).toContain(cause);
    expect(next).toContain('kind load docker-image myxerv:dev');
  });

  test('the rollout waits for localhost as long as for any registry', () => {
    expect(pullOf('kind-dev', 'localhost/xerv:1', { said: noConnection }).settles).toBe('image');
  });

  test.each<[string, Situation, RegExp]>([
    ['docker.io/team/xerv:1', {}, /--image-pull-secret/],
    ['localhost:5001/xerv:1', { said: noConnection }, /of the nodes/],
    [`team/xerv@sha256:${'a'.repeat(64)}`, {}, /--image-pull-secret/],
    ['My:Xerv:1', { said: 'invalid reference format' }, /Choose an image/],
    ['mesh/proxy:1', { container: 'injected' }, /--image-pull-secret/],
    ['myxerv:dev', { said: 'no match for platform in manifest: not found' }, /--platform/],
  ])('no load helps %s with %o', (image, situation, advice) => {
    const { next, load } = pullOf('kind-dev', image, situation);

    expect(next).toMatch(advice);
    expect(next).not.toContain('kind load');
    expect(load).toBeUndefined();
  });

  test('a Secret that the user has named is still worth a look', () => {
    expect(pullOf('kind-dev', 'team/xerv:1', { secrets: ['hub'] }).next).toMatch(
      /docker-registry hub.*kind load/s,
    );
  });
});

describe('on any other cluster', () => {
  test.each([
    ['myxerv:dev', denied],
    ['localhost/xerv:1', noConnection],
  ])('no Secret helps %s, which needs a load or a push', (image, said) => {
    const { next } = pullOf('default', image, { said });

    expect(next).toContain(`minikube image load ${image}`);
    expect(next).toMatch(/push it to a registry.*--image REPOSITORY:TAG/);
    expect(next).not.toContain('Secret');
  });

  test.each([
    ['team/xerv:1', denied, /--image-pull-secret/],
    ['redis:7.99', notFound, /Choose an image that exists/],
    ['redis:7', 'toomanyrequests', /Wait, or log in/],
  ])('%s is Docker Hub’s after “%s”', (image, said, advice) => {
    const { next } = pullOf('prod', image, { said });

    expect(next).toMatch(advice);
    expect(next).not.toContain('load');
  });
});
