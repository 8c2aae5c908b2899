import { expect, it, vi } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import type { Workplace } from '../support/on-cluster.ts';
import { render } from '../support/render.ts';
import { startMonitoring } from './support/monitoring.ts';
import { openPlace } from './support/xerv.ts';

const soon = { timeout: 180_000, interval: 2000 };
/** The first run compiles kube-state-metrics. */
const timeout = 40 * 60_000;

/** Installs a release. Returns its pod, as a target too, its rules and the queries of its first row. */
async function install({ run, kubectl, namespace }: Workplace, release: string, ...more: string[]) {
  expect(
    await run(['install', `--release=${release}`, '--values-out=/dev/null', '--yes', ...more]),
  ).toMatchObject({ code: 0 });
  const selector = `app.kubernetes.io/name=xerv,app.kubernetes.io/instance=${release}`;
  const { stdout } = await kubectl('get', 'pods', '--selector', selector, '--output=json');
  const [{ metadata, status }] = JSON.parse(stdout).items;

  const monitoring = {
    alerts: { enabled: true, instanceDownDuration: '10s' },
    dashboards: { enabled: true },
  };
  const chart = await render({ monitoring }, { release, namespace });
  const [dashboard = ''] = Object.values(chart.get('ConfigMap', `${release}-dashboard`).data ?? {});
  const panels: { targets: { expr: string }[] }[] = JSON.parse(dashboard).panels.slice(1, 5);
  return {
    pod: metadata.name,
    target: {
      targets: [`${status.podIP}:8080`],
      labels: { namespace, job: release, pod: metadata.name },
    },
    groups: (chart.get('PrometheusRule').spec as { groups: unknown[] }).groups,
    queries: panels
      .flatMap(({ targets }) => targets)
      .map(({ expr }) => expr.replaceAll('$pod', '.*').replaceAll('$__rate_interval', '2m')),
  };
}

describeCluster('a real Prometheus', (cluster) => {
  it('fills the dashboard’s first row, and fires only for the release that is down', {
    tags: 'extended',
    timeout,
  }, async (context) => {
    const place = await openPlace(cluster, context);
    const own = await install(
      place,
      'xerv',
      '--backend=redis',
      '--redis-bundled',
      '--set=resources.limits.memory=700Mi',
    );
    const other = await install(place, 'xerv-two', '--set=resources.limits.memory=600Mi');
    const ask = await startMonitoring(cluster, {
      directory: place.directory,
      groups: [...own.groups, ...other.groups],
      targets: [own.target, other.target],
    });
    const read = async (query: string) =>
      (await ask(query)).map(({ metric, value }) => ({ ...metric, value: Number(value[1]) }));

    const { pod } = own;
    const used = [{ pod, value: expect.toSatisfy((value: number) => value > 0) }];
    await vi.waitFor(async () => {
      const answers = await Promise.all(own.queries.map(read));
      expect(answers).toEqual([
        [{ value: 1 }],
        [{ pod, value: 0 }],
        used,
        used,
        [{ value: 700 * 2 ** 20 }],
      ]);
      // This XERV answers every scrape with 404.
      expect(await read('up{job="xerv"}')).toMatchObject([{ value: 0 }]);
      expect(await read('ALERTS')).toEqual([]);
    }, soon);

    await place.kubectl('scale', 'deployment/xerv', '--replicas=0');
    await vi.waitFor(async () => {
      expect(await read('ALERTS')).toMatchObject([
        { alertname: 'XervInstanceDown', alertstate: 'firing', job: 'xerv' },
      ]);
      expect(await read(own.queries[0] ?? '')).toEqual([{ value: 0 }]);
    }, soon);
  });
});
