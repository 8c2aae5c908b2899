// Upgrades a release with a slip in its values on real nodes, with this program and with helm.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runOrThrow } from '../scripts/run.mjs';
import { root } from '../scripts/setup.mjs';
import { median } from './measure.mjs';

/**
 * The real nodes are written in TypeScript, so vitest runs the upgrades.
 * @param {string} directory
 * @returns {Promise<{count: number, seconds: number, helmSeconds: number, helmSuccesses: number} | undefined>}
 *   the times are medians; undefined if this machine cannot have real nodes
 */
export async function compareSlips(directory) {
  const file = join(directory, 'slip-times');
  const job = ['--config', 'test/nodes/by-hand/vitest.config.mts', 'time-slips'];
  await runOrThrow(process.execPath, ['scripts/test.mjs', ...job, '--maxConcurrency=4'], {
    cwd: root,
    env: { ...process.env, SLIP_TIMES: file },
  });
  const text = await readFile(file, 'utf8').catch(() => '');
  if (!text) return undefined;
  /** @type {{by: string, code: number, seconds: number}[]} */
  const runs = JSON.parse(`[${text.trim().replaceAll('\n', ',')}]`);
  const ours = runs.filter(({ by }) => by === 'program');
  const helms = runs.filter(({ by }) => by === 'helm');
  return {
    count: ours.length,
    seconds: median(ours.map(({ seconds }) => seconds)),
    helmSeconds: median(helms.map(({ seconds }) => seconds)),
    helmSuccesses: helms.filter(({ code }) => code === 0).length,
  };
}
