import { defineConfig } from 'vitest/config';
import '../support/no-downloads.ts';

/** Windows builds under Wine, apart from all other tests: they need Wine, and minutes to compile. */
export default defineConfig({
  test: {
    include: ['test/windows/**/*.test.ts'],
    setupFiles: ['test/support/fail-on-warnings.ts'],
    globalSetup: ['test/cluster/global-setup.ts'],
    testTimeout: 900_000,
    // The first run of a machine compiles kubectl and helm.
    hookTimeout: 2_400_000,
  },
});
