// Every statement about a volume's growth comes from its PVC, and a growth that fails costs no pod.
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import * as z from 'zod/mini';
import { persistentVolumeClaim } from '../../../src/cluster/objects/objects.ts';
import { type Growth, growthOf } from '../../../src/cluster/objects/resizing.ts';
import * as liveProgress from '../../../src/plain/live-progress.ts';
import { recordedClaim } from '../../support/growth.ts';
import type { Stored } from '../../support/memory/api.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import { postPipeline } from '../../support/memory/others.ts';
import { xervIn } from '../../support/memory/workloads.ts';

const slow = { tags: 'slow' };

test.each<[string, Growth['state'] | undefined, boolean]>([
  ['grown', undefined, false],
  ['resizing', 'growing', false],
  ['pending', 'needs-restart', false],
  ['at-mount', 'needs-restart', false],
  ['damaged', 'damaged', true],
  ['refused', 'refused', true],
  ['refused-then-lowered', 'growing', false],
  ['refused-then-resizing', 'growing', false],
  ['refused-then-pending', 'needs-restart', false],
  ['cooldown', 'failing', true],
  ['cooldown-then-lowered', 'failing', true],
  ['offline', 'needs-offline', true],
  ['offline-then-pending', 'needs-restart', false],
  ['tiers-loop', 'looping', false],
])('the recorded PVC %s is %s', (name, state, hasError) => {
  const growth = growthOf(z.parse(persistentVolumeClaim, recordedClaim(name)));
  expect([growth?.state, growth?.error !== undefined]).toEqual([state, hasError]);
});

/** What drivers answer, by their source. The resizer records each like the answer in `cooldown`. */
const answers = {
  ebs: 'Internal desc = Could not resize volume: rpc error: code = InvalidArgument desc = Could not modify volume (invalid argument)',
  azure: 'Internal desc = Cannot resize disk pvc-1 while it is attached to running VM aks-0',
};

function statusOf(name: string) {
  if (name !== 'ebs' && name !== 'azure') return recordedClaim(name).status;
  const message = `failed to expand pvc with rpc error: code = ${answers[name]}`;
  const conditions = [
    { type: 'Resizing', status: 'True' },
    { type: 'ControllerResizeError', status: 'True', message },
  ];
  return { ...recordedClaim('cooldown').status, conditions };
}

const backends = [
  { name: 'Raft', install: `${raft} --storage-size 10Gi`, flag: '--storage-size' },
  {
    name: 'one PVC',
    install: 'install --persistence --persistence-size 10Gi',
    flag: '--persistence-size',
  },
] as const;
const [members, single] = backends;

