import { spawn } from 'node:child_process';

/**
 * Measures processes alternately, so that the ratios stay right if the machine's speed changes.
 * @typedef {{name: string, run: () => Promise<unknown>}} Contender
 * @param {Contender} baseline
 * @param {readonly Contender[]} contenders
 * @param {{rounds: number, between?: () => Promise<unknown>}} options between: runs after each process
 * @returns {Promise<{name: string, baseline: string, milliseconds: number, ratio: number}[]>}
 *   medians; the ratio is the median of the rounds' ratios
 */
export async function compare(baseline, contenders, { rounds, between = async () => {} }) {
  const all = [baseline, ...contenders];
  /** @type {number[][]} */
  const times = all.map(() => []);
  for (let round = -1; round < rounds; round += 1) {
    for (const [index, contender] of all.entries()) {
      const start = performance.now();
      await contender.run();
      // The first round warms the caches.
      if (round >= 0) times[index]?.push(performance.now() - start);
      await between();
    }
  }
  const [own = [], ...others] = times;
  return contenders.map(({ name }, index) => {
    const taken = others[index] ?? [];
    return {
      name,
      baseline: baseline.name,
      milliseconds: median(taken),
      ratio: median(taken.map((time, round) => time / (own[round] ?? Number.NaN))),
    };
  });
}

/** @param {readonly number[]} numbers */
export function median(numbers) {
  const sorted = numbers.toSorted((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? Number.NaN;
}

/**
 * Runs a program and drops its output.
 * @param {string} file
 * @param {readonly string[]} args
 * @param {NodeJS.ProcessEnv} [env]
 * @param {readonly number[]} [codes] accepted exit codes
 * @returns {Promise<void>}
 * @throws if it fails
 */
export function runQuietly(file, args, env = process.env, codes = [0]) {
  return new Promise((resolve, reject) => {
    // Node reads this file at every start, which takes longer than the start itself.
    const child = spawn(file, args, {
      env: { ...env, NODE_EXTRA_CA_CERTS: undefined },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let errors = '';
    child.stdout.on('data', () => {});
    child.stderr.on('data', (chunk) => {
      errors += chunk;
    });
    child.on('error', reject);
    child.on('close', (code) =>
      codes.includes(code ?? -1)
        ? resolve()
        : reject(new Error(`${file} ${args.join(' ')}: ${code}\n${errors}`)),
    );
  });
}
