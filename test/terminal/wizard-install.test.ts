import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { describeCluster } from '../support/cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { packageRoot } from '../support/terminal.ts';
import { startUnreliableServer } from '../support/unreliable-server.ts';
import { liveValues, newPlace, runWizard } from '../support/wizard.ts';

const preset = async (name: string) =>
  parse(await readFile(join(packageRoot, 'presets', `${name}.yaml`), 'utf8'));

const auth = { enabled: true };

describeCluster('the wizard installs', (cluster) => {
  it('the first preset with Enter and y alone', { tags: 'journey' }, async () => {
    const place = await newPlace(cluster);
    const wizard = runWizard(place);
    const presets = await wizard.on(
      /How do you want to run XERV\?[\s\S]*○ Access[\s\S]*esc quit/,
      'enter',
    );
    expect(presets).toMatch(/○ Autoscaling +none: Memory runs in one pod/);
    expect(presets).toMatch(/! XERV 0\.1\.0 does not run pipelines/);
    expect(presets).not.toContain('later XERV');
    const review = await wizard.on(/Install XERV on test-cluster\?[\s\S]*\by install/, 'y');
    expect(review).toMatch(/Backend +Memory.*\s+Replicas +1\b/);
    expect(wizard.pressed()).toBe(2);
    expect(await wizard.exit).toMatchObject({ code: 0 });
    // The outcome stays below the prompt.
    expect(wizard.screen()).toMatch(/XERV is running: 1 of 1 ready/);
    expect(wizard.modes()).toMatchObject({ cursor: true, alternate: false });
    expect(await liveValues(place)).toEqual({ ...(await preset('evaluation')), auth });
    // Nothing is left to resume.
    expect(await readdir(wizard.sessions)).toEqual([]);
  });

  for (const { columns, rows, tags } of [
    { columns: 80, rows: 24, tags: [] },
    { columns: 140, rows: 45, tags: ['extended'] },
  ])
    it(`raft with fewer replicas at ${columns}×${rows}`, { tags }, async () => {
      const place = await newPlace(cluster);
      const wizard = runWizard(place, [], { columns, rows });
      await wizard.on(/How do you want to run XERV\?/, 'down', 'enter');
      await wizard.on(/5 +\(preset\)/, 'up', 'enter');
      await wizard.on(/Which StorageClass[\s\S]*❯ standard/, 'enter');
      await wizard.on(/How large[\s\S]*❯ 50Gi/, 'enter');
      const mesh = await wizard.on(/◆ Mesh[\s\S]*tab review/, 'enter');
      expect(mesh).toMatch(/✓ Backend +Raft\n ✓ Replicas +3, with a volume of 50Gi each\n/);
      expect(mesh).toMatch(/○ Autoscaling +none: Raft has fixed members\n/);
      await wizard.on(/◆ Observability/, 'enter');
      await wizard.on(/◆ Access/, 'enter');
      await wizard.on(
        /Install XERV on test-cluster\?[\s\S]*Raft.*\s+Replicas +3\b[\s\S]*\by install/,
        'y',
      );
      expect(await wizard.exit).toMatchObject({ code: 0 });
      const expected = { ...(await preset('production-raft')), replicaCount: 3, auth };
      expect(await liveValues(place)).toEqual(expected);
    });

  it('and reads the cluster once for all options of a question', async () => {
    const place = await newPlace(cluster);
    const requests: string[] = [];
    const KUBECONFIG = await startUnreliableServer(cluster.kubeconfigs.admin, ({ path }) => {
      requests.push(path);
      return {};
    });
    const countReads = () => requests.filter((path) => path.startsWith('/api/v1/nodes')).length;
    const oneZone = String.raw`nodeSelector.topology\.kubernetes\.io/zone=test-region-a`;
    const args = ['--preset', 'production-raft', '--set', oneZone];
    const wizard = runWizard(place, args, { env: { KUBECONFIG } });
    await wizard.on(/❯ 1[\s\S]*5 +\(preset\) too many/, 'down', 'down');
    await wizard.on(/Only 2 of 5 replicas/);
    const first = countReads();
    await wizard.on(/❯ 5/, 'down');
    await wizard.on(/Only 2 of 7 replicas/, 'ctrl-c');
    await wizard.exit;
    expect(first).toBeGreaterThan(0);
    expect(countReads()).toBe(first);
  });

  it('Redis with a password, which appears only in a Secret', async () => {
    const place = await newPlace(cluster);
    const wizard = runWizard(place);
    await wizard.on(/How do you want to run XERV\?/, 'down', 'down', 'enter');
    await wizard.on(/Where is Redis\?/, 'up', 'up', 'enter');
    await wizard.on(/What is the Redis URL\?/, 'redis://cache.data.svc', 'enter');
    await wizard.on(
      /How many replicas\?[\s\S]*About an earlier answer:\s+✗ [\s\S]*Service cache/,
      'escape',
    );
    await wizard.on(/Where is Redis\?[\s\S]*❯ Type its URL/, 'enter');
    await wizard.on(/What is the Redis URL\?[\s\S]*❯ redis:/, 'ctrl-u');
    await wizard.on(/e\.g\. redis:/, 'redis://user:s3cret-word@redis.data:6379');
    await wizard.on(/redis:\/\/•{16}@redis\.data:6379/, 'enter');
    await wizard.on(/How many replicas\?/, 'up', 'up', 'tab');
    await wizard.on(/Install XERV on[\s\S]*Redis.*\s+Replicas +1\b[\s\S]*\by install/, 'y');
    expect(await wizard.exit).toMatchObject({ code: 0 });
    expectNoSecret(wizard.raw(), 's3cret-word');
    const file = await readFile(join(place.directory, 'xerv-values.yaml'), 'utf8');
    expectNoSecret(file, 's3cret-word');
    const { stdout } = await place.kubectl('get', 'secret', '-o', 'json');
    const secrets = JSON.parse(stdout).items as { data: Record<string, string> }[];
    const urls = secrets.map(({ data }) => Buffer.from(data.url ?? '', 'base64').toString());
    expect(urls).toContain('redis://user:s3cret-word@redis.data:6379');
  });

  it('after viewing the plan, the command and the manifests', async () => {
    const place = await newPlace(cluster);
    const wizard = runWizard(place, ['--preset', 'evaluation'], { rows: 60 });
    await wizard.on(/\by install/, 'd');
    const details = await wizard.on(/Details[\s\S]*↓ more/, 'page-down');
    expect(details).toMatch(/Plan: 3 created[\s\S]*create-xerv-deploy install --preset evaluation/);
    await wizard.on(/kind: (Service|Deployment)\n/, 'escape');
    await wizard.on(/Install XERV on test-cluster\?[\s\S]*\by install/, 'y');
    expect(await wizard.exit).toMatchObject({ code: 0 });
  });
});
