import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { delimiter, join } from 'node:path';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import type { TestCase } from 'vitest/node';
import './test/support/home.ts';
import './test/support/no-downloads.ts';
import { retryOn } from './test/support/retry.ts';
import { summary } from './test/support/summary.ts';

type Project = NonNullable<TestProjectInlineConfiguration['test']>;

const failOnWarnings = 'test/support/fail-on-warnings.ts';
const setupFiles = ['test/support/seed.ts', 'test/support/forget-passwords.ts', failOnWarnings];

// The control plane, helm and kubectl spend a third of their time on garbage collection otherwise.
Object.assign(process.env, { GOGC: '400', GOMEMLIMIT: '1500MiB' });

// As after a global install, so that printed commands begin with the program's name.
process.env.PATH = [join(import.meta.dirname, 'test/support/bin'), process.env.PATH].join(
  delimiter,
);

/** One for each folder of `test/`. A project's global set-up runs only if one of its files does. */
const projects: Readonly<Record<string, Project>> = {
  unit: {
    setupFiles,
    // Files share what they import, which halves the time. So `vi.mock` can come too late: use `vi.spyOn`.
    isolate: false,
    // The slowest tests take 15 seconds alone, and five times as long beside a starting cluster.
    testTimeout: 180_000,
  },
  chart: {
    setupFiles,
    isolate: false,
    // Tests that run side by side start a helm each, and share the cores.
    testTimeout: 180_000,
    hookTimeout: 300_000,
  },
  cluster: {
    setupFiles,
    ...retryOn('cluster'),
    isolate: false,
    globalSetup: ['test/cluster/global-setup.ts'],
    maxConcurrency: Number(process.env.ROLLOUTS_AT_ONCE ?? 10),
    // Most take seconds; a rollout pod by pod takes minutes where others use the cores too.
    testTimeout: 300_000,
    // The first run of a machine builds the control plane, which takes minutes.
    hookTimeout: 900_000,
  },
  histories: {
    maxConcurrency: Number(process.env.HISTORIES_AT_ONCE ?? 3),
    // Each command has a time limit, and so has the search for a shorter history.
    testTimeout: 0,
    hookTimeout: 900_000,
  },
  nodes: {
    ...retryOn('nodes'),
    globalSetup: ['test/nodes/global-setup.ts'],
    // Each preset is installed, upgraded, rolled back and uninstalled, with real containers.
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
  terminal: {
    ...retryOn('cluster'),
    isolate: false,
    globalSetup: ['test/cluster/global-setup.ts'],
    // The program several times over, with a helm and a kubectl each, on shared cores.
    testTimeout: 300_000,
    hookTimeout: 900_000,
  },
};

/** `npm test` runs these projects, and of the others the tests with this tag. */
const coreProjects = ['unit', 'chart'];
const journey = 'journey';
/** This tag moves a test of those projects to `npm run test:slow`. */
const slow = 'slow';
/** `npm run test:extended` runs the tests with this tag, and `.ci/run` leaves them out. */
const extended = 'extended';

/** `npm run test:newest` runs these projects, except the tests that compare recordings of 1.34. */
const newestProjects = ['cluster', 'terminal'];
const recordings = 'test/cluster/recorded-*.test.ts';

/**
 * Selects the tests of a project. `npm test` has the mode `core`, and `npm run test:NAME` has NAME.
 * vitest's types know `tagsFilter` only for a whole run, but it reads the filter of each project.
 */
function select(name: string, mode: string): Project & { tagsFilter?: string[] } {
  const include = [`test/${name}/**/*.test.ts`];
  const isCore = coreProjects.includes(name);
  // All tests of these files have the tag `slow`, so `npm test` need not load them.
  const exclude = [`test/${name}/**/*.slow.test.ts`];
  switch (mode) {
    case 'core':
      return isCore ? { include, exclude, tagsFilter: [`!${slow}`] } : selectByTag(name, journey);
    case 'slow':
      return isCore
        ? { ...selectByTag(name, slow), tagsFilter: [`${slow} && !${extended}`] }
        : { include, tagsFilter: [`!${journey} && !${extended}`] };
    case 'extended':
      return selectByTag(name, extended);
    case 'quick':
      return { include: isCore ? include : [] };
    case 'newest':
      return { include: newestProjects.includes(name) ? include : [], exclude: [recordings] };
    default:
      return { include };
  }
}

/** Finds the files by their text, because vitest would start a file's cluster to read its tags. */
function selectByTag(name: string, tag: string) {
  const folder = join(import.meta.dirname, 'test', name);
  const tagged = new RegExp(`(?:tags\\b.*'|@module-tag )${tag}\\b`);
  const include = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.test.ts'))
    .filter((file) => tagged.test(readFileSync(join(folder, file), 'utf8')))
    .map((file) => `test/${name}/${file.replaceAll('\\', '/')}`);
  return { include, tagsFilter: [tag] };
}

function belongs({ tags, project }: TestCase, mode: string): boolean {
  const isCore = coreProjects.includes(project.name)
    ? !tags.includes(slow)
    : tags.includes(journey);
  if (mode === 'core') return isCore;
  if (mode === 'slow') return !isCore && !tags.includes(extended);
  return mode !== 'extended' || tags.includes(extended);
}

export default defineConfig(({ mode }) => {
  // The global set-up and the tests read this through `ensureTestedPrograms`.
  if (mode === 'newest') process.env.XERV_DEPLOY_TEST_NEWEST = '1';
  const isWholeRun = ['core', 'slow', 'extended', 'newest'].includes(mode);
  return {
    test: {
      reporters: [
        isWholeRun ? 'minimal' : 'default',
        summary((test) => belongs(test, mode), mode === 'core' ? 45 : 300),
      ],
      hideSkippedTests: isWholeRun,
      // Most tests wait for pods and processes; on two cores vitest would take one worker.
      // The tests of `npm test` mostly compute, and each further worker loads and compiles all code again.
      maxWorkers: mode === 'core' ? Math.min(availableParallelism() + 1, 4) : 4,
      projects: Object.entries(projects).map(([name, project]) => ({
        test: {
          name,
          tags: [{ name: journey }, { name: slow }, { name: extended }, { name: 'strict' }],
          setupFiles: [failOnWarnings],
          ...project,
          ...select(name, mode),
        },
      })),
    },
  };
});
