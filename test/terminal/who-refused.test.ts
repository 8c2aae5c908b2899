import { chmod, readFile, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { describeCluster, makeNamespace, type SharedCluster } from '../support/cluster.ts';
import { openWorkplace, type Workplace } from '../support/on-cluster.ts';

/** Writes a kubeconfig as JSON, which is valid YAML. Defaults to the test cluster. */
async function writeKubeconfig(
  { directory }: Workplace,
  cluster: SharedCluster,
  { server = cluster.server, user = {}, name = 'eks', more = {} } = {},
): Promise<string> {
  const admin = await readFile(cluster.kubeconfigs.admin, 'utf8');
  const [, authority] = /certificate-authority-data: (\S+)/.exec(admin) ?? [];
  const path = join(directory, `${name}.json`);
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: 'admin' } }],
    clusters: [{ name, cluster: { server, 'certificate-authority-data': authority, ...more } }],
    users: [{ name: 'admin', user }],
  };
  await writeFile(path, JSON.stringify(config));
  return path;
}

/** A login program that is a shell script. */
async function writeLogin({ directory }: Workplace, script: string, version = 'v1beta1') {
  const path = join(directory, 'login');
  await writeFile(path, `#!/bin/sh\n${script}\n`);
  await chmod(path, 0o755);
  const apiVersion = `client.authentication.k8s.io/${version}`;
  return { exec: { apiVersion, command: path, interactiveMode: 'IfAvailable' } };
}

