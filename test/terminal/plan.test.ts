import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as z from 'zod/mini';
import { parseManifest } from '../../src/cluster/objects/manifest.ts';
import { planOutput } from '../../src/release/preview-schema.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, outcomeOf, type Workplace } from '../support/on-cluster.ts';
import { runCommand } from '../support/run-command.ts';
import { expectNoSecret } from '../support/secrets.ts';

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

  test('upgrade --reset-values removes the objects that it planned to remove', async () => {
    const here = await place();
    await here.run(['install', '--set', 'monitoring.dashboards.enabled=true', ...apply]);
    expect(await manifestOf(here)).toContain('ConfigMap/xerv-dashboard');

    const { stdout } = await here.run(['upgrade', '--reset-values', ...apply]);

    const events = stdout.trim().split('\n');
    const { plan } = events.map((line) => JSON.parse(line)).find(({ type }) => type === 'plan');
    const { objects } = z.parse(z.pick(planOutput, { objects: true }), { objects: plan.objects });
    expect(objects).toContainEqual(
      expect.objectContaining({ object: 'ConfigMap/xerv-dashboard', action: 'removed' }),
    );
    const planned = objects.filter(({ action }) => action !== 'removed');
    expect((await manifestOf(here)).sort()).toEqual(planned.map(({ object }) => object).sort());
  });

  test('lists changed fields, restarting pods and values without effect', async () => {
    const here = await place();
    expect(outcomeOf(await here.run(['install', ...apply]))).toMatchObject({ type: 'outcome' });
    await writeFile(
      join(here.directory, 'values.yaml'),
      'extraEnv:\n  - name: DB_PASSWORD\n    value: canary-s3cret\nkeda:\n  pollingInterval: 7\n',
    );
    const { stdout, code } = await here.run(['plan', '-f', 'values.yaml', '--detailed-exitcode']);
    expect(code).toBe(5);
    expect(stdout).toMatch(/\+ spec\.template\.spec\.containers\[xerv\]\.env\[DB_PASSWORD\]/);
    expectNoSecret(stdout, 'canary-s3cret');
    expect(stdout).toMatch(/Disruption:\n.*1 pod/);
    expect(stdout).toMatch(/No effect:\n.*keda\.pollingInterval changes no object/);
    // Placeholders for passwords that go into Secrets are not compared.
    const redis = await here.run(['plan', '--backend', 'redis'], {
      env: { XERV_DEPLOY_REDIS_URL: 'rediss://:canary-s3cret@redis.example:6380' },
    });
    expect(redis.stdout).toContain('Plan: ');
    expect(redis.stdout).not.toContain('No effect');
    // An install says the same before it asks.
    const shown = await here.run(['install', '-f', 'values.yaml', '--dry-run']);
    expect(shown.stdout).toMatch(/Changes +.*\/xerv/);
    expect(shown.stdout).toMatch(/Pods +1 pod restarts/);
    expectNoSecret(shown.stdout, 'canary-s3cret');
  });

  test('suggests a workaround for an immutable field, and names the volumes that stay', async () => {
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

    const { objects, data, disruption } = await planned(here, '--backend', 'memory');
    expect(objects).toContainEqual(
      expect.objectContaining({ object: 'StatefulSet/xerv', action: 'removed' }),
    );
    const left = data.filter(({ fate }) => fate === 'kept' || fate === 'deleted');
    expect(left.map(({ claim }) => claim)).toEqual(['data-xerv-0', 'data-xerv-1', 'data-xerv-2']);
    expect(disruption).toContainEqual(
      expect.objectContaining({ workload: 'StatefulSet/xerv', restarts: 3 }),
    );

    // --replicas alone rarely means that, so it warns and says how to keep the live values.
    const alone = await here.run(['plan', '--replicas', '5']);
    expect(alone.stdout).toContain('As install would: live values not given');
    expect(alone.stdout).toContain('StatefulSet/xerv (removed)');
    const onTop = await here.run(['plan', '--reuse-values', '--replicas', '5']);
    expect(onTop.stdout).toContain('As upgrade would: the given values on top of the live ones');
    expect(onTop.stdout).toContain('spec.replicas: 3 -> 5');
    const judged = await here.run(['check', '--reuse-values', '--replicas', '5']);
    expect({ code: judged.code, said: judged.stdout.split('\n')[1] }).toMatchObject({
      code: 0,
      said: expect.stringContaining('As upgrade would'),
    });
  });
});
