import { defineConfig } from 'vitest/config';
import '../support/no-downloads.ts';

/** The real add-ons, apart from all other tests: compiling them takes half an hour. */
export default defineConfig({
  test: {
    include: ['test/addons/**/*.test.ts'],
    setupFiles: ['test/support/fail-on-warnings.ts'],
    testTimeout: 300_000,
    // The first run of a machine builds the control plane and the add-ons.
    hookTimeout: 2_400_000,
    // Each file starts a control plane of its own.
    fileParallelism: false,
  },
});
