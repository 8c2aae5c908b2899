import { expect, test } from 'vitest';
import { bundledChartVersion } from '../../../../src/base/bundled-chart.ts';
import type { RevisionState } from '../../../../src/release/record/working-revisions.ts';
import type { ReleaseStatus } from '../../../../src/release/status/release-status.ts';
import { chartDefaults } from '../../../../src/values/chart-values.ts';
import { versionOptions } from '../../../../src/wizard/home/version-options.ts';

const repository = 'localhost:5000/xerv';
const digest = `sha256:${'0'.repeat(64)}`;

function offered(
  chosen: string,
  status: Pick<ReleaseStatus, 'version' | 'health'> & { chartVersion?: string },
  ...images: readonly (readonly [RevisionState, object])[]
) {
  const release = { chartVersion: status.chartVersion ?? bundledChartVersion };
  const revisions = images.map(([state, image], index) => ({
    revision: index + 1,
    state,
    record: {
      values: { image: { repository, ...image } },
      chartValues: chartDefaults,
      appVersion: '0.1.0',
    },
  }));
  return versionOptions(chosen, { ...status, release } as ReleaseStatus, revisions);
}

test('offers the running version, the program’s version, and each earlier one once', () => {
  const options = offered(
    `${repository}:0.3.0`,
    { version: '0.2.0', health: 'failing' },
    ['ran', { repository: 'xerv', tag: '0.1.1' }],
    ['ran', { tag: '0.2.0', digest }],
    ['ran', { tag: '0.2.0', digest }],
    ['failed', { tag: '0.3.0' }],
  );
  expect(options.map(({ value, label, hint }) => [value, label, hint])).toEqual([
    [`${repository}:0.2.0@${digest}`, '0.2.0 by digest', 'keep it'],
    [`${repository}:0.1.0`, '0.1.0', 'comes with this program'],
    [`${repository}:0.3.0`, '0.3.0', 'failed in revision 4'],
    ['xerv:0.1.1', '0.1.1 from xerv', 'ran in revision 1'],
  ]);
});

test('the version that runs still offers a newer chart, and the end of a change', () => {
  const status = { version: '0.1.0', health: 'progressing', chartVersion: '0.1.0' } as const;
  expect(offered(`${repository}:0.1.0`, status, ['ran', {}]).map(({ hint }) => hint)).toEqual([
    `keep it, finish the last change, upgrade the chart to ${bundledChartVersion}`,
  ]);
});
