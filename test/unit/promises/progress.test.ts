// What the user sees while a change runs, and how the user ends a wait.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { describeCount, type LiveProgress } from '../../../src/plain/live-progress.ts';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { busyRegistry, disturb, slowStart, taint, waiting } from '../../support/memory/troubles.ts';
import type { Seen } from '../../support/memory/user.ts';
import { statusOfPod } from '../../support/memory/workloads.ts';

const slow = { tags: 'slow' };

// Only the waits move the clock, so a busy machine changes no result.
beforeEach(() => void vi.setSystemTime('2026-03-03T10:00:00Z'));
afterEach(() => void vi.useRealTimers());

const label = '--set podLabels.team=a';
const fiveMembers = 'install --backend raft --replicas 5';

/** Starts a change from the home screen, agrees to it, and quits on the next screen. */
async function change(lab: Lab, line: string, watch: (progress: LiveProgress) => void) {
  const keys = [line ? 'Review my changes' : 'Restart'];
  let hasAgreed = false;
  return lab.wizard(
    ({ verb, typed }) => {
      if (!verb || hasAgreed) return keys.shift();
      hasAgreed = true;
      return typed?.word ?? 'y';
    },
    line,
    watch,
  );
}

/** Each different bar of a change, with the first word of its step. */
async function barsOf(lab: Lab, line: string): Promise<string[]> {
  const bars = new Set<string>();
  await change(lab, line, ({ step, count }) => {
    if (step && count) bars.add(`${step.split(' ')[0]}: ${describeCount(count)}`);
  });
  return [...bars];
}

describe('the bar', () => {
  test('counts the new pods that are ready', async () => {
    const lab = await openLab(raft);
    disturb(lab, taint, 10);
    expect(await barsOf(lab, label)).toEqual(['watch: 2 of 3 ready', 'watch: 3 of 3 ready']);
  });

  test('is not filled by old members while others leave', slow, async () => {
    const bars = await barsOf(await openLab(fiveMembers), '--replicas 3');
    expect(bars.filter((bar) => !bar.startsWith('watch'))).toEqual([]);
  });

  test('counts towards the final number of members in a guided upgrade', slow, async () => {
    const bars = await barsOf(await openLab(raft), '--replicas 5 --log-level debug');
    expect(bars).toContain('watch: 3 of 5 ready');
    expect(bars.join()).not.toContain('of 3');
  });

  test('stays away if no pod starts', async () => {
    const lab = await openLab(raft);
    // The lab makes new pods for every revision, so they get their old uids back.
    const uids = lab.api.all('Pod').map(({ metadata }) => metadata.uid);
    lab.api.onRequest = () => {
      for (const [index, pod] of lab.api.all('Pod').entries()) pod.metadata.uid = uids[index];
    };
    expect(await barsOf(lab, '--set service.annotations.team=a')).toEqual([]);
  });
});

test.each([
  { timeout: '', seconds: 300 },
  { timeout: '--timeout 45s', seconds: 45 },
])('a trouble counts down to the second at which the wait ends: $seconds', slow, async (row) => {
  const lab = await openLab(raft);
  disturb(lab, taint);
  const ends = new Set<number>();

  await change(lab, `${label} ${row.timeout}`, ({ wait }) => {
    if (wait) ends.add(Math.round((wait.endsAt - Date.now()) / 1000));
  });

  expect([...ends]).toEqual([expect.closeTo(row.seconds, -0.5)]);
  expect(lab.waited()).toBeCloseTo(row.seconds, -1);
});

const onDelete = `${raft} --set updateStrategy.type=OnDelete`;

const trial = { during: 'the trial', before: raft, line: '--xerv-version 0.1.1', pods: /trial/ };
const waits: { during: string; before: string; line: string; pods?: RegExp; helm?: true }[] = [
  { during: 'a rollout', before: raft, line: label, helm: true },
  { during: 'Raft 5 → 3', before: fiveMembers, line: '--replicas 3', pods: /^xerv-[012]$/ },
  { during: 'a restart by eviction', before: onDelete, line: '' },
];

test.each([
  ...waits
    .concat(trial)
    .map((row) => ({ ...row, status: busyRegistry, says: 'cannot be pulled', within: 30 })),
  ...waits.map((row) => ({ ...row, status: slowStart, says: 'is not ready', within: 45 })),
])('Esc during $during fails the step with $says, and no later one runs', slow, async (row) => {
  const lab = await openLab(row.before);
  disturb(lab, row.status, Infinity, row.pods);
  let writesAtEsc: string[] | undefined;

  const { last, writes } = await change(lab, row.line, ({ wait }) => {
    if (!wait?.giveUp) return;
    writesAtEsc ??= [...lab.api.writes];
    wait.giveUp();
  });

  expect(last?.title).toMatch(/ failed$/);
  expect(last?.text).toContain(row.says);
  expect(lab.waited()).toBeLessThan(row.within);
  const later = writes.slice(writesAtEsc?.length);
  const cleanUp = /secrets\/sh\.helm|^PATCH secrets\/xerv-api-key|^DELETE pods\/.*trial/;
  expect(later.filter((write) => !cleanUp.test(write))).toEqual([]);
  expect(writes.includes('helm upgrade xerv')).toBe(row.helm ?? false);
});

