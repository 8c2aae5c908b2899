import { describe, expect, test } from 'vitest';
import { hasLeftLock } from '../../../src/apply/helm/recover.ts';
import { bundledChartVersion } from '../../../src/base/bundled-chart.ts';
import { lostServer } from '../../../src/cluster/helm/failures.ts';
import { mayHaveHooks } from '../../../src/cluster/helm/hooks.ts';
import { storedHook } from '../../support/hooks.ts';
import type { Stored } from '../../support/memory/api.ts';
import { addRevision, editRecord, recordsOf } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { lockRecord, postPipeline, upgradeAsColleague } from '../../support/memory/others.ts';
import { release, storeRelease } from '../apply/stored-release.ts';

const slow = { tags: 'slow' };

const upgrade = 'upgrade --log-level warn --yes';
const waits = /The cluster is not answering/g;
const added = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'added' } };
const addObject = `upgrade --set-json extraObjects=${JSON.stringify([added])}`;

interface Outage {
  readonly seconds?: number;
  /** What happens to the request that the outage begins with. */
  readonly first?: 'cut' | 'lost';
  readonly meanwhile?: () => unknown;
}

/** Takes the server away at the first request that matches. */
function goAway(
  { api, waited }: Lab,
  at: RegExp,
  { seconds = 8, first = 'cut', meanwhile }: Outage = {},
) {
  api.onRequest = (request) => {
    if (!at.test(request)) return undefined;
    const end = waited() + seconds;
    const due = [meanwhile];
    api.onRequest = () => {
      due.pop()?.();
      return waited() < end && 'cut';
    };
    return first;
  };
}

const helmRuns = (writes: readonly string[]) => writes.filter((write) => write.startsWith('helm'));
const statuses = ({ api }: Lab) => recordsOf(api).map(({ metadata }) => metadata.labels.status);

describe('a hiccup drops no safeguard', () => {
  const faults = {
    'a cut list of pods': ({ api }) => (api.onRequest = (one) => one === 'GET pods' && 'cut'),
    'a failed list of pods': ({ api }) => api.refuse(/^GET pods$/, 500),
    'an outage at a question to XERV': ({ api }) => {
      api.cutsExec = () => {
        api.gateway = () => 500;
        return true;
      };
    },
  } satisfies Record<string, (lab: Lab) => unknown>;

  test.each<[keyof typeof faults, string]>([
    ['a cut list of pods', upgrade],
    ['a failed list of pods', 'rollback'],
    ['a failed list of pods', 'restart'],
    ['a failed list of pods', 'uninstall'],
    ['a cut list of pods', 'uninstall --delete-data'],
    ['an outage at a question to XERV', upgrade],
    ['an outage at a question to XERV', 'restart'],
    ['an outage at a question to XERV', 'uninstall'],
  ])('%s stops %s', async (fault, line) => {
    const lab = await openLab(raft, 'upgrade --log-level debug');
    faults[fault](lab);
    expect(await lab.run(`${line} --confirm=xerv`)).toMatchObject({ code: 3, writes: [] });
    expect(lab.waited()).toBeLessThan(30);
  });

  test.each([upgrade, 'uninstall'])(
    'a proxy that cuts every exec is not a hiccup, and does not block %s',
    slow,
    async (line) => {
      const lab = await openLab(raft, 'upgrade --log-level debug');
      lab.api.cutsExec = () => true;
      const { code, text } = await lab.run(`${line} --confirm=xerv`);
      expect(code, text).toBe(0);
    },
  );

  test('one cut connection changes nothing', async () => {
    const lab = await openLab(raft);
    postPipeline(lab.api);
    goAway(lab, /^GET pods$/, { seconds: 0 });
    const cuts = [true];
    lab.api.cutsExec = () => cuts.pop() ?? false;
    const { code, text } = await lab.run(upgrade);
    expect(code, text).toBe(0);
    expect(text).toContain('deploy hello@v1 again');
  });

  test.each([
    { change: '--xerv-version 0.1.1', missesTrial: true },
    { change: '--log-level warn', missesTrial: false },
  ])(
    'without the right to list pods, $change only warns',
    slow,
    async ({ change, missesTrial }) => {
      const { api, run } = await openLab(raft);
      api.refuse(/^GET pods$/);
      const { code, text } = await run(`upgrade ${change} --dry-run`);
      expect(code, text).toBe(0);
      expect(text.includes('no trial. They may stop with the new image untried')).toBe(missesTrial);
    },
  );
});

