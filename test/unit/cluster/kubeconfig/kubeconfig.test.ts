import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { DeployError } from '../../../../src/base/errors.ts';
import { connectionError } from '../../../../src/cluster/failures/connection-error.ts';
import {
  type AccessRequest,
  type KubeconfigLocation,
  resolveAccess,
} from '../../../../src/cluster/kubeconfig/kubeconfig.ts';
import { adviseOnDenied } from '../../../../src/cluster/kubeconfig/server-kubeconfigs.ts';
import { onWindows } from '../../../support/platform.ts';
import { printed } from '../../../support/printed.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

const work = `
apiVersion: v1
kind: Config
current-context: work
contexts:
  - {name: work, context: {cluster: office, user: me, namespace: team}}
  - {name: staging, context: {cluster: lab, user: me}}
  - {name: 1234, context: {cluster: lab}}
clusters:
  - {name: office, cluster: {server: 'https://office:6443', certificate-authority-data: QQ==}}
  - {name: lab, cluster: {server: 'https://lab:6443'}}
users:
  - {name: me, user: {token: very-secret-token}}
`;

let directory: string;
let home: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kubeconfig-'));
  home = join(directory, 'home');
  await mkdir(join(home, '.kube'), { recursive: true });
});
afterEach(() => rm(directory, { recursive: true }));

const put = async (name: string, content: string): Promise<string> => {
  const path = join(directory, name);
  await writeFile(path, content);
  return path;
};
const resolve = (request: Partial<AccessRequest> = {}, env: KubeconfigLocation['env'] = {}) =>
  resolveAccess(
    { requestTimeoutMilliseconds: 1_000, ...request },
    { env, homeDirectory: home, root: directory },
  );
const refusal = async (promise: Promise<unknown>): Promise<DeployError> => {
  const error = await promise.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  expect(error).toBeInstanceOf(DeployError);
  return error as DeployError;
};

test.each([
  ['UTF-16 with a mark', Buffer.from(`\ufeff${work}`, 'utf16le')],
  ['line ends of old Macs', Buffer.from(work.replaceAll('\n', '\r'))],
])('a kubeconfig in %s is read, as kubectl reads it', async (_, bytes) => {
  const kubeconfig = join(directory, 'saved-elsewhere');
  await writeFile(kubeconfig, bytes);
  expect((await resolve({ kubeconfig })).contextName).toBe('work');
});

test('refuses other encodings, like kubectl', async () => {
  const kubeconfig = join(directory, 'latin1');
  await writeFile(kubeconfig, Buffer.from(work.replace('me', 'zoë'), 'latin1'));
  expect((await refusal(resolve({ kubeconfig }))).message).toMatch(/is not UTF-8 text/);
});

describe('which file', () => {
  test('~/.kube/config by default, without credentials', async () => {
    const path = await put('home/.kube/config', work);
    const resolved = await resolve();
    expect(resolved).toEqual({
      access: {
        kubeconfig: path,
        context: 'work',
        server: 'https://office:6443',
        impersonateUser: undefined,
        impersonateGroups: [],
        requestTimeoutMilliseconds: 1_000,
      },
      contextName: 'work',
      namespace: 'team',
      contexts: ['1234', 'staging', 'work'],
    });
    expectNoSecret(resolved, 'secret');
  });

  test("HOME wins over the system's home directory", async () => {
    await mkdir(join(directory, 'other/.kube'), { recursive: true });
    const path = await put('other/.kube/config', work);
    const { access } = await resolve({}, { HOME: join(directory, 'other') });
    expect(access.kubeconfig).toBe(path);
  });

  test('KUBECONFIG wins over the default, the flag over both', async () => {
    await put('home/.kube/config', work);
    const one = await put('one', work.replace('current-context: work', 'current-context: staging'));
    const two = await put('two', work.replace('current-context: work', 'current-context: 1234'));
    expect((await resolve({}, { KUBECONFIG: one })).contextName).toBe('staging');
    expect((await resolve({ kubeconfig: two }, { KUBECONFIG: one })).contextName).toBe('1234');
  });

  test('an empty KUBECONFIG counts as none', async () => {
    await put('home/.kube/config', work);
    expect((await resolve({}, { KUBECONFIG: '' })).contextName).toBe('work');
  });
});