const member = {
  during: 'Raft 5 → 3',
  before: fiveMembers,
  line: '--replicas 3',
  pods: /^xerv-2$/,
};

test.each([
  { ...member, status: taint, seconds: 120, withEsc: ['watch the pods'] },
  { ...member, status: slowStart, seconds: 60, withEsc: [] },
  { ...trial, status: slowStart, seconds: 120, withEsc: [] },
])('Esc is not offered where the end of the wait lets $during continue', slow, async (row) => {
  const lab = await openLab(row.before);
  disturb(lab, row.status, row.seconds, row.pods);
  const steps = new Set<string | undefined>();
  let isExplained = false;

  await change(lab, row.line, ({ step, wait, note, trouble }) => {
    if (wait?.giveUp) steps.add(step);
    if (wait && (note || trouble)) isExplained = true;
  });

  expect([isExplained, ...steps]).toEqual([true, ...row.withEsc]);
});

describe('the note on slow pods', () => {
  const note = /is not ready: image and volumes being prepared/g;

  test.each([
    ['text', 1],
    ['json', 0],
  ])('stands in %s %i times', async (output, count) => {
    const lab = await openLab(fiveMembers);
    disturb(lab, slowStart, 90, /xerv/);
    const { code, text } = await lab.run(`upgrade ${label} --yes -o ${output}`);
    expect([code, text.match(note)?.length ?? 0]).toEqual([0, count]);
  });

  test.each([true, false])('reaches the last screen only after Ctrl+C: %s', slow, async (quits) => {
    const lab = await openLab(raft);
    disturb(lab, slowStart, 90);
    const { text } = await change(
      lab,
      label,
      (progress) => quits && progress.note && lab.pressCtrlC(),
    );
    expect(text.match(note) !== null).toBe(quits);
  });
});

const twoRevisions = '--replicas 5 --log-level debug';

test(
  'Ctrl+C between two revisions says what serves, and how to finish the change',
  slow,
  async () => {
    const lab = await openLab(raft);
    disturb(lab, slowStart);
    const { text } = await change(lab, twoRevisions, ({ note }) => note && lab.pressCtrlC());
    expect(text).toMatch(
      /Stopped before all pods were added.*2 of 3 pods are ready.*Finish it.*See the state/s,
    );
  },
);

test.each([
  {
    line: label,
    recovers: true,
    says: /! .*revision 2 has since become healthy.*team: a\n.*update-files.*See/s,
  },
  { line: twoRevisions, recovers: true, says: /become healthy.*add raft members.*Finish it/s },
  { line: label, recovers: false, says: /✗ The rollout failed/ },
])(
  'after Esc in $line, the last screen knows whether the pods recovered: $recovers',
  slow,
  async (row) => {
    const lab = await openLab(raft);
    disturb(lab, slowStart);
    const keys = ['Review my changes', 'y', 'esc', 'esc'];
    const press = ({ title }: Seen) => {
      if (row.recovers && title?.endsWith('failed')) {
        for (const pod of lab.api.all('Pod')) pod.status = statusOfPod(pod.spec);
        disturb(lab, slowStart);
      }
      return keys.shift();
    };

    const { code, text } = await lab.wizard(press, row.line, ({ wait }) => wait?.giveUp?.());

    expect(text).toMatch(row.says);
    expect([code, text.includes('Roll back')]).toEqual([4, !row.recovers]);
  },
);

test('“still up” counts old and new pods', async () => {
  const lab = await openLab(raft);
  disturb(lab, slowStart);
  const { onRequest } = lab.api;
  lab.api.onRequest = (...request) => {
    const { metadata } = lab.api.find('Pod', 'xerv-0') ?? {};
    if (metadata?.labels.team)
      metadata.labels = { ...metadata.labels, 'controller-revision-hash': 'old' };
    return onRequest(...request);
  };
  const { text } = await lab.run(`upgrade ${label} --timeout 10s --yes`);
  expect(text).toContain('XERV is still up: 2 of 3 pods are ready, 1 of them new.');
});