describe('after consent, requests wait', () => {
  test('and the program says so once', slow, async () => {
    const lab = await openLab(raft);
    postPipeline(lab.api);
    goAway(lab, /^POST secrets\/xerv-saved/, { seconds: 55 });
    const { code, text } = await lab.run(upgrade);
    expect(code, text).toBe(0);
    expect(text.match(waits)).toHaveLength(1);
    expect(text).toContain('The cluster answers again.');
  });

  test.each([
    { seconds: 3, code: 0 },
    { seconds: Infinity, code: 4 },
  ])(
    'for a restarted server that denies them for $seconds s: exit code $code',
    async ({ seconds, code }) => {
      const { api, run, waited } = await openLab(raft);
      api.onRequest = (request) => {
        if (!request.startsWith('helm')) return undefined;
        const back = waited() + 8;
        api.onRequest = () => (waited() < back ? 'cut' : waited() < back + seconds && 403);
        return 'cut';
      };
      expect(await run(upgrade)).toMatchObject({ code });
      expect(waited()).toBeLessThan(40);
    },
  );

  test('for a busy server, too', slow, async () => {
    const { api, run, waited } = await openLab('install --require-api-key');
    api.onRequest = (request) => request === 'PATCH secrets/xerv-api-key' && waited() < 20 && 429;
    expect(await run('upgrade --new-api-key --confirm=xerv')).toMatchObject({ code: 0 });
  });

  test('in the plan of an automatic rollback, too', slow, async () => {
    const lab = await openLab('install');
    lab.api.before(/^helm upgrade/, () => goAway(lab, /^GET ingresses$/, { seconds: 40 }));
    const { text } = await lab.run(`upgrade ${unpullable} --rollback-on-failure --yes`);
    expect(text).toContain('The change failed, and is rolled back.');
    expect(text.match(waits)).toHaveLength(1);
  });

  test('until Ctrl+C', slow, async () => {
    const lab = await openLab(raft);
    goAway(lab, /^helm upgrade/, { seconds: Infinity, meanwhile: lab.pressCtrlC });
    const { code, text } = await lab.run(upgrade);
    expect(code, text).toBe(130);
    expect(text).toContain('helm may have left its lock');
    expect(lab.waited()).toBeLessThan(20);
  });

  test.each([
    { seconds: 58, says: 'The trial failed' },
    { seconds: Infinity, says: 'The upgrade stopped before helm was started' },
  ])(
    'an outage of $seconds s lets no bad image past its trial',
    slow,
    async ({ seconds, says }) => {
      const lab = await openLab(raft);
      goAway(lab, /^GET pods\/.*trial/, { seconds });
      const { code, text, writes } = await lab.run(`upgrade ${unpullable} --yes`);
      expect({ code, helm: helmRuns(writes) }).toEqual({ code: 4, helm: [] });
      expect(text).toContain(says);
      expect(text).not.toContain('without the trial');
    },
  );

  test('but a trial does not wait for events', slow, async () => {
    const { api, run, waited } = await openLab(raft);
    api.refuse(/^GET events$/, 429);
    expect((await run(`upgrade ${unpullable} --yes`)).text).toContain('The trial failed');
    expect(waited()).toBeLessThan(60);
  });

  test.each([false, true])(
    'and the data stays only if XERV is back by then: %s',
    slow,
    async (isBack) => {
      const lab = await openLab(`${raft} --require-api-key`);
      let record: Stored = {};
      editRecord(lab.api, 1, (stored) => (record = stored));
      const meanwhile = () => isBack && addRevision(lab.api, record);
      goAway(lab, /^DELETE persistentvolumeclaims\/data/, { meanwhile });
      const { code, text } = await lab.run('uninstall --delete-data --confirm=xerv');
      expect(code, text).toBe(isBack ? 4 : 0);
      expect(lab.api.names('PersistentVolumeClaim')).toHaveLength(isBack ? 3 : 0);
      expect(lab.api.names('Secret').includes('xerv-api-key')).toBe(isBack);
    },
  );
});

