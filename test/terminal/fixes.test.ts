import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { Tree } from '../../src/values/tree.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';

const redis = { dispatch: { backend: 'redis', redis: { url: 'redis://10.0.0.9:6379' } } };
const raft = { dispatch: { backend: 'raft' }, replicaCount: 3, storage: { size: '1Gi' } };

/** Values that fail with these checks on a cluster without add-ons. */
const broken: readonly (readonly [ids: string, values: Tree])[] = [
  [
    'XV-203 XV-808',
    {
      replicaCount: 3,
      server: { apiPort: 80 },
      podSecurityContext: {
        sysctls: [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '1024' }],
      },
    },
  ],
  [
    'XV-205 XV-301 XV-302 XV-401',
    {
      dispatch: { backend: 'raft' },
      replicaCount: 2,
      storage: { size: '1Gi', class: 'gold', accessMode: 'ReadOnlyMany' },
      autoscaling: { enabled: true },
    },
  ],
  ['XV-410', { ...redis, autoscaling: { enabled: true }, resources: null }],
  [
    'XV-405 XV-520',
    {
      ...redis,
      keda: { enabled: true, minReplicaCount: 1 },
      serviceMesh: {
        enabled: true,
        provider: 'linkerd',
        linkerd: { injection: { enabled: true } },
      },
    },
  ],
  [
    'XV-410 XV-501 XV-601 XV-610 XV-611 XV-704',
    {
      ...redis,
      replicaCount: 2,
      vpa: { enabled: true },
      serviceMesh: { enabled: true, provider: 'istio', istio: { injection: { enabled: true } } },
      metrics: { serviceMonitor: { enabled: true, interval: '5s' } },
      monitoring: { alerts: { enabled: true }, tracing: { enabled: true, endpoint: '' } },
      httpRoute: { enabled: true, parentRefs: [{ name: 'public' }] },
    },
  ],
];

describeCluster('check --fix', (cluster) => {
  test.each(broken)(
    'changes values that fail with %s until they can be installed',
    async (ids, values) => {
      const place = await openWorkplace(cluster, await makeNamespace(cluster));
      const file = join(place.directory, 'values.yaml');
      await writeFile(file, stringify(values));
      // A fix may uncover the next problem, but one more round is enough.
      let fixed = await place.run(['check', '-f', 'values.yaml', '--fix']);
      for (const id of ids.split(' ')) expect(fixed.stderr).toContain(id);
      if (fixed.code !== 0) fixed = await place.run(['check', '-f', 'values.yaml', '--fix']);
      expect(fixed.code, fixed.stdout + (await readFile(file, 'utf8'))).toBe(0);
      const done = await place.run([
        ...['install', '-f', 'values.yaml', '--confirm=xerv', '--timeout', '60s', '-o', 'json'],
      ]);
      expect(outcomeOf(done), done.stderr).toMatchObject({ type: 'outcome', outcome: 'done' });
    },
  );

  test('resets a value that an upgrade cannot change', { tags: 'extended' }, async () => {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    const file = join(place.directory, 'values.yaml');
    await writeFile(file, stringify(raft));
    await place.run(['install', '-f', 'values.yaml', '--confirm=xerv', '--timeout', '60s']);
    const storage = { ...raft.storage, accessMode: 'ReadWriteOncePod' };
    await writeFile(file, stringify({ ...raft, storage }));
    const fixed = await place.run(['check', '-f', 'values.yaml', '--fix']);
    expect(fixed.code, fixed.stdout).toBe(0);
    expect(fixed.stderr).toContain('XV-903');
    expect(await readFile(file, 'utf8')).toMatch(/accessMode: ReadWriteOnce\n/);
    const done = await place.run([
      ...['upgrade', '-f', 'values.yaml', '--confirm=xerv', '--timeout', '60s', '-o', 'json'],
    ]);
    expect(outcomeOf(done), done.stderr).toMatchObject({ type: 'outcome', outcome: 'done' });
  });
});
