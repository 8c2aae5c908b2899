import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { cacheDirectory } from '../../../scripts/cache.mjs';
import { ensureProgram } from '../../addons/build/build.mjs';
import { startGuarded } from '../../addons/support/guarded-process.ts';
import { kubectlJson, type SharedCluster } from '../../support/cluster.ts';
import { ensureDebianProgram } from '../../support/debian-programs.ts';
import { runCommand } from '../../support/run-command.ts';
import { addressOf } from './node.ts';

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [time: number, value: string];
}

interface Setup {
  readonly directory: string;
  /** The groups of the charts' PrometheusRules. */
  readonly groups: readonly unknown[];
  /** XERV's pods, as a monitor would find them. */
  readonly targets: readonly object[];
}

/** The cluster has a network of its own, so these ports are free. */
const ports = { prometheus: 19_090, state: 19_091, telemetry: 19_092 };

/**
 * Runs kube-state-metrics with its defaults, and a Prometheus that scrapes it, the kubelets and XERV.
 * @returns a function that asks Prometheus
 */
export async function startMonitoring(
  cluster: SharedCluster,
  setup: Setup,
): Promise<(query: string) => Promise<Sample[]>> {
  const { directory } = setup;
  const tools = dirname(cluster.tools.kubectl);
  const start = (name: string, args: readonly string[], env = {}) =>
    onTestFinished(
      startGuarded({ name, file: join(tools, 'in-network'), args, directory, env }).stop,
    );

  const options = { cacheDirectory: cacheDirectory(), log: console.error };
  start('kube-state-metrics', [
    (await ensureProgram('kube-state-metrics', options)).binary,
    `--kubeconfig=${cluster.kubeconfigs.admin}`,
    ...['--host=127.0.0.1', `--port=${ports.state}`],
    ...['--telemetry-host=127.0.0.1', `--telemetry-port=${ports.telemetry}`],
  ]);

  const { path, env } = await ensureDebianProgram('prometheus');
  const address = `127.0.0.1:${ports.prometheus}`;
  const file = await writeConfiguration(cluster, setup);
  start(
    'prometheus',
    [
      path,
      `--config.file=${file}`,
      `--storage.tsdb.path=${directory}/data`,
      `--web.listen-address=${address}`,
    ],
    env,
  );

  return async (query) => {
    const args = ['--silent', '--data-urlencode', `query=${query}`, `${address}/api/v1/query`];
    const { data, error } = JSON.parse((await runCommand(join(tools, 'curl'), args)).stdout);
    if (error) throw new Error(`${query}: ${error}`);
    return data.result;
  };
}

async function writeConfiguration(
  cluster: SharedCluster,
  { directory, groups, targets }: Setup,
): Promise<string> {
  const nodes = await kubectlJson<{ items: unknown[] }>(cluster, ['get', 'nodes']);
  const scrapes = [
    { job_name: 'xerv', metrics_path: '/api/v1/metrics', static_configs: targets },
    { job_name: 'kube-state-metrics', static_configs: [{ targets: [`127.0.0.1:${ports.state}`] }] },
    {
      job_name: 'kubelet',
      scheme: 'https',
      metrics_path: '/metrics/cadvisor',
      tls_config: { insecure_skip_verify: true },
      static_configs: [{ targets: nodes.items.map((_, index) => `${addressOf(index + 1)}:10250`) }],
      // kube-prometheus-stack drops these series, which include the memory limit.
      metric_relabel_configs: [
        { action: 'drop', source_labels: ['__name__'], regex: 'container_spec.*' },
      ],
    },
  ];

  const file = join(directory, 'prometheus.yaml');
  const global = { scrape_interval: '5s', evaluation_interval: '2s' };
  await writeFile(join(directory, 'rules.yaml'), stringify({ groups }));
  await writeFile(file, stringify({ global, rule_files: ['rules.yaml'], scrape_configs: scrapes }));
  return file;
}
