// A change that replaces no pod meets a container that has crashed for hours.

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Stored } from '../../support/memory/api.ts';
import { runAsJob } from '../../support/memory/cancel.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { disturb, slowStart } from '../../support/memory/troubles.ts';

const slow = { tags: 'slow' };

beforeEach(() => void vi.setSystemTime('2026-03-03T10:00:00Z'));
afterEach(() => void vi.useRealTimers());

const install = 'install --persistence';
const withContainer = (list: string) =>
  `${install} --set ${list}[0].name=helper,${list}[0].image=own/helper:1`;
const grow = 'upgrade --persistence-size 20Gi';
const cure = `${grow} --yes --rollback-on-failure`;
const blame = /Changes since|Check the value|Roll back to|rollout failed/;

interface Crash {
  readonly container?: string;
  readonly end?: Stored;
  /** Why the container waits. */
  readonly reason?: string;
  /** The seconds after which the kubelet starts the container again. */
  readonly pause?: number;
  /** The seconds which that run needs to get ready, and after which it crashes. */
  readonly startup?: number;
  readonly lifetime?: number;
}

/** Lets a container of the current pod crash until now. */
function crash(lab: Lab, options: Crash = {}) {
  const { container = 'xerv', end, pause = 200, startup = 8, lifetime = Infinity } = options;
  const { api } = lab;
  vi.setSystemTime(Date.now() + 3_600_000);
  const start = Date.now();
  const [original] = api.all('Pod') as [Stored];
  const at = (seconds: number) => new Date(start + seconds * 1000).toISOString();
  const ended = (from: number, to: number) => ({
    terminated: { exitCode: 1, reason: 'Error', startedAt: at(from), finishedAt: at(to), ...end },
  });
  const down = {
    ready: false,
    state: { waiting: { reason: options.reason ?? 'CrashLoopBackOff' } },
  };
  const isInit = original.spec.initContainers?.some(({ name }: Stored) => name === container);

  function statusAt(seconds: number): Stored {
    const lastState = ended(-61, -60);
    if (seconds < pause) return { ...down, restartCount: 6, lastState };
    if (seconds >= pause + lifetime)
      return { ...down, restartCount: 7, lastState: ended(pause, pause + lifetime) };
    const ready = seconds >= pause + startup;
    const state =
      ready && isInit ? { terminated: { exitCode: 0 } } : { running: { startedAt: at(pause) } };
    return { ready, state, restartCount: 7, lastState };
  }

  api.onRequest = () => {
    // The lab gives a workload new pods with every revision, but Kubernetes keeps those of the same template.
    const pod = api.find('Pod', original.metadata.name);
    if (!pod) return;
    const { uid, creationTimestamp } = original.metadata;
    Object.assign(pod.metadata, { uid, creationTimestamp });

    const status = { name: container, ...statusAt((Date.now() - start) / 1000 + lab.waited()) };
    const { ready } = status as Stored;
    const others = pod.status.containerStatuses.filter(({ name }: Stored) => name !== container);
    pod.status = {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
      containerStatuses: isInit ? others : [...others, status],
      initContainerStatuses: isInit ? [status] : [],
    };
    for (const { status } of ['Deployment', 'ReplicaSet', 'StatefulSet'].flatMap((kind) =>
      api.all(kind),
    ))
      Object.assign(status, { readyReplicas: Number(ready), availableReplicas: Number(ready) });
  };
  api.onRequest('');
}

const isApplied = (api: Lab['api']) => api.find('Secret', 'sh.helm.release.v1.xerv.v2');
const passSeconds = (seconds: number) => vi.setSystemTime(Date.now() + seconds * 1000);

const pipelineEnd = { message: 'Pipeline not loaded: {"error":{"code":"E801"' };
const kinds: [kind: string, history: string, crash: Crash][] = [
  ['XERV', install, {}],
  ['a container without enough memory', install, { end: { reason: 'OOMKilled', exitCode: 137 } }],
  ['a container that could not start', install, { end: { reason: 'StartError', exitCode: 128 } }],
  ['a container that rejected its pipeline', install, { end: pipelineEnd }],
  ['an init container', withContainer('initContainers'), { container: 'helper' }],
  ['a sidecar', withContainer('extraContainers'), { container: 'helper', startup: 0 }],
];

describe.each(kinds)('the earlier crash of %s', (name, history, kind) => {
  const tags = name === 'XERV' ? [] : ['slow'];

  test('does not undo its cure', { tags }, async () => {
    const lab = await openLab(history);
    crash(lab, kind);

    const { code, text } = await lab.run(cure);

    expect(code, text).toBe(0);
    expect(text).toMatch(/crashed before this change.*is sooner: create-xerv-deploy restart/s);
    expect(text).not.toMatch(blame);
  });

  test('does not excuse the next one', { tags }, async () => {
    const lab = await openLab(history);
    crash(lab, { ...kind, lifetime: 5 });

    const { code, text } = await lab.run(`${grow} --yes`);

    expect([code, Math.round(lab.waited() / 20)]).toEqual([4, 10]);
    expect(text).toMatch(/The rollout failed.*Roll back to revision 1/s);
  });
});

test('a run that writes nothing answers at once', async () => {
  const lab = await openLab(install);
  crash(lab);

  const { code, text } = await lab.run('upgrade --yes');

  expect([code, lab.waited() < 5]).toEqual([3, true]);
  expect(text).toContain('keeps restarting (6 restarts');
});

