import { defineConfig } from 'vitest/config';
import '../support/no-downloads.ts';

/** For scripts/record-release.mjs: a recording needs the control plane and terminal of the tests. */
export default defineConfig({
  test: {
    include: ['test/record-release/record.test.ts'],
    globalSetup: ['test/cluster/global-setup.ts'],
    testTimeout: 600_000,
  },
});
