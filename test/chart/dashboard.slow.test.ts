// @module-tag slow
import { expect, test } from 'vitest';
import * as z from 'zod/mini';
import { type RenderOptions, render } from '../support/render.ts';

const variable = z.object({
  name: z.string(),
  type: z.string(),
  query: z.unknown(),
  current: z.unknown(),
});
const panel = z.object({
  title: z.string(),
  datasource: z.optional(z.object({ type: z.string(), uid: z.string() })),
  type: z.enum(['row', 'text', 'stat', 'timeseries']),
  options: z.optional(z.object({ colorMode: z.optional(z.string()) })),
  fieldConfig: z.optional(
    z.object({
      defaults: z.object({
        thresholds: z.optional(
          z.object({
            steps: z.array(z.object({ color: z.string(), value: z.nullable(z.number()) })),
          }),
        ),
      }),
    }),
  ),
  targets: z._default(z.array(z.object({ expr: z.string() })), []),
});
const dashboard = z.object({
  uid: z.string().check(z.maxLength(40)),
  templating: z.object({ list: z.array(variable) }),
  panels: z.array(panel),
});

async function provisioned(dashboards: object = {}, options: RenderOptions = {}, metrics = {}) {
  const values = { metrics, monitoring: { dashboards: { enabled: true, ...dashboards } } };
  const { objects } = await render(values, options);
  const map = objects.find(({ kind, data }) => kind === 'ConfigMap' && data);
  const [[file = '', text = ''] = []] = Object.entries(map?.data ?? {});
  return { metadata: map?.metadata, file, ...z.parse(dashboard, JSON.parse(text)) };
}

test('the first row and the variables need no metric of XERV’s own', async () => {
  const { templating, panels } = await provisioned();
  const first = panels.slice(
    1,
    panels.findLastIndex(({ type }) => type === 'row'),
  );
  expect(first.map(({ title }) => title)).toEqual(['Ready pods', 'Restarts', 'CPU', 'Memory']);
  expect(JSON.stringify([first, templating])).not.toMatch(/xerv_|\bup\b/);
  for (const { expr } of first.flatMap(({ targets }) => targets))
    expect(expr).toContain('and on (pod) kube_pod_owner{namespace="team",');
});

test.each([
  [{}, 'job="xerv",namespace="team"'],
  [{ app: 'a "b"' }, String.raw`app="a \"b\""`],
])('with the matchers %o, XERV’s panels read the series %s', async (matchers, selector) => {
  const { panels } = await provisioned({}, {}, { matchers });
  const own = panels.slice(panels.findIndex(({ type }) => type === 'text') + 1);
  expect(own).toHaveLength(12);
  for (const { title, datasource, targets } of own) {
    expect(datasource?.uid, title).toMatch(/^\$\{datasource\}$/);
    const selectors = targets.flatMap(({ expr }) => expr.match(/\{[^}]*\}/g));
    expect(new Set(selectors), title).toEqual(new Set([`{${selector}, pod=~"$pod"}`]));
  }
});

test('two releases have two dashboards in one folder of files', async () => {
  const one = await provisioned();
  const other = await provisioned({}, { release: 'b' });
  const elsewhere = await provisioned({}, { namespace: 'other' });
  expect(new Set([one.uid, other.uid, elsewhere.uid]).size).toBe(3);
  expect(new Set([one.file, other.file, elsewhere.file]).size).toBe(3);
});

test('labels, folder and namespace can be set for the sidecar', async () => {
  const { metadata } = await provisioned();
  expect(metadata).toMatchObject({ namespace: 'team', labels: { grafana_dashboard: '1' } });
  expect(metadata).not.toHaveProperty('annotations.grafana_folder');
  const chosen = await provisioned({
    folder: 'XERV',
    namespace: 'monitoring',
    labels: { own: 'yes' },
  });
  expect(chosen.metadata).toMatchObject({
    namespace: 'monitoring',
    labels: { grafana_dashboard: '1', own: 'yes' },
    annotations: { grafana_folder: 'XERV' },
  });
  const folderAnnotation = 'k8s-sidecar-target-directory';
  const other = await provisioned({ folder: '/tmp/x', folderAnnotation });
  expect(other.metadata?.annotations).toMatchObject({ [folderAnnotation]: '/tmp/x' });
  expect(other.metadata).not.toHaveProperty('annotations.grafana_folder');
});

test('it opens on the default data source', async () => {
  const { templating } = await provisioned();
  expect(templating.list[0]).toMatchObject({
    type: 'datasource',
    current: { text: 'default', value: 'default' },
  });
});

test('only figures that are good or bad have a colour', async () => {
  const figures = (await provisioned()).panels.filter(({ type }) => type === 'stat');
  const coloured = figures.filter(({ options }) => options?.colorMode !== 'none');
  const coloursAt = (figure: number) =>
    coloured.map(({ title, fieldConfig }) => [
      title,
      fieldConfig?.defaults.thresholds?.steps.findLast(({ value }) => (value ?? 0) <= figure)
        ?.color,
    ]);
  expect(Object.fromEntries(coloursAt(0))).toEqual({ 'Ready pods': 'red', 'Error rate': 'green' });
  expect(Object.fromEntries(coloursAt(1))).toEqual({ 'Ready pods': 'green', 'Error rate': 'red' });
});
