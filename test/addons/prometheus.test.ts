import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { eventually, kubectl, makeNamespace } from '../support/cluster.ts';
import { ensureDebianProgram } from '../support/debian-programs.ts';
import { runCommand } from '../support/run-command.ts';
import { apply, PATIENCE, useAddOnCluster } from './support/add-on-cluster.ts';
import { discoverTargets } from './support/discovery.ts';
import { loadPreset } from './support/presets.ts';
import {
  type PrometheusServer,
  readConfiguration,
  readRuleFiles,
  startPrometheus,
  startPrometheusOperator,
} from './support/prometheus.ts';
import { installRelease, withApiKey } from './support/release.ts';

const NAME = 'main';
const LABELS = { release: 'kube-prometheus-stack' };
const cluster = useAddOnCluster(startPrometheusOperator);

/** As kube-prometheus-stack creates it: it selects objects with its release's label. */
async function makePrometheus(): Promise<string> {
  const namespace = await makeNamespace(cluster);
  const selector = { matchLabels: LABELS };
  const everywhere = {};
  await apply(cluster, [
    {
      apiVersion: 'monitoring.coreos.com/v1',
      kind: 'Prometheus',
      metadata: { name: NAME, namespace },
      spec: {
        version: 'v2.42.0',
        serviceMonitorSelector: selector,
        podMonitorSelector: selector,
        ruleSelector: selector,
        serviceMonitorNamespaceSelector: everywhere,
        podMonitorNamespaceSelector: everywhere,
        ruleNamespaceSelector: everywhere,
        evaluationInterval: '1s',
      },
    },
  ]);
  await eventually(() => readConfiguration(cluster, namespace, NAME), PATIENCE);
  return namespace;
}

interface ScrapeConfiguration {
  readonly job_name: string;
  readonly kubernetes_sd_configs: readonly {
    readonly role: string;
    readonly namespaces: { readonly names: readonly string[] };
  }[];
}

const scrapes = (job: ScrapeConfiguration, namespace: string): boolean =>
  job.kubernetes_sd_configs.some(({ namespaces }) => namespaces.names.includes(namespace));

/** The names of the jobs that scrape a namespace's pods. */
async function jobsOf(prometheus: string, namespace: string): Promise<string[]> {
  const text = await readConfiguration(cluster, prometheus, NAME);
  const { scrape_configs: jobs } = parse(text) as { scrape_configs?: ScrapeConfiguration[] };
  return (jobs ?? []).filter((job) => scrapes(job, namespace)).map((job) => job.job_name);
}

/** Waits until the operator has configured the monitor and the rules of a namespace's release. */
const untilConfigured = (prometheus: string, namespace: string) =>
  eventually(async () => {
    const files = Object.keys(await readRuleFiles(cluster, prometheus, NAME));
    const jobs = await jobsOf(prometheus, namespace);
    return jobs.length > 0 && files.some((name) => name.includes(namespace)) ? true : undefined;
  }, PATIENCE);

const withMonitor = (kind: string, labels: object) => ({
  metrics: { enabled: true, [kind]: { enabled: true, interval: '30s', labels } },
});

test.each([
  ['serviceMonitor', 'serviceMonitor'],
  ['podMonitor', 'podMonitor'],
])('%s: a scrape job exists only with the label that Prometheus selects', async (kind, job) => {
  const prometheus = await makePrometheus();
  const labelled = await makeNamespace(cluster);
  const unlabelled = await makeNamespace(cluster);
  await installRelease(cluster, unlabelled, withMonitor(kind, {}));
  await installRelease(cluster, labelled, withMonitor(kind, LABELS));
  await eventually(async () => {
    const names = await jobsOf(prometheus, labelled);
    return names.length > 0 ? true : undefined;
  }, PATIENCE);
  expect(await jobsOf(prometheus, labelled)).toEqual([`${job}/${labelled}/xerv/0`]);
  expect(await jobsOf(prometheus, unlabelled)).toEqual([]);
});