describe('several files', () => {
  test('the first one with an entry wins, and missing ones are skipped', async () => {
    const first = await put(
      'first',
      `contexts: [{name: staging, context: {cluster: lab, user: me, namespace: mine}}]
clusters: [{name: lab, cluster: {server: 'https://other-lab'}}]`,
    );
    const second = await put('second', work);
    const list = ['', join(directory, 'missing'), first, second].join(delimiter);
    const resolved = await resolve({ context: 'staging' }, { KUBECONFIG: list });
    expect(resolved).toMatchObject({
      namespace: 'mine',
      contexts: ['1234', 'staging', 'work'],
      access: { server: 'https://other-lab' },
    });
    expect((await resolve({}, { KUBECONFIG: list })).contextName).toBe('work');
  });

  test('lists every broken one', async () => {
    const one = await put('one', 'contexts: [');
    const two = await put('two', 'contexts: 7');
    const error = await refusal(resolve({}, { KUBECONFIG: [one, two].join(delimiter) }));
    expect(error.exitCode).toBe(2);
    expect(error.problems.map(({ where }) => where)).toEqual([one, two]);
  });
});

describe('refuses', () => {
  test('a missing context, and suggests the closest name', async () => {
    await put('home/.kube/config', work);
    const error = await refusal(resolve({ context: 'stagin' }));
    expect(error.exitCode).toBe(2);
    expect(error.problems).toEqual([
      {
        message: 'The kubeconfig has no context "stagin".',
        why: `It has: 1234, staging, work.\nLooked in ${join(home, '.kube', 'config')}.`,
        next: 'Did you mean --context staging?',
        where: '--context',
      },
    ]);
  });

  test('a kubeconfig without a current context', async () => {
    await put('home/.kube/config', work.replace('current-context: work', 'current-context: ""'));
    const error = await refusal(resolve());
    expect(error.exitCode).toBe(2);
    expect(error.problems[0]).toMatchObject({
      message: 'The kubeconfig has no current context.',
      why: `It has: 1234, staging, work.\nLooked in ${join(home, '.kube', 'config')}.`,
    });
  });

  test.each([
    ['names it', work, 'minikube', /with --context\..*minikube start -p minikube/s],
    ['has other contexts', work.replace('current-context: work', ''), undefined, /local cluster/],
    ['has no other context', '', undefined, /local cluster/],
  ])(
    'the context that “minikube stop” has removed, if the user %s',
    async (_, file, context, next) => {
      await put('home/.kube/config', file);
      const error = await refusal(resolve({ ...(context && { context }) }));
      expect(printed(error.problems[0]?.next)).toMatch(next);
    },
  );

  test('the context of a deleted kind cluster, without a command that cannot start it', async () => {
    await put('home/.kube/config', work);
    const error = await refusal(resolve({ context: 'kind-dev' }));
    expect(error.problems[0]?.next).toBe('Name one of them with --context.');
  });

  test('an empty file, which has no context', async () => {
    await put('home/.kube/config', '');
    expect((await refusal(resolve())).problems[0]?.message).toContain('has no contexts');
  });

  test.each([
    ['cluster', work.replace('name: office,', 'name: elsewhere,'), 'names the cluster "office"'],
    [
      'user',
      work.replace('name: me, user: {token', 'name: you, user: {token'),
      'names the user "me"',
    ],
  ])(
    'a context whose %s is missing: kubectl would fall back to localhost',
    async (_, content, words) => {
      await put('home/.kube/config', content);
      const error = await refusal(resolve());
      expect(error.exitCode).toBe(2);
      expect(error.message).toContain(words);
    },
  );

  test('a missing kubeconfig, and lists the searched paths', async () => {
    const error = await refusal(resolve());
    expect(error.exitCode).toBe(3);
    expect(error.problems[0]?.why).toContain(join(home, '.kube', 'config'));
    expect(error.problems[0]?.next).toContain('cluster admin');
  });

  test('different contexts for helm and kubectl, unless one is named', async () => {
    await put('home/.kube/config', work);
    const env = { HELM_KUBECONTEXT: 'staging' };
    const error = await refusal(resolve({}, env));
    expect(error.exitCode).toBe(2);
    expect(error.problems[0]?.next).toContain('--context staging');
    expect((await resolve({ context: 'work' }, env)).contextName).toBe('work');
    for (const same of ['work', 'of another kubeconfig'])
      expect((await resolve({}, { HELM_KUBECONTEXT: same })).contextName).toBe('work');
    expect((await resolve({}, { HELM_KUBECONTEXT: 'gone' })).notice).toContain('HELM_KUBECONTEXT');
  });

  test('a missing kubeconfig under sudo, or where k3s keeps its own', async () => {
    const next = async () =>
      (await refusal(resolve({}, { SUDO_USER: 'ann' }))).problems[0]?.next ?? '';
    expect(await next()).toContain('Run this without sudo');
    await mkdir(join(directory, 'etc/rancher/k3s'), { recursive: true });
    const path = await put('etc/rancher/k3s/k3s.yaml', work);
    expect(await next()).toContain(`--kubeconfig ${path}`);
  });

  test('a named file that does not exist', async () => {
    const error = await refusal(resolve({ kubeconfig: join(directory, 'nothing') }));
    expect(error.exitCode).toBe(2);
    expect(error.problems[0]?.where).toBe('--kubeconfig');
  });

  test.each([
    ['YAML that is broken', 'users: [{name: me, user: {token: very-secret}', 'line 1'],
    ['another shape', 'users: very-secret', 'users is not'],
    ['a text', 'very-secret', 'the file is not'],
    [
      'the same user twice',
      'users: [{name: me, user: {token: very-secret}}, {name: me, user: {token: very-secret}}]',
      'the user me twice',
    ],
  ])('%s, without quoting it', async (_, content, why) => {
    const path = await put('broken', content);
    const error = await refusal(resolve({ kubeconfig: path }));
    expect(error.exitCode).toBe(2);
    expect(error.problems[0]?.why).toContain(why);
    expectNoSecret(error.problems, 'very-secret');
  });

  test('a directory', async () => {
    const error = await refusal(resolve({ kubeconfig: directory }));
    expect(error.problems[0]).toMatchObject({ why: 'it is a directory' });
  });

  // A file's mode stops neither root nor Windows.
  test.skipIf(onWindows || process.getuid?.() === 0)('a file that may not be read', async () => {
    const path = await put('closed', work);
    await chmod(path, 0);
    expect((await refusal(resolve({ kubeconfig: path }))).problems[0]?.why).toBe(
      'permission denied',
    );
  });

  test('a group without a user, together with other errors', async () => {
    const path = await put('broken', 'contexts: [');
    const error = await refusal(resolve({ kubeconfig: path, impersonateGroups: ['admins'] }));
    expect(error.problems.map(({ where }) => where)).toEqual(['--as-group', path]);
  });
});

