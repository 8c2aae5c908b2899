import { join } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { openApi } from '../../src/cluster/api/connection.ts';
import { createHelm, type HelmDependencies } from '../../src/cluster/helm/helm.ts';
import { createCommandStorage } from '../../src/cluster/helm/storage/commands.ts';
import { openReleaseStorage } from '../../src/cluster/helm/storage/releases.ts';
import { resolveAccess } from '../../src/cluster/kubeconfig/kubeconfig.ts';
import { createExec } from '../../src/cluster/process/exec.ts';
import type { ApiResult, Helm, HelmResult, ReleaseStorage } from '../../src/cluster/types.ts';
import {
  type ClusterUser,
  describeCluster,
  eventually,
  kubectl,
  kubectlJson,
  makeNamespace,
  type SharedCluster,
} from '../support/cluster.ts';
import { waitingHook } from '../support/hooks.ts';
import { makeRawChart, makeTestDirectory, rawChart } from '../support/raw-chart.ts';
import { helms } from '../support/release.ts';
import { runCommand } from '../support/run-command.ts';

interface Setting {
  readonly helm: Helm;
  readonly storage: ReleaseStorage;
  /** The same storage read by helm's own commands. */
  readonly commands: ReleaseStorage;
}

async function set(
  cluster: SharedCluster,
  path: string,
  { user = 'admin', ...env }: { user?: ClusterUser; HELM_DRIVER?: string } = {},
): Promise<Setting> {
  const home = await makeTestDirectory();
  const { access } = await resolveAccess(
    { kubeconfig: cluster.kubeconfigs[user], requestTimeoutMilliseconds: 20_000 },
    { env: {}, homeDirectory: home },
  );
  const exec = createExec();
  const childEnv = { PATH: process.env.PATH, HOME: home, ...env };
  const api = openApi(access, { kubectl: cluster.tools.kubectl, exec, env: childEnv });
  onTestFinished(() => api.close());
  const dependencies: HelmDependencies = { path, exec, access, env: childEnv };
  return {
    helm: createHelm(dependencies),
    storage: openReleaseStorage(api, dependencies),
    commands: createCommandStorage(dependencies),
  };
}

async function value<T>(result: Promise<HelmResult<T> | ApiResult<T>>): Promise<T> {
  const settled = await result;
  if (!settled.ok) throw new Error(JSON.stringify(settled.failure));
  return settled.value;
}

const configMap = (name: string, data: object = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
});

