import { describe, expect, test, vi } from 'vitest';
import { postToXerv } from '../../../src/apply/pipelines/redeploy.ts';
import { createApi } from '../../../src/cluster/api/api.ts';
import { idOf } from '../../../src/cluster/objects/identity.ts';
import { parseManifest } from '../../../src/cluster/objects/manifest.ts';
import type { RunInPod } from '../../../src/cluster/process/run-in-pod.ts';
import type { StreamKubectl } from '../../../src/cluster/process/stream-kubectl.ts';
import { firstRequest } from '../../../src/release/addresses/next-steps.ts';
import { manualCommands } from '../../../src/release/pipelines/manual-commands.ts';
import type { ReleasePods } from '../../../src/release/pods/find-pods.ts';
import { forwardApi, type OpenPort } from '../../../src/release/pods/forward-api.ts';
import { readFromXerv } from '../../../src/release/pods/request-xerv.ts';
import { printCommands } from '../../../src/shell/print.ts';
import { diagnose } from '../../support/diagnose.ts';
import { printed } from '../../support/printed.ts';
import { expectNoSecret } from '../../support/secrets.ts';
import { makePod, makeSet, makeSnapshot, protectedContainers } from '../../support/snapshots.ts';
import { fakeTransport } from '../cluster/fake-transport.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const key = 'k'.repeat(32);
const open = [{ name: 'xerv', ports: [{ name: 'http', containerPort: 8080 }] }];
const guarded = protectedContainers();
const podWith = (containers: object[], name = 'xerv-0') =>
  makePod(name, { ready: true, spec: { containers } });
const setWith = (containers: object[]) => ({
  apiVersion: 'apps/v1',
  ...makeSet({ spec: { template: { spec: { containers } } } }),
});
const parse = (...objects: object[]) =>
  parseManifest(objects.map((one) => JSON.stringify(one)).join('\n---\n'));
const printKey = 'create-xerv-deploy api-key --context lab -n xerv';
const keyAsHeader = `${printKey} | sed 's/^/X-API-Key: /'`;

describe('a request to a pod with an API key', () => {
  const noExec: RunInPod = async () => ({ ran: false, why: 'exec is forbidden' });
  /** @param stored undefined if the user may not read it */
  const cluster = (stored: string | undefined) => {
    const transport = fakeTransport(({ path, headers }) => {
      if (!path.endsWith('/secrets/xerv-api-key'))
        return headers?.['X-API-Key'] === key ? { body: 'hello' } : { status: 401, json: {} };
      return stored === undefined
        ? { status: 403, json: { kind: 'Status', reason: 'Forbidden' } }
        : { json: { metadata: { name: 'xerv-api-key' }, data: { 'api-key': btoa(stored) } } };
    });
    return { api: createApi(transport, 1000), requests: transport.requests };
  };

  test('goes to XERV’s own port, and never reads the key', async () => {
    const { api, requests } = cluster(key);
    const runInPod = vi.fn<RunInPod>(async () => ({ ran: true, exitCode: 0, stdout: 'hello200' }));
    const reply = await readFromXerv({ api, runInPod }, 'xerv', podWith(guarded), '/status');
    expect(reply).toEqual({ ok: true, body: 'hello', way: 'exec' });
    expect(runInPod.mock.calls[0]?.[0]).toMatchObject({
      container: 'xerv',
      command: expect.arrayContaining(['localhost:18080/api/v1/status']),
    });
    expect(requests).toEqual([]);
  });

  test('uses the proxy and the key without exec, even to post', async () => {
    const { api, requests } = cluster(`${key}\n`);
    const access = { api, runInPod: noExec };
    const pod = podWith(guarded);
    const answer = { ok: true, body: 'hello', way: 'proxy' };
    expect(await readFromXerv(access, 'xerv', pod, '/status')).toEqual(answer);
    expect(await postToXerv(access, 'xerv', pod, '/pipelines', 'name: a')).toEqual(answer);
    expect(requests.at(-1)?.path).toMatch(/pods\/xerv-0:8080\/proxy\/api\/v1\/pipelines$/);
  });

  test.each([
    ['n'.repeat(32), 'it started with a different API key than Secret xerv-api-key holds now'],
    [undefined, 'you may not read the API key in Secret xerv-api-key'],
    ['', 'the API key in Secret xerv-api-key is empty'],
    [`${key}\n${key}`, 'the API key in Secret xerv-api-key has a space, a line break'],
  ])('says why it fails with %j in the Secret', async (stored, why) => {
    const access = { api: cluster(stored).api, runInPod: noExec };
    const reply = await readFromXerv(access, 'xerv', podWith(guarded), '/status');
    expect(reply).toEqual({ ok: false, why: expect.stringMatching(`^${why}.*exec is forbidden$`) });
    expectNoSecret(reply, 'kkkk', 'nnnn');
  });
});

