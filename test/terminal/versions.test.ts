import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { describeCluster } from '../support/cluster.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

describeCluster('another version of XERV', (cluster) => {
  test('appears in the last line, in status and in history', async () => {
    const place = await newPlace(cluster);
    const run = async (...args: string[]) => {
      const { code, stdout, stderr } = await place.run(args);
      expect(code, stdout + stderr).toBe(0);
      return stdout;
    };
    const repository = 'registry.example:5000/xerv';
    const pinned = `${repository}:0.1.0@sha256:${'0'.repeat(64)}`;
    await writeFile(join(place.directory, 'orders.yaml'), 'name: orders\n');
    const installed = await run('install', '--image', pinned, '--yes');
    expect(installed).toMatch(/Installed 0\.1\.0\. XERV is running[\s\S]*Status +create/);
    const idle = await run('upgrade');
    expect(idle.trimEnd().split('\n').length, idle).toBeLessThanOrEqual(3);

    const upgraded = await run(
      'upgrade',
      '--xerv-version',
      '0.10',
      '--pipeline',
      'orders.yaml',
      '--yes',
    );
    expect(upgraded).toContain('Upgraded to 0.10. Deployed pipeline orders. XERV is running');
    expect(upgraded).not.toMatch(/Status +create|In the cluster|✓ watch/);
    const path = join(place.directory, 'xerv-values.yaml');
    const file = await readFile(path, 'utf8');
    expect(parse(file).image).toEqual({ repository, tag: '0.10', digest: '' });

    await writeFile(path, `${file}podLabels: {team: a}\n`);
    const edited = await run('upgrade');
    expect(edited).toContain('podLabels.team');
    expect(edited).not.toContain('up to date');
    await writeFile(path, file);

    const [again, status, json] = await Promise.all([
      run('upgrade', '--image', '0.10'),
      run('status'),
      run('status', '-o', 'json'),
    ]);
    expect(again).toContain('Already up to date');
    expect(again).toContain('xerv:0.10 may have moved');
    expect(status).toContain('XERV 0.10, backend');
    expect(status.match(/^ +✓ xerv-/gm)).toHaveLength(1);
    expect(JSON.parse(json)).toMatchObject({ version: '0.10', release: { appVersion: '0.1.0' } });

    const wizard = runWizard(place);
    await wizard.on(/❯ Upgrade/, 'enter');
    await wizard.on(
      /Which version\?[\s\S]*0\.10[\s\S]*ran in revision 1[\s\S]*❯ Another version/,
      'enter',
    );
    await wizard.on(/Type a tag of registry\.example:5000\/xerv/, 'v0.11', 'enter');
    await wizard.on(/\by upgrade/, 'y');
    await wizard.on(/Upgraded to v0\.11\.[\s\S]*❯ Upgrade/, 'escape');
    expect(await wizard.exit).toMatchObject({ code: 0 });

    expect(await run('rollback', '--yes')).toContain('Back on 0.10.');
    expect(await run('rollback', '2', '--yes')).toContain('Already up to date');
    const { revisions } = JSON.parse(await run('history', '-o', 'json'));
    expect(revisions.map(({ change }: { change: string }) => change)).toEqual([
      'the first install',
      'XERV 0.10, pipeline orders is added',
      'XERV v0.11',
      'back to revision 2',
    ]);
  });
});
