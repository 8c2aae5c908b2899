// Measures the CPU time that the program spends on an install whose pods are slow to start.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runQuietly } from './measure.mjs';

const values = {
  dispatch: { backend: 'nats', nats: { bundled: { enabled: true } } },
  resources: { requests: { cpu: '10m', memory: '64Mi' } },
  podAnnotations: { 'test.xerv.io/behaviour': 'slow-start', 'test.xerv.io/delay': '30s' },
};

/** Node option that makes the process write its own CPU time to CPU_FILE, without that of helm and kubectl. */
const reportCpuTime = `--import=data:text/javascript,${encodeURIComponent(
  `import { writeFileSync } from 'node:fs';
process.on('exit', () => writeFileSync(process.env.CPU_FILE, JSON.stringify(process.cpuUsage())));`,
)}`;

/** @param {import('./changes.mjs').Setting} setting */
export async function compareWatches({ program, directory, nearEnv }) {
  const file = join(directory, 'slow-pods.yaml');
  const env = { ...nearEnv, CPU_FILE: join(directory, 'cpu.json') };
  await writeFile(file, JSON.stringify(values));

  /** @param {number} replicas */
  async function install(replicas) {
    const flags = [
      '-f',
      file,
      `--replicas=${replicas}`,
      '-n',
      `slow-${replicas}`,
      '--values-out=/dev/null',
      '--yes',
    ];
    const start = performance.now();
    await runQuietly(process.execPath, [reportCpuTime, program, 'install', ...flags], env);
    const seconds = (performance.now() - start) / 1000;
    const { user, system } = JSON.parse(await readFile(env.CPU_FILE, 'utf8'));
    return { seconds, cpuSeconds: (user + system) / 1e6 };
  }

  return { one: await install(1), many: await install(100) };
}
