// helm records no subcharts, and a parent chart keeps XERV's values under the key `xerv`.

import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../../scripts/setup.mjs';
import { editRecord } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const word = 'zq7-first-4k2x';
const xervChart = join(root, 'charts/xerv');
const chartNamed = (name: string) => `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`;

/** Installs a fork with a subchart, and upgrades it with these flags. */
async function deployFork(flags: string) {
  const lab = await openLab();
  const chart = join(lab.directory, 'fork');
  await cp(xervChart, chart, { recursive: true });
  await mkdir(join(chart, 'charts/db/templates'), { recursive: true });
  await writeFile(join(chart, 'values.schema.json'), '{}');
  await writeFile(join(chart, 'charts/db/Chart.yaml'), chartNamed('db'));
  await writeFile(
    join(chart, 'charts/db/templates/db.yaml'),
    `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: db, labels: { tier: gold } }\ndata: { word: ${word} }\n`,
  );
  await lab.run(`install --chart ${chart} --persistence --yes`);
  const { code, text } = await lab.run(`upgrade --chart ${chart} ${flags} --yes`);
  expect(code, text).toBe(0);
  return { ...lab, review: text };
}

test('the review and the status show XERV’s values in a parent chart', async () => {
  const { run, directory } = await openLab();
  const xerv = {
    image: { repository: 'registry.example/team/xerv' },
    dispatch: { backend: 'redis', redis: { url: 'redis://redis.example:6379' } },
    autoscaling: { enabled: true },
  };
  const chart = join(directory, 'platform');
  await cp(xervChart, join(chart, 'charts/xerv'), { recursive: true });
  await writeFile(join(chart, 'Chart.yaml'), chartNamed('platform'));
  await writeFile(join(chart, 'values.yaml'), JSON.stringify({ xerv }));

  const { text } = await run(`install --chart ${chart} --yes`);
  expect(text).toMatch(/Autoscaling +HPA.* [1-9]0% CPU/);
  expect(text).not.toContain('XV-422');
  expect((await run('status')).text).toContain('registry.example/team/xerv:0.1.0');
});

test('a manifest hides only the free text of a subchart', async () => {
  const { run } = await deployFork('--log-level debug');
  const { text } = await run('get manifest');
  expect(text).toContain('tier: gold');
  expect(text).toContain('xerv=debug');
  expectNoSecret(text, word);
});

test('a rollback past a larger PVC advises an upgrade that keeps the subcharts', async () => {
  const { run, api, review } = await deployFork('--persistence-size 20Gi --log-level debug');
  expect(review).toContain('xerv-data cannot shrink');
  const { code, text, writes } = await run('rollback 1 --yes');
  expect({ code, writes }).toEqual({ code: 3, writes: [] });
  expect(text).toMatch(/upgrade --reset-values .*size=20Gi.*--chart \S+fork/);

  for (const revision of [1, 2])
    editRecord(api, revision, ({ chart }) => Object.assign(chart.metadata, { name: 'platform' }));
  expect((await run('rollback 1 --yes')).text).toContain('upgrade chart platform with helm');
});

test('a rollback does not drop the subcharts to keep a manual change', async () => {
  const { run, api } = await deployFork('--log-level debug');
  api.patch('Deployment', 'xerv', { spec: { replicas: 0 } });

  const { text, writes } = await run('rollback 1 --manual-changes keep --yes');
  expect(text).toContain('helm does not record the subcharts');
  expect(writes).toEqual([]);
});
