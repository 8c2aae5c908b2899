// @module-tag slow
// Looking in from a second terminal does no harm, and a command that meets a conflict says so.

import { describe, expect, test } from 'vitest';
import { createCleanup } from '../../../src/files/cleanup.ts';
import { readSessions, writeSession } from '../../../src/files/session-files.ts';
import { changeNote } from '../../../src/release/record/unfinished-change.ts';
import type { MemoryApi } from '../../support/memory/api.ts';
import { editRecord, recordsOf } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import { lockRecord, upgradeAsColleague } from '../../support/memory/others.ts';
import type { Seen } from '../../support/memory/user.ts';
import { rollOut } from '../../support/memory/workloads.ts';

const here = '--context lab';
const underWay = 'The change to 5 raft members is under way, or was interrupted: there are 4.';
const notFinished = 'The change to 5 raft members is not finished: there are 4.';

const labels = (screen: Seen | undefined) => screen?.options?.map(({ label }) => label);
const notes = (screen: Seen | undefined) => screen?.panel?.notes ?? [];

/** Leaves Raft as the first step from 3 to 5 members did some seconds ago. */
function addFourthMember(api: MemoryApi, seconds: number, isReady = true): void {
  const metadata = { annotations: changeNote({ replicas: 5 }, 1) };
  rollOut(api, api.patch('StatefulSet', 'xerv', { metadata, spec: { replicas: 4 } }));
  const time = new Date(Date.now() - seconds * 1000).toISOString();
  for (const pod of api.all('Pod')) pod.metadata.creationTimestamp = time;
  editRecord(api, 1, ({ info }) => Object.assign(info, { last_deployed: time }));
  if (isReady) return;
  api.patch('Pod', 'xerv-3', { status: { conditions: [{ type: 'Ready', status: 'False' }] } });
  api.patch('StatefulSet', 'xerv', { status: { readyReplicas: 3, availableReplicas: 3 } });
}

describe('a change of the members', () => {
  test.each([
    { step: 'is young', seconds: 5, isReady: true },
    { step: 'has a pod that is starting', seconds: 150, isReady: false },
  ])('is no failure while its newest step $step', async ({ seconds, isReady }) => {
    const { api, run, wizard } = await openLab(raft);
    addFourthMember(api, seconds, isReady);

    const status = JSON.parse((await run('status -o json')).stdout);
    expect(status).toMatchObject({ health: 'progressing', problems: [] });
    expect(status.notices.join()).toContain(underWay);

    const { last } = await wizard([], here);
    expect(notes(last).map(({ text }) => text)).toContain(underWay);
    expect(notes(last).map(({ sign }) => sign)).not.toContain('failed');
    expect(labels(last)).toContain('Finish the change');
    expect(last?.cursor).toBe('Logs');
  });

  test.each([
    { step: 'is old', seconds: 150, isReady: true },
    { step: 'has a pod that never starts', seconds: 3600, isReady: false },
  ])('is a failure to finish once its newest step $step', async ({ seconds, isReady }) => {
    const { api, wizard } = await openLab(raft);
    addFourthMember(api, seconds, isReady);
    const { last } = await wizard([], here);
    expect(notes(last)).toContainEqual({ text: notFinished, sign: 'failed' });
    expect(last?.cursor).toBe('Finish the change');
  });
});

