import { expect, test } from 'vitest';
import type { Draft } from '../../../src/plan/draft.ts';
import { choicesOf } from '../../../src/plan/plan.ts';
import { chartDefaults } from '../../../src/values/chart-values.ts';

/** The row “Image” of the review for a change between two versions of XERV. */
function imageRow(before: string, after: string, image: object = {}) {
  const draft = {
    ...{ chart: { reference: 'xerv', bundled: true }, appVersion: after, chartDefaults },
    effective: { ...chartDefaults, image: { repository: 'ghcr.io/ml-rust/xerv', ...image } },
    live: { appVersion: before, values: {} },
  } as unknown as Draft;
  return choicesOf(draft, { facts: {} }).find(({ label }) => label === 'Image')?.text;
}

test('the review names the image that runs, also if only the chart decides about it', () => {
  expect(imageRow('0.5.0', '0.1.0')).toBe(
    'ghcr.io/ml-rust/xerv:0.1.0 (was ghcr.io/ml-rust/xerv:0.5.0)',
  );
  expect(imageRow('0.1.0', '0.1.0')).toBe('ghcr.io/ml-rust/xerv:0.1.0');
  const digest = `sha256:${'a'.repeat(64)}`;
  expect(imageRow('0.1.0', '0.1.0', { digest })).toBe(
    `ghcr.io/ml-rust/xerv@${digest} (was ghcr.io/ml-rust/xerv:0.1.0)`,
  );
});
