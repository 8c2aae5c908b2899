import { expect, it, onTestFinished, vi } from 'vitest';
import { refuseKey, refuseRequest } from '../../scripts/control-plane/simulation/auth.mjs';
import { allowProxyOnly, pasteRequest } from '../support/api-key-requests.ts';
import { describeCluster, kubectl as runKubectl } from '../support/cluster.ts';
import { isRunning } from '../support/processes.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { runInTerminal } from '../support/terminal.ts';
import { runWizard } from '../support/wizard.ts';
import { xervImages } from './support/image.ts';
import { pipelines, type Request, requests } from './support/requests.ts';
import { openPlace } from './support/xerv.ts';

const under = (method: string, prefix: string, paths: string) =>
  paths.split(' ').map((path): Request => [method, `${prefix}/${path}`]);

/** Each route of the crate, and some of the repository. Together they leave XERV as they found it. */
const routes: readonly Request[] = [
  ...requests,
  ...under('GET', `${pipelines}/second@v1`, 'metrics traces triggers'),
  ...under('POST', `${pipelines}/second@v1/triggers/by_hand`, 'fire pause resume'),
  ['DELETE', `${pipelines}/second@v1`],
  ...under('GET', '/api/v1', 'traces traces/1 triggers nodes/metadata'),
  ...under('GET', '/api/v1', 'logs logs/recent logs/stats logs/by-trace/1 logs/by-level/info'),
  ['DELETE', '/api/v1/logs'],
  ['POST', '/api/v1/health'],
  ['GET', '/pipelines'],
];
const status: Request = ['GET', '/api/v1/status'];

const quote = (word: string) => `'${word.replaceAll("'", "'\\''")}'`;