describeCluster('helm', (cluster) => {
  let path: string;
  let namespace: string;
  let setting: Setting;
  let chart: { reference: string };
  const use = async (tool: (typeof helms)[number]) => {
    path = cluster.tools[tool];
    namespace = await makeNamespace(cluster);
    setting = await set(cluster, path);
    chart = { reference: await makeRawChart() };
  };
  const named = () => ({ release: 'one', namespace });
  const upgrade = async (values: object, signal?: AbortSignal) =>
    setting.helm.upgradeInstall({
      chart,
      ...named(),
      values: JSON.stringify(values),
      ...(signal && { signal }),
    });
  const history = () => value(setting.storage.history({ namespace, name: 'one' }));
  /** Runs a helm command, and returns its output. */
  const ask = async (...args: string[]): Promise<string> => {
    const env = { KUBECONFIG: cluster.kubeconfigs.admin, HOME: await makeTestDirectory() };
    const { code, stdout, stderr } = await runCommand(path, [...args, '-n', namespace], { env });
    if (code !== 0) throw new Error(stderr);
    return stdout;
  };

  describe.each(helms)('%s', (tool) => {
    beforeEach(() => use(tool));

    test('installs, upgrades and uninstalls, and we read its records as it does', async () => {
      expect(await history()).toBeUndefined();
      const notes = await value(upgrade({ objects: [configMap('a')], colour: 'green' }));
      expect(notes).toContain('Deployed in green.');
      await value(upgrade({ objects: [configMap('a', { key: 'ü' }), configMap('b')] }));

      const read = await history();
      expect(read).toMatchObject({
        newest: {
          name: 'one',
          namespace,
          revision: 2,
          status: 'deployed',
          chartName: 'raw',
          chartVersion: '0.3.0',
          appVersion: '1.2',
          chartValues: { colour: 'blue' },
          notes: expect.stringContaining('Deployed in blue.'),
        },
        deployedRevision: 2,
        revisions: [
          { revision: 2, status: 'deployed' },
          { revision: 1, status: 'superseded' },
        ],
      });
      expect(read?.newest.values).toEqual(
        JSON.parse(await ask('get', 'values', 'one', '-o', 'json')),
      );
      expect(read?.newest.manifest.text.trim()).toBe((await ask('get', 'manifest', 'one')).trim());
      expect(JSON.parse(await ask('get', 'metadata', 'one', '-o', 'json'))).toMatchObject({
        name: read?.newest.name,
        chart: read?.newest.chartName,
        version: read?.newest.chartVersion,
        appVersion: read?.newest.appVersion,
        revision: read?.newest.revision,
        status: read?.newest.status,
        ...(tool === 'helm4' && { applyMethod: 'ssa' }),
      });
      expect(read?.newest.applyMethod).toBe(tool === 'helm4' ? 'ssa' : undefined);

      const byCommands = await setting.commands.history({ namespace, name: 'one' });
      if (!byCommands.ok || !byCommands.value || !read) throw new Error('nothing read');
      const { notes: _, chartValues, applyMethod, hooks, installed, ...comparable } = read.newest;
      expect(byCommands.value.revisions).toEqual(read.revisions);
      expect(byCommands.value.deployedRevision).toBe(2);
      const { updated, ...rest } = comparable;
      expect(byCommands.value.newest).toMatchObject({
        ...rest,
        manifest: { text: expect.stringContaining(rest.manifest.text.trim()) },
      });
      expect(seconds(byCommands.value.newest.updated)).toBe(seconds(updated));

      await value(setting.helm.uninstall(named()));
      expect(await history()).toBeUndefined();
      expect(await setting.commands.history({ namespace, name: 'one' })).toEqual({
        ok: true,
        value: undefined,
      });
      expect(await setting.helm.uninstall(named())).toMatchObject({
        failure: { kind: 'not-found' },
      });
    });
  });

  describe('helm 4', () => {
    beforeEach(() => use('helm4'));

    describe('explains in plain words', () => {
      const failure = async (result: Promise<HelmResult<unknown>>) => {
        const settled = await result;
        if (settled.ok) throw new Error('helm did not fail');
        return settled.failure;
      };

      test('that the values are refused', async () => {
        expect(await failure(upgrade({ colour: 7 }))).toMatchObject({
          message: "The values do not fit the chart's schema.",
          detail: expect.stringContaining('colour'),
        });
        expect(await failure(upgrade({ colour: 'red' }))).toMatchObject({
          message: 'red is not a colour of this chart',
        });
        expect(await history()).toBeUndefined();
      });

      test('that an object belongs to something else', async () => {
        await kubectl(cluster, ['create', 'configmap', 'theirs', '-n', namespace]);
        expect(await failure(upgrade({ objects: [configMap('theirs')] }))).toMatchObject({
          message: `ConfigMap theirs in namespace ${namespace} exists and belongs to something else.`,
        });
      });

      test('that the cluster does not know a kind', async () => {
        const gadget = { apiVersion: 'no.example/v1', kind: 'Gadget', metadata: { name: 'g' } };
        expect(await failure(upgrade({ objects: [gadget] }))).toMatchObject({
          message: 'The cluster does not know Gadget (no.example/v1).',
        });
      });

      test('that a field cannot be changed', async () => {
        const service = (clusterIP: string) => ({
          apiVersion: 'v1',
          kind: 'Service',
          metadata: { name: 's' },
          spec: { clusterIP, ports: [{ port: 80 }] },
        });
        await value(upgrade({ objects: [service('10.96.7.7')] }));
        expect(await failure(upgrade({ objects: [service('10.96.7.8')] }))).toMatchObject({
          message: 'The change touches an immutable field.',
        });
        const set = (podManagementPolicy: string) => statefulSet({ podManagementPolicy });
        await value(upgrade({ objects: [set('OrderedReady')] }));
        expect(await failure(upgrade({ objects: [set('Parallel')] }))).toMatchObject({
          message: 'The change touches an immutable field.',
        });
      });

      test('that an object is invalid', async () => {
        expect(await failure(upgrade({ objects: [configMap('Not_A_Name')] }))).toMatchObject({
          message: 'A field of ConfigMap Not_A_Name is invalid.',
        });
      });

      test('that a quota is used up', async () => {
        const quota = ['create', 'quota', 'small', '--hard=count/configmaps=1', '-n', namespace];
        await kubectl(cluster, quota);
        await eventually(async () => {
          const { status } = await kubectlJson<{ status: { used?: object } }>(cluster, [
            ...['get', 'quota', 'small', '-n', namespace],
          ]);
          return status.used;
        });
        const objects = [configMap('a'), configMap('b')];
        expect(await failure(upgrade({ objects }))).toMatchObject({
          message: 'Quota small has too little room.',
        });
      });

      test('that Pod Security refuses a pod', async () => {
        namespace = await makeNamespace(cluster, {
          'pod-security.kubernetes.io/enforce': 'restricted',
        });
        const pod = {
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { name: 'p' },
          spec: { containers: [{ name: 'c', image: 'x' }] },
        };
        expect(await failure(upgrade({ objects: [pod] }))).toMatchObject({
          message: expect.stringContaining('restricted'),
        });
      });

      test('that the namespace is missing or terminating', async () => {
        const missing = { ...named(), namespace: `${namespace}-missing` };
        expect(
          await failure(setting.helm.upgradeInstall({ chart, ...missing, values: '{}' })),
        ).toMatchObject({
          message: `The namespace ${namespace}-missing does not exist.`,
        });
        const held = {
          ...configMap('held'),
          metadata: { name: 'held', finalizers: ['a.example/b'] },
        };
        await kubectl(cluster, ['create', '-n', namespace, '-f', '-'], {
          input: JSON.stringify(held),
        });
        await kubectl(cluster, ['delete', 'namespace', namespace, '--wait=false']);
        expect(await failure(upgrade({}))).toMatchObject({
          message: `The namespace ${namespace} is being deleted.`,
        });
        await kubectl(cluster, [
          ...['patch', 'configmap', 'held', '-n', namespace, '--type=merge'],
          ...['-p', '{"metadata":{"finalizers":null}}'],
        ]);
      });

      test('that credentials have expired or permissions are missing', async () => {
        setting = await set(cluster, path, { user: 'expired' });
        expect(await failure(upgrade({}))).toMatchObject({ kind: 'unauthorized' });
        setting = await set(cluster, path, { user: 'nobody' });
        expect(await failure(upgrade({}))).toMatchObject({
          kind: 'forbidden',
          message: expect.stringContaining('User "nobody" cannot'),
        });
      });

      test('that another operation is in progress', async () => {
        await value(upgrade({}));
        const controller = new AbortController();
        const running = upgrade({ objects: [waitingHook('pre-upgrade')] }, controller.signal);
        await eventually(async () => {
          const read = await history();
          return read?.newest.status === 'pending-upgrade' || undefined;
        });
        expect(await failure(upgrade({}))).toMatchObject({
          message: expect.stringContaining('Another helm operation'),
        });
        controller.abort();
        await running;
      });
    });

    test('renders for a cluster without contacting it', async () => {
      const { helm } = await set(cluster, path, { user: 'expired' });
      const rendered = await value(
        helm.template({
          chart,
          ...named(),
          values: JSON.stringify({ objects: [configMap('first')], colour: 'green' }),
          isUpgrade: true,
          kubeVersion: 'v1.30.1',
          apiVersions: ['keda.sh/v1alpha1', 'keda.sh/v1alpha1/ScaledObject'],
        }),
      );
      expect(rendered).toContain('name: first');
      expect(rendered).toContain('kube: v1.30.1');
      expect(rendered).toContain('keda: "true"');
      expect(rendered).toContain('upgrade: "true"');
    });

    test('reads a chart from a folder and from an archive, and names one that is missing', async () => {
      expect(await value(setting.helm.showChart(chart))).toEqual(rawChart);
      const directory = await makeTestDirectory();
      await ask('package', chart.reference, '--destination', directory);
      const archive = { reference: join(directory, 'raw-0.3.0.tgz') };
      expect(await value(setting.helm.showChart(archive))).toEqual(rawChart);
      expect(await value(setting.helm.showValues(archive))).toContain('colour: blue');
      for (const reference of [join(directory, 'nothing'), 'no-repo/xerv'])
        expect(await setting.helm.showChart({ reference })).toMatchObject({
          failure: { message: `The chart ${reference} was not found.` },
        });
    });

    test('lists releases across namespaces, by chart', async () => {
      await value(upgrade({}));
      const other = await makeNamespace(cluster);
      await value(
        setting.helm.upgradeInstall({ chart, release: 'two', namespace: other, values: '{}' }),
      );
      for (const storage of [setting.storage, setting.commands]) {
        const listed = await storage.list({ chartName: 'raw' });
        if (!listed.ok) throw new Error(listed.failure.message);
        const mine = listed.value.filter((one) => [namespace, other].includes(one.namespace));
        expect(new Set(mine.map((one) => `${one.namespace}/${one.name}`))).toEqual(
          new Set([`${namespace}/one`, `${other}/two`]),
        );
        expect(await storage.list({ namespace, chartName: 'xerv' })).toEqual({
          ok: true,
          value: [],
        });
      }
      const viewer = await set(cluster, path, { user: 'nobody' });
      expect(await viewer.storage.list({})).toMatchObject({ failure: { kind: 'forbidden' } });
    });

    test('keeps releases in ConfigMaps with HELM_DRIVER=configmap', async () => {
      setting = await set(cluster, path, { HELM_DRIVER: 'configmap' });
      await value(upgrade({ colour: 'green' }));
      expect((await history())?.newest).toMatchObject({ values: { colour: 'green' }, revision: 1 });
      const listed = await setting.storage.list({ namespace });
      expect(listed).toMatchObject({ value: [{ name: 'one' }] });
    });

    test('the deployed revision is still known after a failed upgrade', async () => {
      await value(upgrade({}));
      await upgrade({ objects: [configMap('Not_A_Name')] });
      expect(await history()).toMatchObject({
        newest: { revision: 2, status: 'failed', description: expect.stringContaining('failed') },
        deployedRevision: 1,
      });
    });

    test('an uninstall with --keep-history leaves no deployed revision', async () => {
      await value(upgrade({}));
      await ask('uninstall', 'one', '--keep-history');
      expect(await history()).toMatchObject({
        newest: { revision: 1, status: 'uninstalled' },
        deployedRevision: undefined,
      });
    });

    test('on Windows, a cancelled upgrade finishes its write, and no other starts', async () => {
      const controller = new AbortController();
      const onWindows = () => {
        // Only for helm.ts, which asks first: execa must start the program of this system.
        const platform = vi.spyOn(process, 'platform', 'get').mockReturnValueOnce('win32');
        const running = upgrade({ objects: [configMap('a')] }, controller.signal);
        platform.mockRestore();
        return running;
      };
      const running = onWindows();
      controller.abort();
      expect(await running).toMatchObject({ ok: true });
      expect(await onWindows()).toMatchObject({ failure: { kind: 'cancelled' } });
      expect((await history())?.newest).toMatchObject({ revision: 1, status: 'deployed' });
    });

    test('a cancelled upgrade is failed, not pending', async () => {
      await value(upgrade({}));
      const controller = new AbortController();
      const running = upgrade({ objects: [waitingHook('pre-upgrade')] }, controller.signal);
      await eventually(async () => {
        const { items } = await kubectlJson<{ items: object[] }>(cluster, [
          ...['get', 'pods', '-n', namespace],
        ]);
        return items.length > 0 || undefined;
      });
      expect((await history())?.newest.status).toBe('pending-upgrade');
      controller.abort();
      expect(await running).toMatchObject({ ok: false, failure: { kind: 'cancelled' } });
      expect(await history()).toMatchObject({
        newest: { revision: 2, status: 'failed' },
        deployedRevision: 1,
      });
      expect(await upgrade({})).toMatchObject({ ok: true });
    });
  });
});

function statefulSet(spec: object): object {
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'set' },
    spec: {
      replicas: 0,
      serviceName: 's',
      selector: { matchLabels: { app: 'set' } },
      template: {
        metadata: { labels: { app: 'set' } },
        spec: { containers: [{ name: 'c', image: 'x' }] },
      },
      ...spec,
    },
  };
}

function seconds(time: string): number {
  return Math.floor(Date.parse(time) / 1000);
}
