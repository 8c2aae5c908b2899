// Times upgrades on real nodes, with the real XERV.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runOrThrow } from '../scripts/run.mjs';
import { root } from '../scripts/setup.mjs';
import { median } from './measure.mjs';

/**
 * The real nodes are written in TypeScript, so vitest runs the upgrades.
 * @param {string} name a job in test/nodes/by-hand
 * @param {string} directory
 * @returns {Promise<{variant: string, name: string, code: number, seconds: number}[]>} empty if this
 *   machine cannot have real nodes
 */
async function runJob(name, directory) {
  const file = join(directory, name);
  const job = ['--config', 'test/nodes/by-hand/vitest.config.mts', name];
  await runOrThrow(process.execPath, ['scripts/test.mjs', ...job, '--maxConcurrency=4'], {
    cwd: root,
    env: { ...process.env, UPGRADE_TIMES: file },
  });
  const text = await readFile(file, 'utf8').catch(() => '');
  return JSON.parse(`[${text.trim().replaceAll('\n', ',')}]`);
}

/** @param {{seconds: number}[]} runs */
const medianSeconds = (runs) => median(runs.map(({ seconds }) => seconds));

/**
 * Upgrades a release with a slip in its values, with this program and with helm.
 * @param {string} directory
 */
export async function compareSlips(directory) {
  const runs = await runJob('time-slips', directory);
  if (runs.length === 0) return undefined;
  const ours = runs.filter(({ variant }) => variant === 'program');
  const helms = runs.filter(({ variant }) => variant === 'helm');
  return {
    count: ours.length,
    seconds: medianSeconds(ours),
    helmSeconds: medianSeconds(helms),
    helmSuccesses: helms.filter(({ code }) => code === 0).length,
  };
}

/**
 * Upgrades healthy releases with and without the pause after each new pod.
 * @param {string} directory
 */
export async function comparePauses(directory) {
  const runs = await runJob('time-pauses', directory);
  return [...new Set(runs.map(({ name }) => name))].map((name) => {
    const secondsOf = (/** @type {string} */ variant) =>
      medianSeconds(runs.filter((run) => run.name === name && run.variant === variant));
    return { name, seconds: secondsOf('pause'), baselineSeconds: secondsOf('no pause') };
  });
}