describe('behind a gateway that answers in its own words', slow, () => {
  /** Takes the server away for eight seconds at the first request that matches. */
  function loseServer({ api, waited }: Lab, at: RegExp, status: number, first: unknown): void {
    api.onRequest = (request) => {
      if (!at.test(request)) return undefined;
      const end = waited() + 8;
      api.gateway = () => waited() < end && status;
      api.onRequest = () => {};
      return first;
    };
  }

  test.each([
    [upgrade, 500, /^POST secrets\/xerv-saved/, 500],
    [upgrade, 502, /^POST secrets\/xerv-saved/, 502],
    [upgrade, 500, /^helm /, 'unclear'],
    [upgrade, 503, /^helm /, 'unclear with lock'],
    ['rollback --yes', 504, /^helm /, 'unclear with lock'],
    ['uninstall --yes', 502, /^helm /, 'unclear'],
  ])('%s outlasts status %i at %s (%s)', async (line, status, at, first) => {
    const lab = await openLab(raft, 'upgrade --log-level debug');
    postPipeline(lab.api);
    loseServer(lab, at, status, first);
    const { code, text } = await lab.run(line);
    expect(code, text).toBe(0);
    expect(text.match(waits)).toHaveLength(1);
  });
});

describe('if the server answers after helm has failed in unknown words', () => {
  test.each([
    { mishap: 'unclear', code: 4, runs: 1 },
    { mishap: 'unclear with lock', code: 0, runs: 2 },
  ])('only a pending record shows a hiccup: $mishap', slow, async ({ mishap, code, runs }) => {
    const { api, run } = await openLab(raft);
    const mishaps = [mishap];
    api.onRequest = (request) => request.startsWith('helm') && mishaps.pop();
    const result = await run(upgrade);
    expect({ code: result.code, runs: helmRuns(result.writes).length }).toEqual({ code, runs });
  });
});

describe('a write without an answer', () => {
  const install = 'install --require-api-key --yes';

  test('counts as ours if the Secret has our reservation', slow, async () => {
    const lab = await openLab();
    goAway(lab, /^POST secrets\/xerv-api-key/, { first: 'lost' });
    expect(await lab.run(install)).toMatchObject({ code: 0 });
  });

  test('does not claim the Secret of another command', async () => {
    const lab = await openLab();
    const meanwhile = () => lab.api.put({ kind: 'Secret', metadata: { name: 'xerv-api-key' } });
    goAway(lab, /^POST secrets\/xerv-api-key/, { meanwhile });
    const { code, writes } = await lab.run(install);
    expect({ code, writes }).toEqual({ code: 4, writes: [] });
  });

  test('is not repeated in a pod', slow, async () => {
    const { api, run } = await openLab(raft);
    postPipeline(api);
    const posts: string[] = [];
    api.cutsExec = (input) => input !== undefined && posts.push(input) > 0;
    expect(await run(upgrade)).toMatchObject({ code: 4 });
    expect(posts).toHaveLength(1);
    expect(api.names('Secret')).toContain('xerv-saved-pipelines');
  });
});