test.each([
  ['on', open, guarded, 'get --raw', '-c xerv -- curl -fsS --data-binary @- localhost:18080/'],
  ['off', guarded, open, '-c xerv -- curl -fsS localhost:18080/', 'create --raw'],
])(
  'the commands for a pipeline fit a change that turns the key %s',
  (_, now, next, first, second) => {
    const held = { pod: podWith(now), pipeline: 'a@v1', definition: '', way: 'proxy' } as const;
    const { save, deploy } = manualCommands(target, held, parse(setWith(next)));
    expect([save, deploy]).toEqual([first, second].map((part) => expect.stringContaining(part)));
  },
);

describe('the first request', () => {
  const request = (containers: object[], type: string, url?: string) => {
    const spec = { type, ports: [{ name: 'http', port: 80 }] };
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'xerv' }, spec };
    const addresses = new Map(
      url ? [[idOf(service, target.namespace), { state: 'exists', url } as const]] : [],
    );
    return firstRequest(parse(setWith(containers), service), target, { addresses }).join();
  };

  test('goes to the external address, in each shell’s syntax', () => {
    const row = request(guarded, 'LoadBalancer', 'http://192.0.2.1:80');
    expect(printed(row)).toContain(`${keyAsHeader} | curl -sS -H @- http://192.0.2.1:80/api/v1/`);
    expect(printCommands(row, 'windows-powershell')).toContain(
      `${printKey} | ForEach-Object { "X-API-Key: $_" } | curl.exe -sS -H "@-" http://192.0.2.1:80/`,
    );
  });

  test.each(['ClusterIP', 'LoadBalancer'])('goes through a pod if a %s has none', (type) => {
    expect(printed(request(guarded, type))).toContain(
      `${keyAsHeader} | kubectl --context lab -n xerv exec -i svc/xerv -c xerv -- curl -sS -H @- localhost:8080/`,
    );
  });

  test('is left out without a key', () => expect(request(open, 'ClusterIP')).toBe(''));
});

test('a port leads to the newest pod’s protected port, and says how to send the key', async () => {
  const newer = podWith(guarded, 'xerv-1');
  newer.metadata.creationTimestamp = '2026-02-01T10:00:00Z';
  const pods = [podWith(open), newer];
  const stop = new AbortController();
  const kubectl = vi.fn<StreamKubectl>(async (_, onLine) => {
    onLine('Forwarding from 127.0.0.1:9000 -> 8080');
    stop.abort();
    return undefined;
  });
  const opened: OpenPort[] = [];
  const release = { target, pods, sleep: async () => {} } as unknown as ReleasePods;
  const onOpen = (port: OpenPort) => opened.push(port);

  await forwardApi(release, 9000, { kubectl, onOpen, notify: () => {} }, stop.signal);

  expect(kubectl.mock.calls[0]?.[0].slice(1, 3)).toEqual(['pod/xerv-1', '9000:8080']);
  expect(printed(opened)).toMatchObject([
    {
      access: expect.stringContaining('X-API-Key'),
      request: `${keyAsHeader} | curl -sS -H @- http://127.0.0.1:9000/api/v1/status`,
    },
  ]);
});

describe('a failure of the API key container', () => {
  const explain = (container: object, containers = guarded) => {
    const pod = makePod('xerv-0', {
      spec: { containers },
      container: { name: 'auth', ...container },
    });
    const [found] = printed(diagnose(makeSnapshot({ pods: [pod] }), { target, now: 0 }));
    return `${found?.message} ${found?.next}`;
  };
  const waiting = (reason: string, message = '') => ({ state: { waiting: { reason, message } } });
  const ended = (terminated: object) => ({
    ...waiting('CrashLoopBackOff'),
    lastState: { terminated },
  });
  const missing = (name: string) =>
    waiting('CreateContainerConfigError', `secret "${name}" not found`);

  test.each([
    [
      'a bad key',
      ended({ exitCode: 1, message: 'The API key is empty.\n' }),
      /serves no requests.*The API key is empty .*Secret xerv-api-key.*logs --previous -c auth/s,
    ],
    ['its memory', ended({ exitCode: 137, reason: 'OOMKilled' }), /auth\.resources\.limits/],
    ['its image', waiting('ErrImagePull', 'not found'), /haproxy:3\.2.*--set auth\.image=/s],
    ['a lost Secret', missing('xerv-api-key'), /held the API key.*create-xerv-deploy upgrade/],
  ])('is explained: %s', (_, container, expected) => {
    expect(explain(container)).toMatch(expected);
  });

  test('promises no new key in place of the user’s own Secret', () => {
    expect(explain(missing('own'), protectedContainers('own'))).toContain('Create the secret own');
  });
});
