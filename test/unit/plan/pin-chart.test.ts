import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { classifyHelmError } from '../../../src/cluster/helm/failures.ts';
import type { HelmReader } from '../../../src/cluster/types.ts';
import { pinChart } from '../../../src/plan/pin-chart.ts';
import { folderWith } from '../../support/folders.ts';

const showChart: HelmReader['showChart'] = async () => ({
  ok: true,
  value: { name: 'xerv', version: '1.2.3', appVersion: '' },
});

async function pin(reference: string, version?: string) {
  const chart = { reference, bundled: false, ...(version && { version }) };
  return (await pinChart({ showChart } as HelmReader, chart, new AbortController().signal)).pinned;
}

test.each([
  ['team/xerv', undefined, '1.2.3'],
  ['oci://registry.test:5000/xerv', undefined, '1.2.3'],
  ['oci://registry.test/xerv', '^1.0.0', '1.2.3'],
  ['oci://registry.test/xerv', '1.2.3-prod', undefined],
  ['oci://registry.test/xerv:latest', undefined, undefined],
  ['oci://registry.test/xerv@sha256:0a', undefined, undefined],
  ['https://charts.test/xerv.tgz', undefined, undefined],
])('%s with version %s is pinned to %s', async (reference, version, expected) => {
  expect((await pin(reference, version))?.version).toBe(expected);
});

const chart = {
  'Chart.yaml': 'name: xerv\n',
  '.helmignore': '*.bak\n',
  'templates/a.yaml': `{{ .Files.Get "app.conf" }} {{ $.Files.Glob "rules/**.{yml,json}" }}
    {{ .Files.Get (printf "env/%s.ini" "log") }} {{ .Files.Get (printf "%s" $name) }}`,
};
const pinWith = async (files: Record<string, string>) =>
  pin(await folderWith({ ...chart, ...files }));

test.each([
  ...['Chart.yaml', 'values.yaml', 'values.schema.json', 'templates/more/b.yaml', 'crds/a.yaml'],
  ...['charts/redis.tgz', 'files/start.sh', 'app.conf', 'rules/team/a.yml', 'env/prod.ini'],
])('%s belongs to the chart', async (name) => {
  expect(await pinWith({ [name]: 'new' })).not.toEqual(await pinWith({}));
});

test.each([
  ...['log', 'logs/debug.log', 'plan.json', 'xerv-values.yaml', 'env/prod.yaml', '.git/HEAD'],
  ...['templates/.a.yaml.swp', 'templates/a.yaml.bak'],
])('%s does not belong to the chart', async (name) => {
  expect(await pinWith({ [name]: 'new' })).toEqual(await pinWith({}));
});

test('line ends do not count, so that a saved plan works in every clone', async () => {
  expect(await pinWith({ 'Chart.yaml': 'name: xerv\r\n' })).toEqual(await pinWith({}));
});

test('the files behind a link count', async () => {
  const folder = await folderWith(chart);
  await symlink(await folderWith({ 'a.yaml': 'new' }), join(folder, 'crds'), 'junction');
  expect(await pin(folder)).toEqual(await pinWith({ 'crds/a.yaml': 'new' }));
});

test.each([
  ['[!x].yaml', true],
  ['  b.yaml', false],
])('.helmignore’s pattern "%s" means what it means to helm', async (pattern, counts) => {
  const before = await pinWith({ '.helmignore': pattern });
  const after = await pinWith({ '.helmignore': pattern, 'templates/b.yaml': 'new' });
  expect(after?.digest !== before?.digest).toBe(counts);
});

/** Pins a registry's newest chart. helm prints this error when it is asked for the version in Chart.yaml. */
function pinDespite(error: string) {
  const chart = { reference: 'oci://registry.test/xerv', bundled: false };
  const failure = classifyHelmError(error, { chart: chart.reference });
  const helm: Pick<HelmReader, 'showChart'> = {
    showChart: async (source) => (source.pinned ? { ok: false, failure } : showChart(source)),
  };
  return pinChart(helm as HelmReader, chart, new AbortController().signal);
}

test('a chart that was copied to another tag is not pinned to a tag that its registry lacks', async () => {
  const error =
    'Error: failed to perform "FetchReference" on source: registry.test/xerv:1.2.3: not found';
  expect((await pinDespite(error)).pinned?.version).toBeUndefined();
});

test('another failure of the registry keeps the pin', async () => {
  expect((await pinDespite('Error: unexpected EOF')).pinned?.version).toBe('1.2.3');
});
