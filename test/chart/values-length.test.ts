import { expect, onTestFinished, test } from 'vitest';
import { root } from '../../scripts/setup.mjs';
import { ensureTools } from '../../scripts/tools.mjs';
import { decodeChart } from '../../src/cluster/helm/storage/record.ts';
import { writeChart } from '../../src/cluster/helm/write-chart.ts';
import { createCleanup } from '../../src/files/cleanup.ts';
import { openOfflineHelm } from '../../src/plan/render.ts';
import { testHome } from '../support/home.ts';

const { helm4 } = await ensureTools();
const helm = openOfflineHelm({ env: { HOME: testHome, XERV_DEPLOY_HELM: helm4 } });
const named = { release: 'xerv', namespace: 'xerv' };

/** Returns values as one line of exactly this length. */
function valuesOfLength(length: number): string {
  const withPadding = (padding: string) =>
    JSON.stringify({ podLabels: { team: 'shop' }, podAnnotations: { padding } });
  return withPadding('x'.repeat(length - withPadding('').length));
}

// helm 4.0 to 4.2 drops a last line of such a length, unless a line break follows it.
test.each([4096, 8192])('helm gets values of %i bytes', async (length) => {
  const chart = { reference: `${root}/charts/xerv` };
  const rendered = await helm.template({ chart, ...named, values: valuesOfLength(length) });
  expect(rendered).toMatchObject({ ok: true, value: expect.stringMatching(/team: "?shop/) });
});

test('a chart that is rebuilt from helm’s record keeps defaults of such a length', async () => {
  const template = 'kind: ConfigMap\nteam: {{ (.Values.podLabels).team }}';
  const chart = {
    metadata: { apiVersion: 'v2', name: 'xerv', version: '1.0.0' },
    values: JSON.parse(valuesOfLength(4096)),
    templates: [{ name: 'templates/team.yaml', data: btoa(template) }],
  };
  const files = await decodeChart(btoa(JSON.stringify({ chart })));
  const cleanup = createCleanup();
  onTestFinished(cleanup.run);

  const reference = await writeChart(files ?? {}, cleanup);
  const rendered = await helm.template({ chart: { reference }, ...named, values: '{}' });
  expect(rendered).toMatchObject({ ok: true, value: expect.stringContaining('team: shop') });
});
