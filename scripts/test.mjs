// `npm test`: sets up what is missing, then runs the checks and the core tests.
//
//   npm test                     checks, the quick unit and chart tests, and the journeys
//   npm run test:slow            the slower tests that `npm test` leaves out
//   npm run test:slow -- nodes   one of its stages
//   npm run test:extended        random runs, repeats and the slowest tests
//   npm test -- test/unit        only these tests, whatever their tags, without the checks
//   npm run test:quick           the tests that need no cluster
//   npm run test:newest          the cluster and terminal tests on the newest Kubernetes and helm
//   npm run test:addons          the real add-ons: Istio, KEDA, Prometheus and others
//   npm run test:windows         Windows builds under Wine
import { join } from 'node:path';
import { cacheDirectory } from './cache.mjs';
import { certificatesForGo } from './programs/go-certificates.mjs';
import { run } from './run.mjs';
import { root, say, setUp } from './setup.mjs';

const args = process.argv.slice(2);
const [mode = '', ...names] = args;

/**
 * The projects of `test:slow` and `test:extended`, in the groups that run together. vitest keeps every
 * project's cluster up for a whole run: idle ones still take CPU time, and busy ones starve real containers.
 * It starts a run's files in the alphabetical order of their projects, so `unit` meets only the last files of `nodes`.
 */
const stages = {
  cluster: ['chart', 'cluster'],
  terminal: ['histories', 'terminal'],
  nodes: ['nodes', 'unit'],
};

// The set-up and the tests read this through `ensureTestedPrograms`.
if (args.includes('--mode=quick')) process.env.XERV_DEPLOY_TEST_QUICK = '1';
await setUp({ forTests: true });
// Not a static import: it needs the npm packages.
const { ensureTools } = await import('./tools.mjs');
await ensureTools({ log: say });
if (args.length === 0) process.exitCode = (await runChecks()) || (await runTests(['--mode=core']));
else if (['--mode=slow', '--mode=extended'].includes(mode) && names.every((name) => name in stages))
  process.exitCode = await runStages();
else process.exitCode = await runTests(args);

/** @returns {Promise<number>} an exit code, as below */
async function runChecks() {
  say('Checking types, lint and format, dead code and what would be published');
  return (await run('npm', ['run', '--silent', 'check'], { cwd: root })).code;
}

async function runStages() {
  let code = 0;
  for (const [stage, projects] of Object.entries(stages)) {
    if (names.length > 0 && !names.includes(stage)) continue;
    code = (await runTests([mode, ...projects.map((name) => `--project=${name}`)])) || code;
    // Failed tests end with 1. Anything else, such as Ctrl+C, ends all stages.
    if (code > 1) break;
  }
  if (code === 1) say('Some tests failed. The summary of each stage above names them.');
  return code;
}

/**
 * vitest builds the control plane if a test needs it: test/cluster/global-setup.ts.
 * @param {readonly string[]} selection vitest's arguments
 */
async function runTests(selection) {
  const vitest = join(root, 'node_modules/vitest/vitest.mjs');
  // Go fetches the CRDs within vitest, where NODE_EXTRA_CA_CERTS is no longer set.
  const certificates = await certificatesForGo({ cacheDirectory: cacheDirectory() });
  const { code } = await run(process.execPath, [vitest, 'run', ...selection], {
    cwd: root,
    // Node reads this file at every start, which takes longer than the tested commands.
    env: { ...process.env, ...certificates, NODE_EXTRA_CA_CERTS: undefined },
  });
  return code;
}