test('Prometheus loads only the rules that have its label', async () => {
  const prometheus = await makePrometheus();
  const labelled = await makeNamespace(cluster);
  const unlabelled = await makeNamespace(cluster);
  const alerts = (labels: object) => ({ monitoring: { alerts: { enabled: true, labels } } });
  await installRelease(cluster, unlabelled, alerts({}));
  await installRelease(cluster, labelled, alerts(LABELS));
  const files = await eventually(async () => {
    const found = await readRuleFiles(cluster, prometheus, NAME);
    return Object.keys(found).some((name) => name.includes(labelled)) ? found : undefined;
  }, PATIENCE);
  expect(Object.keys(files).filter((name) => name.includes(unlabelled))).toEqual([]);
  expect(Object.values(files).join('\n')).toContain('XervInstanceDown');
});

/** Simulates the network between Prometheus and the pods, which do not run here. */
const pods = createServer((request, response) => {
  const url = new URL(request.url ?? '', 'http://pods');
  requested.push(`${url.port}${url.pathname}`);
  // As XERV 0.1.0 names them.
  response.end('xerv_xerv_active_traces 7\nxerv_xerv_dispatch_queue_depth 1000\n');
});
const requested: string[] = [];
let proxy = '';
beforeAll(async () => {
  await new Promise<void>((resolve) => pods.listen(0, '127.0.0.1', resolve));
  const address = pods.address();
  if (address && typeof address === 'object') proxy = `http://127.0.0.1:${address.port}`;
});
afterAll(() => {
  pods.close();
});

interface Target {
  readonly health: string;
  readonly lastError: string;
  readonly labels: Readonly<Record<string, string>>;
}

test.each([
  ['serviceMonitor', {}, '9090/metrics', false],
  ['podMonitor', {}, '9090/metrics', false],
  ['serviceMonitor', { onApiPort: true }, '8080/api/v1/metrics', false],
  ['podMonitor', { onApiPort: true }, '8080/api/v1/metrics', false],
  ['serviceMonitor', { onApiPort: true }, '8080/api/v1/metrics', true],
  ['podMonitor', { onApiPort: true }, '8080/api/v1/metrics', true],
])(
  'a real Prometheus loads the operator’s configuration, finds the pods by our %s (%o), scrapes %s, and fires an alert (API key: %s)',
  async (kind, more, path, isGuarded) => {
    const prometheus = await makePrometheus();
    const namespace = await makeNamespace(cluster);
    const values = {
      ...(await loadPreset('observability')),
      // With the key, the port of the API belongs to another container.
      ...(isGuarded && withApiKey),
      metrics: {
        enabled: true,
        ...more,
        [kind]: { enabled: true, interval: '1s', scrapeTimeout: '1s', labels: LABELS },
      },
      monitoring: {
        alerts: { enabled: true, labels: LABELS, queueDepthCriticalDuration: '1s' },
      },
    };
    await installRelease(cluster, namespace, values, '--wait');
    await untilConfigured(prometheus, namespace);

    requested.length = 0;
    const server = await startScraping(prometheus, [namespace]);
    const target = await eventually(async () => {
      const { activeTargets } = await server.api<{ activeTargets: Target[] }>('/targets');
      return activeTargets.find(({ health }) => health === 'up');
    }, PATIENCE);
    expect(target.labels).toMatchObject({ namespace, job: 'xerv' });
    expect(new Set(requested)).toEqual(new Set([path]));

    const alerts = await eventually(async () => {
      const firing = await readFiring(server);
      return firing.some(({ labels }) => labels.alertname === 'XervQueueDepthCritical')
        ? firing
        : undefined;
    }, PATIENCE);
    expect(alerts.every(({ labels }) => labels.alertname !== 'XervInstanceDown')).toBe(true);
    await checkConfiguration(prometheus);
  },
);

test.each(['serviceMonitor', 'podMonitor'])(
  'two releases of one name send their %s and rules to one namespace, and each fires its own alert',
  async (kind) => {
    const prometheus = await makePrometheus();
    const teams = [await makeNamespace(cluster), await makeNamespace(cluster)].sort();
    const sent = { enabled: true, labels: LABELS, namespace: prometheus };
    const values = {
      metrics: { enabled: true, [kind]: { ...sent, interval: '1s', scrapeTimeout: '1s' } },
      monitoring: { alerts: { ...sent, queueDepthCriticalDuration: '1s' } },
    };
    for (const team of teams) {
      await installRelease(cluster, team, values, '--wait');
      await untilConfigured(prometheus, team);
      expect(await jobsOf(prometheus, team)).toEqual([`${kind}/${prometheus}/xerv.${team}/0`]);
    }

    const server = await startScraping(prometheus, teams);
    const readAlerted = async () =>
      (await readFiring(server))
        .filter(({ labels }) => labels.alertname === 'XervQueueDepthCritical')
        .map(({ labels }) => labels.namespace)
        .sort();
    await expect.poll(readAlerted, { timeout: PATIENCE, interval: 500 }).toEqual(teams);
  },
);