async function listen(server: Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The words of a printed command, which none of these tests quotes. */
const wordsOf = (command: string) => command.trim().split(' ').slice(1);

describeCluster('an error names who refused, and what helps', (cluster) => {
  const open = async () => openWorkplace(cluster, await makeNamespace(cluster));
  const adminToken = async () =>
    /token: "?([^"\s]+)/.exec(await readFile(cluster.kubeconfigs.admin, 'utf8'))?.[1] ?? '';

  it('two kubeconfigs with one user name: the printed command uses the right one', async () => {
    const place = await open();
    const first = await writeKubeconfig(place, cluster, {
      name: 'first',
      user: { token: 'of-another-cluster' },
    });
    const second = await writeKubeconfig(place, cluster, {
      name: 'second',
      user: { token: await adminToken() },
    });
    const missing = join(place.directory, 'missing');
    const env = { KUBECONFIG: [missing, first, second].join(delimiter) };

    const refused = await place.run(['status', '--context', 'second'], { env });

    expect(refused.code).toBe(3);
    expect(refused.stderr).toContain(`have a user admin, and kubectl uses the one in ${first}`);
    expect(refused.stderr).not.toContain('expired');
    const [command = ''] = /create-xerv-deploy status .*/.exec(refused.stderr) ?? [];
    expect(command).toContain(`--kubeconfig ${second}`);
    const again = await place.run(wordsOf(command), { env });
    expect(again.stdout + again.stderr).toContain('Nothing is installed');
  });

  it('a login program that asks for a code: the printed command asks on the terminal', async () => {
    const place = await open();
    const user = await writeLogin(
      place,
      `printf 'Enter MFA code for jo: ' >&2; read -r code || { echo 'EOF when reading a line' >&2; exit 253; }`,
    );
    const kubeconfig = await writeKubeconfig(place, cluster, { user });

    const { code, stderr } = await place.run(['status', '--kubeconfig', kubeconfig]);

    expect(code).toBe(3);
    expect(stderr).toContain('asks a question that cannot be answered here');
    expect(stderr).toContain(`kubectl --kubeconfig ${kubeconfig} --context eks get namespaces`);
  });

  it('a kubeconfig that is too old for kubectl: the advice is to regenerate it', async () => {
    const place = await open();
    const user = await writeLogin(place, 'exit 1', 'v1alpha1');
    const name = 'arn:aws:eks:eu-west-1:111122223333:cluster/flows';
    const kubeconfig = await writeKubeconfig(place, cluster, { user });
    const text = (await readFile(kubeconfig, 'utf8')).replaceAll('"eks"', `"${name}"`);
    await writeFile(kubeconfig, text);

    const { code, stderr } = await place.run(['check'], { env: { KUBECONFIG: kubeconfig } });

    expect(code).toBe(3);
    expect(stderr).toContain('The kubeconfig is too old for this kubectl');
    expect(stderr).toContain('aws eks update-kubeconfig --region eu-west-1 --name flows');
    expect(stderr).not.toMatch(/log in again/i);
  });

  it('a login that worked, for an account that the cluster does not know', async () => {
    const place = await open();
    const credential = {
      apiVersion: 'client.authentication.k8s.io/v1beta1',
      kind: 'ExecCredential',
      status: { token: 'unknown' },
    };
    const user = await writeLogin(place, `echo '${JSON.stringify(credential)}'`);
    const kubeconfig = await writeKubeconfig(place, cluster, { user });

    const { code, stderr } = await place.run(['status'], { env: { KUBECONFIG: kubeconfig } });

    expect(code).toBe(3);
    expect(stderr).toContain('ask a cluster admin to give it access');
  });

  it.each([
    ['in the kubeconfig', "the cluster's proxy-url"],
    ['in HTTPS_PROXY', 'to NO_PROXY'],
  ])('a company proxy %s that refuses the connection', async (where, advice) => {
    const place = await open();
    const server = createServer().on('connect', (_, socket) => {
      socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
    });
    const proxy = await listen(server);
    const isInFile = where === 'in the kubeconfig';
    const kubeconfig = await writeKubeconfig(place, cluster, {
      // Go never asks a proxy for 127.0.0.1; the proxy gets the name and does not look it up.
      server: 'https://cluster.invalid:6443',
      user: { token: 'never-sent' },
      more: isInFile ? { 'proxy-url': proxy } : {},
    });
    const env = { KUBECONFIG: kubeconfig, ...(!isInFile && { HTTPS_PROXY: proxy }) };

    const { code, stderr } = await place.run(['status'], { env });

    expect(code).toBe(3);
    expect(stderr).toMatch(/The proxy .* refuses the connection: Proxy Authentication Required/);
    expect(stderr).toContain(advice);
  });

  it('a web page instead of the API is not reported as a missing permission', async () => {
    const place = await open();
    const server = createServer((_, response) => {
      response.writeHead(403, { 'Content-Type': 'text/html' });
      response.end('<html><title>Blocked by policy</title></html>');
    });
    const kubeconfig = await writeKubeconfig(place, cluster, { server: await listen(server) });

    const { code, stderr } = await place.run(['status'], { env: { KUBECONFIG: kubeconfig } });

    expect(code).toBe(3);
    expect(stderr).toContain('Something other than Kubernetes answers');
    expect(stderr).toContain('Blocked by policy');
    expect(stderr).not.toContain('permission');
  });

  it('--as without permission to impersonate: the error names the flag or variable', async () => {
    const place = await open();
    const env = { KUBECONFIG: cluster.kubeconfigs.viewer };

    const flag = await place.run(['status', '--as', 'jane'], { env });
    const variable = await place.run(['status'], { env: { ...env, XERV_DEPLOY_AS: 'jane' } });
    const install = await place.run(['install', '--yes', '--as', 'jane'], { env });

    // Kubernetes 1.37 refuses each request on its own, so there the error is a part of the status.
    const statusStream = process.env.XERV_DEPLOY_TEST_NEWEST ? 'stdout' : 'stderr';
    for (const [result, stream, setting] of [
      [flag, statusStream, '--as'],
      [variable, statusStream, 'XERV_DEPLOY_AS'],
      [install, 'stderr', '--as'],
    ] as const) {
      expect(result.code).toBe(3);
      expect(result[stream]).toContain('You have no permission to act as jane');
      expect(result[stream]).toContain(`Remove ${setting},`);
    }
  });
});