describeCluster('an API key with real containers', (cluster) => {
  it('blocks another pod on every route, accepts the key, and can be rotated', async () => {
    const place = await openPlace(cluster, { onTestFinished }, { defaultKey: true });
    const { namespace, run, kubectl, env } = place;
    await kubectl('create', 'namespace', namespace);
    const image = `--image=${xervImages.crate[0]}`;
    await kubectl('run', 'caller', image, '--command', '--', 'sleep', 'infinity');
    await kubectl('label', 'namespace', namespace, 'pod-security.kubernetes.io/enforce=restricted');
    const readKey = async () => (await run(['api-key'])).stdout.trim();
    const findPod = async () => {
      const selector = '--selector=app.kubernetes.io/instance=xerv';
      const template =
        '{{range .items}}{{if not .metadata.deletionTimestamp}}{{.status.podIP}}{{end}}{{end}}';
      return (await kubectl('get', 'pods', selector, `--template=${template}`)).stdout;
    };
    /** Sends all requests from a pod, in one shell. */
    const send = async (host: string, header: string, sent: readonly Request[], pod = 'caller') => {
      const lines = sent.map(([method, path, body = '']) => {
        const args = ['-H', header, '-X', method, '--data-binary', body, `${host}${path}`];
        return `curl -s -m 10 -w '%{http_code}\\t' ${args.map(quote).join(' ')}`;
      });
      const exec = ['-n', namespace, 'exec', '-i', pod, '--', 'sh'];
      const { stdout } = await runKubectl(cluster, exec, { input: lines.join('\n') });
      return stdout
        .split('\t')
        .slice(0, -1)
        .map((answer) => ({ status: Number(answer.slice(-3)), body: answer.slice(0, -3) }));
    };
    const statusesOf = async (...args: Parameters<typeof send>) =>
      (await send(...args)).map((answer) => answer.status);
    // kube-proxy learns of a ready pod a moment later.
    const untilServed = (key: string) =>
      vi.waitFor(
        async () =>
          expect(await statusesOf('xerv:8080', `X-API-Key: ${key}`, [status])).toEqual([200]),
        { timeout: 30_000, interval: 1000 },
      );

    const installed = await run(['install', '--set=shutdownDelaySeconds=0', '--yes']);
    expect(installed).toMatchObject({ code: 0, stderr: '' });
    expect(await pasteRequest(place, installed.stdout)).toContain('"status":"running"');
    const key = await readKey();
    await untilServed(key);

    const address = await findPod();
    const allowed = await statusesOf('localhost:18080', 'Accept: */*', routes, 'svc/xerv');
    expect(allowed).toEqual(expect.arrayContaining([200, 201, 204]));
    const refused = routes.map(([method, url], index) =>
      method === 'GET' && ['/api/v1/health', '/api/v1/metrics'].includes(url)
        ? allowed[index]
        : 401,
    );
    for (const host of ['xerv:8080', `${address}:8080`]) {
      for (const header of ['X-API-Key;', `Authorization: Bearer ${key.slice(0, -1)}`])
        expect(await statusesOf(host, header, routes)).toEqual(refused);
      expect(await statusesOf(host, 'Accept: */*', routes)).toEqual(refused);
      for (const header of [`Authorization: Bearer ${key}`, `X-API-Key: ${key}`])
        expect(await statusesOf(host, header, routes)).toEqual(allowed);
    }
    // 0: no connection.
    expect(await statusesOf(`${address}:18080`, 'Accept: */*', [status])).toEqual([0]);
    const [refusal] = await send('xerv:8080', 'Accept: */*', [status]);
    expect({ ...refusal, body: JSON.parse(refusal?.body ?? '') }).toEqual(
      refuseRequest(key, { method: 'GET', url: '/api/v1/status', headers: {} }),
    );

    for (const args of [[], await allowProxyOnly(place)]) {
      const { stdout } = await run(['status', '--output=json', ...args]);
      expect(JSON.parse(stdout).xerv).toMatchObject([{ answered: true }]);
    }
    const forward = runInTerminal(['port-forward', '0'], { env, columns: 400 });
    onTestFinished(() => void (isRunning(forward.pid) && process.kill(forward.pid)));
    const shown = await forward.until(/Try it.*status/);
    expect(await pasteRequest(place, shown)).toContain('"status":"running"');
    const [url] = /http:\S+status/.exec(shown) ?? [];
    expect((await place.paste(`curl -s -w %{http_code} ${url}`)).stdout).toMatch(/401$/);
    forward.write('\u0003');

    const wizard = runWizard(place, [], { columns: 80, rows: 24 });
    await wizard.open('Open the API');
    const screen = await wizard.on(/asks for its key[\s\S]*esc close/, 'escape');
    expect(screen).toMatch(/api-key[\s\S]*X-API-Key[\s\S]*curl/);
    expect(screen).not.toContain('In a browser');
    await wizard.on(/❯ Open the API/);
    await wizard.quit();

    expect(await run(['upgrade', '--new-api-key', '--yes'])).toMatchObject({ code: 0 });
    const newKey = await readKey();
    expect(newKey).not.toBe(key);
    await untilServed(newKey);
    for (const host of ['xerv:8080', `${await findPod()}:8080`]) {
      expect(await statusesOf(host, `X-API-Key: ${key}`, routes)).toEqual(refused);
      expect(await statusesOf(host, `X-API-Key: ${newKey}`, routes)).toEqual(allowed);
    }
    const logs = await run(['logs', '-c', 'auth']);
    expect(logs.code).toBe(0);
    expectNoSecret([logs, await run(['logs'])], key, newKey);

    await kubectl('patch', 'secret', 'xerv-api-key', '--patch={"stringData":{"api-key":"short"}}');
    await kubectl('delete', 'pods', '--selector=app.kubernetes.io/instance=xerv');
    const said = refuseKey('short')?.lastOutput?.slice(0, -1);
    await vi.waitFor(
      async () => expect((await run(['status'])).stdout).toContain(`keeps stopping. ${said}`),
      { timeout: 60_000, interval: 3000 },
    );
  });
});
