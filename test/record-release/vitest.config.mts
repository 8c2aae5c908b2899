import { defineConfig } from 'vitest/config';

/** For scripts/record-release.mjs: a recording needs the control plane and terminal of the tests. */
export default defineConfig({
  test: {
    include: ['test/record-release/record.test.ts'],
    globalSetup: ['test/cluster/global-setup.ts'],
    testTimeout: 600_000,
  },
});
