import { expect, test } from 'vitest';
import {
  describeCluster,
  kubectl,
  kubectlJson,
  makeNamespace,
  type SharedCluster,
} from '../support/cluster.ts';
import { type HelmName, openWorkplace, outcomeOf } from '../support/on-cluster.ts';

interface Item {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly labels?: object;
    readonly annotations?: object;
    readonly managedFields?: unknown;
    readonly uid?: string;
    readonly generation?: number;
  };
  readonly spec?: Readonly<Record<string, unknown>>;
}

const kinds =
  'secrets,configmaps,serviceaccounts,services,poddisruptionbudgets,deployments,statefulsets';

/**
 * Copies a namespace the way a backup tool restores it under another name: the objects move, but
 * their content is unchanged.
 * @param returnsFields whether the tool restores the field managers, as Velero does
 */
async function copyNamespace(
  cluster: SharedCluster,
  from: string,
  to: string,
  returnsFields: boolean,
): Promise<void> {
  const all = ['get', kinds, '-n', from, '--show-managed-fields'];
  const { items } = await kubectlJson<{ items: Item[] }>(cluster, all);
  const objects = items.filter(
    ({ metadata: { name } }) => name !== 'default' && name !== 'kube-root-ca.crt',
  );
  const copies = objects.map(({ metadata: { name, labels, annotations }, ...object }) => {
    const { clusterIP, clusterIPs: _, ...spec } = object.spec ?? {};
    return {
      ...object,
      metadata: { name, namespace: to, labels, annotations },
      ...(object.spec && { spec: clusterIP === 'None' ? { ...spec, clusterIP } : spec }),
    };
  });
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: copies });
  const create = ['create', '--field-manager=restore', '-f', '-'];
  const created = await kubectl(cluster, create, { input });
  if (created.code !== 0) throw new Error(created.stderr);
  if (!returnsFields) return;
  for (const { kind, metadata } of objects) {
    const patch = JSON.stringify({ metadata: { managedFields: metadata.managedFields } });
    const args = ['patch', kind, metadata.name, '-n', to, '--type=merge', '-p', patch];
    const patched = await kubectl(cluster, args);
    if (patched.code !== 0) throw new Error(patched.stderr);
  }
}

/** Every pod and object of a namespace, with the generation that each change raises. */
async function listObjects(cluster: SharedCluster, namespace: string): Promise<string[]> {
  const all = ['get', `pods,persistentvolumeclaims,${kinds}`, '-n', namespace];
  const { items } = await kubectlJson<{ items: Item[] }>(cluster, all);
  return items.map(({ kind, metadata: { name, uid, generation } }) =>
    [kind, name, uid, generation].join(' '),
  );
}

describeCluster('a release that was copied from another namespace', (cluster) => {
  /** Runs the program on the copy, and checks after each command that the original is unchanged. */
  async function makeCopy(helm: HelmName, returnsFields: boolean) {
    const prod = await makeNamespace(cluster);
    const staging = await makeNamespace(cluster);
    const original = await openWorkplace(cluster, prod, { helm });
    const raft = ['--backend', 'raft', '--replicas', '3', '--storage-size', '1Gi'];
    const installed = await original.run(['install', ...raft, '--yes']);
    expect(installed.code, installed.stderr).toBe(0);
    await copyNamespace(cluster, prod, staging, returnsFields);
    const before = await listObjects(cluster, prod);
    expect(before.filter((object) => object.startsWith('Pod '))).toHaveLength(3);
    const copy = await openWorkplace(cluster, staging, { helm });
    const run = async (...args: string[]) => {
      const result = await copy.run(args);
      expect(await listObjects(cluster, prod), args.join(' ')).toEqual(before);
      return { ...result, text: `${result.stdout}${result.stderr}`.replace(/\s+/g, ' ') };
    };
    return { prod, staging, run, kubectl: copy.kubectl };
  }

  test('is refused by every command, with a fix', async () => {
    const { prod, run } = await makeCopy('helm3', true);
    for (const args of [
      ['status'],
      ['check', '--reuse-values'],
      ['upgrade', '--log-level', 'warn', '--yes', '--skip-check', 'XV-901=test'],
      ['rollback', '1', '--yes'],
      ['uninstall', '--keep-data', '--yes'],
    ]) {
      const refused = await run(...args);
      expect(refused.code, refused.text).toBe(3);
      expect(refused.text, args[0]).toContain(`is a copy of the one in ${prod}`);
      expect(refused.text, args[0]).toMatch(
        /create-xerv-deploy upgrade .*--confirm=xerv:repair,take-over/,
      );
    }
    const other = await run(
      'upgrade',
      '--backend',
      'memory',
      '--replicas',
      '1',
      '--confirm=xerv:repair,backend',
    );
    expect(other.code, other.text).toBe(3);
    expect(other.text).toContain('StatefulSet xerv would keep running outside any release');
    const taken = await run('upgrade', '--confirm=xerv:repair,take-over');
    expect(taken.code, taken.text).toBe(0);
    expect((await run('uninstall', '--keep-data', '--yes')).code).toBe(0);
  });

  test('gets a record of its own, and works', { tags: 'extended' }, async () => {
    const { prod, staging, run, kubectl: here } = await makeCopy('helm4', false);
    for (const args of [
      ['upgrade', '--confirm=xerv:repair,take-over'],
      ['upgrade', '--log-level', 'debug', '--yes'],
      ['rollback', '--yes'],
    ]) {
      const done = await run(...args, '-o', 'json');
      expect(outcomeOf(done), done.text.slice(-2000)).toMatchObject({ outcome: 'done' });
      const { stdout } = await here('get', 'configmaps,statefulsets', '-o', 'yaml');
      expect(stdout, args.join(' ')).toContain(`${staging}.svc`);
      expect(stdout, args.join(' ')).not.toContain(`${prod}.svc`);
    }
    expect((await run('uninstall', '--keep-data', '--yes')).code).toBe(0);
    expect((await here('get', 'statefulsets', '-o', 'name')).stdout).toBe('');
  });
});
