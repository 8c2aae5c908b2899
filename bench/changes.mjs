// Installs, upgrades and inspects the preset production-raft on a far API server, in turn with a baseline.
import { join } from 'node:path';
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
// The default API key stays on, because new users get it. Each question to a pod then needs `kubectl exec`.
const ownInstall = ['install', '--preset', 'production-raft'];
const threeMembers = ['--set', 'replicaCount=3'];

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

/**
 * Deploys the same file again, as a CI job does after a commit that has changed something else.
 * @param {Setting} setting @param {{rounds: number}} times
 */
export async function compareIdleDeploys(setting, times) {
  const { helm, directory, farEnv, nearEnv } = setting;
  await runQuietly(helm, [...helmInstall, ...threeMembers, '-n', 'by-helm'], nearEnv);
  await runOwn(setting, 'idle', [...ownInstall, ...threeMembers], nearEnv);
  const byHelm = {
    name: 'helm upgrade --install --wait',
    run: () => runQuietly(helm, [...helmInstall, ...threeMembers, '-n', 'by-helm'], farEnv),
  };
  const byUs = {
    name: 'a deploy that changes nothing on three Raft members, API server 100 ms away',
    run: () => runOwn(setting, 'idle', ['install', '-f', join(directory, 'idle.yaml')]),
  };
  return compare(byHelm, [byUs], times);
}

/** @param {Setting} setting @param {{rounds: number}} times */
export async function compareStatus(setting, times) {
  const { program, helm, farEnv, nearEnv } = setting;
  await runOwn(setting, 'xerv', [...ownInstall, ...threeMembers], nearEnv);
  const byHelm = {
    name: 'helm status',
    run: () => runQuietly(helm, ['status', 'xerv', '-n', 'xerv'], farEnv),
  };
  const byUs = {
    name: '`status` of three Raft members, API server 100 ms away',
    run: () => runQuietly(process.execPath, [program, 'status'], farEnv),
  };
  return compare(byHelm, [byUs], times);
}

/** Both commands find a hotfix that the file lacks. @param {Setting} setting @param {{rounds: number}} times */
export async function compareUpdates(setting, times) {
  const { program, directory, farEnv, nearEnv } = setting;
  await runOwn(setting, 'update', [...ownInstall, ...threeMembers], nearEnv);
  /** @param {NodeJS.ProcessEnv} env @param {string[]} args */
  const run = (env, ...args) =>
    runQuietly(process.execPath, [program, ...args, '-n', 'update'], env);
  await run(nearEnv, 'upgrade', '--set', 'podLabels.hot=fix', '--values-out', '/dev/null', '--yes');
  const env = { ...farEnv, XERV_DEPLOY_VALUES_OUT: join(directory, 'update.yaml') };
  const byUs = {
    name: '`update-files --dry-run` after a hotfix, API server 100 ms away',
    run: () => run(env, 'update-files', '--dry-run'),
  };
  return compare({ name: 'status', run: () => run(env, 'status') }, [byUs], times);
}
