// Measures speed and size of the program, and prints the rows of docs/performance.md:
// node bench/limits.mjs [ROUNDS] [PART…]. All parts take over half an hour on an otherwise idle machine.
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawn } from '@lydell/node-pty';
import { startControlPlane } from '../scripts/control-plane/start.mjs';
import { runOrThrow } from '../scripts/run.mjs';
import { root, say, setUp } from '../scripts/setup.mjs';
import { compareWithApiKey } from './api-key.mjs';
import {
  compareIdleDeploys,
  compareInstalls,
  compareStatus,
  compareUpdates,
  compareUpgrades,
} from './changes.mjs';
import { addLatency } from './far-server.mjs';
import { copyRelease, fillCluster } from './large-cluster.mjs';
import { compare, runQuietly } from './measure.mjs';
import { comparePauses, compareSlips } from './real-nodes.mjs';
import { compareWatches } from './watch.mjs';

/** @typedef {import('./measure.mjs').Contender} Contender */

const noRealNodes = 'Skipped: this machine cannot have real nodes. See docs/setup.md.';

/** Each starts only the control planes that it needs. @type {Record<string, () => Promise<void>>} */
const parts = {
  'start-up': () => onCluster('start-up', measureStart),
  check: () => onCluster('check', measureCheck),
  install: () => onCluster('install', measureInstall),
  upgrade: () => onCluster('upgrade', measureUpgrade),
  idle: () => onCluster('idle', measureIdleDeploy),
  status: () => onCluster('status', measureStatus),
  'update-files': () => onCluster('update-files', measureUpdate),
  slips: measureSlips,
  pauses: measurePauses,
  watch: () => onCluster('watch', measureWatch),
  large: measureLarge,
  list: measureList,
  logs: measureLogs,
  'api-key': measureApiKey,
  package: measurePackage,
};
const rounds = process.argv.slice(2).find((word) => /^[1-9]\d*$/.test(word));
const chosen = process.argv.slice(2).filter((word) => word !== rounds);
if (!chosen.every((name) => Object.hasOwn(parts, name))) {
  say(`Usage: node bench/limits.mjs [ROUNDS] [${Object.keys(parts).join('] [')}]`);
  process.exit(2);
}

/** @param {number} usual rounds without the argument ROUNDS: more for quick commands */
const times = (usual) => ({ rounds: Number(rounds ?? usual) });

const { programs, helm4, kubectl } = await setUp();
await using temporary = await mkdtempDisposable(join(tmpdir(), 'xerv-bench-'));
const directory = temporary.path;
const start = (/** @type {string} */ name, count = 3) =>
  startControlPlane({ programs, directory: join(directory, name), nodes: { count } });
const node = process.execPath;
const program = join(root, 'bin/create-xerv-deploy.js');
const presets = ['production-raft', 'istio', 'observability'].flatMap((name) => ['--preset', name]);

/** @param {string} kubeconfig */
const environment = (kubeconfig) => ({
  ...process.env,
  KUBECONFIG: kubeconfig,
  XERV_DEPLOY_HELM: helm4,
  XERV_DEPLOY_KUBECTL: kubectl,
});

/** @type {Contender} */
const bareNode = { name: 'node -e 0', run: () => runQuietly(node, ['-e', '0']) };

/** @param {string} kubeconfig @param {string} name @returns {Contender} */
const check = (kubeconfig, name, peakFile = '') => ({
  name,
  run: () =>
    runQuietly(
      node,
      [...(peakFile ? [reportPeakMemory] : []), program, 'check', ...presets],
      { ...environment(kubeconfig), PEAK_FILE: peakFile },
      // Exit code 3 is fine: without Istio the check fails, but it still does all its work.
      [0, 3],
    ),
});

/** Node option that makes the measured process write its peak memory to PEAK_FILE. */
const reportPeakMemory = `--import=data:text/javascript,${encodeURIComponent(
  `import { writeFileSync } from 'node:fs';
process.on('exit', () => writeFileSync(process.env.PEAK_FILE, String(process.resourceUsage().maxRSS)));`,
)}`;

