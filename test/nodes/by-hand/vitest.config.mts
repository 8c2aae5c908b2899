import { defineConfig } from 'vitest/config';
import '../../support/home.ts';
import '../../support/no-downloads.ts';

/** Jobs that need real nodes but are not tests: no run of the tests includes them. */
export default defineConfig({
  test: {
    include: ['test/nodes/by-hand/*.job.ts'],
    globalSetup: ['test/nodes/global-setup.ts'],
    testTimeout: 600_000,
    hookTimeout: 300_000,
    maxConcurrency: 6,
  },
});
