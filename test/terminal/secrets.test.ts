import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { describeCluster, kubectlJson, makeNamespace } from '../support/cluster.ts';
import { lastDeployOf } from '../support/last-deploy.ts';
import { noSocket } from '../support/no-socket.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { bundledChart, plainHelm } from '../support/plain-helm.ts';
import { apply } from '../support/pods.ts';
import type { CommandResult } from '../support/run-command.ts';
import { expectNoSecret } from '../support/secrets.ts';

const first = 'hunter2-canary';
/** With what `openssl rand -base64` may put into a password. */
const second = 'hunter3/can+ary=';
const secondEncoded = 'hunter3%2Fcan+ary=';
/** The ends of both passwords, which a mask that stops early would leave. */
const canaries = ['canary', 'can+ary'];
const withPassword = (password: string) => `redis://:${password}@redis.example:6379`;
const asValues = (password: string) =>
  `dispatch:\n  backend: redis\n  redis:\n    url: ${withPassword(password)}\n`;

interface Secrets {
  readonly items: {
    readonly metadata: { readonly name: string };
    readonly type: string;
    readonly data?: Readonly<Record<string, string>>;
  }[];
}

describeCluster('a password in the connection URL', (cluster) => {
  async function open() {
    const namespace = await makeNamespace(cluster);
    const place = await openWorkplace(cluster, namespace);
    /** Everything that could hold it, except the Secrets and the program's output. */
    const leaks = async () => {
      const names = await readdir(place.directory);
      const files = names.filter((name) => name.startsWith('xerv-values.yaml'));
      const [texts, values, manifest] = await Promise.all([
        Promise.all(files.map((name) => readFile(join(place.directory, name), 'utf8'))),
        plainHelm(cluster, { namespace }, ['get', 'values', 'xerv']),
        plainHelm(cluster, { namespace }, ['get', 'manifest', 'xerv']),
      ]);
      expect(files).not.toEqual([]);
      expect(manifest.stdout).toContain('kind: Deployment');
      return [...texts, values.stdout, manifest.stdout].join('\n');
    };
    /** Name and decoded content of the Secrets, except the records. */
    const secrets = async () => {
      const { items } = await kubectlJson<Secrets>(cluster, ['get', 'secret', '-n', namespace]);
      return items
        .filter(
          ({ type, metadata }) => !type.startsWith('helm.sh/') && metadata.name !== lastDeployOf(),
        )
        .map(({ metadata: { name }, data }) => ({
          name,
          url: Buffer.from(data?.url ?? '', 'base64').toString(),
        }));
    };
    const template = async () =>
      (await place.kubectl('get', 'deployment', 'xerv', '-o', 'jsonpath={.spec.template}')).stdout;
    return { ...place, leaks, secrets, template };
  }

  function expectQuiet(result: CommandResult, code: number): void {
    expectNoSecret(result.stdout + result.stderr, ...canaries);
    expect(result.code).toBe(code);
  }

  it('is named by its path if render has to print it', async () => {
    const { run } = await open();
    const input = `extraEnv:\n  - name: STORE\n    value: ${withPassword(first)}\n`;
    const { code, stdout, stderr } = await run(['render', '-f', '-'], { input });
    expect(code).toBe(0);
    expect(stdout).toContain(first);
    expect(stderr).toContain('there is a password at extraEnv[0].value, and it is rendered');
    expectNoSecret(stderr, ...canaries);
  });

  it('is only in our Secret, whether it came by a variable, a file or standard input', async () => {
    const { run, leaks, secrets, template, directory, kubectl } = await open();
    const env = { XERV_DEPLOY_REDIS_URL: withPassword(first) };

    const installed = await run(
      ['install', '--no-require-api-key', '--backend', 'redis', '--yes', '--debug'],
      { env },
    );
    expectQuiet(installed, 0);
    expect(installed.stdout).not.toContain('debug ');
    for (const call of [
      /kubectl proxy .* -> serving$/m,
      /POST \S+\/secrets -> 201 ok$/m,
      /helm\S* upgrade --install .* -> exit 0$/m,
    ])
      expect(installed.stderr).toMatch(call);
    expectNoSecret(await leaks(), ...canaries);
    const made = await secrets();
    expect(made).toEqual([
      { name: expect.stringMatching(/^xerv-redis-/), url: withPassword(first) },
    ]);
    expect(await template()).toContain(made[0]?.name);
    expectQuiet(await run(['status']), 0);
    for (const part of ['values', 'manifest']) expectQuiet(await run(['get', part]), 0);
    expectQuiet(await run(['status', '-o', 'json']), 0);
    // Without a socket, kubectl gets each request, and logs the Secrets that it reads.
    const direct = { TMPDIR: noSocket, XERV_DEPLOY_DEBUG: '1' };
    const status = await run(['status', '-o', 'json'], { env: direct });
    expectQuiet(status, 0);
    expect(() => JSON.parse(status.stdout)).not.toThrow();
    expect(status.stderr).toMatch(/kubectl get --raw \S+\/secrets.* -> exit 0$/m);

    // The same password again, from a file: nothing new is created.
    await writeFile(join(directory, 'mine.yaml'), asValues(first));
    expectQuiet(await run(['upgrade', '-f', 'mine.yaml', '--yes', '-o', 'json']), 0);
    expectNoSecret(await leaks(), ...canaries);
    expect(await secrets()).toEqual(made);

    // A new password from standard input: the Secret gets a new name, so that the pods roll.
    const input = asValues(second);
    expectQuiet(await run(['upgrade', '-f', '-', '--yes', '--debug'], { input }), 0);
    expectNoSecret(await leaks(), ...canaries);
    const now = (await secrets()).find(({ url }) => url === withPassword(secondEncoded));
    expect(now).toBeDefined();
    expect(now?.name).not.toBe(made[0]?.name);
    expect(await template()).toContain(now?.name);
    expect(await template()).not.toContain(made[0]?.name);

    // A broken file that holds it, and one that does not fit.
    await writeFile(join(directory, 'broken.yaml'), `${asValues(first)}  nats: [${first}\n`);
    expectQuiet(await run(['upgrade', '-f', 'broken.yaml', '--yes']), 2);
    await writeFile(join(directory, 'unfit.yaml'), `${asValues(first)}    poolSize: ${first}\n`);
    const unfit = await run(['upgrade', '-f', 'unfit.yaml', '--yes']);
    expect(unfit.code).toBe(2);
    expectNoSecret(unfit.stderr, withPassword(first));

    expectQuiet(await run(['uninstall', '--keep-data', '--yes']), 0);
    expect((await kubectl('get', 'secret', '-o', 'name')).stdout).toBe('');
  });

  it('is refused in arguments, which every user of the machine can read', async () => {
    const { run } = await open();
    for (const args of [
      ['--redis-url', withPassword(first)],
      ['--set', `dispatch.redis.url=${withPassword(first)}`],
      ['--set-json', `dispatch={"redis":{"url":"${withPassword(first)}"}}`],
    ]) {
      const refused = await run([
        'install',
        '--no-require-api-key',
        '--backend',
        'redis',
        '--yes',
        ...args,
      ]);
      expectQuiet(refused, 2);
      expect(refused.stderr).toContain(args[0]);
    }
  });

  it('is not in the --debug log, nor is a token from a flag, the kubeconfig or a chart', async () => {
    const { run, directory } = await open();
    const kubeconfig = join(directory, 'kubeconfig');
    const users = [{ name: 'ci', user: { token: first } }];
    const admin = parse(await readFile(cluster.kubeconfigs.admin, 'utf8'));
    const contexts = [{ name: 'ci', context: { cluster: admin.clusters[0].name, user: 'ci' } }];
    await writeFile(kubeconfig, JSON.stringify({ ...admin, users, contexts }));
    const [byFlag, byFile, byChart] = await Promise.all([
      run(['status', '--debug', '--kube-token', first, `--token=${first}`]),
      run(['status', '--debug', '--kubeconfig', kubeconfig, '--context', 'ci']),
      run(['render', '--debug'], {
        env: { XERV_DEPLOY_CHART: `${cluster.server.replace('//', `//ci:${first}@`)}/x.tgz` },
      }),
    ]);
    expectQuiet(byFlag, 2);
    expectQuiet(byFile, 3);
    expect(byFile.stderr).toMatch(/GET \S+ -> 401 unauthorized$/m);
    expectQuiet(byChart, 2);
    expect(byChart.stderr).toMatch(/helm\S* template .* https:\/\/\[secret\]@\S+ -> exit 1$/m);
  });

  it('alone in the Secret of the Redis chart becomes a URL with the printed command', async () => {
    const { run, namespace, paste, secrets, kubectl } = await open();
    const labels = { 'app.kubernetes.io/name': 'redis', 'app.kubernetes.io/instance': 'cache' };
    const metadata = { name: 'cache-redis', labels };
    const ports = [{ port: 6379 }];
    const service = { metadata: { ...metadata, name: 'cache-redis-master' }, spec: { ports } };
    await apply(
      cluster,
      namespace,
      { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { 'redis-password': second } },
      { apiVersion: 'v1', kind: 'Service', ...service },
    );
    // The wizards of other tests would offer it.
    onTestFinished(async () => {
      await kubectl('delete', 'service', 'cache-redis-master');
    });
    const install = [
      'install',
      '--no-require-api-key',
      '--backend',
      'redis',
      '--yes',
      '--redis-secret',
    ];
    const refusals = await Promise.all([
      run([...install, 'cache-redis']),
      run([...install, 'cache-redis/redis-password']),
    ]);
    for (const refused of refusals) {
      expectQuiet(refused, 3);
      expect(refused.stderr).toContain('holds only the password of Redis');
      expect(refused.stderr).toContain(`${install.join(' ')} xerv-redis-url `);
    }
    const [command = ''] = /^ *kubectl .*$/m.exec(refusals[1]?.stderr ?? '') ?? [];
    expect(refusals[0]?.stderr).toContain(command);
    const pasted = await paste(command);
    expect(pasted, pasted.stderr).toMatchObject({ code: 0 });
    expect(await secrets()).toContainEqual({
      name: 'xerv-redis-url',
      url: `redis://:${encodeURIComponent(second)}@cache-redis-master:6379`,
    });
    expectQuiet(await run(['check', '--backend', 'redis', '--redis-secret', 'xerv-redis-url']), 0);
  });

  it('in live values is moved to a Secret, with a note on where it remains', async () => {
    const { run, namespace, leaks, secrets } = await open();
    await plainHelm(cluster, { namespace }, [
      ...['install', 'xerv', bundledChart, '--set', 'dispatch.backend=redis'],
      ...['--set', `dispatch.redis.url=${withPassword(first)}`],
    ]);
    const upgraded = await run(['upgrade', '--yes', '--debug', '--values-out=xerv-values.yaml']);
    expectQuiet(upgraded, 0);
    expect(upgraded.stdout + upgraded.stderr).toContain("helm's older revisions still hold it");
    expectNoSecret(await leaks(), ...canaries);
    expect(await secrets()).toEqual([
      { name: expect.stringMatching(/^xerv-redis-/), url: withPassword(first) },
    ]);
  });
});
