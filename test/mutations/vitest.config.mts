import { defineConfig } from 'vitest/config';
import '../support/no-downloads.ts';
import '../support/home.ts';

/** The tests of `npm test` that concern the files in stryker.json. */
export default defineConfig({
  test: {
    include: [
      'test/unit/promises/{consent,data,rerun-limits,rollback,secrets,target}.test.ts',
      'test/unit/apply/{delete-secrets,uninstall/delete-claims}.test.ts',
      'test/unit/plan/{on-failure,summary/dangers,compare/data,values-file/ownership}.test.ts',
      'test/unit/values/{mask,masked-manifest}.test.ts',
    ],
    setupFiles: ['test/support/seed.ts'],
    isolate: false,
    testTimeout: 180_000,
  },
});
