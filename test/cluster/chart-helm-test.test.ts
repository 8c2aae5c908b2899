import { expect, test } from 'vitest';
import { describeCluster, kubectl, kubectlJson, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { apply } from '../support/pods.ts';
import { bundledChart, names, runHelm } from '../support/release.ts';

const restricted = { 'pod-security.kubernetes.io/enforce': 'restricted' };
const extraObject = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: '{{ .Release.Name }}-pipelines' },
  data: { 'hello.yaml': 'name: hello' },
};
const sets = [
  ...['--set-json', `extraObjects=[${JSON.stringify(extraObject)}]`],
  ...['--set-json', 'hostAliases=[{"ip":"10.0.0.5","hostnames":["redis.internal"]}]'],
  ...['--set-json', 'dnsConfig={"options":[{"name":"ndots","value":"2"}]}'],
  ...['--set', 'dnsPolicy=ClusterFirst,schedulerName=default-scheduler'],
];

// Pods run no containers here. The chart tests cover the test pod's script.
describeCluster('helm test', (cluster) => {
  test('runs repeatedly under Pod Security restricted, and leaves nothing behind', async () => {
    const namespace = await makeNamespace(cluster, restricted);
    const helm = (...args: string[]) =>
      runHelm(cluster, 'helm4', [...args, 'xerv', '-n', namespace]);
    await runHelm(cluster, 'helm4', ['install', 'xerv', bundledChart, '-n', namespace, ...sets]);
    expect(await names(cluster, 'configmaps', namespace)).toContain('xerv-pipelines');
    expect(await helm('test')).toMatch(
      /TEST SUITE: +xerv-test-connection\n.*\n.*\nPhase: +Succeeded/,
    );
    expect(await helm('test')).toContain('Succeeded');
    expect(await names(cluster, 'pods', namespace)).toEqual([expect.stringMatching(/^xerv-/)]);

    await helm('uninstall', '--wait');
    expect(await names(cluster, 'configmaps', namespace)).toEqual(['kube-root-ca.crt']);
  });

  test.each([
    [
      'refuses XERV, too',
      3,
      { min: { cpu: '100m', memory: '90Mi' }, max: { cpu: '500m', memory: '512Mi' } },
    ],
    ['refuses only the test', 0, { maxLimitRequestRatio: { memory: '1.5' } }],
  ])(
    'passes with the printed flags if a LimitRange %s',
    { tags: 'extended' },
    async (_, code, bounds) => {
      const namespace = await makeNamespace(cluster);
      const { run } = await openWorkplace(cluster, namespace);
      await apply(cluster, namespace, {
        apiVersion: 'v1',
        kind: 'LimitRange',
        metadata: { name: 'tenant' },
        spec: { limits: [{ type: 'Container', ...bounds }] },
      });
      const fitting = [
        '--no-require-api-key',
        '--set=resources.requests.memory=1Gi,resources.limits.memory=1Gi',
      ];
      const install = ['install', '--yes', ...(code === 0 ? fitting : ['--require-api-key'])];

      const first = await run(install);
      expect(first.code, first.stderr).toBe(code);
      const flags = (first.stdout + first.stderr).match(/--set\S* \S*resources\.\S+/g) ?? [];
      const fixed = await run([...install, ...flags.flatMap((flag) => flag.split(' '))]);

      expect(fixed.code, fixed.stderr).toBe(0);
      expect(fixed.stdout).not.toContain('XV-803');
      expect(await runHelm(cluster, 'helm4', ['test', 'xerv', '-n', namespace])).toContain(
        'Succeeded',
      );
    },
  );

  test('the Service sends no requests to the pod of the test', async () => {
    const namespace = await makeNamespace(cluster, restricted);
    await runHelm(cluster, 'helm4', ['install', 'xerv', bundledChart, '-n', namespace]);
    const { spec } = await kubectlJson<{ spec: { selector: Record<string, string> } }>(cluster, [
      ...['get', 'service', 'xerv', '-n', namespace],
    ]);
    const rendered = await runHelm(cluster, 'helm4', [
      ...['template', 'xerv', bundledChart, '-n', namespace],
      ...['--show-only', 'templates/tests/test-connection.yaml'],
    ]);
    expect(await kubectl(cluster, ['apply', '-f', '-'], { input: rendered })).toMatchObject({
      code: 0,
    });
    const selector = Object.entries(spec.selector).map((pair) => pair.join('='));
    const chosen = await kubectlJson<{ items: { metadata: { name: string } }[] }>(cluster, [
      ...['get', 'pods', '-n', namespace, '-l', selector.join()],
    ]);
    expect(chosen.items).toHaveLength(1);
    expect(chosen.items[0]?.metadata.name).not.toBe('xerv-test-connection');
  });
});
