import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openCrd } from '../support/add-ons.ts';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { applyObjects } from '../support/facts.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';
import { names, setReleaseStatus } from '../support/release.ts';

const group = 'gauges.example.com';
const crd = openCrd(group, 'Gauge');

describeCluster('a release whose record makes helm fail', (cluster) => {
  test('can be changed and removed after a CRD was deleted', { tags: 'extended' }, async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl, directory } = await openWorkplace(cluster, namespace);
    await applyObjects(cluster, [crd]);
    await eventually(async () => ((await kubectl('get', 'gauges')).code === 0 ? true : undefined));
    const gauge = { apiVersion: `${group}/v1`, kind: 'Gauge', metadata: { name: 'xerv' } };
    await writeFile(join(directory, 'with.json'), JSON.stringify({ extraObjects: [gauge] }));
    await writeFile(join(directory, 'without.json'), JSON.stringify({ extraObjects: [] }));
    const installed = await run(['install', '-f', 'with.json', '--yes', '-o', 'json']);
    expect(outcomeOf(installed), installed.stdout + installed.stderr).toMatchObject({
      outcome: 'done',
    });
    await kubectl('delete', 'crd', crd.metadata.name);

    // The server forgets the kind a moment after its CRD.
    const status = await eventually(async () => {
      const { code, stdout } = await run(['status']);
      return code === 1 ? stdout : undefined;
    });
    expect(status.replace(/\s+/g, ' ')).toContain('no longer serves the kind of Gauge xerv');
    const printedFor = async (typed: string) => {
      const refused = await run(typed.split(' '));
      expect(refused.code, typed).toBe(3);
      return /create-xerv-deploy (.* --confirm=xerv:repair .*)/.exec(refused.stderr)?.[1] ?? '';
    };
    expect(await printedFor('uninstall --keep-data --yes')).toMatch(/^uninstall --keep-data /);
    const repairs = await printedFor('upgrade -f without.json --yes');
    const changed = await run(repairs.split(' '));
    expect(changed, repairs + changed.stderr).toMatchObject({ code: 0 });
    expect((await run(['status'])).code).toBe(0);
    const records = (await names(cluster, 'secrets', namespace)).filter((name) =>
      name.startsWith('xerv-record-v1-'),
    );
    expect(records).toHaveLength(1);
    const removed = await run(['uninstall', '--keep-data', '--yes', '-o', 'json']);
    expect(outcomeOf(removed), removed.stderr).toMatchObject({ outcome: 'done' });
  });

  // test/unit/apply/repair.test.ts waits the minute that a running helm is given.
  test('can be changed after an uninstall was interrupted', async () => {
    const namespace = await makeNamespace(cluster);
    const { run } = await openWorkplace(cluster, namespace);
    expect((await run(['install', '--yes'])).code).toBe(0);
    await setReleaseStatus(cluster, namespace, 'uninstalling');

    const repaired = await run(['upgrade', '--confirm=xerv:repair', '-o', 'json']);

    expect(outcomeOf(repaired), repaired.stdout + repaired.stderr).toMatchObject({
      outcome: 'done',
    });
    expect(repaired.stdout).toMatch(/the old one is in Secret xerv-record-v1-/);
    expect((await run(['status'])).code).toBe(0);
  });
});
