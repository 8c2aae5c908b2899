import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { findingsOf, type HelmName, openWorkplace } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';

const slips = [
  {
    what: 'invalid fields',
    lines: [
      'extraVolumeMounts: [{name: mine, mountPath: /mine}]',
      'podLabels: {team: not valid}',
      'service: {externalIPs: [nowhere]}',
    ],
    named: ['extraVolumeMounts[0].name', 'podLabels.team', 'service.externalIPs[0]'],
  },
  {
    what: 'unknown fields',
    lines: [
      'securityContext: {fsGroup: 2000}',
      'podSecurityContext: {privileged: false}',
      'initContainers: [{name: a, image: a, ports: [{containerPort: 99, hostport: 99}]}]',
    ],
    named: [
      'securityContext.fsGroup',
      'podSecurityContext.privileged',
      'initContainers[0].ports[0].hostport',
    ],
  },
  {
    what: 'a wrong type',
    lines: ['extraContainers: [{name: a, image: a, env: [{name: A, value: 1}]}]'],
    named: ['extraContainers[0].env[0].value'],
  },
  {
    what: 'a wrong amount',
    lines: ['extraContainers: [{name: a, image: a, resources: {limits: {memory: 1GB}}}]'],
    named: ['extraContainers[0].resources.limits.memory'],
  },
];