describe('helm runs again', () => {
  test.each(['rollback --yes', 'uninstall --yes'])('in %s', async (line) => {
    const lab = await openLab(raft, 'upgrade --log-level debug');
    goAway(lab, /^helm /);
    const { code, text, writes } = await lab.run(line);
    expect(code, text).toBe(0);
    expect(helmRuns(writes)).toHaveLength(2);
  });

  test(
    'in an upgrade, and a rollback then returns to the revision before the change',
    slow,
    async () => {
      const lab = await openLab(raft);
      goAway(lab, /^helm /);
      const { code, text, writes } = await lab.run(upgrade);
      expect(code, text).toBe(0);
      expect(helmRuns(writes)).toHaveLength(2);
      expect(text).toContain('“helm rollback” now needs a number: 1');

      lab.api.onRequest = () => {};
      expect((await lab.run('rollback --confirm=xerv')).writes).toContain('helm rollback xerv 1');
    },
  );

  test.each([upgrade, 'rollback --yes', 'uninstall --yes'])(
    'unless %s only missed its last answer',
    slow,
    async (line) => {
      const lab = await openLab(raft, 'upgrade --log-level debug');
      goAway(lab, /^helm /, { first: 'lost' });
      const { code, text, writes } = await lab.run(line);
      expect(code, text).toBe(0);
      expect(helmRuns(writes)).toHaveLength(1);
    },
  );

  test('five times at most, and leaves no lock', slow, async () => {
    const lab = await openLab(raft);
    lab.api.onRequest = (request) => request.startsWith('helm') && 'cut';
    expect(await lab.run(upgrade)).toMatchObject({ code: 4 });
    expect(statuses(lab)).toEqual(['deployed', ...Array(5).fill('failed')]);
  });

  test.each<[string, (record: Stored) => unknown]>([
    ['other values', ({ config }) => (config.replicaCount = 7)],
    ['a hook', (record) => (record.hooks = [storedHook('test,pre-upgrade')])],
  ])('but the lock of a record with %s stays', slow, async (_, edit) => {
    const lab = await openLab(raft);
    goAway(lab, /^helm /, { meanwhile: () => editRecord(lab.api, 2, edit) });
    expect((await lab.run(upgrade)).code).not.toBe(0);
    expect(statuses(lab)).toEqual(['deployed', 'pending-upgrade']);
  });

  test.each<[string, (record: Stored) => unknown]>([
    ['another chart', ({ chart }) => (chart.metadata.name = 'other')],
    ['another version of the chart', ({ chart }) => (chart.metadata.version = '9.0.0')],
    ['an earlier time', ({ info }) => (info.last_deployed = '2020-01-01T00:00:00Z')],
    ['a later time', ({ info }) => (info.last_deployed = '2999-01-01T00:00:00Z')],
  ])('nor is a record with %s ours', async (_, edit) => {
    const { api, attempt, change } = await storeRelease();
    Object.assign(change, { chartName: 'xerv', chartVersion: bundledChartVersion });
    const startedAt = Date.now();
    addRevision(api, { ...release, config: {}, manifest: '' });
    lockRecord(api);
    const run = { startedAt, endedAt: Date.now(), failure: lostServer('unexpected EOF') };
    const isOurs = () => hasLeftLock(attempt, { before: undefined, failed: [] }, run);

    expect(await isOurs()).toBe(true);
    editRecord(api, 3, edit);
    expect(await isOurs()).toBe(false);
  });

  const editByHand = ({ api }: Lab) =>
    api.patch('StatefulSet', 'xerv', {
      metadata: { managedFields: [{ manager: 'kubectl-edit', fieldsV1: { 'f:spec': {} } }] },
      spec: { minReadySeconds: 99 },
    });
  const removeField = ({ api }: Lab) =>
    api.patch('StatefulSet', 'xerv', { spec: { minReadySeconds: null } });
  const undoByHand = ({ api }: Lab) =>
    api.patch('StatefulSet', 'xerv', {
      metadata: {
        managedFields: [
          { manager: 'kubectl', time: '2999-01-01T00:00:00Z', fieldsV1: { 'f:spec': {} } },
        ],
      },
    });
  const revise = ({ api }: Lab) => upgradeAsColleague(api);
  const post = ({ api }: Lab) => postPipeline(api, 'xerv-1', 'late');

  test.each([
    { what: 'a revision', line: upgrade, act: revise },
    { what: 'an edit', line: upgrade, act: editByHand },
    { what: 'an edit that removes a field', line: upgrade, act: removeField },
    { what: 'a write that restores the old state', line: upgrade, act: undoByHand },
    { what: 'a pipeline', line: upgrade, act: post },
    { what: 'a revision', line: 'uninstall --yes', act: revise },
    { what: 'a pipeline', line: 'uninstall --yes', act: post },
  ])('unless a colleague adds $what during $line', slow, async ({ line, act }) => {
    const lab = await openLab(raft);
    goAway(lab, /^helm /, { meanwhile: () => act(lab) });
    const { code, text, writes } = await lab.run(line);
    expect(code, text).toBe(4);
    expect(text).not.toMatch(/upgrade .*--yes/);
    expect(text).toContain('in the meantime');
    expect(helmRuns(writes)).toHaveLength(1);
  });

  test.each([
    { replicas: 3, code: 0 },
    { replicas: 7, code: 4 },
  ])(
    'after an earlier kubectl scale, $replicas replicas give exit code $code',
    slow,
    async ({ replicas, code }) => {
      const lab = await openLab(raft);
      const entry = {
        manager: 'kubectl',
        subresource: 'scale',
        fieldsV1: { 'f:spec': { 'f:replicas': {} } },
      };
      lab.api.patch('StatefulSet', 'xerv', { metadata: { managedFields: [entry] } });
      goAway(lab, /^helm /, {
        meanwhile: () => lab.api.patch('StatefulSet', 'xerv', { spec: { replicas } }),
      });
      const result = await lab.run(upgrade);
      expect(result.code, result.text).toBe(code);
    },
  );

  test.each([
    { line: 'upgrade --storage-size 20Gi --yes', at: /^POST secrets\/xerv-saved/ },
    { line: 'uninstall --yes', at: /^GET pods\/xerv-0/ },
  ])(
    'and does not start if a colleague came during a wait in $line',
    slow,
    async ({ line, at }) => {
      const lab = await openLab(raft);
      postPipeline(lab.api);
      goAway(lab, at, { meanwhile: () => post(lab) });
      const { text, writes } = await lab.run(line);
      expect(text).toContain('in the meantime');
      expect(writes.filter((write) => /^(helm|DELETE)/.test(write))).toEqual([]);
    },
  );
});

