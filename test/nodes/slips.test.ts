import { it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { outcomeOf } from '../support/on-cluster.ts';
import { dyingSidecar, recoveringSidecar, slips, slowlyKilledSidecar } from '../support/slips.ts';
import { upgradeWith } from './support/slip-file.ts';
import { openPlace } from './support/xerv.ts';

interface Named {
  readonly path: string;
  readonly source?: string;
}
interface Diagnosis {
  readonly cause: string;
  readonly message: string;
  readonly next?: unknown;
  readonly values?: readonly Named[];
  readonly changes?: readonly Named[];
}

const namedBy = ({ values = [], changes = [] }: Diagnosis) => [...values, ...changes];

/** Whether one path is the other, or lies in it. */
const overlap = (one: string, other: string) =>
  [one.startsWith(other) && one[other.length], other.startsWith(one) && other[one.length]].some(
    (next) => next === undefined || next === '.' || next === '[',
  );

describeCluster('an upgrade with a slip in the values of a pod', (cluster) => {
  it.concurrent.for(slips)(
    'names $path for $name, and status agrees',
    { tags: 'extended' },
    async (slip, { expect, onTestFinished }) => {
      const place = await openPlace(cluster, { onTestFinished }, { pauses: true });
      const upgrade = await upgradeWith(cluster, place, slip);

      const failed = await place.run([...upgrade, `--timeout=${slip.waits ? 45 : 150}s`]);
      const status = await place.run(['status', '--output=json']);

      expect(failed.code, failed.stdout + failed.stderr).toBe(4);
      const [diagnosis] = outcomeOf(failed).diagnoses as Diagnosis[];
      const said = JSON.stringify(diagnosis);
      const named = diagnosis && namedBy(diagnosis).find(({ path }) => overlap(path, slip.path));
      if (!diagnosis || !named) throw new Error(`The failure does not name ${slip.path}: ${said}`);
      expect.soft(named.source, said).toMatch(new RegExp(`${slip.name}\\.yaml, line \\d+`));
      expect.soft(JSON.stringify(diagnosis.next), said).toContain(named.path);
      // The pod's name starts with "xerv", too.
      if (slip.container)
        expect.soft(diagnosis.message).toMatch(new RegExp(`\\b${slip.container}(?![\\w-])`));
      const [later] = JSON.parse(status.stdout).diagnoses as Diagnosis[];
      expect.soft(status.code, status.stdout).not.toBe(0);
      expect.soft(later?.cause, status.stdout).toBe(diagnosis.cause);
      expect(later && namedBy(later).map(({ path }) => path), status.stdout).toContain(named.path);
    },
  );

  it.concurrent('fails if a sidecar keeps dying, and the rollback brings XERV back', async ({
    expect,
    onTestFinished,
  }) => {
    const place = await openPlace(cluster, { onTestFinished });
    const upgrade = await upgradeWith(cluster, place, dyingSidecar);

    const failed = await place.run([...upgrade, '--rollback-on-failure']);

    expect(failed.code, failed.stdout + failed.stderr).toBe(4);
    expect(outcomeOf(failed)).toMatchObject({
      diagnoses: [{ cause: 'crash-loop', values: [{ path: 'extraContainers[0]' }] }],
      rollback: { result: 'restored' },
    });
    const names = '--output=jsonpath={.spec.template.spec.containers[*].name}';
    expect((await place.kubectl('get', 'deployment/xerv', names)).stdout).toBe('xerv');
    expect(await place.run(['status'])).toMatchObject({ code: 0 });
  });

  it.concurrent('fails if a liveness probe with default timings kills a sidecar', {
    tags: 'extended',
    timeout: 300_000,
  }, async ({ expect, onTestFinished }) => {
    const place = await openPlace(cluster, { onTestFinished });

    const failed = await place.run(await upgradeWith(cluster, place, slowlyKilledSidecar));

    expect(failed.code, failed.stdout + failed.stderr).toBe(4);
    expect(outcomeOf(failed).message).toContain('its liveness probe fails');
  });

  it.concurrent('succeeds if a sidecar recovers, and names its restarts', async ({
    expect,
    onTestFinished,
  }) => {
    const place = await openPlace(cluster, { onTestFinished });

    const upgraded = await place.run(await upgradeWith(cluster, place, recoveringSidecar));

    expect(upgraded.code, upgraded.stdout + upgraded.stderr).toBe(0);
    expect(outcomeOf(upgraded).message).toContain('shipper');
    expect(outcomeOf(upgraded).message).toMatch(/2 restarts|restarted (2 times|twice)/);
  });
});