describe('a conflict', () => {
  /** The colleague's revision has three members again. */
  function upgradeAfterFirstStep(api: MemoryApi): void {
    const { onChange } = api;
    api.onChange = (before) => {
      onChange(before);
      if (api.find('StatefulSet', 'xerv')?.spec.replicas === 4) upgradeAsColleague(api);
    };
  }

  test('stops a command before the next member joins', async () => {
    const { api, run } = await openLab(raft);
    upgradeAfterFirstStep(api);
    const { code, text } = await run('upgrade --replicas 5 --yes');
    expect(code).toBe(4);
    expect(text).toContain('Release xerv was changed in the meantime');
    expect(text).not.toContain('Roll back');
    expect(recordsOf(api)).toHaveLength(2);
    expect(api.find('StatefulSet', 'xerv')?.spec.replicas).toBe(3);
  });

  test('for helm’s lock gets no advice to roll back', async () => {
    const { api, run } = await openLab(raft);
    api.onRequest = (request) => {
      if (!request.startsWith('helm upgrade')) return undefined;
      upgradeAsColleague(api);
      lockRecord(api);
      return 'locked';
    };
    const { text } = await run('upgrade --log-level debug --yes');
    expect(text).toContain('Another helm operation holds');
    expect(text).not.toContain('Roll back');
  });

  test('puts the cursor on leaving', async () => {
    const { api, wizard } = await openLab(raft);
    upgradeAfterFirstStep(api);
    const { last } = await wizard(['Review my changes', 'y'], `${here} --replicas 5`);
    expect(last?.title).toBe('Upgrading XERV stopped: someone else changed the release');
    expect(last?.cursor).toBe('Leave it as it is');
  });
});

describe('the saved answers of another terminal', () => {
  const homeOf = ({ env }: Lab) => ({
    env,
    homeDirectory: env.HOME ?? '',
    cleanup: createCleanup(),
  });
  const saveAnswers = (lab: Lab, replicas: string, isStarted?: true) => {
    const empty = { presets: [], files: [], resetValues: false, edits: {}, skips: {} };
    const target = { context: 'lab', namespace: 'xerv', release: 'xerv' };
    const draft = { ...empty, ...target, intent: 'change', answers: { replicas } } as const;
    return writeSession(homeOf(lab), { version: 1, draft, folder: lab.directory, isStarted });
  };

  test.each([
    { replicas: '5', isDropped: false },
    { replicas: '7', isDropped: true },
  ])('for $replicas members: dropped by a change to 5 is $isDropped', async (row) => {
    const lab = await openLab(raft);
    await saveAnswers(lab, row.replicas);
    addFourthMember(lab.api, 150);
    const { last } = await lab.wizard(['Finish the change', 'y'], here);
    const text = JSON.stringify(notes(last));
    expect(text).toContain('Scaled to 5 replicas.');
    expect(text.includes('Dropped without being applied')).toBe(row.isDropped);
  });

  test.each([
    { isStarted: undefined, cursor: 'Resume' },
    { isStarted: true as const, cursor: 'Upgrade' },
  ])('put the cursor on $cursor if started is $isStarted', async ({ isStarted, cursor }) => {
    const lab = await openLab(raft);
    await saveAnswers(lab, '5', isStarted);
    expect((await lab.wizard([], here)).last?.cursor).toBe(cursor);
  });

  test('count as started only while their change runs', async () => {
    const lab = await openLab(raft);
    await saveAnswers(lab, '5');
    const running: ReturnType<typeof readSessions>[] = [];
    lab.api.refuse(/^helm upgrade/);
    await lab.wizard(
      ['Resume', 'Review my changes', 'y'],
      here,
      () => void running.push(readSessions(homeOf(lab))),
    );
    expect(await running[0]).toMatchObject([{ isStarted: true }]);
    expect((await readSessions(homeOf(lab))).map(({ isStarted }) => isStarted)).toEqual([
      undefined,
    ]);
  });
});

test('"Finish the change" shows the version of an upgrade that helm had applied', async () => {
  const { api, wizard } = await openLab('install', 'upgrade --xerv-version 0.1.1');
  const description = 'Upgrade "xerv" failed: context canceled';
  editRecord(api, 2, ({ info }) => Object.assign(info, { status: 'failed', description }));
  const unmarked = { 'create-xerv-deploy/ran-revision': null };
  api.patch('Secret', 'sh.helm.release.v1.xerv.v2', { metadata: { labels: unmarked } });
  const { last } = await wizard(['Finish the change'], here);
  expect(last?.text).toContain('Version  0.1.0 → 0.1.1');
});
