import { appendFileSync } from 'node:fs';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import { causeOf } from './retry.ts';

const slowestShown = 10;

/**
 * Ends a run with its slowest files, and the line that CI counts the tests by.
 * @param belongs false for a test of the other half, which vitest reports as skipped
 */
export function summary(belongs: (test: TestCase) => boolean): Reporter {
  return {
    onTestRunEnd(modules, errors) {
      const count = { passed: 0, failed: errors.length, skipped: 0, pending: 0 };
      printSlowest(modules);
      for (const module of modules) {
        // A file that failed to load has no failed test, nor has a block whose hook threw.
        for (const block of [module, ...module.children.allSuites()])
          count.failed += block.errors().length;
        for (const test of [...module.children.allTests()].filter(belongs)) {
          count[test.result().state] += 1;
          if (!test.diagnostic()?.flaky) continue;
          const cause = causeOf(test.result().errors?.at(-1)?.message ?? '');
          console.log(
            `Passed only on its second try (${cause}): ${module.relativeModuleId} > ${test.fullName}`,
          );
        }
      }
      console.log(`${count.passed} passed, ${count.failed} failed, ${count.skipped} skipped`);
      // .ci/run adds up both halves.
      const file = process.env.XERV_DEPLOY_TEST_COUNTS;
      if (file) appendFileSync(file, `${count.passed} ${count.failed} ${count.skipped}\n`);
    },
  };
}

function printSlowest(modules: readonly TestModule[]): void {
  const slowest = modules
    .map((module) => {
      const { collectDuration, duration } = module.diagnostic();
      return { file: module.relativeModuleId, seconds: (collectDuration + duration) / 1000 };
    })
    .sort((one, other) => other.seconds - one.seconds)
    .slice(0, slowestShown);
  console.log('Slowest files:');
  for (const { file, seconds } of slowest)
    console.log(`${seconds.toFixed(0).padStart(6)} s  ${file}`);
}
