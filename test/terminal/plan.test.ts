import { expect, test } from 'vitest';
import * as z from 'zod/mini';
import { parseManifest } from '../../src/cluster/objects/manifest.ts';
import { planOutput } from '../../src/release/preview-schema.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, type Workplace } from '../support/on-cluster.ts';
import { runCommand } from '../support/run-command.ts';

const apply = ['--yes', '--timeout', '3s', '-o', 'json'];

describeCluster('plan', (cluster) => {
  const place = async () => openWorkplace(cluster, await makeNamespace(cluster));
  const planned = async ({ run }: Workplace, ...args: string[]) => {
    const { stdout } = await run(['plan', ...args, '-o', 'json']);
    // Strict: a field that the published schema lacks is an error.
    return z.parse(planOutput, JSON.parse(stdout));
  };
  const manifestOf = async ({ namespace, env }: Workplace) => {
    const args = ['get', 'manifest', 'xerv', '-n', namespace];
    const { stdout } = await runCommand(cluster.tools.helm4, args, { env });
    return parseManifest(stdout).map(({ kind, metadata }) => `${kind}/${metadata.name}`);
  };

  test('lists the objects that the release ends up with', async () => {
    const here = await place();
    const presets = [
      ...['--preset', 'production-raft', '--preset', 'observability'],
      // Their CRDs are not installed here.
      ...['--set', 'metrics.serviceMonitor.enabled=false'],
      ...['--set', 'monitoring.alerts.enabled=false'],
    ];
    const { objects, steps } = await planned(here, ...presets);
    expect(objects.every(({ action }) => action === 'created')).toBe(true);
    expect(steps.at(-1)?.step).toContain('watch the pods');
    expect((await here.run(['install', ...presets, ...apply])).stdout).toContain(
      'helm upgrade --install xerv',
    );
    const names = objects.map(({ object }) => object).sort();
    expect((await manifestOf(here)).sort()).toEqual(names);

    // Nothing is left to do, and the next plan shows only what changes.
    const same = await planned(here, ...presets);
    expect(same.objects.filter(({ action }) => action !== 'unchanged')).toEqual([]);
    expect(same.disruption).toEqual([]);
    const next = [...presets, '--set', 'podLabels.team=blue'];
    next.push('--set', 'monitoring.dashboards.enabled=false');
    const change = await planned(here, ...next);
    const removed = change.objects.filter(({ action }) => action === 'removed');
    expect(removed.map(({ object }) => object)).toEqual(['ConfigMap/xerv-dashboard']);
    await here.run(['install', ...next, ...apply]);
    const left = await manifestOf(here);
    for (const { object } of removed) expect(left).not.toContain(object);
    expect(left.sort()).toEqual(
      change.objects.flatMap(({ object, action }) => (action === 'removed' ? [] : [object])).sort(),
    );
  });

  test('says that XERV already runs in another namespace', async () => {
    const first = await place();
    expect((await first.run(['install', ...apply])).stdout).toContain('"type":"outcome"');
    const others = /XERV already runs in .*namespace \S+ \(release \S+\).* This adds another one\./;
    const dry = await (await place()).run(['install', '--dry-run']);
    expect(dry.stdout.replace(/\s+/g, ' ')).toMatch(others);
    expect((await first.run(['install', '--dry-run'])).stdout).not.toContain('adds another one');
  });

  test('suggests a workaround for an immutable field, and names the volumes that stay', {
    tags: 'extended',
  }, async () => {
    const here = await place();
    const small = ['--preset', 'production-raft', '--replicas', '3', '--storage-size', '1Gi'];
    await here.run(['install', ...small, ...apply]);
    const other = [...small, '--storage-class', 'fast-ssd'];
    const { objects: replaced, findings } = await planned(here, ...other);
    expect(replaced).toContainEqual(
      expect.objectContaining({ object: 'StatefulSet/xerv', action: 'replaced' }),
    );
    const fixed = findings.find(({ check }) => check === 'XV-903');
    expect(fixed).toMatchObject({ status: 'fail' });
    expect(JSON.stringify(fixed)).toContain('--cascade=orphan');
    const text = await here.run(['plan', ...other]);
    expect(text.code).toBe(3);
    expect(text.stdout).toMatch(/! StatefulSet\/xerv \(replaced\)/);
    expect(text.stdout.replace(/\s+/g, ' ')).toContain(
      'spec.volumeClaimTemplates[data].spec.storageClassName: fast-ssd',
    );

    const { objects, data, disruption } = await planned(
      here,
      '--backend',
      'memory',
      '--reset-values',
    );
    expect(objects).toContainEqual(
      expect.objectContaining({ object: 'StatefulSet/xerv', action: 'removed' }),
    );
    const left = data.filter(({ fate }) => fate === 'kept' || fate === 'deleted');
    expect(left.map(({ claim }) => claim)).toEqual(['data-xerv-0', 'data-xerv-1', 'data-xerv-2']);
    expect(disruption).toContainEqual(
      expect.objectContaining({ workload: 'StatefulSet/xerv', restarts: 3 }),
    );
  });
});
