import { readdir } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import type { Finding } from '../../src/checks/types.ts';
import {
  meshesAtWork,
  prometheusKind,
  scalersAndMonitoringAtWork,
  useAddOnCluster,
  warningsListedBy,
} from '../support/add-on-cluster.ts';
import { daemonSet, namespaceObject, served } from '../support/add-ons.ts';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { findingsOf, openWorkplace } from '../support/on-cluster.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

const folder = new URL('../../presets/', import.meta.url);
const presets = (await readdir(folder)).map((file) => file.replace(/\.yaml$/, '')).sort();

/** The prerequisites that the presets' leading comments list. */
const asked: Readonly<Record<string, readonly string[]>> = {
  observability: [
    ...['--set', 'metrics.serviceMonitor.labels.release=kps'],
    ...['--set', 'monitoring.alerts.labels.release=kps'],
  ],
};

/** Presets that can be combined, in addition to each one alone. */
const combinations: readonly (readonly string[])[] = [
  ...presets.map((name) => (name === 'keda' ? ['redis', 'keda'] : [name])),
  ['nats', 'keda'],
  ['redis', 'keda', 'observability'],
  ['production-raft', 'istio', 'observability'],
  ['nats', 'linkerd', 'network-secure'],
];

/** For all checks: they leave nothing behind. */
const namespace = 'presets';

describeCluster('no false alarm on a cluster with the presets’ prerequisites', (shared) => {
  const addOns = useAddOnCluster(shared);
  beforeAll(async () => {
    await addOns.makeKinds();
    await addOns.apply(prometheusKind);
    await addOns.apply(
      ...meshesAtWork(),
      ...scalersAndMonitoringAtWork(addOns).map((object) =>
        'kind' in object && object.kind === 'Prometheus' && 'spec' in object
          ? { ...object, spec: { ...(object.spec as object), ruleNamespaceSelector: {} } }
          : object,
      ),
      daemonSet({ namespace: 'kube-system', name: 'calico-node', image: 'calico/node:v3.31.0' }),
      namespaceObject('frontend'),
      namespaceObject(namespace),
      ...served(namespace, 'redis-cluster', 6379),
      ...served(namespace, 'nats', 4222),
      ...served(namespace, 'tempo', 4317),
    );
  });

  test.each(combinations.map((names) => [names.join(' + '), names] as const))(
    '%s',
    async (_, names) => {
      const expected = await warningsListedBy(...names);
      const { run } = await openWorkplace(addOns.cluster(), namespace);
      const args = names.flatMap((name) => ['--preset', name, ...(asked[name] ?? [])]);
      const look = async () => findingsOf(await run(['check', ...args, '-o', 'json']));
      const alarms = async () =>
        (await look()).filter(
          ({ check, status }) =>
            status === 'fail' ||
            status === 'unknown' ||
            (status === 'warn' && !expected.has(check)),
        );
      // The prerequisites' pods may still be starting.
      let last: Finding[] = [];
      await eventually(async () => {
        last = await alarms();
        return last.length === 0 ? true : undefined;
      }, 60_000).catch(() => undefined);
      expect(last).toEqual([]);
    },
  );

  test('the printed command labels the namespace for the Istio that runs', async () => {
    const { cluster } = addOns;
    const namespace = await makeNamespace(cluster(), { 'istio.io/rev': '1-28' });
    const { run, kubectl } = await openWorkplace(cluster(), namespace);
    const injection = async () =>
      findingsOf(await run(['check', '--preset', 'istio', '-o', 'json'])).find(
        ({ check }) => check === 'XV-502',
      );
    const before = await injection();
    expect(before).toMatchObject({ status: 'fail' });
    const command = before?.remedies?.[0]?.command ?? '';
    expect(command).toMatch(/^kubectl --context \S+ label namespace \S+ .*istio\.io\/rev=/);

    expect(await kubectl(...command.split(' ').slice(1))).toMatchObject({ code: 0 });

    expect(await injection()).toMatchObject({ status: 'pass' });
  });

  test('the wizard installs with Enter and y alone', async () => {
    const wizard = runWizard(await newPlace(addOns.cluster()));
    await wizard.on(/How do you want to run XERV\?/, 'enter');
    await wizard.on(/Install XERV on[\s\S]*\by install/, 'y');
    expect(await wizard.exit).toMatchObject({ code: 0 });
    expect(wizard.pressed()).toBe(2);
  });
});
