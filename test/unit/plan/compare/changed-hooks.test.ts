import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseHooks } from '../../../../src/cluster/helm/hooks.ts';
import { chartChangesHooks } from '../../../../src/plan/compare/changed-hooks.ts';
import type { Draft } from '../../../../src/plan/draft.ts';
import { foldersWith } from '../../../support/folders.ts';
import { hookJob } from '../../../support/hooks.ts';

const template = 'templates/hook.yaml';
const hooksNamed = (name: string) =>
  parseHooks(JSON.stringify(hookJob('pre-upgrade', '1', { name })));

test.each([
  { chart: 'the same folder', files: [template, 'ignored.txt'], changes: false },
  { chart: 'the same download', path: 'repo/xerv', changes: false },
  { chart: 'another version', path: 'repo/xerv', chartVersion: '2.0.0', changes: true },
  { chart: 'other defaults', chartDefaults: { migrate: true }, changes: true },
  { chart: 'an edited template', recorded: 'old', changes: true },
  { chart: 'a new template', files: [template, 'templates/new.yaml'], changes: true },
  { chart: 'a removed template', files: [], changes: true },
  { chart: 'a subchart', files: [template, 'charts/db.tgz'], changes: true },
  { chart: 'an archive', files: ['xerv.tgz'], path: 'xerv.tgz', changes: true },
])('a hook named after its revision, from $chart, is a change: $changes', async (row) => {
  const { files = [template], path = '', recorded = '' } = row;
  const { chartVersion = '1.0.0', chartDefaults = {} } = row;
  const { workingDirectory } = await foldersWith(...files);
  const value = { 'Chart.yaml': '{}', [template]: recorded };
  const draft = {
    session: { releases: { chart: async () => ({ ok: true, value }) } },
    chart: { reference: join(workingDirectory, path), bundled: false },
    chartVersion,
    chartDefaults,
    live: { chartVersion: '1.0.0', chartValues: {}, hooks: hooksNamed('migrate-7') },
  } as unknown as Draft;

  const { signal } = new AbortController();
  expect(await chartChangesHooks(draft, hooksNamed('migrate-1'), signal)).toBe(row.changes);
});

test.for([
  ['migrate', false],
  ['seed', true],
] as const)(
  'after revision 1 of an archive, the hook %s-2 is a change: %s',
  async ([name, changes]) => {
    const draft = {
      session: { releases: { chart: async () => ({ ok: false }) } },
      chart: { reference: import.meta.filename, bundled: false },
      chartDefaults: {},
      live: { chartValues: {}, hooks: hooksNamed('migrate-1') },
    } as unknown as Draft;
    const baseline = JSON.stringify(hooksNamed(`${name}-1`)[0]?.object);
    const { signal } = new AbortController();
    expect(await chartChangesHooks(draft, hooksNamed(`${name}-2`), signal, { baseline })).toBe(
      changes,
    );
  },
);