describe('what a successful helm has left undone', slow, () => {
  const afterHelm = ({ api }: Lab, act: () => unknown) =>
    api.before(/^helm /, () => api.before(/^GET/, act));

  test('its pending record becomes deployed', async () => {
    const lab = await openLab();
    afterHelm(lab, () => editRecord(lab.api, 1, ({ info }) => (info.status = 'pending-install')));
    expect(await lab.run('install --yes')).toMatchObject({ code: 0 });
    expect(statuses(lab)).toEqual(['deployed']);
  });

  test('so does the record of the first of two runs', async () => {
    const lab = await openLab('install --backend raft --replicas 1');
    let beforeSecondRun: string[] = [];
    afterHelm(lab, () => {
      editRecord(lab.api, 2, ({ info }) => (info.status = 'pending-upgrade'));
      lab.api.before(/^helm /, () => (beforeSecondRun = statuses(lab)));
    });
    expect(await lab.run(`${upgrade} --replicas 3`)).toMatchObject({ code: 0 });
    expect(beforeSecondRun).toEqual(['superseded', 'deployed']);
  });

  test('an object stays if helm has rendered it after all, as with lookup', async () => {
    const lab = await openLab(addObject.replace('upgrade', 'install'));
    const object = lab.api.find('ConfigMap', 'added') ?? {};
    afterHelm(lab, () => {
      lab.api.put(object);
      editRecord(lab.api, 2, (record) => (record.manifest += `\n---\n${JSON.stringify(added)}`));
    });
    expect(await lab.run('upgrade --set-json extraObjects=[] --yes')).toMatchObject({ code: 0 });
    expect(lab.api.names('ConfigMap')).toContain('added');
  });

  test.each([
    { annotations: {}, stays: false },
    { annotations: { 'helm.sh/resource-policy': 'keep' }, stays: true },
    { annotations: { 'meta.helm.sh/release-name': 'other' }, stays: true },
  ])('a removed object with $annotations stays: $stays', async ({ annotations, stays }) => {
    const lab = await openLab('install', addObject);
    const object = lab.api.find('ConfigMap', 'added') ?? {};
    afterHelm(lab, () => {
      lab.api.put(object);
      lab.api.patch('ConfigMap', 'added', { metadata: { annotations } });
    });
    expect(await lab.run('rollback --yes')).toMatchObject({ code: 0 });
    expect(lab.api.names('ConfigMap').includes('added')).toBe(stays);
  });
});