const requestOf = (claim: Stored): string => claim.spec.resources.requests.storage;
const requests = ({ api }: Lab) => [...new Set(api.all('PersistentVolumeClaim').map(requestOf))];
const evictions = (requested: readonly string[]) =>
  requested.filter((one) => /^POST pods\//.test(one));

/**
 * Opens a release whose driver answers each request with a recorded state, or grows the volume.
 * @param answer names the recording for a request; `silent` leaves the PVC as it is
 */
async function openDisks(install: string, answer: (request: string) => string) {
  const lab = await openLab(install);
  const requested: string[] = [];
  lab.api.onRequest = (request) => {
    requested.push(request);
    for (const claim of lab.api.all('PersistentVolumeClaim')) {
      const storage = requestOf(claim);
      const name = answer(storage);
      if (storage === claim.status.capacity.storage || name === 'silent') continue;
      const capacity = name === 'grown' ? { storage } : claim.status.capacity;
      const allocatedResources = name === 'tiers-loop' ? capacity : { storage };
      claim.status = { ...statusOf(name), capacity, allocatedResources };
    }
  };
  return { ...lab, requested };
}

/** Opens a release whose growth begins at 10:00, and whose PVCs each have an event with an error. */
async function openWithEvent(install: string, code: string, time: string) {
  const lab = await openDisks(install, () => 'resizing');
  const { onRequest } = lab.api;
  lab.api.onRequest = (request) => {
    onRequest(request);
    for (const { status } of lab.api.all('PersistentVolumeClaim'))
      for (const condition of status.conditions ?? [])
        condition.lastTransitionTime = '2026-01-01T10:00:00Z';
    return undefined;
  };
  for (const { metadata } of lab.api.all('PersistentVolumeClaim'))
    lab.api.put({
      kind: 'Event',
      metadata: { name: metadata.name },
      involvedObject: { uid: metadata.uid },
      reason: 'VolumeResizeFailed',
      message: `resize volume "pvc-1" failed: rpc error: code = ${code} desc = Quota SSD_TOTAL_GB exceeded`,
      lastTimestamp: `2026-01-01T${time}Z`,
    });
  return lab;
}

const upTo64 = (request: string) => (Number.parseInt(request, 10) > 64 ? 'refused' : 'grown');

describe.each(backends)('$name', ({ install, flag }) => {
  test('a healthy growth is awaited', slow, async () => {
    const lab: Lab = await openDisks(install, () => (lab.waited() < 80 ? 'pending' : 'grown'));
    const { code, text } = await lab.run(`upgrade ${flag} 20Gi --yes`);
    expect(code, text).toBe(0);
    expect(text).toContain('Volumes grew to 20Gi.');
  });

  const podsOf = ({ api }: Lab) => api.all('Pod').map(({ metadata }) => metadata.uid);
  const withRestart = `upgrade ${flag} 20Gi --log-level debug --yes`;

  test(
    'a file system that fails to grow keeps its pod, also in a change that replaces pods',
    slow,
    async () => {
      const lab = await openDisks(install, () => 'damaged');
      await lab.run('upgrade --set service.annotations.team=a --yes');
      const pods = podsOf(lab);

      const { code, text } = await lab.run(withRestart);
      expect([code, podsOf(lab)], text).toEqual([4, pods]);
      expect(text).toContain('Do not stop a pod');
      expect((await lab.run('rollback --yes')).text).toMatch(
        /Nothing (?:to roll back|was rolled back)/,
      );
      expect((await lab.run(withRestart)).text).toMatch(/XV-312.*--confirm/s);

      const harmless = await lab.run('upgrade --set service.annotations.team=b --yes');
      expect(harmless.code, harmless.text).toBe(0);
      expect(harmless.text).toContain('no restarts');
    },
  );

  test.for([
    ['pending', 80, 0],
    ['at-mount', 120, 0],
    ['refused', 0, 4],
    ['cooldown', 15, 4],
  ] as const)('with %s, the pods stop after %i s', async ([state, seconds, wanted]) => {
    // Real time would shorten the simulated wait.
    vi.useFakeTimers({ toFake: ['Date'] });
    onTestFinished(() => void vi.useRealTimers());
    const lab: Lab = await openDisks(install, () => {
      if (podsOf(lab).some((uid) => !pods.includes(uid))) stoppedAt ??= lab.waited();
      const hasGrown = state === 'pending' ? lab.waited() >= 80 : stoppedAt !== undefined;
      return hasGrown && wanted === 0 ? 'grown' : state;
    });
    const pods = podsOf(lab);
    let stoppedAt: number | undefined;

    const { code, text } = await lab.run(withRestart);
    expect([code, stoppedAt], text).toEqual([wanted, seconds]);
    expect(text.includes('Volumes grew to 20Gi.')).toBe(wanted === 0);
  });

  test(
    'a cancelled job waits for the growth again, and no pod stops while the disk grows',
    slow,
    async () => {
      let cancels = true;
      const lab: Lab = await openDisks(install, () => {
        if (cancels && lab.waited() > 5) lab.pressCtrlC();
        if (lab.waited() < 170) expect(podsOf(lab)).toEqual(pods);
        return lab.waited() < 170 ? 'resizing' : 'grown';
      });
      const pods = podsOf(lab);
      expect((await lab.run(withRestart)).code).toBe(130);

      cancels = false;
      const { code, text } = await lab.run(withRestart);
      expect(code, text).toBe(0);
      expect(text).toContain('Volumes grew to 20Gi.');
    },
  );

  test(
    'a disk that hangs holds back neither the rest of the change nor a later one',
    slow,
    async () => {
      const lab = await openDisks(install, () => 'resizing');
      const { code, text } = await lab.run(withRestart);
      expect(code, text).toBe(install === members.install ? 4 : 0);
      expect(text).toContain('has not grown from 10Gi to 20Gi');
      expect(JSON.stringify(lab.api.all('Pod'))).toContain('debug');
      expect([(await lab.run('upgrade --log-level warn --yes')).code, lab.waited()]).toEqual([
        0, 0,
      ]);
    },
  );

  test.each(['refused', 'ebs'])(
    '%s ends the wait at once, and a smaller size works',
    slow,
    async (no) => {
      const lab = await openDisks(install, (request) => (request === '500Gi' ? no : 'grown'));
      const refused = await lab.run(`upgrade ${flag} 500Gi --yes`);
      expect([refused.code, lab.waited()], refused.text).toEqual([4, 0]);
      const wayOut = new RegExp(`code = InvalidArgument.*above 10Gi.*${flag} SIZE`, 's');
      expect(refused.text).toMatch(wayOut);
      expect(refused.text).not.toMatch(/Finish it|Stop XERV/);

      const retried = await lab.run(`upgrade ${flag} 500Gi --yes`);
      expect(retried.code).toBe(3);
      expect(retried.text).toMatch(wayOut);

      const shrunk = await lab.run(`upgrade ${flag} 5Gi --yes`);
      expect(shrunk.code).toBe(3);
      expect(shrunk.text).toMatch(/Choose (?:10Gi or more|more than 10Gi)/);
      expect(shrunk.text).not.toContain('Leave it at 500Gi');

      const smaller = await lab.run(`upgrade ${flag} 20Gi --yes`);
      expect([smaller.code, requests(lab)], smaller.text).toEqual([0, ['20Gi']]);
      expect((await lab.run('status')).text).not.toContain('not grown');
    },
  );

  test(
    'after a refusal, the wizard rules out only the sizes that Kubernetes does',
    slow,
    async () => {
      const lab = await openDisks(install, upTo64);
      await lab.run(`upgrade ${flag} 500Gi --yes`);
      const blocked = await blockedSizes(lab);
      expect(blocked).toEqual(flag === single.flag ? ['10Gi: a growth cannot be cancelled'] : []);
    },
  );

  test('a volume that has grown cannot shrink, in a command or in the wizard', slow, async () => {
    const lab = await openDisks(install, upTo64);
    await lab.run(`upgrade ${flag} 20Gi --yes`);
    expect((await lab.run(`upgrade ${flag} 15Gi --yes`)).code).toBe(3);
    expect(await blockedSizes(lab)).toEqual(['10Gi: volumes cannot shrink']);
  });

  test(
    'a job that was cancelled before the refusal still fails when it is retried',
    slow,
    async () => {
      let state = 'resizing';
      const lab: Lab = await openDisks(install, () => {
        if (state === 'resizing' && lab.waited() > 5) lab.pressCtrlC();
        return state;
      });
      expect((await lab.run(withRestart)).code).toBe(130);

      state = 'refused';
      expect((await lab.run(withRestart)).code).toBe(4);
      expect((await lab.run('upgrade --log-level warn --yes')).code).toBe(0);
    },
  );

  test('a job that only sets the size fails again after its automatic rollback', slow, async () => {
    const lab = await openDisks(install, () => 'damaged');
    const job = `upgrade ${flag} 20Gi --rollback-on-failure --yes`;
    expect((await lab.run(job)).code).toBe(4);
    expect([3, 4]).toContain((await lab.run(job)).code);
  });

  test('an error that is only an event fails the change and its retry, but no other', async () => {
    const lab = await openWithEvent(install, 'ResourceExhausted', '10:00:01');
    for (const [line, wanted] of [
      [withRestart, 4],
      [withRestart, 3],
      ['status', 0],
      ['upgrade --log-level warn --yes', 0],
    ] as const) {
      const { code, text } = await lab.run(line);
      expect(code, text).toBe(wanted);
      expect(text).toContain('Quota SSD_TOTAL_GB exceeded');
      expect(text).not.toContain('SIZE');
    }
  });

  const failures = ['refused', 'cooldown', 'offline', 'azure'];

  test.each(failures)('%s fails no later change', slow, async (state) => {
    const lab = await openDisks(install, () => state);
    const first = await lab.run(`upgrade ${flag} 20Gi --yes`);
    expect(first.code, first.text).toBe(4);
    expect(first.text.includes('Stop XERV')).toBe(state === 'offline' || state === 'azure');

    const status = await lab.run('status');
    expect(status.code).toBe(0);
    expect(status.text).toMatch(/not grown from 10Gi to 20Gi: .*rpc error/);
    expect(JSON.stringify((await lab.wizard([])).last?.panel)).toContain('rpc error');

    const later = await lab.run('upgrade --log-level debug --yes');
    expect([later.code, lab.waited()], later.text).toEqual([0, 0]);
    expect(later.text).toMatch(/not grown from 10Gi to 20Gi: .*rpc error/);
    expect(later.text).not.toMatch(/Volumes grew|10Gi → 20Gi|cannot shrink again/);
    expect((await lab.run('upgrade --yes')).code, 'only repeats the growth').toBe(3);
  });

  test('a disk that was rounded up costs no restart, and no wait', slow, async () => {
    const lab = await openDisks(install, () => 'tiers-loop');
    const { code, text } = await lab.run(`upgrade ${flag} 20Gi --yes`);
    expect([code, lab.waited(), evictions(lab.requested)], text).toEqual([
      flag === single.flag ? 0 : 4,
      0,
      [],
    ]);
    expect(text).toContain('rounded the disk up');
    expect((await lab.run('status')).text).toContain('rounded the disk up');
  });

  test('the steps for a disk that grows only offline say what happens', slow, async () => {
    let state = 'offline';
    const lab = await openDisks(install, () => state);
    const { text } = await lab.run(`upgrade ${flag} 20Gi --yes`);
    const replicas = /Start XERV again: .*--replicas (\d)/.exec(text)?.[1];
    const stopped = await lab.run('upgrade --replicas 0 --confirm=xerv');
    expect(stopped.text).toContain('Keep XERV stopped');
    expect(stopped.text).not.toMatch(/Gi → \d+Gi/);

    state = 'offline-then-pending';
    lab.onPrint((line) => {
      if (line.includes('rollout is complete')) state = 'grown';
    });
    const started = await lab.run(`upgrade --replicas ${replicas} --confirm=xerv`);
    expect(started.code, started.text).toBe(0);
    expect(started.text).toContain('Volumes grew to 20Gi.');
  });

  test('no pod stops for a damaged file system without the typed name', slow, async () => {
    const lab = await openDisks(install, () => 'damaged');
    const grown = await lab.run(`upgrade ${flag} 20Gi --yes`);
    expect([grown.code, evictions(lab.requested)], grown.text).toEqual([4, []]);
    expect(grown.text).toContain('Do not stop a pod');
    expect(JSON.stringify((await lab.wizard([])).last?.panel)).toContain('Do not stop a pod');
    expect((await lab.run(`upgrade ${flag} 30Gi --dry-run`)).text).toContain('Do not stop a pod');

    for (const line of ['upgrade --log-level debug', 'restart']) {
      const { code, text, writes } = await lab.run(`${line} --yes`);
      expect(code, text).not.toBe(0);
      expect(writes).toEqual([]);
      expect(text).toMatch(/failed to grow.*XV-312.*--confirm/s);
    }
    const harmless = await lab.run('upgrade --set service.annotations.team=a --yes');
    expect(harmless.code, harmless.text).toBe(0);
    expect((await lab.run('restart --confirm=xerv')).code).toBe(0);
  });
});

/** Walks from the home screen to the question on the size. */
async function blockedSizes(lab: Lab) {
  const { last } = await lab.wizard(({ title = '', options = [] }) =>
    title.startsWith('How large')
      ? undefined
      : (options.find(({ label }) => /^(?:Change settings|Volumes?|Size|.*\bsize)$/i.test(label))
          ?.label ?? 'enter'),
  );
  expect(last?.title).toMatch(/^How large/);
  return last?.options?.flatMap(({ label, blocked }) => (blocked ? `${label}: ${blocked}` : []));
}

describe('Raft', slow, () => {
  test('restarts a member whose driver only needs that', async () => {
    const lab = await openDisks(members.install, () => 'at-mount');
    await lab.run('upgrade --storage-size 20Gi --yes');
    expect(evictions(lab.requested)).toEqual(['POST pods/xerv-0']);
  });

  test('keeps its PVCs in the steps for an offline disk, even with the policy Delete', async () => {
    const policy = '--set storage.retentionPolicy.whenScaled';
    const lab = await openDisks(`${members.install} ${policy}=Delete`, () => 'offline');
    const { text } = await lab.run('upgrade --storage-size 20Gi --yes');
    expect(text).toContain(`upgrade --replicas 3 ${policy}=Delete`);

    const [stop] = /(?<=Stop XERV: create-xerv-deploy ).*/.exec(text) ?? [];
    const advised = await lab.run(`${stop} --dry-run`);
    expect(advised.text).toContain('their PVCs are kept');
    expect(advised.text).not.toMatch(/DELETED|deletes/);

    const typed = await lab.run('upgrade --replicas 0 --dry-run');
    expect(typed.text).toMatch(/Kubernetes deletes the PVCs.*whenScaled=Retain/s);
    expect(typed.text).not.toContain('PVCs are kept');
  });

  test('still quotes a refused request after a rollback, and then lowers it', async () => {
    const lab = await openDisks(members.install, upTo64);
    await lab.run('upgrade --storage-size 500Gi --yes');
    expect((await lab.run('rollback --yes')).code).toBe(0);
    expect((await lab.run('status')).text).toMatch(/to 500Gi: .*\n.*values do not ask/);
    expect((await lab.run('upgrade --storage-size 20Gi --yes')).code).toBe(0);
    expect(requests(lab)).toEqual(['20Gi']);
  });

  test('can give up a growth that never ends', async () => {
    const lab = await openDisks(members.install, () => 'silent');
    const stuck = await lab.run('upgrade --storage-size 20Gi --yes');
    expect(stuck.code).toBe(4);
    expect(stuck.text).toMatch(/stop waiting for the larger size.*--storage-size 10Gi/s);
    expect((await lab.run('upgrade --log-level debug --yes')).code).toBe(0);
    expect((await lab.run('upgrade --storage-size 10Gi --yes')).code).toBe(0);
    expect((await lab.run('upgrade --yes')).code).toBe(0);
  });

  test('warns that a smaller size leaves a healthy growth open', async () => {
    const lab = await openDisks(members.install, () => 'at-mount');
    await lab.run('upgrade --storage-size 20Gi --yes');
    for (const line of ['upgrade --storage-size 10Gi --yes', 'status'])
      expect((await lab.run(line)).text).toContain('the request stays open');
  });

  test('leaves the larger request of an autoresizer alone', async () => {
    const lab = await openDisks(members.install, (request) =>
      request === '30Gi' ? 'resizing' : 'grown',
    );
    const spec = { resources: { requests: { storage: '30Gi' } } };
    lab.api.patch('PersistentVolumeClaim', 'data-xerv-0', { spec });
    await lab.run('upgrade --storage-size 20Gi --yes');
    expect(requests(lab).sort()).toEqual(['20Gi', '30Gi']);
  });

  test('leads the wizard from a refusal to the settings', async () => {
    const lab = await openDisks(members.install, upTo64);
    const { last } = await lab.wizard(['Review my changes', 'y'], '--storage-size 500Gi');
    expect(last?.options?.map(({ label }) => label)).toEqual([
      'Change a setting',
      'Leave it as it is',
    ]);
  });

  test('shows no row for the size when it stops and starts', async () => {
    const { run } = await openLab(members.install);
    for (const replicas of [0, 3])
      expect((await run(`upgrade --replicas ${replicas} --confirm=xerv`)).text).not.toMatch(
        /10Gi.* → 10Gi/,
      );
  });
});

test.each([
  ['at-mount', '', 120, /restart/],
  ['at-mount', '--timeout 30s', 30, /restart/],
  ['resizing', '', 180, /describe pvc/],
  ['silent', '', 15, /describe pvc/],
])(
  'the single PVC only warns of %s %s, and keeps its pod',
  slow,
  async (state, flags, seconds, advice) => {
    const lab = await openDisks(single.install, () => state);
    const { code, text } = await lab.run(`upgrade --persistence-size 20Gi ${flags} --yes`);
    expect([code, lab.waited(), evictions(lab.requested)], text).toEqual([0, seconds, []]);
    expect(text).toContain('The volume still has 10Gi, not 20Gi.');
    expect(text).toMatch(advice);
  },
);

describe('someone else has asked the single PVC to grow', () => {
  async function openGrowing(state: string) {
    const lab = await openDisks(single.install, () => state);
    const spec = { resources: { requests: { storage: '20Gi' } } };
    lab.api.patch('PersistentVolumeClaim', 'xerv-data', { spec });
    return lab;
  }

  test('a change that only keeps that size does not wait for it', async () => {
    const lab = await openGrowing('cooldown');
    const { code, text } = await lab.run('upgrade --log-level debug --persistence-size 20Gi --yes');
    expect([code, lab.waited()], text).toEqual([0, 0]);
    expect(text).toContain('not grown from 10Gi to 20Gi');
  });

  test('a job that only sets that size fails while it is refused', async () => {
    const lab = await openGrowing('refused');
    const { code, text } = await lab.run('upgrade --persistence-size 20Gi --yes');
    expect(code, text).toBe(4);
  });

  test.each([
    ['pending', true],
    ['refused', false],
  ])('while it is %s, a fix takes that size: %s', slow, async (state, isOffered) => {
    const { text } = await (await openGrowing(state)).run('upgrade --log-level debug --dry-run');
    expect(text).toContain('XV-903');
    expect(text.includes('persistence.size=20Gi'), text).toBe(isOffered);
  });
});

test.each([
  ['an earlier growth', 'ResourceExhausted', '09:59:00'],
  ['an earlier size', 'InvalidArgument', '10:00:01'],
])('the event of %s fails no slow growth', slow, async (_, answer, time) => {
  const lab = await openWithEvent(single.install, answer, time);
  const { code, text } = await lab.run('upgrade --persistence-size 20Gi --yes');
  expect([code, text.includes('Quota')], text).toEqual([0, false]);
});

test('--rollback-on-failure does not stop the only pod again for a failed growth', async () => {
  const lab = await openDisks(single.install, () => 'cooldown');
  const flags = '--persistence-size 20Gi --log-level debug --rollback-on-failure';
  const { code, text } = await lab.run(`upgrade ${flags} --yes`);
  expect(code, text).toBe(4);
  expect(text).toContain('No automatic rollback: XERV runs');
  expect(JSON.stringify(lab.api.all('Pod'))).toContain('debug');
});

test('the single PVC grows with helm if only this change makes room for it', async () => {
  const lab = await openDisks(single.install, () => 'grown');
  const { onRequest } = lab.api;
  let lacksRoom = false;
  lab.onPrint((text) => {
    lacksRoom ||= text.includes('grow PVC');
  });
  lab.api.onRequest = (request) =>
    lacksRoom && request.startsWith('PATCH persistentvolumeclaims') ? 403 : onRequest(request);
  const { code, text } = await lab.run('upgrade --persistence-size 20Gi --log-level debug --yes');
  expect([code, requests(lab)], text).toEqual([0, ['20Gi']]);
  expect(text).toContain('could not grow first');
});

test('--timeout shortens the wait for a file system that grows only under a new pod', async () => {
  const hasNewPod = () => JSON.stringify(lab.api.all('Pod')).includes('debug');
  const lab: Lab = await openDisks(single.install, () => (hasNewPod() ? 'grown' : 'at-mount'));
  const { code } = await lab.run(
    'upgrade --persistence-size 20Gi --log-level debug --timeout 30s --yes',
  );
  expect([code, lab.waited()]).toEqual([0, 30]);
});

test.each([
  ['at-mount', 'continuing in 0:20'],
  ['cooldown', 'giving up in 0:20'],
])('the wait for a volume in the state %s says how it ends: %s', slow, async (state, end) => {
  const lab = await openDisks(single.install, () => state);
  const seen = vi.spyOn(liveProgress, 'advance');
  await lab.run('upgrade --persistence-size 20Gi --timeout 20s --yes');

  const first = seen.mock.results.findIndex(({ value }) => value?.wait?.text.includes('to grow'));
  const [, , time = 0] = seen.mock.calls[first] ?? [];
  expect(liveProgress.describeTimeLeft(seen.mock.results[first]?.value, time)).toBe(end);
});

test('--timeout also ends the wait for a single PVC whose driver keeps failing', async () => {
  const lab = await openDisks(single.install, () => 'cooldown');
  const { code } = await lab.run('upgrade --persistence-size 20Gi --timeout 20s --yes');
  expect([code, lab.waited()]).toEqual([4, 20]);
});

test('a change that someone makes while the volume grows stops the upgrade', async () => {
  const lab: Lab = await openDisks(single.install, () => (lab.waited() < 5 ? 'pending' : 'grown'));
  lab.onPrint(() => {
    if (lab.waited() >= 5) lab.api.patch('Deployment', 'xerv', { spec: { minReadySeconds: 77 } });
  });
  const { code, text } = await lab.run('upgrade --persistence-size 20Gi --log-level debug --yes');
  expect(code, text).toBe(4);
  expect(text).toContain('stopped after a wait');
});

test(
  'the pipelines are back before the wait for the single PVC, which may fail',
  slow,
  async () => {
    const { api, run } = await openDisks(single.install, upTo64);
    const podName = (): string => api.all('Pod')[0]?.metadata.name;
    postPipeline(api, podName());
    const { code, text } = await run('upgrade --persistence-size 100Gi --log-level debug --yes');
    expect(code, text).toBe(4);
    const { body } = xervIn(api, podName()).answer({ method: 'GET', url: '/api/v1/pipelines' }, '');
    expect(JSON.stringify(body), text).toContain('hello');
  },
);
