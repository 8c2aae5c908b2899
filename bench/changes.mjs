// Installs, upgrades and inspects the preset production-raft on a far API server, in turn with a baseline.
import { join } from 'node:path';
import { buildCommit } from '../scripts/build-commit.mjs';
import { root } from '../scripts/setup.mjs';
import { compare, runQuietly } from './measure.mjs';

/**
 * @typedef {object} Setting
 * @property {string} program
 * @property {string} helm
 * @property {string} kubectl
 * @property {string} directory for values files
 * @property {NodeJS.ProcessEnv} farEnv for what is measured
 * @property {NodeJS.ProcessEnv} nearEnv the same cluster without the delay, to set up and clean up
 */

const chart = join(root, 'charts/xerv');
const helmInstall = [
  ...['upgrade', '--install', 'xerv', chart, '-f', join(root, 'presets/production-raft.yaml')],
  ...['--create-namespace', '--wait'],
];
// helm installs no API key either, so both make the same objects.
const ownInstall = ['install', '--preset', 'production-raft', '--no-require-api-key'];

/** @param {Setting} setting @param {string} namespace @param {string[]} args */
function runOwn({ program, directory, farEnv }, namespace, args, env = farEnv) {
  const values = join(directory, `${namespace}.yaml`);
  const more = ['-n', namespace, '--yes', '--values-out', values];
  return runQuietly(process.execPath, [program, ...args, ...more], env);
}

/** Each install gets a new namespace. @param {Setting} setting @param {{rounds: number}} times */
export function compareInstalls(setting, times) {
  const { helm, kubectl, farEnv, nearEnv } = setting;
  let count = 0;
  const namespace = () => `bench-${count}`;
  const byHelm = {
    name: 'helm upgrade --install --wait',
    run: () => runQuietly(helm, [...helmInstall, '-n', namespace()], farEnv),
  };
  const byUs = {
    name: '`install` of `production-raft`, API server 100 ms away',
    run: () => runOwn(setting, namespace(), ownInstall),
  };
  const cleanUp = async () => {
    await runQuietly(helm, ['uninstall', 'xerv', '-n', namespace(), '--wait'], nearEnv);
    await runQuietly(kubectl, ['delete', 'pvc', '--all', '-n', namespace()], nearEnv);
    count += 1;
  };
  return compare(byHelm, [byUs], { ...times, between: cleanUp });
}

/**
 * Each has its own release. Another log level replaces all five pods, one at a time.
 * @param {Setting} setting @param {{rounds: number}} times
 */
export async function compareUpgrades(setting, times) {
  const { helm, farEnv, nearEnv } = setting;
  await runQuietly(helm, [...helmInstall, '-n', 'by-helm'], nearEnv);
  await runOwn(setting, 'by-us', ownInstall, nearEnv);
  let runs = 0;
  const set = () => ['--set', `monitoring.logging.level=${runs++ % 4 < 2 ? 'debug' : 'warn'}`];
  const upgrade = ['upgrade', 'xerv', chart, '-n', 'by-helm', '--reuse-values', '--wait'];
  const byHelm = {
    name: 'helm upgrade --wait',
    run: () => runQuietly(helm, [...upgrade, ...set()], farEnv),
  };
  const byUs = {
    name: '`upgrade` that replaces five Raft members, API server 100 ms away',
    run: () => runOwn(setting, 'by-us', ['upgrade', ...set()]),
  };
  return compare(byHelm, [byUs], times);
}

/** The last release whose `status` ran no checks. */
const withoutChecks = { version: '0.13.0', commit: 'a5dc1f55' };

/** @param {Setting} setting @param {{rounds: number}} times */
export async function compareStatus(setting, times) {
  const { program, directory, farEnv, nearEnv } = setting;
  const source = join(directory, 'earlier');
  await buildCommit(withoutChecks.commit, source);
  await runOwn(setting, 'xerv', ownInstall, nearEnv);
  const statusOf = (/** @type {string} */ name, /** @type {string} */ file) => ({
    name,
    run: () => runQuietly(process.execPath, [file, 'status'], farEnv),
  });
  const earlier = statusOf(
    `status of ${withoutChecks.version}`,
    join(source, 'bin/create-xerv-deploy.js'),
  );
  return compare(earlier, [statusOf('`status`, API server 100 ms away', program)], times);
}
