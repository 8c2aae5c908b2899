import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { makeNamespace } from '../support/cluster.ts';
import { applyAsArgoCd, applyAsHelmRelease, fluxNamespace } from '../support/gitops.ts';
import type { HelmName } from '../support/on-cluster.ts';
import { pipeline } from '../support/pipeline.ts';
import { bundledChart, plainHelm } from '../support/plain-helm.ts';
import { packageRoot } from '../support/terminal.ts';
import { apply, useAddOnCluster } from './support/add-on-cluster.ts';
import { startArgoCd } from './support/argo-cd.ts';
import { startFlux } from './support/flux.ts';
import { type GitServer, startGitServer } from './support/git-server.ts';
import { readMarks, twinApplication } from './support/marks.ts';
import { loadPreset } from './support/presets.ts';
import { readPods } from './support/release.ts';
import {
  argoCd,
  type ChartSource,
  helmRelease,
  kustomization,
  openTeam,
  publishChart,
  type Team,
  valuesFile,
  type Way,
} from './support/team.ts';

let server: GitServer;
let chartSource: ChartSource;
const cluster = useAddOnCluster(
  async (started) => {
    server = await startGitServer(join(started.directory, 'git'));
    chartSource = await publishChart(started, server);
    await startFlux(started);
    await startArgoCd(started);
  },
  // The preset production-raft needs five.
  { nodes: 5 },
);
afterAll(() => server?.stop());

const save = '1. Save what runs';
const handOver = '3. Hand over';

const variable = '--set extraEnv[0].name=OLD_VARIABLE,extraEnv[0].value=on';

const open = (way: Way, options: { helm?: HelmName; spec?: object } = {}) =>
  openTeam({ cluster, server, chart: chartSource, way, ...options });

/** Installs XERV with the program, and saves its values as the page says. @returns those values */
async function install(team: Team, flags: string): Promise<object> {
  await writeFile(join(team.directory, 'hello.yaml'), pipeline);
  await team.shell(`create-xerv-deploy install ${flags} --values-out /dev/null`);
  await team.follow(save);
  return parse(await readFile(join(team.directory, valuesFile), 'utf8'));
}

const read = (team: Team, objects: string, path: string) =>
  team.shell(`kubectl -n prod get ${objects} -o 'jsonpath={.items[*]${path}}'`);

/** A restart changes the pods, and a rollout that has not reached them yet changes their template. */
const readRunning = async (team: Team) => [
  await read(team, 'pods -l helm.sh/chart', '.metadata.uid'),
  await read(team, 'deployments,statefulsets', '.spec.template'),
];

/** Waits until the pods of earlier revisions are gone. */
const expectContainers = (team: Team, path: string) =>
  expect.poll(() => read(team, 'pods', `.spec.containers[*]${path}`), { timeout: 30_000 });

/** Lets a stand-in do in another namespace what the real tool has done for the team. */
async function expectSameMarks(team: Team, play: (namespace: string) => Promise<unknown>) {
  const twin = await makeNamespace(cluster);
  await play(twin);
  const real = await readMarks(cluster, team.namespace);
  expect.soft(await readMarks(cluster, twin), 'what the stand-in leaves').toEqual(real);
}

/** Runs commands that must exit with 3 and name the tool. */
async function expectRefusals(team: Team, tool: string, commands: readonly string[]) {
  for (const command of commands) {
    const { code, stdout, stderr } = await team.run([...command.split(' '), '--yes']);
    const output = `${command}\n${stdout}${stderr}`;
    expect.soft(code, output).toBe(3);
    expect.soft(output.replace(/\s+/g, ' ')).toContain(tool);
  }
}

const withoutAddOns = (await readdir(join(packageRoot, 'presets')))
  .map((file) => file.replace('.yaml', ''))
  .filter((name) => !['istio', 'keda', 'linkerd', 'observability', 'vpa'].includes(name));

describe.each([helmRelease, kustomization, argoCd])('$name', (way) => {
  test.each(['helm3', 'helm4'] as const)('takes over a release of %s', async (helm) => {
    const team = await open(way, { helm });
    const values = await install(team, `--require-api-key --persistence ${variable}`);
    const running = await readRunning(team);
    const key = await team.shell('create-xerv-deploy api-key');
    const volume = await read(team, 'pvc', '.metadata.uid');

    await team.follow(way.name);
    await expectSameMarks(team, async (namespace) => {
      await plainHelm(cluster, { helm, namespace }, [
        ...['install', 'xerv', bundledChart, '--values', join(team.directory, valuesFile)],
      ]);
      await way.standIn(cluster, { namespace, values });
    });
    const output = await team.follow(handOver);

    if (way !== helmRelease) {
      await expectRefusals(team, way.managedBy, ['install', 'upgrade', 'uninstall']);
      const oldJob = ['upgrade', '--install', 'xerv', bundledChart];
      await expect(plainHelm(cluster, { helm, namespace: team.namespace }, oldJob)).rejects.toThrow(
        'invalid ownership metadata',
      );
    }
    expect(await readRunning(team)).toEqual(running);
    expect(output).toContain(way.managedBy);
    expect(output.slice(-key.length)).toBe(key);

    await expectContainers(team, '.env[*].name').toContain('OLD_VARIABLE');
    await team.change({ ...values, extraEnv: [], auth: { enabled: false } });
    await expectContainers(team, '.name').toBe('xerv');
    await expectContainers(team, '.env[*].name').not.toContain('OLD_VARIABLE');

    await team.change({ ...values, extraEnv: [], persistence: { enabled: false } });
    await expectContainers(team, '.name').toContain('auth');
    expect(await team.shell('create-xerv-deploy api-key')).toBe(key);
    expect(await read(team, 'deployments', '.spec.template')).not.toContain('claimName');
    expect(await read(team, 'pvc', '.metadata.uid')).toBe(volume);
    expect(await read(team, 'pvc', '.metadata.deletionTimestamp')).toBe('');
    if (way === argoCd) {
      const kept = expect.objectContaining({ kind: 'PersistentVolumeClaim', status: 'OutOfSync' });
      await team.waitForStatus({ resources: expect.arrayContaining([kept]) });
    }
  });

  test.each(withoutAddOns)('installs the preset %s from nothing', async (preset) => {
    const team = await open(way);
    const values = await loadPreset(preset);
    await writeFile(join(team.directory, valuesFile), JSON.stringify(values));

    await team.follow(way.name);

    await team.shell('kubectl -n prod rollout status deployments,statefulsets --timeout 90s');
    expect(await readPods(cluster, team.namespace)).toHaveLength(Number(values.replicaCount ?? 1));
    const status = JSON.parse(await team.shell('create-xerv-deploy status -o json'));
    expect(status).toMatchObject({ health: 'healthy' });
  });
});

