// Whole commands meet a trouble of the cluster. `../release/rollout/grace-periods.test.ts` has each kind.

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { openLab, raft } from '../../support/memory/lab.ts';
import {
  busyProxyRegistry,
  busyRegistry,
  disturb,
  noRoom,
  startingNodes,
  taint,
  taintOrLabels,
  waiting,
} from '../../support/memory/troubles.ts';

// Only the waits move the clock, so a busy machine changes no result.
beforeEach(() => void vi.setSystemTime('2026-03-03T10:00:00Z'));
afterEach(() => void vi.useRealTimers());

const label = 'upgrade --set podLabels.team=a';
const newImage = 'upgrade --xerv-version 0.1.1';
const moreCpu = 'upgrade --set resources.requests.cpu=300m';
const toleration = 'upgrade --set tolerations[0].key=a';
const selector = 'upgrade --set nodeSelector.kubernetes\\.io/os=linux';

test.each([
  { history: [], line: raft },
  { history: [raft], line: `${newImage} --rollback-on-failure` },
  { history: [raft, label], line: 'rollback' },
  { history: [`${raft} --set updateStrategy.type=OnDelete`], line: 'restart' },
  { history: [raft], line: 'upgrade --replicas 5' },
])(
  '$line outlasts two minutes of a busy registry, with one warning',
  { tags: 'slow' },
  async ({ history, line }) => {
    const lab = await openLab(...history);
    disturb(lab, busyRegistry, 120);

    const { code, text } = await lab.run(`${line} --confirm=xerv -o json`);

    expect(code, text).toBe(0);
    expect(text.match(/"level":"warning".*503.*Waiting up to 5 minutes/g)).toHaveLength(1);
    expect(text).not.toContain('Check the value');
  },
);

test.each([
  { history: [raft], line: `${label} --timeout 7m`, trouble: taint, seconds: 420 },
  { history: [raft], line: `${label} --timeout 45s`, trouble: taint, seconds: 45 },
  // Only an upgrade's change of the value that the diagnosis names is a likely mistake.
  { history: [raft], line: moreCpu, trouble: taint, seconds: 300 },
  { history: [raft, moreCpu], line: label, trouble: noRoom, seconds: 300 },
  { history: [raft, moreCpu], line: 'rollback', trouble: noRoom, seconds: 300 },
  { history: [raft], line: toleration, trouble: taint, seconds: 20 },
  {
    history: [raft, toleration],
    line: 'upgrade --set tolerations=null',
    trouble: taint,
    seconds: 20,
  },
  { history: [raft], line: selector, trouble: taintOrLabels, seconds: 20 },
  { history: [raft], line: selector, trouble: taint, seconds: 300 },
  { history: [raft, selector], line: label, trouble: taintOrLabels, seconds: 300 },
  // The only pod has stopped. That shortens the wait only if a rollback may help.
  { history: ['install'], line: newImage, trouble: busyRegistry, seconds: 20 },
  { history: ['install'], line: moreCpu, trouble: taint, seconds: 20 },
  { history: ['install'], line: toleration, trouble: taint, seconds: 20 },
  { history: ['install'], line: 'upgrade --persistence', trouble: taint, seconds: 20 },
  { history: ['install'], line: newImage, trouble: taint, seconds: 300 },
  { history: ['install'], line: label, trouble: busyRegistry, seconds: 300 },
  { history: ['install'], line: label, trouble: busyProxyRegistry, seconds: 20 },
])(
  'after $history, $line gives up after $seconds s',
  { tags: 'slow' },
  async ({ history, line, trouble, seconds }) => {
    const lab = await openLab(...history);
    disturb(lab, trouble);

    const { code, text } = await lab.run(`${line} --confirm=xerv`);

    expect(code, text).toBe(4);
    expect(lab.waited()).toBeCloseTo(seconds, -1);
  },
);

test('an upgrade gives up early if it has changed the value behind the trouble', async () => {
  const lab = await openLab(raft);
  disturb(lab, noRoom);

  expect(await lab.run(`${moreCpu} --yes`)).toMatchObject({ code: 4 });
  expect(lab.waited()).toBeCloseTo(20, -1);
});

test('a new image that its node cannot reach is no mistake while XERV is up', async () => {
  const lab = await openLab(raft);
  const state = { waiting: { ...waiting, message: 'dial tcp: i/o timeout' } };
  disturb(lab, { containerStatuses: [{ name: 'xerv', ready: false, state }] }, 40);

  expect(await lab.run(`${newImage} --yes`)).toMatchObject({ code: 0 });
});

test.each([
  { when: 'is ready', pods: /^xerv-2$/, leavesAt: 20 },
  { when: 'returns', pods: /^xerv-[12]$/, leavesAt: 120 },
])(
  'a member leaves Raft after $leavesAt s if a majority $when',
  { tags: 'slow' },
  async ({ pods, leavesAt }) => {
    const lab = await openLab('install --backend raft --replicas 5');
    disturb(lab, taint, 120, pods);
    const { onChange } = lab.api;
    let leftAt = 0;
    lab.api.onChange = (before) => {
      if (before.spec?.replicas === 4) leftAt = lab.waited();
      onChange(before);
    };

    const { code, text } = await lab.run('upgrade --replicas 3 --confirm=xerv');

    expect(code, text).toBe(0);
    expect(leftAt).toBeCloseTo(leavesAt, -1);
  },
);

test('the trial waits for a busy registry as long as --timeout says, and its pod lives longer', {
  tags: 'slow',
}, async () => {
  const lab = await openLab(raft);
  disturb(lab, busyRegistry, Infinity, /trial/);
  let deadline = 0;
  lab.api.admit = ({ spec }) => {
    deadline = spec.activeDeadlineSeconds ?? deadline;
  };

  const { code, text } = await lab.run(`${newImage} --timeout 13m --yes`);

  expect(code, text).toBe(4);
  expect(lab.waited()).toBeCloseTo(780, -1);
  expect(deadline).toBeGreaterThan(lab.waited());
});

test('a new toleration does not shorten the wait for nodes that are starting', {
  tags: 'slow',
}, async () => {
  const lab = await openLab(raft);
  disturb(lab, startingNodes, 90);
  const { code, text } = await lab.run(`${toleration} --confirm=xerv`);
  expect(code, text).toBe(0);
});

test.each([
  ['500 Internal Server Error', '', true],
  ['429 Too Many Requests', '', true],
  ['500 Internal Server Error', '--xerv-version 0.1.1', false],
])(
  'the warning of a %s with the flags “%s” says how to build the image: %s',
  { tags: 'slow' },
  async (answer, flags, builds) => {
    const lab = await openLab();
    const state = { waiting: { reason: 'ErrImagePull', message: `unexpected status: ${answer}` } };
    disturb(lab, { containerStatuses: [{ name: 'xerv', ready: false, state }] }, 60);
    const { code, text } = await lab.run(`install ${flags} --yes`);
    expect([code, text.includes('docker build')]).toEqual([0, builds]);
  },
);
