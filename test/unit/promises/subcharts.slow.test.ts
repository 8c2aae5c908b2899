// @module-tag slow
// helm records no subcharts, and a parent chart keeps XERV's values under the key `xerv`.

import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { root } from '../../../scripts/setup.mjs';
import { parseChartMetadata } from '../../../src/cluster/helm/chart.ts';
import type { HelmReader } from '../../../src/cluster/types.ts';
import { chartDigest, digestOf } from '../../../src/plan/plan-file/fingerprint.ts';
import { liftXervValues } from '../../../src/plan/values/values-in-effect.ts';
import { chartDefaults } from '../../../src/values/chart-values.ts';
import { forgetPasswords, redact } from '../../../src/values/redact.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { read, save } from '../../support/memory/team.ts';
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

test('the checks and the status read XERV’s values in a parent chart', async () => {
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
  expect(text).not.toContain('Autoscaling');
  expect(text).not.toContain('XV-422');
  expect((await run('status')).text).toContain('registry.example/team/xerv:0.1.0');
});

test('update-files brings a hotfix into the file of a parent chart', async () => {
  const lab = await openLab();
  const chart = join(lab.directory, 'platform');
  await cp(xervChart, join(chart, 'charts/xerv'), { recursive: true });
  await writeFile(join(chart, 'Chart.yaml'), chartNamed('xerv'));
  const prod = 'shop: north\nxerv:\n  podLabels:\n    tier: gold\n';
  await save(lab, 'prod.yaml', prod);
  const job = `install --chart ${chart} -f prod.yaml --yes`;
  await outputOf(lab, job);
  await outputOf(lab, `upgrade --chart ${chart} --set xerv.podLabels.tier=silver --yes`);
  expect(await outputOf(lab, job, 2)).toContain('update-files');
  // The helm in memory records every chart as xerv.
  editRecord(lab.api, 2, (record) => Object.assign(record.chart.metadata, { name: 'platform' }));

  await outputOf(lab, 'update-files --yes');

  expect(await read(lab, 'prod.yaml')).toBe(prod.replace('gold', 'silver'));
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

test.for([
  ['sets values of XERV', { xerv: { replicaCount: 1 } }],
  ['sets none', {}],
] as const)('a parent chart that %s gets a review of plain values', async ([, values]) => {
  const { run, api, directory } = await openLab();
  const chart = join(directory, 'shop');
  const own = { image: { tag: '2.3.0' }, autoscaling: { enabled: true, maxReplicas: 5 } };
  const autoscaler = {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'shop', labels: { 'app.kubernetes.io/managed-by': 'Helm' } },
    spec: { maxReplicas: 5, scaleTargetRef: { kind: 'Deployment', name: 'shop' } },
  };
  await cp(xervChart, join(chart, 'charts/xerv'), { recursive: true });
  await mkdir(join(chart, 'templates'));
  await writeFile(join(chart, 'templates/hpa.yaml'), JSON.stringify(autoscaler));
  await writeFile(join(chart, 'Chart.yaml'), chartNamed('shop'));
  await writeFile(join(chart, 'values.yaml'), JSON.stringify({ ...own, ...values }));
  await run(`install --chart ${chart} --yes`);
  // helm records the defaults of a declared subchart among those of its parent.
  editRecord(api, 1, ({ chart }) => {
    Object.assign(chart.metadata, { name: 'shop', version: '1.0.0' });
    chart.values = { ...own, xerv: { persistence: { enabled: true } } };
  });

  const extraEnv = [{ name: 'DB_PASSWORD', value: word }];
  await writeFile(join(directory, 'own.yaml'), JSON.stringify({ extraEnv }));
  const sets = `-f own.yaml --set image.tag=2.4.0 --set xerv.resources.limits.cpu=3`;
  const { code, text } = await run(`upgrade --chart ${chart} ${sets} --dry-run`);
  expect(code, text).toBe(0);
  expect(text).toMatch(/image\.tag: 2\.3\.0 \S+ 2\.4\.0/);
  expect(text).toMatch(/Resources +CPU/);
  expect(text).toContain('XV-207');
  expect(text).not.toMatch(/Autoscaling|Replicas|10Gi \S+ none|XV-203/);
});

test('the review shows an edit of a parent chart’s values.yaml, with its warning', async () => {
  const { run, api, directory } = await openLab();
  const chart = join(directory, 'shop');
  const using = (host: string, more = {}) => ({
    db: { password: `${word}-${host}` },
    xerv: { dispatch: { backend: 'redis', redis: { url: `redis://${host}.example` } }, ...more },
  });
  await cp(xervChart, join(chart, 'charts/xerv'), { recursive: true });
  await writeFile(join(chart, 'Chart.yaml'), chartNamed('shop'));
  await writeFile(join(chart, 'values.yaml'), JSON.stringify(using('first')));
  await run(`install --chart ${chart} --yes`);
  editRecord(api, 1, ({ chart }) => {
    Object.assign(chart.metadata, { name: 'shop', version: '1.0.0' });
    chart.values = using('first', { persistence: { size: '10Gi' } });
  });
  await writeFile(
    join(chart, 'values.yaml'),
    JSON.stringify(using('second', { minReadySeconds: 3 })),
  );

  const { text } = await run(`upgrade --chart ${chart} --dry-run`, []);

  expect(text).toMatch(/redis\.url: \S+first\S+ → \S+second.*minReadySeconds.*queued work/s);
  expect(text).not.toContain('persistence.size');
  expectNoSecret(text, word);
});

test('a packaged parent chart is known by its dependencies', () => {
  const withDependency = (name: string) =>
    parseChartMetadata(`${chartNamed('shop')}dependencies: [{ name: ${name} }]\n`);
  expect(withDependency('xerv')?.dependsOnXerv).toBe(true);
  expect(withDependency('db')).not.toHaveProperty('dependsOnXerv');
});

test('a downloaded parent chart keeps the digest that older plans have saved', async () => {
  const metadata = { name: 'shop', version: '1.0.0', appVersion: '' };
  const helm: Partial<HelmReader> = {
    showChart: async () => ({ ok: true, value: { ...metadata, dependsOnXerv: true } }),
    showValues: async () => ({ ok: true, value: '' }),
  };
  const chart = { reference: 'team/shop', bundled: false };
  expect(await chartDigest(helm as HelmReader, chart, new AbortController().signal)).toBe(
    digestOf(JSON.stringify([metadata, ''])),
  );
});

test('a fork with values under the key xerv is no parent chart', async () => {
  const { run, review } = await deployFork('--set xerv.team=a --persistence-size 20Gi');
  expect(review).toMatch(/Volumes .*10Gi.*20Gi/);

  const { text } = await run('upgrade --reset-values --dry-run');
  expect(text).toMatch(/Volumes .*a volume, \d+Gi \S+ none/);
});

test('a chart’s defaults tell whether the values beside xerv are XERV’s', () => {
  const given = { replicaCount: 7, xerv: {} };
  expect(liftXervValues(given, chartDefaults).replicaCount).toBe(7);
  expect(liftXervValues(given, {}).replicaCount).toBe(chartDefaults.replicaCount);
});

const lookup = '{{ (lookup "v1" "Secret" "xerv" "kept").data }}';

/** Returns what `get manifest` prints for a chart that keeps a Secret with `lookup`, and has a database subchart. */
async function showDatabase(container: object, { kept = 'other-8m3j', values = {} } = {}) {
  const { run, api } = await openLab('install');
  const env = [{ name: 'PGUSER', value: 'postgres' }];
  const database = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'db', labels: { name: 'postgres', version: '16.3.0' } },
    spec: { containers: [{ name: 'postgres', image: 'postgres:16.3.0', env, ...container }] },
  };
  const secret = { kind: 'Secret', metadata: { name: 'kept' }, data: { word: btoa(kept) } };
  const hook = {
    ...database,
    metadata: { name: 'backup', annotations: { 'helm.sh/hook': 'pre-upgrade' } },
  };
  const path = 'xerv/charts/db/templates/db.yaml';
  editRecord(api, 1, (record) => {
    record.chart.templates = [{ name: 'templates/kept.yaml', data: btoa(lookup) }];
    record.config = values;
    record.hooks = [{ path, manifest: JSON.stringify(hook), events: ['pre-upgrade'] }];
    record.manifest += `\n---\n# Source: xerv/templates/kept.yaml\n${stringify(secret)}`;
    record.manifest += `---\n# Source: ${path}\n${stringify(database)}`;
  });
  forgetPasswords();
  const { code, text } = await run('get manifest');
  expect(code, text).toBe(0);
  return text;
}

test('a lookup leaves a subchart’s images and container names readable, and masks its other texts in quotes', async () => {
  expect(await showDatabase({ args: [word] })).toMatch(
    /- name: postgres\s+image: postgres:16\.3\.0/,
  );
  expect(redact(`postgres:17.0.0 refuses ${word}`)).toBe('postgres:17.0.0 refuses [secret]');
});

test.for([
  ['the kept Secret holds', {}, { kept: word }],
  ['an argument holds', { args: [`--word=${word}`] }, {}],
  ['its values may have looked up', {}, { values: { db: { tag: lookup } } }],
  ['a global value may have looked up', {}, { values: { global: { tag: lookup } } }],
] as const)(
  'a subchart’s image and container name hide a text that %s',
  async ([, more, chart]) => {
    const text = await showDatabase({ name: word, image: `postgres:${word}`, ...more }, chart);
    expectNoSecret(text + redact(`cannot pull postgres:${word}`), word);
  },
);