describeCluster('a refusal of the API server', (cluster) => {
  async function open(helm: HelmName) {
    const { run, directory, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster), {
      helm,
    });
    const write = (...lines: string[]) => writeFile(join(directory, 'my.yaml'), lines.join('\n'));
    const refusedIn = async (...flags: string[]) =>
      findingsOf(await run(['check', '-f', 'my.yaml', ...flags, '-o', 'json']))
        .filter(({ check, status }) => check === 'XV-102' && status === 'fail')
        .map(({ message }) => /refuses (.*?\))/.exec(message)?.[1] ?? message)
        .sort();
    return { run, write, refusedIn, kubectl };
  }

  async function trySlips(helm: HelmName, action: 'install' | 'upgrade') {
    const { run, write, refusedIn } = await open(helm);
    if (action === 'upgrade') expect(await run(['install', '--yes'])).toMatchObject({ code: 0 });
    for (const { what, lines, named } of slips) {
      await write(...lines);
      const expected = named.map((name, index) => `${name} (my.yaml, line ${index + 1})`);
      expect.soft(await refusedIn(), what).toEqual(expected.sort());
    }
  }

  test('shows no password of a value with the wrong type', async () => {
    const { run, write } = await open('helm4');
    await write(
      'extraContainers: [{name: a, image: a, env: {DB_PASSWORD: Hunter2Hunter2, DB_PASS: 61524378}}]',
      'initContainers: [{name: b, image: a, env: [{name: DB_PASSWORD, value: 83749261}]}]',
      'extraObjects: [{apiVersion: v1, kind: Secret, metadata: {name: a}, stringData: {a: 92837465}}]',
    );
    for (const command of ['check', 'plan']) {
      const { stdout, stderr } = await run([command, '-f', 'my.yaml', '-o', 'json', '--debug']);
      expect(stdout).toContain('DB_PASSWORD:[secret]');
      expectNoSecret([stdout, stderr], 'Hunter2', '1524378', '3749261', '2837465');
    }
  });

  const timeout = 240_000;
  test('names each value once in an install with helm 4', { timeout }, () =>
    trySlips('helm4', 'install'),
  );
  test('names each value once in an upgrade with helm 3', { tags: 'extended', timeout }, () =>
    trySlips('helm3', 'upgrade'),
  );
  test('names each value once with the other helm', { timeout, tags: 'extended' }, async () => {
    await trySlips('helm3', 'install');
    await trySlips('helm4', 'upgrade');
  });

  test('names the right volume of a StatefulSet', async () => {
    const { write, refusedIn } = await open('helm4');
    await write('extraVolumes:', '- name: a', '- name: B', '- name: c');
    expect(await refusedIn('--backend=raft', '--replicas=3')).toEqual([
      'extraVolumes[1].name (my.yaml, line 3)',
    ]);
  });

  test('names the values of fields that Kubernetes reports under another path', async () => {
    const { write, refusedIn } = await open('helm4');
    await write(
      'extraVolumes: [{name: a, emptyDir: {}}, {name: B, emptyDir: {}}]',
      'extraVolumeMounts: [{name: B, mountPath: /b}, {name: a, mountPath: /a, subPath: /absolute}]',
      'service: {type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.0/99]}',
    );
    expect(await refusedIn()).toEqual([
      'extraVolumeMounts[1].subPath (my.yaml, line 2)',
      'extraVolumes[1].name (my.yaml, line 1)',
      'service.loadBalancerSourceRanges[0] (my.yaml, line 3)',
    ]);
  });

  for (const backend of ['memory', 'raft'])
    test(`raises the limits of every container with ${backend}`, {
      timeout,
      tags: backend === 'raft' ? [] : ['extended'],
    }, async () => {
      const { run, write } = await open('helm4');
      const container = (name: string) =>
        `{name: ${name}, image: "a:1", resources: {requests: {cpu: 0.2}, limits: {cpu: 100m}}}`;
      await write(
        `dispatch: {backend: ${backend}}`,
        'resources: {requests: {cpu: 1500m, memory: 2Gi}}',
        'auth: {enabled: true, resources: {requests: {memory: 0.5Gi}}}',
        `extraContainers: [${container('a')}]`,
        `initContainers: [${container('b')}]`,
        `extraObjects: [{apiVersion: batch/v1, kind: Job, metadata: {name: "{{ .Release.Name }}-c"}, spec: {template: {spec: {restartPolicy: Never, containers: [${container('c')}]}}}}]`,
      );
      const refused = await run(['install', '-f', 'my.yaml', '--yes']);
      expect(refused.code).toBe(3);
      expect(refused.stderr).toContain('1Gi in resources.limits.memory (the chart’s default)');

      const fixed = await run(['check', '-f', 'my.yaml', '--fix']);
      expect(fixed.code, fixed.stdout + fixed.stderr).toBe(0);
    });

  test('has ways on for a Job that cannot change', { tags: 'extended', timeout }, async () => {
    const { run, write, kubectl } = await open('helm4');
    const deploy = async (tag: number, metadata = 'name: migrate') => {
      await write(
        `extraObjects: [{apiVersion: batch/v1, kind: Job, metadata: {${metadata}}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: "a:${tag}"}]}}}}]`,
      );
      return run(['install', '-f', 'my.yaml', '--yes']);
    };
    expect(await deploy(1)).toMatchObject({ code: 0 });

    for (const change of [() => deploy(2), () => run(['rollback', '--yes'])]) {
      const { code, stderr } = await change();
      expect(code).toBe(3);
      expect(stderr).toMatch(/kubectl .*--context .* delete job migrate/);
      expect(stderr).not.toMatch(/uninstall|Invalid value/);
      await kubectl('delete', 'job', 'migrate');
      expect(await change()).toMatchObject({ code: 0 });
    }

    expect(await deploy(3, 'name: next')).toMatchObject({ code: 0 });
    const hook = 'name: next, annotations: {helm.sh/hook: "post-install,pre-upgrade"}';
    expect(await deploy(4, hook)).toMatchObject({ code: 0 });
  });

  test('has ways on for an IP address as the host', {
    tags: 'extended',
    timeout: 120_000,
  }, async () => {
    const { run } = await open('helm4');
    const install = ['install', '--ingress-host=192.0.2.10', '--require-api-key', '--dry-run'];
    const { code, stderr } = await run([...install, '--yes']);
    expect(code).toBe(3);
    expect(stderr).toContain('ingress.hosts[0] (--ingress-host): an IP address cannot be the host');
    const fixes = [...stderr.matchAll(/(--set\S*) '(.*)'/g)].map(([, ...flags]) => flags);
    expect(fixes).toHaveLength(2);
    for (const flags of fixes)
      expect(await run([...install, '--yes', ...flags])).toMatchObject({ code: 0 });
  });
});
