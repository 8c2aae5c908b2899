import { delimiter, join } from 'node:path';
import { defineConfig } from 'vitest/config';
import type { Reporter } from 'vitest/node';

/**
 * Where real processes and pods take part, a machine that stalls for a while must not fail a whole
 * run in CI; the report names what needed a second try. At a desk each failure is shown at once.
 */
const retry = process.env.CI === 'true' ? 1 : 0;

const setupFiles = ['test/support/seed.ts'];

// The control plane, helm and kubectl spend a third of their time on garbage collection otherwise.
Object.assign(process.env, { GOGC: '400', GOMEMLIMIT: '700MiB' });

// As after a global install, so that printed commands begin with the program's name.
process.env.PATH = [join(import.meta.dirname, 'test/support/bin'), process.env.PATH].join(
  delimiter,
);

/** Ends a run with the line that CI counts the tests by. */
const closingLine: Reporter = {
  onTestRunEnd(modules, errors) {
    const count = { passed: 0, failed: errors.length, skipped: 0, pending: 0 };
    for (const module of modules) {
      // A file that could not be loaded has no test that failed.
      count.failed += module.errors().length;
      for (const test of module.children.allTests()) {
        count[test.result().state] += 1;
        if (test.diagnostic()?.flaky)
          console.log(
            `Passed only on its second try: ${module.relativeModuleId} > ${test.fullName}`,
          );
      }
    }
    console.log(`${count.passed} passed, ${count.failed} failed, ${count.skipped} skipped`);
  },
};

export default defineConfig({
  test: {
    reporters: ['default', closingLine],
    // Most tests wait for pods and processes; on two cores vitest would take one worker.
    maxWorkers: 4,
    projects: [
      {
        test: {
          name: 'unit',
          setupFiles,
          include: ['test/unit/**/*.test.ts'],
          // Files share what they import, which halves the time.
          isolate: false,
          testTimeout: 60_000,
        },
      },
      {
        test: {
          name: 'chart',
          setupFiles,
          include: ['test/chart/**/*.test.ts'],
          isolate: false,
          // Tests that run side by side start a helm each, and share the cores.
          testTimeout: 180_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'cluster',
          setupFiles,
          retry,
          include: ['test/cluster/**/*.test.ts'],
          isolate: false,
          globalSetup: ['test/cluster/global-setup.ts'],
          // Most take seconds; a rollout pod by pod takes minutes where others use the cores too.
          testTimeout: 300_000,
          // The first run of a machine builds the control plane, which takes minutes.
          hookTimeout: 900_000,
        },
      },
      {
        test: {
          name: 'histories',
          include: ['test/histories/**/*.test.ts'],
          maxConcurrency: Number(process.env.HISTORIES_AT_ONCE ?? 3),
          // Each command has a time limit, and so has the search for a shorter history.
          testTimeout: 0,
          hookTimeout: 900_000,
        },
      },
      {
        test: {
          name: 'nodes',
          retry,
          include: ['test/nodes/**/*.test.ts'],
          globalSetup: ['test/nodes/global-setup.ts'],
          // Each preset is installed, upgraded, rolled back and uninstalled, with real containers.
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'terminal',
          retry,
          include: ['test/terminal/**/*.test.ts'],
          isolate: false,
          globalSetup: ['test/cluster/global-setup.ts'],
          // The program several times over, with a helm and a kubectl each, on shared cores.
          testTimeout: 300_000,
          hookTimeout: 900_000,
        },
      },
    ],
  },
});
