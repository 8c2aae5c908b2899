import { expect, test } from 'vitest';
import { openLabWithAddOns } from '../../../support/memory/add-on-lab.ts';

test.each([
  ['--mesh istio --istio-revision canary', '20 requests per second'],
  ['--service-monitor', 'TargetDown'],
])('the review of an install with %s names the limit: %s', async (flags, limit) => {
  const { run } = await openLabWithAddOns();
  const reviewOf = async (more: string) =>
    (await run(`install --dry-run ${more}`)).text.replace(/\s+/g, ' ');
  expect(await reviewOf(flags)).toContain(limit);
  expect(await reviewOf('')).not.toContain(limit);
});
