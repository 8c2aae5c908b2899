// @module-tag slow
import { execFile } from 'node:child_process';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { onWindows } from '../support/platform.ts';
import { type KubernetesObject, type PodSpec, render } from '../support/render.ts';

const name = 'xerv-test-connection';
const specOf = (pod: KubernetesObject) => pod.spec as unknown as PodSpec;
const variablesOf = (pod: KubernetesObject) =>
  Object.fromEntries((specOf(pod).containers[0]?.env ?? []).map((each) => [each.name, each.value]));

/** A server with the given answer for each path, and 404 for others. @returns its address */
async function serve(answers: Readonly<Record<string, string>>, seen: string[] = []) {
  const server = createServer((request, response) => {
    const answer = answers[request.url ?? ''];
    seen.push(`${request.method} ${request.url}`);
    response.writeHead(answer === undefined ? 404 : 200).end(answer);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Runs the pod's script, with a curl that does not wait. */
async function runScript(env: Readonly<Record<string, string>>) {
  const pod = (await render()).get('Pod', name);
  const [shell = '', ...args] = specOf(pod).containers[0]?.command ?? [];
  const quick = args.map((arg) => arg.replace('--retry 10', '--retry 0'));
  return new Promise<{ code: number; stdout: string; stderr: string }>((resolve) => {
    execFile(shell, quick, { env: { PATH: process.env.PATH, ...env } }, (error, stdout, stderr) =>
      resolve({ code: Number(error?.code ?? 0), stdout, stderr }),
    );
  });
}

// It runs in sh.
describe.skipIf(onWindows)('the script of `helm test`', () => {
  test('passes if XERV is healthy, and stops the proxy', async () => {
    const seen: string[] = [];
    const address = await serve(
      { '/api/v1/health': '{"status":"healthy","service":"xerv"}', '/stop': '' },
      seen,
    );
    const { code, stdout } = await runScript({
      HEALTH_URL: `${address}/api/v1/health`,
      PROXY_STOP_URL: `${address}/other ${address}/stop`,
    });
    expect(stdout).toContain('"status":"healthy"');
    expect(code).toBe(0);
    expect(seen).toEqual(['GET /api/v1/health', 'POST /other', 'POST /stop']);
  });

  test('fails for another server, an error or no answer', async () => {
    const address = await serve({ '/api/v1/health': '<html>not found</html>' });
    expect(await runScript({ HEALTH_URL: `${address}/api/v1/health` })).toMatchObject({ code: 1 });
    for (const url of [`${address}/other`, 'http://127.0.0.1:9/']) {
      const { code, stderr } = await runScript({ HEALTH_URL: url });
      expect(code).toBe(1);
      expect(stderr).toContain(`XERV does not answer at ${url}`);
    }
  });
});

describe('the pod of `helm test`', () => {
  test.concurrent('connects through the Service, on the configured port', async () => {
    const rendering = await render({ server: { apiPort: 9000 } });
    const pod = rendering.get('Pod', name);
    expect(variablesOf(pod)).toMatchObject({
      HEALTH_URL: 'http://xerv.team.svc:9000/api/v1/health',
    });
    const { ports } = rendering.get('Service', 'xerv').spec as { ports: { port: number }[] };
    expect(ports[0]?.port).toBe(9000);
    expect(pod.metadata.annotations).toMatchObject({
      'helm.sh/hook': 'test',
      'helm.sh/hook-delete-policy': 'before-hook-creation,hook-succeeded',
      'helm.sh/hook-output-log-policy': 'hook-succeeded,hook-failed',
    });
  });

  test.concurrent('receives no traffic meant for XERV', async () => {
    const rendering = await render({});
    const { labels = {} } = rendering.get('Pod', name).metadata;
    const { selector } = rendering.get('Service', 'xerv').spec as {
      selector: Record<string, string>;
    };
    expect(Object.entries(selector).every(([key, value]) => labels[key] === value)).toBe(false);
  });

  test.concurrent.each([
    ['istio', 'http://localhost:15020/quitquitquit', 'sidecar.istio.io/inject'],
    ['linkerd', 'http://localhost:4191/shutdown', undefined],
  ] as const)('joins %s, and stops its proxy', async (provider, stop, label) => {
    const rendering = await render({ serviceMesh: { enabled: true, provider } });
    const pod = rendering.get('Pod', name);
    expect(variablesOf(pod)).toMatchObject({ PROXY_STOP_URL: expect.stringContaining(stop) });
    // The namespace may inject the proxy.
    expect(variablesOf((await render({})).get('Pod', name))).toEqual(variablesOf(pod));
    if (label) expect(pod.metadata.labels).toMatchObject({ [label]: 'true' });
    else {
      expect(pod.metadata.annotations).toMatchObject({
        'linkerd.io/inject': 'enabled',
        'config.linkerd.io/proxy-admin-shutdown': 'enabled',
      });
    }
    expect(Object.keys(pod.metadata.annotations ?? {}).join()).not.toContain('prometheus.io');
  });

  test.concurrent('uses the configured image, security context and registry', async () => {
    const rendering = await render({
      image: { repository: 'registry.example/xerv', tag: 1 },
      imagePullSecrets: [{ name: 'registry' }],
      nodeSelector: { pool: 1 },
    });
    const spec = specOf(rendering.get('Pod', name));
    expect(spec.containers[0]?.image).toBe('registry.example/xerv:1');
    expect(spec.containers[0]?.securityContext).toEqual(rendering.container.securityContext);
    expect(spec).toMatchObject({
      imagePullSecrets: [{ name: 'registry' }],
      nodeSelector: { pool: '1' },
      securityContext: rendering.podTemplate.spec.securityContext,
    });
    const other = await render({ tests: { image: 'curl:8' } });
    expect(specOf(other.get('Pod', name)).containers[0]?.image).toBe('curl:8');
  });

  test.concurrent.each([
    [{}, '100m'],
    [{ requests: { cpu: 0.5 } }, '0.5'],
    [{ limits: { cpu: '20m' } }, '20m'],
  ])('has a CPU limit for quotas, never below its request: %j', async (resources, cpu) => {
    const pod = (await render({ tests: { resources } })).get('Pod', name);
    expect(specOf(pod).containers[0]?.resources).toMatchObject({ limits: { cpu, memory: '64Mi' } });
  });

  test.concurrent('is left out with tests.enabled=false', async () => {
    expect((await render({ tests: { enabled: false } })).find('Pod')).toBeUndefined();
  });
});
