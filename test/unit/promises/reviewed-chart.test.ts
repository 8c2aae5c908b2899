// helm applies the chart that was reviewed.
import { appendFileSync, cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSync } from 'tar';
import { expect, test, vi } from 'vitest';
import { root } from '../../../scripts/setup.mjs';
import * as bundled from '../../../src/base/bundled-chart.ts';
import { templateArguments } from '../../../src/cluster/helm/arguments.ts';
import { wholeFolderDigest } from '../../../src/plan/plan-file/fingerprint.ts';
import * as memory from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';

const { memoryHelm } = memory;
const ourChart = join(root, 'charts/xerv');
const refusal = 'the chart changed after you reviewed it';
const newObject = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: unreviewed\n';

/** Opens a lab whose commands run in a copy of the chart. */
async function openInChart(...history: string[]) {
  const lab = await openLab(...history);
  const chart = join(lab.directory, 'xerv');
  cpSync(ourChart, chart, { recursive: true });
  lab.moveTo(chart);
  const addTemplate = () => writeFileSync(join(chart, 'templates/new.yaml'), newObject);
  return { ...lab, chart, addTemplate };
}

test.each(['upgrade', 'saved plan'])(
  '%s: a chart that changes at the prompt stops it',
  { tags: 'slow' },
  async (way) => {
    const { run, onPrompt, chart, addTemplate } = await openInChart('install');
    const flags = `--chart ${chart} --log-level debug`;
    if (way === 'saved plan') await run(`plan ${flags} --out plan.json`);
    onPrompt(addTemplate);
    const result = await run(way === 'upgrade' ? `upgrade ${flags}` : 'install --plan plan.json', [
      'y',
    ]);
    expect(result, result.text).toMatchObject({ code: 3, writes: [] });
    expect(result.text).toContain(refusal);
  },
);

test('a chart that is gone stops an install', async () => {
  const { run, onPrompt, chart } = await openInChart();
  onPrompt(() => rmSync(join(chart, 'Chart.yaml')));
  const result = await run(`install --chart ${chart}`, ['y']);
  expect(result, result.text).toMatchObject({ code: 3, writes: [] });
  expect(result.text).toContain('can no longer be read');
});

test('a change right after the render counts', async () => {
  const { run, chart, addTemplate } = await openInChart();
  vi.spyOn(memory, 'memoryHelm').mockImplementation((...input) => {
    const helm = memoryHelm(...input);
    return { ...helm, template: (options) => helm.template(options).finally(addTemplate) };
  });
  const result = await run(`install --chart ${chart} --yes`);
  expect(result, result.text).toMatchObject({ code: 3, writes: [] });
  expect(result.text).toContain(refusal);
});

test("a plan, a log and the values file may lie in the chart's folder", {
  tags: 'slow',
}, async () => {
  const { run, onPrompt, chart } = await openInChart();
  await run(`plan --chart ${chart} --out plan.json`);
  onPrompt(() => appendFileSync(join(chart, 'log'), 'review'));
  const { code, text } = await run('install --plan plan.json', ['y']);
  expect(code, text).toBe(0);
});

test('an older plan, which has hashed the whole folder, works until the folder changes', {
  tags: 'slow',
}, async () => {
  const { run, chart, directory, addTemplate } = await openInChart();
  const path = join(directory, 'plan.json');
  await run(`plan --chart ${chart} --out ../plan.json`);
  const plan = JSON.parse(readFileSync(path, 'utf8'));
  plan.binding.chart.digest = await wholeFolderDigest(chart);
  writeFileSync(path, JSON.stringify(plan));
  const line = 'install --plan ../plan.json --dry-run';
  expect((await run(line)).code).toBe(0);
  addTemplate();
  expect((await run(line)).text).toMatch(/has\s+changed\s+since/);
});

test('the wizard refuses a rebuilt archive, and applies it after a new review', {
  tags: 'slow',
}, async () => {
  const { wizard, api, directory, addTemplate } = await openInChart();
  const file = join(directory, 'xerv.tgz');
  const build = () => createSync({ file, cwd: directory, gzip: true }, ['xerv']);
  build();
  vi.spyOn(bundled, 'bundledChart').mockReturnValue(file);

  let reviews = 0;
  const { code } = await wizard(({ verb, text }) => {
    if (reviews === 2) return undefined;
    expect(api.writes).toEqual([]);
    if (!verb) return text.includes(refusal) ? 'Try again' : 'tab';
    reviews += 1;
    if (reviews === 1) {
      addTemplate();
      build();
    }
    return 'y';
  }, '--context lab -n xerv');
  expect({ code, reviews }).toEqual({ code: 0, reviews: 2 });
  expect(api.names('ConfigMap')).toContain('unreviewed');
});

test("helm gets the version that the repository had first, and the note keeps the user's range", async () => {
  const { run } = await openLab();
  const flags = new Set<string | undefined>();
  const chart = { reference: ourChart };
  vi.spyOn(memory, 'memoryHelm').mockImplementation((api, real) =>
    memoryHelm(api, async () => {
      const helm = await real();
      return {
        ...helm,
        showChart: () => helm.showChart(chart),
        showValues: () => helm.showValues(chart),
        // The helm in memory also calls this for a dry run and for the change itself.
        template: (options) => {
          flags.add(templateArguments(options).find((word) => word.startsWith('--version')));
          return helm.template({ ...options, chart });
        },
      };
    }),
  );
  const { code, text } = await run('install --chart team/xerv --chart-version 0.x --yes');
  expect(code, text).toBe(0);
  expect([...flags]).toEqual([`--version=${bundled.bundledChartVersion}`]);
  expect((await run('upgrade --log-level debug --dry-run')).text).toContain('0.x');
});
