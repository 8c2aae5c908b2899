// @module-tag extended
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  describeCluster,
  eventually,
  kubectl,
  makeNamespace,
  type SharedCluster,
} from '../support/cluster.ts';
import { applyObjects } from '../support/facts.ts';
import { findingsOf, openWorkplace, outcomeOf, type Workplace } from '../support/on-cluster.ts';
import { useOwnCluster } from '../support/own-cluster.ts';

const nodes = ['node-1', 'node-2', 'node-3'];

/** Nodes of four CPUs and 16 GiB each, which these tests fill and taint. */
describeCluster('room for the pods', (shared) => {
  let cluster: SharedCluster;
  useOwnCluster(
    shared,
    (own) => {
      cluster = own;
    },
    { nodes: { count: nodes.length, zones: 3 } },
  );

  const open = async () => openWorkplace(cluster, await makeNamespace(cluster));

  const findings = async (place: Workplace, args: readonly string[]) =>
    findingsOf(await place.run(['check', ...args, '-o', 'json']));

  /**
   * Runs `check --fix` on values that fail these checks, and installs the result.
   * @returns the changed values
   */
  async function fixAndInstall(place: Workplace, ids: string, values: string): Promise<string> {
    await writeFile(join(place.directory, 'values.yaml'), values);
    const fixed = await place.run(['check', '-f', 'values.yaml', '--fix']);
    expect(fixed, fixed.stdout).toMatchObject({ code: 0 });
    for (const id of ids.split(' ')) expect(fixed.stderr).toContain(id);
    const text = await readFile(join(place.directory, 'values.yaml'), 'utf8');
    const done = await place.run([
      ...['install', '-f', 'values.yaml', '--yes', '--timeout', '60s', '-o', 'json'],
    ]);
    expect(outcomeOf(done), done.stderr).toMatchObject({ type: 'outcome', outcome: 'done' });
    return text;
  }

  /** Takes CPU on every node until the running test ends. */
  async function fill(cpu: string): Promise<void> {
    const namespace = await makeNamespace(cluster);
    await applyObjects(
      cluster,
      nodes.map((nodeName) => ({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { namespace, name: `on-${nodeName}` },
        spec: {
          nodeName,
          containers: [{ name: 'x', image: 'x', resources: { requests: { cpu } } }],
        },
      })),
    );
    onTestFinished(async () => {
      await kubectl(cluster, ['-n', namespace, 'delete', 'pod', '--all', '--wait', '--force']);
    });
  }

  const ask = (cpu: string) => `resources:\n  requests:\n    cpu: ${cpu}\n  limits:\n    cpu: 4\n`;

  test('full nodes: smaller requests', async () => {
    await fill('3500m');
    const text = await fixAndInstall(await open(), 'XV-801', ask('1'));
    // The API key's proxy takes 25m of the 500m that are free.
    expect(text).toMatch(/cpu: "?470m/);
  });

  test('tainted nodes: a toleration', async () => {
    await kubectl(cluster, ['taint', 'node', ...nodes, 'dedicated=batch:NoSchedule']);
    onTestFinished(async () => {
      await kubectl(cluster, ['taint', 'node', ...nodes, 'dedicated-']);
    });
    const place = await open();
    // The scheduler does not name the taint, so the advice must come from the nodes.
    const advice = 'Set tolerations for dedicated';
    const forced = await place.run([
      ...['install', '--replicas', '1', '--skip-check', 'XV-801=test', '--timeout', '5s', '--yes'],
    ]);
    expect(forced.stdout + forced.stderr).toContain(advice);
    expect((await place.run(['status'])).stdout).toContain(advice);
    await place.kubectl('delete', 'deployment,statefulset', '--all');

    const text = await fixAndInstall(await open(), 'XV-801', 'replicaCount: 1\n');
    expect(text).toContain('key: dedicated');
  });

  test('five replicas that cannot share three nodes: the fix lets them share', async () => {
    const values =
      'dispatch:\n  backend: raft\nreplicaCount: 5\npodAntiAffinity:\n  type: required\n';
    const text = await fixAndInstall(await open(), 'XV-801', values);
    expect(text).toContain('type: preferred');
  });

  test('quotas and a LimitRange: fewer replicas, smaller volumes and limits', async () => {
    const place = await open();
    const about = (kind: string, spec: object) => ({
      apiVersion: 'v1',
      kind,
      metadata: { namespace: place.namespace, name: 'team' },
      spec,
    });
    const max = { memory: '512Mi', cpu: '500m' };
    await applyObjects(cluster, [
      about('ResourceQuota', { hard: { 'requests.cpu': '400m', 'requests.storage': '7Gi' } }),
      about('LimitRange', { limits: [{ type: 'Container', max }] }),
    ]);
    const values = 'dispatch:\n  backend: raft\nreplicaCount: 5\nstorage:\n  size: 10Gi\n';
    const text = await fixAndInstall(place, 'XV-309 XV-802 XV-803', values);
    expect(text).toContain('replicaCount: 3');
    expect(text).toContain('memory: 512Mi');
  });

  test('a policy on the ServiceAccount is unknown until that exists', async () => {
    const place = await open();
    const about = {
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': place.namespace } },
    };
    const rule = {
      apiGroups: [''],
      apiVersions: ['v1'],
      operations: ['CREATE'],
      resources: ['pods'],
    };
    const expression = "object.spec.serviceAccountName != 'default'";
    const name = `accounts-${place.namespace}`;
    const kind = 'ValidatingAdmissionPolicy';
    const policy = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name } };
    await applyObjects(cluster, [
      {
        ...policy,
        kind,
        spec: {
          matchConstraints: { resourceRules: [rule] },
          validations: [{ expression, message: 'the default account is not for pods' }],
        },
      },
      {
        ...policy,
        kind: `${kind}Binding`,
        spec: { policyName: name, validationActions: ['Deny'], matchResources: about },
      },
    ]);
    // As soon as it is in force.
    await eventually(async () => {
      const pod = ['run', 'x', '--image=x', '--dry-run=server'];
      return /not for pods/.test((await place.kubectl(...pod)).stderr) || undefined;
    });
    const found = await findings(place, []);
    expect(found.filter(({ status }) => status === 'fail')).toEqual([]);
    expect(found).toContainEqual(expect.objectContaining({ check: 'XV-102', status: 'unknown' }));
    const done = await place.run(['install', '--yes', '--timeout', '60s', '-o', 'json']);
    expect(outcomeOf(done), done.stderr).toMatchObject({ outcome: 'done' });
    const none = await findings(place, ['--set', 'serviceAccount.create=false']);
    expect(none).toContainEqual(expect.objectContaining({ check: 'XV-102', status: 'fail' }));
  });

  test('an upgrade passes on nodes that the release itself fills', async () => {
    const place = await open();
    const values = ['--set', 'dispatch.backend=raft', '--set', 'replicaCount=3'];
    const large = [
      ...values,
      '--set',
      'resources.requests.cpu=3',
      '--set',
      'resources.limits.cpu=4',
    ];
    const done = await place.run(['install', ...large, '--yes', '--timeout', '60s', '-o', 'json']);
    expect(outcomeOf(done), done.stderr).toMatchObject({ outcome: 'done' });
    const room = async (args: readonly string[]) =>
      (await findings(place, args)).find(({ check }) => check === 'XV-801');
    expect(await room(large)).toMatchObject({ status: 'pass' });
    // Another release of that size finds no room.
    const other = await open();
    expect((await findings(other, large)).find(({ check }) => check === 'XV-801')).toMatchObject({
      status: 'fail',
    });
    await place.run(['uninstall', '--yes']);
  });
});