/** Lets time pass while helm applies the change. */
function delayHelm({ api }: Lab, seconds: number) {
  const { onRequest } = api;
  let hasPassed = false;
  api.onRequest = (request) => {
    if (!hasPassed && isApplied(api)) {
      hasPassed = true;
      passSeconds(seconds);
    }
    return onRequest(request);
  };
}

test('a container that was healthy before the change answers for its next crash', async () => {
  const lab = await openLab(install);
  crash(lab, { pause: -30, lifetime: 31 });
  delayHelm(lab, 1);

  const { code, text } = await lab.run(`${grow} --yes`);

  expect([code, lab.waited() < 5]).toEqual([4, true]);
  expect(text).toContain('The rollout failed');
});

test('a crash while helm is at work is no verdict either', slow, async () => {
  const lab = await openLab(install);
  crash(lab, { pause: 10, lifetime: 5 });
  delayHelm(lab, 20);

  const { outcome } = await runAsJob(lab, `${cure} --timeout 40s`);

  expect(outcome.rollback).toEqual({ result: 'skipped' });
});

test(
  'the pod of a failed revision gets one more start, and then leads back to the one that ran',
  slow,
  async () => {
    const lab = await openLab(install);
    disturb(lab, slowStart);
    await lab.run('upgrade --set podLabels.team=a --timeout 10s --yes');
    crash(lab, { pause: 20, lifetime: 5 });

    const { code, text } = await lab.run(`${grow} --yes`);

    expect(code).toBe(4);
    expect(text).toMatch(/crashed before.*rollout failed.*podLabels.*Roll back to revision 1/s);
  },
);

test('a volume that has yet to grow leaves a way to finish the change', slow, async () => {
  const lab = await openLab('install --backend raft --replicas 1');
  crash(lab);

  const { text } = await lab.run('upgrade --storage-size 200Gi --timeout 40s --confirm=xerv');

  expect(text).toContain('Once the pods are ready, finish the change: create-xerv-deploy upgrade');
});

test('a container that its node cannot create gets only the usual wait', async () => {
  const lab = await openLab(install);
  crash(lab, { reason: 'CreateContainerConfigError' });

  const { code, text } = await lab.run(`${grow} --yes`);

  expect([code, lab.waited() < 30]).toEqual([4, true]);
  expect(text).toMatch(/The rollout failed: .* cannot start/);
});

test('a rollback that leaves the pod in place waits, too', slow, async () => {
  const lab = await openLab(install, 'upgrade --set networkPolicy.enabled=true');
  crash(lab);

  const { code, text } = await lab.run('rollback --yes');

  expect(code, text).toBe(0);
  expect(text).toContain('crashed before this change');
});

describe('a time limit that ends before the next start', () => {
  async function timeOut(options?: Crash) {
    const lab = await openLab(install);
    crash(lab, options);
    const { code, outcome } = await runAsJob(lab, `${cure} --timeout 40s`);
    passSeconds(lab.waited());
    return { lab, code, outcome };
  }

  test.each([
    ['is still down', {}],
    ['is starting', { pause: 35 }],
  ])('blames nothing and undoes nothing if the container %s', async (_, options) => {
    const { code, outcome } = await timeOut(options);

    expect(code).toBe(4);
    expect(outcome.rollback).toEqual({ result: 'skipped' });
    expect(outcome.state).toContain('No automatic rollback: nothing has crashed since the change.');
    expect(JSON.stringify(outcome)).not.toMatch(/persistence\.size|"values"|Roll back/);
  });

  test('leaves a revision that status and a second run do not blame', async () => {
    const { lab } = await timeOut();

    const status = await lab.run('status');
    const again = await lab.run(cure);

    expect([status.code, again.code, lab.waited() < 5]).toEqual([1, 3, true]);
    expect(status.text).toMatch(/Revision 2 waits for a crashed container to start again/);
    expect(again.text).toMatch(/is not finished.*create-xerv-deploy restart/s);
    expect(status.text + again.text).not.toMatch(blame);
  });

  test.each([
    [Infinity, 0, /1 of 1/],
    [5, 1, /keeps restarting \(7 restarts.*Roll back to revision 1/s],
  ])('lets status judge a next run of %d s', slow, async (lifetime, code, said) => {
    const { lab } = await timeOut({ lifetime });
    passSeconds(200);

    expect(await lab.run('status')).toMatchObject({ code, text: expect.stringMatching(said) });
  });

  test('lets the wizard offer the restart first, after the change and at home', slow, async () => {
    const lab = await openLab(install);
    crash(lab);

    const flags = '--persistence-size 20Gi --timeout 40s';
    const { last } = await lab.wizard(['Review my changes', 'y'], flags);
    const home = await lab.wizard([]);

    expect([last?.title, last?.cursor]).toEqual(['Upgrading XERV is not finished', 'Restart']);
    expect(home.last?.cursor).toBe('Restart');
    expect(`${last?.text}${JSON.stringify(home.last?.panel)}`).not.toMatch(/Changes since/);
  });

  test('lets the wizard try a failed restart again, instead of rolling back', slow, async () => {
    const lab = await openLab(install);
    crash(lab);
    const { onRequest } = lab.api;
    lab.api.onRequest = (request) =>
      request.startsWith('PATCH deployments') && isApplied(lab.api)
        ? 'forbidden'
        : onRequest(request);

    const keys = ['Review my changes', 'y', 'Restart', 'y', 'Try again'];
    const { last } = await lab.wizard(keys, '--persistence-size 20Gi --timeout 40s');

    expect(last?.title).toMatch(/^Restart the pods/);
  });
});