test('a Kustomization with a variable takes over Raft, the key and a pipeline', async () => {
  const team = await open(kustomization, { spec: { postBuild: { substitute: { region: 'eu' } } } });
  await install(team, '--backend raft --replicas 3 --require-api-key --pipeline hello.yaml');
  const running = await readRunning(team);

  await team.follow(kustomization.name);
  await team.follow(handOver);

  expect(await readRunning(team)).toEqual(running);
});

test('hand-over waits for the first sync of Argo CD, here on the server side', async () => {
  const syncOptions = ['ServerSideApply=true'];
  const team = await open(argoCd, { spec: { syncPolicy: { automated: {}, syncOptions } } });
  const values = await install(team, `--no-require-api-key ${variable}`);
  await team.follow(argoCd.name, /^kubectl .* patch/);
  await team.waitForStatus({ sync: { status: 'Synced' } });

  await expectRefusals(team, 'argocd app sync', ['hand-over']);

  const operation = JSON.stringify({ operation: { sync: { syncOptions } } });
  await team.shell(`kubectl -n argocd patch application xerv --type merge -p '${operation}'`);
  await team.waitForStatus({ operationState: { phase: 'Succeeded' } });
  await expectSameMarks(team, async (namespace) => {
    await plainHelm(cluster, { namespace }, [
      'install',
      'xerv',
      bundledChart,
      ...variable.split(' '),
    ]);
    await applyAsArgoCd(cluster, {
      namespace,
      values,
      serverSide: true,
      application: twinApplication,
    });
  });
  await team.follow(handOver, /api-key/);
  await team.change({});
  await expectContainers(team, '.env[*].name').not.toContain('OLD_VARIABLE');
});

test('a suspended HelmRelease no longer blocks guided steps', async () => {
  const team = await open(helmRelease);
  await writeFile(join(team.directory, valuesFile), 'dispatch: {backend: raft}\nreplicaCount: 3');
  await team.follow(helmRelease.name);
  const upgrade = 'upgrade --replicas 5 --values-out /dev/null';
  await expectRefusals(team, 'suspend helmrelease xerv', [upgrade]);

  await team.shell(
    `kubectl -n prod patch helmrelease xerv --type merge -p '{"spec": {"suspend": true}}'`,
  );
  await team.shell(`create-xerv-deploy ${upgrade}`);

  expect(await readPods(cluster, team.namespace)).toHaveLength(5);
});

test('in Flux’s default layout, the record in its namespace is not a copy', async () => {
  const team = await open({
    ...helmRelease,
    object: () => ['-n', fluxNamespace, 'helmrelease/xerv'],
  });
  const { namespace } = team;
  const metadata = { name: 'xerv', namespace: fluxNamespace };
  const chart = { chart: 'charts/xerv', sourceRef: { kind: 'GitRepository', name: 'xerv' } };
  await apply(cluster, [
    {
      apiVersion: 'source.toolkit.fluxcd.io/v1',
      kind: 'GitRepository',
      metadata,
      spec: { interval: '1h', url: chartSource.url, ref: { branch: 'main' } },
    },
    {
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      metadata,
      spec: { interval: '1h', targetNamespace: namespace, chart: { spec: chart } },
    },
  ]);
  await team.shell(
    `kubectl -n ${fluxNamespace} wait helmrelease/xerv --for condition=Ready --timeout 2m`,
  );

  const release = `${namespace}-xerv`;
  const listed = await team.shell('create-xerv-deploy list -A');
  expect
    .soft(
      listed.split('\n').filter((line) => line.includes(release)),
      listed,
    )
    .toHaveLength(1);
  const status = await team.shell(`create-xerv-deploy status --release ${release} -o json`);
  const managedBy = `Flux (HelmRelease ${fluxNamespace}/xerv)`;
  expect.soft(JSON.parse(status)).toMatchObject({ health: 'healthy', managedBy });
  for (const where of [namespace, fluxNamespace])
    await expectRefusals(
      team,
      'Flux',
      ['install', 'upgrade', 'uninstall'].map((one) => `${one} -n ${where} --release ${release}`),
    );
  await expectSameMarks(team, (twin) =>
    applyAsHelmRelease(cluster, { namespace: twin, recordNamespace: fluxNamespace }),
  );
});