test(
  'after Ctrl+C, the last screen has the trouble and the lines that the user’s file lacks',
  slow,
  async () => {
    const lab = await openLab();
    await writeFile(
      join(lab.directory, 'prod.yaml'),
      'replicaCount: 3\ndispatch:\n  backend: raft\n',
    );
    await lab.run('install -f prod.yaml --yes');
    disturb(lab, busyRegistry);

    const { code, text } = await change(lab, label, ({ trouble }) => trouble && lab.pressCtrlC());

    expect(code).toBe(130);
    expect(text).toMatch(
      /Stopped watching.*cannot be pulled.*is busy or down.*prod\.yaml.*team: a/s,
    );
  },
);

describe('a revision whose pod does not start', () => {
  const commit = '--set podAnnotations.commit=1a2b3c';

  /** Upgrades without a trial to an image that only the last member tries. */
  async function openWaiting(message: string, pressesCtrlC: boolean, flags = ''): Promise<Lab> {
    const lab = await openLab(raft);
    lab.api.onRequest = (request) => {
      const [status] = lab.api.find('Pod', 'xerv-2')?.status.containerStatuses ?? [];
      if (status?.state.waiting) status.state.waiting.message = message;
      if (pressesCtrlC && lab.waited() > 5) lab.pressCtrlC();
      return request.startsWith('POST pods') && 403;
    };
    await lab.run(`upgrade ${unpullable} ${flags} --yes`);
    return lab;
  }

  test('only waits for a busy registry, and the fix comes before the rollback', slow, async () => {
    const lab = await openWaiting(waiting.message, true, commit);

    const { code, text } = await lab.run('status');
    expect(text).toMatch(
      /! Revision 2 waits for an image; revision 1 still serves.*busy.*by itself.*Roll back/s,
    );
    const json = JSON.parse((await lab.run('status -o json')).stdout);
    expect([code, json.health, json.rollout.state]).toEqual([1, 'failing', 'failed']);

    const { last } = await lab.wizard([]);
    expect(JSON.stringify(last?.panel?.notes)).toMatch(/is busy or down.*Revision 2 waits/);
    expect([last?.sign, last?.cursor === 'Roll back']).toEqual(['warning', false]);
  });

  /** The new pod has had no sandbox for two minutes, so it has not tried its image yet. */
  async function openWithoutSandbox(): Promise<Lab> {
    const lab = await openWaiting(waiting.message, true, commit);
    lab.api.onRequest = () => undefined;
    const { metadata, status } = lab.api.find('Pod', 'xerv-2') ?? {};
    Object.assign(status, slowStart);
    lab.api.put({
      kind: 'Event',
      metadata: { name: 'sandbox' },
      involvedObject: { uid: metadata.uid },
      reason: 'FailedCreatePodSandBox',
      message: 'failed to assign an IP address',
    });
    vi.setSystemTime(Date.now() + 120_000);
    return lab;
  }

  test('waits for a cluster admin if its pod gets no address, and suspects no change', async () => {
    const lab = await openWithoutSandbox();

    const { text } = await lab.run('status');
    const { last } = await lab.wizard([]);

    expect(text).toContain('! Revision 2 waits for a pod’s sandbox; revision 1 still serves.');
    for (const shown of [text, JSON.stringify(last?.panel?.notes)]) {
      expect(shown).toContain('Ask a cluster admin to check the network plugin');
      expect(shown).not.toContain('podAnnotations');
    }
  });

  test('waits for an image without a promise, if a changed value may be why', slow, async () => {
    const value = 'serviceAccount.annotations.role';
    const lab = await openWaiting(waiting.message, true, `--set ${value}=other`);

    const { code, text } = await lab.run('status');
    expect(text).toContain('! Revision 2 waits for an image; revision 1 still serves.');
    expect([code, text.includes('Roll back')]).toEqual([1, true]);

    const { last } = await lab.wizard([]);
    expect(last?.sign).toBe('warning');
    for (const shown of [text, JSON.stringify(last?.panel?.notes)]) {
      expect(shown).toContain(`The change to ${value} may be the cause.`);
      expect(shown).not.toContain('by itself');
    }
  });

  test.each([
    { why: 'our wait has run out', message: waiting.message, pressesCtrlC: false },
    {
      why: 'the cause names a changed value',
      message: 'dial tcp: i/o timeout',
      pressesCtrlC: true,
    },
    { why: 'the cause is no trouble', message: 'x509: unknown authority', pressesCtrlC: true },
  ])('has failed if $why', slow, async ({ message, pressesCtrlC }) => {
    const { run } = await openWaiting(message, pressesCtrlC);
    expect((await run('status')).text).toContain('✗ Revision 2 failed; revision 1 still serves.');
  });
});
