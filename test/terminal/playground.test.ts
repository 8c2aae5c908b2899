import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { readControlPlane, stopControlPlane } from '../../scripts/control-plane/playground.mjs';
import { isAlive } from '../../scripts/control-plane/processes.mjs';
import { startControlPlane } from '../../scripts/control-plane/start.mjs';
import { bringUpPlayground } from '../../scripts/playground.mjs';
import { describeCluster, type SharedCluster } from '../support/cluster.ts';
import { examplesOf, readPage } from '../support/manual.ts';
import { findingsOf } from '../support/on-cluster.ts';
import { runProgram } from '../support/run.ts';
import { runCommand } from '../support/run-command.ts';
import { runWizard, type WizardRun } from '../support/wizard.ts';

/** A playground in a cache folder of its own. It skips the build of `npm start`, because other tests use the bundle. */
async function newPlayground({ programs, tools }: SharedCluster) {
  const cache = await mkdtemp(join(tmpdir(), 'xerv-cache-'));
  const directory = join(cache, 'playground');
  onTestFinished(async () => {
    await stopControlPlane(directory);
    await rm(cache, { recursive: true, force: true });
  });
  const said: string[] = [];
  const options = { cache, detached: false };
  const start = () => bringUpPlayground({ programs, ...tools }, (line) => said.push(line), options);
  const kubectl = async (line: string) => {
    const kubeconfig = `--kubeconfig=${directory}/kubeconfigs/admin.yaml`;
    const { code, stdout, stderr } = await runCommand(tools.kubectl, [
      kubeconfig,
      ...line.split(' '),
    ]);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  return { cache, directory, said, start, kubectl };
}

async function choose(wizard: WizardRun, title: RegExp, label: string): Promise<void> {
  const row = new RegExp(`^ [❯ ] .{0,3}${label}`);
  const screen = await wizard.on(new RegExp(`${title.source}[\\s\\S]*esc `));
  const [from = 0, to = 0] = [/^ ❯ /, row].map((one) =>
    screen.split('\n').findIndex((line) => one.test(line)),
  );
  await wizard.on(title, ...Array(Math.abs(to - from)).fill(to > from ? 'down' : 'up'));
  await wizard.on(new RegExp(`❯ .{0,3}${label}`), 'enter');
}

/** Takes the default of each question, however many there are. @returns the review */
async function enterUntilReview(wizard: WizardRun): Promise<string> {
  const titleOf = (screen: string) => /^.*\?.*$/m.exec(screen)?.[0];
  let answered = /How do you want to run XERV\?|Which preset do you want to add\?/.exec(
    wizard.screen(),
  )?.[0];
  const end = Date.now() + 90_000;
  while (!/\by install/.test(wizard.screen())) {
    const screen = wizard.screen();
    if (Date.now() > end || /Install XERV on[\s\S]*✗/.test(screen))
      throw new Error(`Enter does not lead to a review:\n${screen}`);
    const title = titleOf(screen)?.trim();
    if (title && title !== answered && !/Install XERV on/.test(title) && /\benter /.test(screen)) {
      answered = title;
      await wizard.on(/./, 'enter');
    }
    await sleep(50);
  }
  return wizard.on(/Install XERV on playground\?[\s\S]*\by install/);
}

/** A pod's node, age and restarts differ from run to run. A pipe also orders them differently from a terminal. */
const stablePartOf = (text: string) =>
  text
    .replaceAll(/(xerv-\d) {2,}(\w+) .*node-\d.*/g, '$1 $2')
    .replaceAll(/\d+ restarts?/g, 'RESTARTS');

/** Runs the examples of the README and of "Getting started", and expects the output that they show. */
async function followFirstPages(playground: Record<string, string>): Promise<void> {
  const pages = await Promise.all(['../README.md', 'getting-started.md'].map(readPage));
  // The variable stands for the reader's answers: y, and the typed name for the uninstall.
  const env = { ...playground, XERV_DEPLOY_CONFIRM: 'xerv' };

  const codes: number[] = [];
  for (const { args, excerpts } of pages.flatMap(examplesOf)) {
    const { code, stdout, stderr } = await runProgram(args, { env });
    const output = stablePartOf(stdout + stderr);
    for (const excerpt of excerpts) expect(output).toContain(stablePartOf(excerpt));
    if (code === 0) expect(output).not.toMatch(/^ *[!?] (?!XERV already runs)/m);
    codes.push(code);
  }
  expect(codes).toEqual([3, 0, 0, 0, 4, 0, 0]);
}

/** "Getting started" installs the fourth main preset, production-raft. */
const presets = [
  { name: 'redis', label: 'Redis backend', creates: 'deployment.apps/xerv-bundled-redis' },
  {
    name: 'istio',
    label: 'Istio',
    isAddition: true,
    creates: 'virtualservice.networking.istio.io/xerv',
  },
  { name: 'keda', label: 'KEDA', isAddition: true, creates: 'scaledobject.keda.sh/xerv' },
];

describeCluster('the playground', (cluster) => {
  test('follows “Getting started”, and installs the other main presets with Enter and y', {
    timeout: 400_000,
  }, async () => {
    const { cache, said, start, kubectl } = await newPlayground(cluster);
    const playground = await start();
    expect(said.join('\n')).toContain('simulated add-ons');
    const journeys = presets.map(async ({ name, label, isAddition, creates }) => {
      const namespace = `try-${name}`;
      // With a namespace and a values file each, they can run side by side.
      const directory = await mkdtemp(join(cache, name));
      const env = { ...playground, XERV_DEPLOY_NAMESPACE: namespace, XERV_PLAYGROUND: directory };
      const objects = () =>
        kubectl(
          `get sts,deploy,svc,pvc,secrets,virtualservices,scaledobjects -o=name -n=${namespace}`,
        );

      const wizard = runWizard({ env, directory }, [], { columns: 140, rows: 60 });
      await choose(wizard, /How do you want to run XERV\?/, isAddition ? 'More presets' : label);
      if (isAddition) await choose(wizard, /Which preset do you want to add\?/, label);
      const review = await enterUntilReview(wizard);
      wizard.write('y');
      expect(await wizard.exit, wizard.screen()).toMatchObject({ code: 0 });
      expect(review).toMatch(/\d+ checks passed/);
      // The stand-ins cause no warning. Only XERV's limits and the other three releases may.
      expect(review).not.toMatch(/^ *[!?] (?!XERV (0\.1\.0|already runs)|\d+ warning)/m);
      expect(wizard.screen()).toMatch(/XERV is running: (\d+) of \1 ready$/m);
      expect(wizard.screen()).not.toMatch(/^ *!/m);
      expect((await objects()).split('\n')).toContain(creates);

      const status = await runProgram(['status'], { env });
      expect(status.code, status.stdout).toBe(0);
      expect(status.stdout).not.toMatch(/^ *[!?] /m);
      expect(status.stdout).toContain(`mesh ${name === 'istio' ? 'istio' : 'none'}`);

      const removed = await runProgram(['uninstall', '--delete-data', '--confirm=xerv', '--yes'], {
        env,
      });
      expect(removed.code, removed.stdout + removed.stderr).toBe(0);
      expect(await objects()).toBe('');
    });
    journeys.push(followFirstPages(playground));
    // The playground must outlive every journey, also after a failure.
    await Promise.allSettled(journeys);
    await Promise.all(journeys);
  });

  test('gets its add-ons once, even if it already runs, and they act', {
    tags: 'extended',
  }, async () => {
    const { directory, said, start, kubectl } = await newPlayground(cluster);
    const { programs } = cluster;
    const bare = await startControlPlane({ programs, directory, profile: 'playground' });
    expect(await kubectl('get crds,ingressclasses,deployments -A -o=name')).toBe('');
    await start();
    const env = await start();
    expect(said).toEqual([expect.stringContaining('simulated add-ons')]);
    const { pids = {} } = (await readControlPlane(directory)) ?? {};
    expect(pids).toEqual({ ...bare.pids, 'add-ons': expect.any(Number) });

    const run = (line: string) => runProgram(line.split(' '), { env });
    const redis = '--preset=redis --redis-bundled';
    const problemsOf = async (flags: string) =>
      findingsOf(await run(`check -o json ${flags}`))
        .filter(({ status }) => ['fail', 'warn', 'unknown'].includes(status))
        .map(({ message }) => message);
    const missing = (await problemsOf('--preset=linkerd --preset=vpa')).join('\n');
    expect(missing).toMatch(/Linkerd is not installed/);
    expect(missing).toMatch(/Vertical ?Pod ?Autoscaler is not installed/);
    const monitoring = '--set=metrics.serviceMonitor.enabled=true,monitoring.alerts.enabled=true';
    const problems = await problemsOf(`${redis} --autoscaling=hpa ${monitoring}`);
    expect(problems.filter((message) => !message.includes('0.1.0'))).toEqual([]);

    const ingress = '--set=ingress.enabled=true --require-api-key';
    const { stdout } = await run(
      `install ${redis} --preset=keda --set=keda.minReplicaCount=3 ${ingress} --yes`,
    );
    expect(stdout).toMatch(/XERV is running/);
    expect(stdout).not.toMatch(/below the minimum|has no address/);
    expect(await kubectl('get deployment xerv -n=xerv -o=jsonpath={.spec.replicas}')).toBe('3');
    expect(await kubectl('get ingress -n=xerv')).toContain('playground.invalid');
    expect(await kubectl('top pods -n=xerv')).toMatch(/^xerv-\S+ +1m/m);

    await stopControlPlane(directory);
    await expect.poll(() => Object.values(pids).filter(isAlive)).toEqual([]);
  });
});
