import { appendFileSync } from 'node:fs';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import { causeOf } from './retry.ts';

const slowestShown = 10;

/**
 * Reports a run's progress. Ends it with its slowest files, and the line that CI counts the tests by.
 * @param belongs false for a test that another command runs, which vitest reports as skipped
 * @param pause the least time between two lines of progress, in seconds
 */
export function summary(belongs: (test: TestCase) => boolean, pause: number): Reporter {
  let files = 0;
  let done = 0;
  let reported = Date.now();
  return {
    onTestRunStart(specifications) {
      files = specifications.length;
    },
    onTestModuleEnd() {
      done += 1;
      if (Date.now() - reported < pause * 1000) return;
      reported = Date.now();
      console.log(`${done} of ${files} files`);
    },
    onTestRunEnd(modules, errors) {
      const count = { passed: 0, failed: 0, skipped: 0, pending: 0 };
      const failures = errors.map(({ message }) => describeFailure('outside a test', message));
      printSlowest(modules);
      for (const module of modules) {
        // A file that failed to load has no failed test, nor has a block whose hook threw.
        for (const block of [module, ...module.children.allSuites()])
          for (const { message } of block.errors())
            failures.push(describeFailure(module.relativeModuleId, message));
        for (const test of [...module.children.allTests()].filter(belongs)) {
          const { state, errors: [error] = [] } = test.result();
          const name = `${module.relativeModuleId} > ${test.fullName}`;
          count[state] += 1;
          if (state === 'failed') failures.push(describeFailure(name, error?.message));
          if (!test.diagnostic()?.flaky) continue;
          const cause = causeOf(test.result().errors?.at(-1)?.message ?? '');
          console.log(`Passed only on its second try (${cause}): ${name}`);
        }
      }
      const { passed, skipped } = count;
      console.log(`${passed} passed, ${failures.length} failed, ${skipped} skipped`);
      // .ci/run adds up both halves, and repeats their failures.
      const file = process.env.XERV_DEPLOY_TEST_COUNTS;
      const lines = [`${passed} ${failures.length} ${skipped}`, ...failures];
      if (file) appendFileSync(file, `${lines.join('\n')}\n`);
    },
  };
}

function describeFailure(name: string, message = ''): string {
  return `Failed: ${name}: ${message}`.replace(/\s+/g, ' ').slice(0, 1500);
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