/** The table of docs/performance.md. @type {string[]} */
const rows = [];
/** What is slower or larger than it should be. @type {string[]} */
const exceeded = [];
/**
 * @param {string} name
 * @param {string} measured
 * @param {boolean} isFine
 * @param {string} limit
 */
function addRow(name, measured, isFine, limit) {
  rows.push(`| ${name} | ${measured} |`);
  if (!isFine) exceeded.push(`${name}: ${measured}, limit ${limit}`);
}
/**
 * @param {number} limit
 * @param {Awaited<ReturnType<typeof compare>>} results
 */
function addRows(limit, results) {
  for (const { name, baseline, milliseconds, ratio } of results) {
    const measured = `${milliseconds.toFixed(0)} ms, ${ratio.toFixed(ratio < 2 ? 2 : 1)} × \`${baseline}\``;
    addRow(name, measured, ratio <= limit, String(limit));
  }
}

/** Measures the time until the wizard prints its first word. @param {string} kubeconfig */
function firstText(kubeconfig) {
  /** @type {(() => Promise<unknown>) | undefined} */
  let end;
  return {
    name: 'first text of the wizard',
    run: () =>
      new Promise((resolve) => {
        const env = { ...environment(kubeconfig), TERM: 'xterm-256color', CI: 'false' };
        const wizard = spawn(node, [program], { cols: 100, rows: 30, cwd: directory, env });
        const ended = new Promise((left) => wizard.onExit(left));
        let output = '';
        wizard.onData((data) => {
          output += data;
          // biome-ignore lint/suspicious/noControlCharactersInRegex: escape sequences do not count as text
          if (/\w/.test(output.replaceAll(/\u001b\[[\d;?]*[a-zA-Z]?/g, ''))) resolve(undefined);
        });
        end = () => {
          wizard.kill('SIGTERM');
          return ended;
        };
      }),
    end: async () => end?.(),
  };
}

/** @typedef {{near: string, far: string}} Kubeconfigs of one cluster; the far one is 100 ms away */

/** @param {string} name @param {(kubeconfigs: Kubeconfigs) => Promise<void>} measure */
async function onCluster(name, measure) {
  const cluster = await start(name, 6);
  const far = await addLatency(cluster, 100);
  try {
    await measure({ near: cluster.kubeconfig, far: far.kubeconfig });
  } finally {
    far.stop();
    await cluster.stop();
  }
}

/** @param {Kubeconfigs} kubeconfigs */
async function measureStart({ near }) {
  const wizard = firstText(near);
  addRows(15, await compare(bareNode, [wizard], { ...times(15), between: wizard.end }));
  const offline = [['--version'], ['--help'], ['presets'], ['explain']].map((args) => ({
    name: `\`${args.join(' ')}\``,
    run: () => runQuietly(node, [program, ...args], environment(near)),
  }));
  addRows(6, await compare(bareNode, offline, times(15)));
}

/** @param {Kubeconfigs} kubeconfigs */
async function measureCheck({ near, far }) {
  const byKubectl = (/** @type {string} */ kubeconfig, /** @type {string[]} */ ...args) => ({
    name: `kubectl ${args.join(' ')}`,
    run: () => runQuietly(kubectl, args, environment(kubeconfig)),
  });
  const nearCheck = check(near, '`check` of three presets, cluster on the same machine');
  addRows(10, await compare(byKubectl(near, 'version'), [nearCheck], times(10)));
  const farCheck = check(far, 'the same, API server 100 ms away');
  addRows(4.2, await compare(byKubectl(far, 'get', 'ns'), [farCheck], times(10)));
}

/** @param {Kubeconfigs} kubeconfigs */
function changesOn({ near, far }) {
  const nearEnv = environment(near);
  const farEnv = environment(far);
  return { program, helm: helm4, kubectl, directory, nearEnv, farEnv };
}

/** @param {Kubeconfigs} kubeconfigs */
async function measureInstall(kubeconfigs) {
  addRows(1.85, await compareInstalls(changesOn(kubeconfigs), times(5)));
}

/** @param {Kubeconfigs} kubeconfigs */
async function measureUpgrade(kubeconfigs) {
  addRows(1.7, await compareUpgrades(changesOn(kubeconfigs), times(5)));
}

/** @param {Kubeconfigs} kubeconfigs */
async function measureIdleDeploy(kubeconfigs) {
  addRows(0.8, await compareIdleDeploys(changesOn(kubeconfigs), times(5)));
}

/** @param {Kubeconfigs} kubeconfigs */
async function measureStatus(kubeconfigs) {
  addRows(1.3, await compareStatus(changesOn(kubeconfigs), times(10)));
}

/** @param {Kubeconfigs} kubeconfigs */
async function measureUpdate(kubeconfigs) {
  addRows(1, await compareUpdates(changesOn(kubeconfigs), times(10)));
}

async function measureSlips() {
  const result = await compareSlips(directory);
  if (!result) return say(noRealNodes);
  const { count, seconds, helmSeconds, helmSuccesses } = result;
  const ratio = seconds / helmSeconds;
  const measured = `${seconds.toFixed(0)} s, ${ratio.toFixed(2)} × \`helm upgrade --wait\`, which reports success for ${helmSuccesses || 'none'} of them`;
  const name = `\`upgrade\` explains a mistake in the values, median of ${count} mistakes on real nodes`;
  addRow(name, measured, ratio <= 0.17, '0.17');
}

async function measurePauses() {
  const results = await comparePauses(directory);
  if (results.length === 0) return say(noRealNodes);
  for (const { name, seconds, baselineSeconds } of results) {
    const ratio = seconds / baselineSeconds;
    const measured = `${seconds.toFixed(0)} s. With \`minReadySeconds: 0\`, it takes ${baselineSeconds.toFixed(0)} s (ratio ${ratio.toFixed(2)})`;
    addRow(`\`upgrade\` of ${name} on real nodes`, measured, ratio <= 3, '3');
  }
}

/** @param {Kubeconfigs} kubeconfigs */
async function measureWatch(kubeconfigs) {
  const { many, one } = await compareWatches(changesOn(kubeconfigs));
  const ratio = many.cpuSeconds / one.cpuSeconds;
  const measured = `${many.cpuSeconds.toFixed(1)} s within ${many.seconds.toFixed(0)} s, ${ratio.toFixed(1)} × the CPU time for one pod`;
  addRow('CPU time of an `install` of 100 slow pods', measured, ratio <= 4, '4');
}

async function measureLarge() {
  const small = await start('small');
  const large = await start('large');
  let release = () => {};
  try {
    release = await fillCluster(large, { nodes: 5_000, pods: 50_000 });
    const peakFile = join(directory, 'peak');
    const few = check(small.kubeconfig, 'check on 3 nodes');
    const many = check(large.kubeconfig, '`check` on 5,000 nodes with 50,000 pods', peakFile);
    addRows(2, await compare(few, [many], times(5)));
    const mebibytes = Number(await readFile(peakFile, 'utf8')) / 1024;
    const measured = `${mebibytes.toFixed(0)} MiB`;
    addRow('memory of that `check`', measured, mebibytes <= 110, '110 MiB');
  } finally {
    release();
    await Promise.all([small.stop(), large.stop()]);
  }
}

async function measureList() {
  const cluster = await start('releases');
  const env = environment(cluster.kubeconfig);
  let resume = () => {};
  try {
    const chart = [join(root, 'charts/xerv'), '-f', join(root, 'presets/evaluation.yaml')];
    await runQuietly(helm4, ['install', 'xerv', ...chart, '-n', 'default'], env);
    const get = [
      'get',
      'secret/sh.helm.release.v1.xerv.v1',
      'deployment/xerv',
      '-n',
      'default',
      '-o',
      'json',
    ];
    const [secret, deployment] = JSON.parse(await runOrThrow(kubectl, get, { env })).items;
    resume = await copyRelease(cluster, { secret, deployment }, 199);
    const { releases } = JSON.parse(
      await runOrThrow(node, [program, 'list', '-o', 'json'], { env }),
    );
    if (releases.length !== 200) throw new Error(`list found ${releases.length} of 200 releases`);
    const byHelm = { name: 'helm list -A', run: () => runQuietly(helm4, ['list', '-A'], env) };
    const byUs = {
      name: '`list` of 200 releases',
      run: () => runQuietly(node, [program, 'list'], env),
    };
    addRows(1, await compare(byHelm, [byUs], times(5)));
  } finally {
    resume();
    await cluster.stop();
  }
}

/** The usual size is 10 MiB for each pod, at which the kubelet rotates a log. */
async function measureLogs() {
  const cluster = await start('logs');
  const peakFile = join(directory, 'peak');
  const env = { ...environment(cluster.kubeconfig), PEAK_FILE: peakFile };
  /** @param {number} lines of each pod @param {NodeJS.ProcessEnv} more */
  const peak = async (lines, more) => {
    const annotation = `test.xerv.io/log-lines=${lines}`;
    await runQuietly(kubectl, ['annotate', 'pods', '--all', '--overwrite', annotation], env);
    // The reader starts late: output that does not wait for it would pile up.
    const script = '"$@" | (sleep 5; wc -l)';
    // Without a limit, Node collects garbage late, which looks like a leak. A real leak hits the limit.
    const logs = [
      node,
      '--max-old-space-size=64',
      reportPeakMemory,
      program,
      'logs',
      '-n',
      'default',
    ];
    const read = await runOrThrow('sh', ['-c', script, '-', ...logs], { env: { ...env, ...more } });
    if (Number(read) < 3 * lines) throw new Error(`logs printed only ${read.trim()} lines`);
    return Number(await readFile(peakFile, 'utf8')) / 1024;
  };
  try {
    const chart = [join(root, 'charts/xerv'), '-f', join(root, 'presets/production-raft.yaml')];
    const options = ['--set', 'replicaCount=3', '-n', 'default', '--wait', '--timeout', '1m'];
    await runQuietly(helm4, ['install', 'xerv', ...chart, ...options], env);
    for (const [name, more] of /** @type {const} */ ([
      ['memory of `logs`, 3 pods with 100 MiB each, heap limited to 64 MiB', {}],
      // Without a folder for the proxy's socket, the program works as on Windows.
      ['the same with one kubectl per request', { TMPDIR: '/dev/null/no-such-folder' }],
    ])) {
      const usual = await peak(45_000, more);
      const large = await peak(450_000, more);
      const measured = `${large.toFixed(0)} MiB, ${(large / usual).toFixed(2)} × the memory for 10 MiB of logs per pod`;
      addRow(name, measured, large / usual <= 1.25, '1.25');
    }
  } finally {
    await cluster.stop();
  }
}

async function measureApiKey() {
  const { direct, proxied, mebibytes } = await compareWithApiKey({
    rounds: 1000 * times(5).rounds,
  });
  const measured = `${proxied.toFixed(2)} ms, ${(proxied - direct).toFixed(2)} ms more than without`;
  addRow('a request with the API key', measured, proxied - direct < 1, '1 ms more');
  addRow('memory of its proxy', `${mebibytes.toFixed(0)} MiB`, mebibytes <= 32, '32 MiB');
}

async function measurePackage() {
  const args = ['pack', '--dry-run', '--json', '--ignore-scripts'];
  const [{ size }] = JSON.parse(await runOrThrow('npm', args, { cwd: root }));
  addRow('packed package', `${(size / 1e6).toFixed(2)} MB`, size <= 1.6e6, '1.6 MB');
}

for (const [what, measure] of Object.entries(parts)) {
  if (chosen.length > 0 && !chosen.includes(what)) continue;
  say(`Measuring ${what}`);
  await measure();
}
console.log(['| what | measured |', '| --- | --- |', ...rows].join('\n'));
for (const text of exceeded) say(`Over its limit: ${text}`);
