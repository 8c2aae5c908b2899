// Installs a release whose pod cannot run, with this program and with helm.
import { join } from 'node:path';
import { run } from '../scripts/run.mjs';
import { root } from '../scripts/setup.mjs';

/** The simulated nodes choose a pod's behaviour by its image tag. `cause` is the diagnosis in JSON. */
const failures = [
  { name: 'a mistyped image', tag: '0.1.0-unpullable', cause: 'image-pull' },
  { name: 'a crash', tag: '0.1.0-crash-loop', cause: 'crash-loop' },
];

/**
 * Measures each failure once: fixed waits decide both times, so more rounds would add nothing.
 * It resolves as soon as this program is measured, because helm then only sleeps until its time limit.
 * @param {{program: string, helm: string, directory: string, env: NodeJS.ProcessEnv}} setting
 * @returns {Promise<() => Promise<{name: string, seconds: number, helmSeconds: number}[]>>} waits for helm
 */
export async function compareFailures({ program, helm, directory, env }) {
  const chart = [join(root, 'charts/xerv'), '-f', join(root, 'presets/evaluation.yaml')];
  const started = failures.map((failure) => {
    const target = ['-n', `helm-${failure.cause}`, '--create-namespace'];
    const args = ['install', 'xerv', ...chart, '--set', `image.tag=${failure.tag}`, ...target];
    return { ...failure, byHelm: timeRun(helm, [...args, '--wait'], env) };
  });
  /** @type {((typeof started)[number] & {seconds: number})[]} */
  const measured = [];
  for (const failure of started) {
    const { tag, cause } = failure;
    const install = ['install', '--preset', 'evaluation', '--set', `image.tag=${tag}`, '-n', cause];
    const more = ['--yes', '-o', 'json', '--values-out', join(directory, `${cause}.yaml`)];
    const { output, seconds } = await timeRun(
      process.execPath,
      [program, ...install, ...more],
      env,
    );
    if (!output.includes(`"cause":"${cause}"`))
      throw new Error(`install did not explain ${failure.name}:\n${output}`);
    measured.push({ ...failure, seconds });
  }
  return () =>
    Promise.all(
      measured.map(async ({ name, seconds, byHelm }) => {
        const { output, seconds: helmSeconds } = await byHelm;
        if (!output.includes('not ready'))
          throw new Error(`helm did not wait for the pod with ${name}:\n${output}`);
        return { name, seconds, helmSeconds };
      }),
    );
}

/** @param {string} file @param {readonly string[]} args @param {NodeJS.ProcessEnv} env */
async function timeRun(file, args, env) {
  const start = performance.now();
  const { stdout, stderr } = await run(file, args, { env, capture: true });
  return { output: stdout + stderr, seconds: (performance.now() - start) / 1000 };
}