describe('reads what kubectl writes', () => {
  test('null for empty lists', async () => {
    const path = await put(
      'null',
      'contexts: null\nclusters: null\nusers: null\ncurrent-context: ""',
    );
    expect((await refusal(resolve({ kubeconfig: path }))).message).toContain('no contexts');
  });

  test('JSON', async () => {
    const path = await put(
      'json',
      JSON.stringify({
        'current-context': 'a',
        contexts: [{ name: 'a', context: { cluster: 'c' } }],
        clusters: [{ name: 'c', cluster: { server: 'https://c' } }],
      }),
    );
    expect((await resolve({ kubeconfig: path })).access.server).toBe('https://c');
  });
});

describe('in a pod', () => {
  const env = { KUBERNETES_SERVICE_HOST: '10.0.0.1', KUBERNETES_SERVICE_PORT: '443' };
  const mount = async () => {
    const mounted = 'var/run/secrets/kubernetes.io/serviceaccount';
    await mkdir(join(directory, mounted), { recursive: true });
    await put(`${mounted}/token`, 'secret');
    await put(`${mounted}/namespace`, 'ci\n');
  };

  test('uses its service account', async () => {
    await mount();
    expect(await resolve({}, env)).toMatchObject({
      access: { kubeconfig: undefined, context: undefined, server: 'https://10.0.0.1:443' },
      contextName: 'in-cluster',
      namespace: 'ci',
      contexts: [],
    });
  });

  test('a kubeconfig wins', async () => {
    await mount();
    await put('home/.kube/config', work);
    expect((await resolve({}, env)).contextName).toBe('work');
  });

  test('without a token there is no access', async () => {
    expect((await refusal(resolve({}, env))).exitCode).toBe(3);
  });
});