/** Starts a real Prometheus for the releases in these namespaces. */
async function startScraping(prometheus: string, namespaces: readonly string[]) {
  const server = await startPrometheus(cluster, await localConfiguration(prometheus, namespaces));
  // Otherwise it would keep scraping the stand-in, which the next test shares.
  onTestFinished(server.stop);
  return server;
}

async function readFiring(server: PrometheusServer) {
  const { alerts } = await server.api<{
    alerts: { labels: Record<string, string>; state: string }[];
  }>('/alerts');
  return alerts.filter(({ state }) => state === 'firing');
}

/**
 * The operator's configuration, adapted to local rule files and file-based discovery. Every request
 * to a pod goes to the stand-in, because no pod has a real address.
 */
async function localConfiguration(prometheus: string, namespaces: readonly string[]) {
  const directory = join(cluster.directory, `rules-${prometheus}`);
  await mkdir(directory);
  for (const [name, text] of Object.entries(await readRuleFiles(cluster, prometheus, NAME)))
    if (namespaces.some((namespace) => name.includes(namespace)))
      await writeFile(join(directory, name), text);
  const text = await readConfiguration(cluster, prometheus, NAME);
  // The variables that the operator's config-reloader fills in for a shard's first Prometheus.
  const configuration = parse(text.replaceAll('$(SHARD)', '0')) as {
    scrape_configs: ScrapeConfiguration[];
  };
  const own = configuration.scrape_configs.filter((job) =>
    namespaces.some((namespace) => scrapes(job, namespace)),
  );
  const jobs = own.map(async ({ kubernetes_sd_configs, ...job }, index) => {
    const found = kubernetes_sd_configs.flatMap(({ role, namespaces: { names } }) =>
      names.map((namespace) => discoverTargets(cluster, namespace, role)),
    );
    const file = join(directory, `targets-${index}.json`);
    await writeFile(file, JSON.stringify((await Promise.all(found)).flat()));
    return { ...job, proxy_url: proxy, file_sd_configs: [{ files: [file] }] };
  });
  return stringify({
    ...configuration,
    rule_files: [join(directory, '*.yaml')],
    scrape_configs: await Promise.all(jobs),
  });
}

/** Runs promtool on the operator's output and on our unmodified rules. */
async function checkConfiguration(prometheus: string): Promise<void> {
  const { path, env } = await ensureDebianProgram('promtool');
  const rules = join(cluster.directory, `rules-${prometheus}`);
  const { code, stdout, stderr } = await runCommand(
    'sh',
    ['-c', `exec "$0" check rules "$1"/*.yaml`, path, rules],
    { env },
  );
  expect({ code, said: `${stdout}${stderr}` }).toMatchObject({
    code: 0,
    said: expect.stringContaining('SUCCESS'),
  });
}

test('the operator drops an invalid monitor that passes the schema', async () => {
  const prometheus = await makePrometheus();
  const namespace = await makeNamespace(cluster);
  await apply(cluster, [
    {
      apiVersion: 'monitoring.coreos.com/v1',
      kind: 'ServiceMonitor',
      metadata: { name: 'wrong', namespace, labels: LABELS },
      spec: {
        selector: {},
        endpoints: [{ port: 'http', basicAuth: { username: { name: 'nowhere', key: 'user' } } }],
      },
    },
  ]);
  await installRelease(cluster, namespace, withMonitor('serviceMonitor', LABELS));
  const jobs = await eventually(async () => {
    const names = await jobsOf(prometheus, namespace);
    return names.length > 0 ? names : undefined;
  }, PATIENCE);
  expect(jobs).toEqual([`serviceMonitor/${namespace}/xerv/0`]);
  await kubectl(cluster, ['delete', 'servicemonitor', 'wrong', '-n', namespace]);
});