describe('if the server stays away', slow, () => {
  test('the outcome names the lock and the command that finishes the change', async () => {
    const lab = await openLab(raft);
    goAway(lab, /^helm /, { seconds: Infinity });
    const { code, text } = await lab.run('upgrade --storage-size 20Gi --yes');
    expect(code, text).toBe(4);
    expect(text).toContain('helm may have left its lock');
    expect(text).not.toContain('runs any hooks again');
    expect(text).toMatch(/finish the change:\s+\S+ upgrade --storage-size 20Gi --confirm.xerv/);
    expect(lab.waited()).toBeLessThan(80);
  });

  test('a test hook does not run again', () => {
    const extraObjects = [{ metadata: { annotations: { 'helm.sh/hook': 'test' } } }];
    expect(mayHaveHooks({ extraObjects })).toBe(false);
  });

  test('the advice warns that any other hook does', async () => {
    const lab = await openLab('install');
    const metadata = { ...added.metadata, annotations: { 'helm.sh/hook': 'pre-upgrade' } };
    goAway(lab, /^helm /, { seconds: Infinity });
    const { text } = await lab.run(
      `upgrade --set-json extraObjects=${JSON.stringify([{ ...added, metadata }])} --yes`,
    );
    expect(text).toContain('runs any hooks again');
    // helm has ended by itself, so nothing is left to wait five minutes for.
    expect(lab.waited()).toBeLessThan(80);
  });

  test.each([8, Infinity])(
    'for %d s, the next rollback still removes what was added',
    async (seconds) => {
      const lab = await openLab('install', addObject);
      goAway(lab, /^helm /, { seconds });
      const { text } = await lab.run('rollback --yes');
      lab.api.onRequest = () => {};
      if (seconds === Infinity) {
        for (const advice of [text.slice(text.indexOf('✗')), (await lab.run('status')).text])
          expect(advice.match(/ rollback \d/g)).toEqual([' rollback 1']);
        const bare = await lab.run('rollback --confirm=xerv');
        expect(bare).toMatchObject({ code: 3, writes: [] });
        expect(bare.text.match(/ rollback \d/g)).toEqual([' rollback 1', ' rollback 2']);
        expect((await lab.run('rollback 1 --confirm=xerv')).text).toMatch(/ConfigMap.added/);
      }

      expect(lab.api.names('ConfigMap')).not.toContain('added');
      const refused = await lab.run('rollback 3 --yes');
      expect(refused).toMatchObject({ code: 3, writes: [] });
      expect(refused.text).toContain('was never finished');
    },
  );
});

test('uninstall --delete-data offers only the status of another release', async () => {
  const { run } = await openLab('install');
  const { text } = await run('uninstall --release typo --delete-data --confirm=typo');
  expect(text).toMatch(/Release xerv in namespace xerv.*\s+create-xerv-deploy status/);
  expect(text).not.toContain('--delete-data');
});