test('reports that a cluster in an earlier file shadows one of the same name', async () => {
  const fileOf = (name: string, server: string) =>
    put(
      name,
      `{contexts: [{name: ${name}, context: {cluster: default}}], clusters: [{name: default, cluster: {server: ${server}}}]}`,
    );
  const first = await fileOf('first', 'https://first');
  const second = await fileOf('second', 'https://second');
  const noticeFor = async (context: string, ...paths: string[]) =>
    (await resolve({ context }, { KUBECONFIG: paths.join(delimiter) })).notice;

  const notice = await noticeFor('second', first, second);
  expect(notice).toContain('leads to https://first, not to https://second');
  expect(notice).toContain(`--kubeconfig ${second}`);
  expect(await noticeFor('first', first, second)).toBeUndefined();
  expect(await noticeFor('second', second, first)).toBeUndefined();
});

describe('content in KUBECONFIG', () => {
  const content = 'users:\n- user:\n    token: very-secret-token';

  test.each([content, JSON.stringify({ token: 'very-secret-token' }), btoa(work)])(
    'is named, and not printed: %#',
    async (KUBECONFIG) => {
      const error = await resolve({}, { KUBECONFIG }).catch((thrown) => thrown);
      expect(error.problems).toMatchObject([{ where: 'KUBECONFIG' }]);
      expect(JSON.stringify(error.problems)).not.toMatch(/very-secret|CmFwaVZl/);
    },
  );

  test('is left out beside a file, with a warning, and does not matter beside the flag', async () => {
    const file = await put('work', work);
    const { access, notice } = await resolve({}, { KUBECONFIG: file + delimiter + content });
    expect(access.kubeconfig).toBe(file);
    expect(notice).toContain('a path is expected');
    expect(await resolve({ kubeconfig: file }, { KUBECONFIG: content })).not.toHaveProperty(
      'notice',
    );
  });
});

describe('advice names the file and the entry', () => {
  const twoFiles = async (second: string) =>
    [await put('first', 'users: [{name: me}]'), await put('second', second)].join(delimiter);

  test.each([
    ['a lost current context', 'current-context: work', 'current-context: gone', 'current-context'],
    ['a missing cluster', 'name: office,', 'name: other,', 'the context "work"'],
    ['a missing server', 'https://office:6443', '', 'the cluster "office"'],
    ['a missing user', 'user: me', 'user: you', 'the context "work"'],
  ])('for %s', async (_, right, wrong, entry) => {
    const error = await refusal(
      resolve({}, { KUBECONFIG: await twoFiles(work.replace(right, wrong)) }),
    );
    expect(error.problems[0]?.next).toContain(`${entry} in ${join(directory, 'second')}`);
  });

  test.each([
    ['x509: certificate is valid for a, not b', 'work', 'the cluster "office"', 'second'],
    ['HTTP response to HTTPS client', 'staging', 'the cluster "lab"', 'second'],
    ['unable to read client-key', 'work', 'the user "me"', 'first'],
    ['Unauthorized', 'work', 'the user "me"', 'first'],
    ['Please enter Username', '1234', 'the context "1234"', 'second'],
  ])('for “%s”', async (message, context, entry, file) => {
    const withoutUsers = work.slice(0, work.indexOf('users:'));
    const credentials = { kubeconfig: await twoFiles(withoutUsers), context };
    const error = await connectionError(
      { kind: 'unauthorized', message },
      { doing: 'ask' },
      credentials,
    );
    expect(error.problems[0]?.next).toContain(`${entry} in ${join(directory, file)}`);
  });
});

test.skipIf(onWindows).each([
  ['/etc/rancher/k3s/k3s.yaml', /sudo install -m 600 -o \d+ \S+k3s.yaml (.+)\n.*--kubeconfig \1$/],
  ['/home/ann/config', /^Let your user read it/],
])('the advice for an unreadable %s', (path, advice) => {
  expect(printed(adviseOnDenied(path))).toMatch(advice);
});
