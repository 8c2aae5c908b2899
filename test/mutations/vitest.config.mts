import { defineConfig } from 'vitest/config';
import '../support/no-downloads.ts';
import '../support/home.ts';

/** The unit tests that concern the files in stryker.json, including their slow tables. */
export default defineConfig({
  test: {
    include: [
      'test/unit/promises/{consent,data,rerun-limits,rollback,secrets,target}.test.ts',
      'test/unit/apply/{delete-secrets,uninstall/delete-claims}.test.ts',
      'test/unit/plan/{on-failure,summary/dangers,compare/data,values-file/ownership.slow}.test.ts',
      'test/unit/values/{mask,masked-manifest}.test.ts',
    ],
    tags: [{ name: 'slow' }, { name: 'extended' }],
    setupFiles: ['test/support/seed.ts'],
    isolate: false,
    testTimeout: 180_000,
  },
});
