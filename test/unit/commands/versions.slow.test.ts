// @module-tag slow
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { bundledChartVersion } from '../../../src/base/bundled-chart.ts';
import { editRecord, recordsOf } from '../../support/memory/helm.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { bundledChart, makeNewerChart } from '../../support/plain-helm.ts';

test('another version of XERV appears in the last line, in status and in history', async () => {
  const lab = await openLab();
  const run = (line: string) => outputOf(lab, line);
  const repository = 'registry.example:5000/xerv';
  await writeFile(join(lab.directory, 'orders.yaml'), 'name: orders\n');
  expect(await run(`install --image ${repository}:0.1.0@sha256:${'0'.repeat(64)} --yes`)).toMatch(
    /Installed 0\.1\.0\. XERV is running.*Status +create/s,
  );
  const idle = await run('upgrade');
  expect(idle.trimEnd().split('\n').length, idle).toBeLessThanOrEqual(3);

  const upgraded = await run('upgrade --xerv-version 0.10 --pipeline orders.yaml --yes');
  expect(upgraded).toContain('Upgraded to 0.10. Deployed pipeline orders. XERV is running');
  expect(upgraded).not.toMatch(/Status +create|In the cluster|✓ watch/);
  const file = await readFile(join(lab.directory, 'xerv-values.yaml'), 'utf8');
  expect(parse(file).image).toEqual({ repository, tag: '0.10', digest: '' });

  const again = await run('upgrade --image 0.10');
  expect(again).toContain('Already up to date');
  expect(again).toContain('xerv:0.10 may have moved');
  const status = await run('status');
  expect(status).toContain('XERV 0.10, backend');
  expect(status.match(/^ +✓ xerv-/gm)).toHaveLength(1);
  expect(JSON.parse(await run('status -o json'))).toMatchObject({
    version: '0.10',
    release: { appVersion: '0.1.0' },
  });

  const { screens, text } = await lab.wizard(
    ['enter', 'enter', 'v0.11', 'y', 'esc'],
    '--context lab',
  );
  expect(JSON.stringify(screens[1]?.options)).toContain('ran in revision 1');
  expect(screens[2]?.text).toContain(`Type a tag of ${repository}`);
  expect(text).toContain('Upgraded to v0.11.');

  expect(await run('rollback --yes')).toContain('Back on 0.10.');
  // The real helm describes a rollback in these words.
  editRecord(lab.api, 4, ({ info }) => Object.assign(info, { description: 'Rollback to 2' }));
  expect(await run('rollback 2 --yes')).toContain('Already up to date');
  expect(JSON.parse(await run('history -o json')).revisions).toMatchObject([
    { change: 'the first install' },
    { change: 'XERV 0.10, pipeline orders is added' },
    { change: 'XERV v0.11' },
    { change: 'back to revision 2' },
  ]);
});

describe('a release of a newer chart', () => {
  const advice = new RegExp(`chart 9\\.8\\.7.* ${bundledChartVersion}.*newest version`, 's');

  async function openNewer(config = {}): Promise<Lab> {
    const lab = await openLab('install');
    editRecord(lab.api, 1, (record) => {
      record.chart.metadata.version = '9.8.7';
      record.config = config;
      record.manifest = record.manifest.replaceAll(`xerv-${bundledChartVersion}`, 'xerv-9.8.7');
    });
    lab.api.patch('Deployment', 'xerv', {
      metadata: { labels: { 'helm.sh/chart': 'xerv-9.8.7' } },
    });
    return lab;
  }

  test('gets our older chart only after the release’s name is typed', async () => {
    const lab = await openNewer();
    for (const line of ['install', 'upgrade --log-level debug']) {
      const refused = await lab.run(`${line} --yes`);
      expect(refused).toMatchObject({ code: 2, writes: [], stderr: expect.stringMatching(advice) });
      expect(refused.stderr).toContain('--confirm=xerv:downgrade');
    }
    for (const line of ['plan', 'check']) expect((await lab.run(line)).stdout).toMatch(advice);

    await outputOf(lab, 'install --confirm xerv:downgrade');
    expect(recordsOf(lab.api)).toHaveLength(2);
    await outputOf(lab, 'upgrade --yes');
  });

  test('needs that name in the wizard, too', async () => {
    const { wizard } = await openNewer();
    const { screens, writes } = await wizard(['Upgrade', '0.1.0', 'y'], '--context lab');
    expect(screens[2]?.text).toMatch(advice);
    expect(writes).toEqual([]);
  });

  test('takes an explicit --chart as the user’s choice', async () => {
    const lab = await openNewer();
    const review = (chart: string) => outputOf(lab, `install --chart ${chart} --dry-run`);
    const older = await review(bundledChart);
    expect(older).toContain(`from chart 9.8.7 to ${bundledChartVersion}`);
    expect(older).not.toContain('--confirm');
    expect(await review(await makeNewerChart(lab.directory))).not.toContain(
      'takes the release back',
    );
  });

  test.each(['upgrade --yes', 'plan --reuse-values', 'check'])(
    'stops %s if we do not know its values',
    async (line) => {
      const text = await outputOf(await openNewer({ queueLimit: 500 }), line, 3);
      for (const part of ['has chart 9.8.7', 'queueLimit', 'newest version'])
        expect(text).toContain(part);
      expect(text).not.toContain('Unknown value');
    },
  );
});
