import { expect, test } from 'vitest';
import type { Stored } from '../../support/memory/api.ts';
import { editRecord, loseRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import { removePods, rollOut, statusOfPod } from '../../support/memory/workloads.ts';

const onDelete = `${raft} --set updateStrategy.type=OnDelete`;
const partition = `${raft} --set updateStrategy.rollingUpdate.partition=2`;
const upgrade = 'upgrade --set image.tag=0.1.1';

/** Runs a command that must succeed, and returns its output on one line. */
async function say(lab: Lab, line: string): Promise<string> {
  const { code, text } = await lab.run(line);
  expect(code, text).toBe(0);
  return text.replace(/\s+/g, ' ');
}

const revisionState = async (lab: Lab): Promise<string> =>
  JSON.parse((await lab.run('status -o json')).stdout).rollout.state;

function deleteAllPods({ api }: Lab): void {
  const set = api.find('StatefulSet', 'xerv') as Stored;
  removePods(api, set);
  rollOut(api, set);
}

test('with OnDelete, the outcome and status count the old pods, and offer a restart', async () => {
  const lab = await openLab(onDelete);
  const notice = /3 pods run 0\.1\.0, and none runs 0\.1\.1\..*OnDelete.*deploy restart/;

  const first = await say(lab, `${upgrade} --yes`);
  expect(first).toContain('but 3 pods do not run it yet. XERV is running: 3 of 3 ready');
  expect(first).toMatch(notice);
  expect(first).not.toMatch(/Upgraded|the rollout is complete/);
  expect(await say(lab, 'status')).toMatch(notice);

  const again = await say(lab, `${upgrade} --yes`);
  expect(lab.api.writes).toEqual([]);
  expect(again).toMatch(notice);
  expect(again).not.toContain('Already up to date');
});

test('with a partition, the printed command finishes the rollout', async () => {
  const lab = await openLab(partition);
  const finish = 'upgrade --set updateStrategy.rollingUpdate.partition=0';

  const said = await say(lab, `${upgrade} --yes`);
  expect(said).toContain('2 pods run 0.1.0, and 1 pod runs 0.1.1.');
  expect(said).toContain(finish);
  expect(await say(lab, 'restart --dry-run')).toContain('come back with their old settings');
  expect(await revisionState(lab)).toBe('ran');

  expect(await say(lab, `${finish} --yes`)).toContain('the rollout is complete');
  expect(await say(lab, 'status')).not.toContain('partition');
});

test('old pods of the same version differ in their settings', {
  tags: 'slow',
}, async () => {
  expect(await say(await openLab(onDelete), 'upgrade --set podLabels.team=a --yes')).toContain(
    '3 pods run 0.1.0 with older settings, and none runs 0.1.0 with the new settings.',
  );
});

test('a revision has run only once its pods have, so a rollback skips one that never started', {
  tags: 'slow',
}, async () => {
  const lab = await openLab(onDelete, upgrade);
  expect(await revisionState(lab)).toBe('unknown');
  deleteAllPods(lab);
  expect(await revisionState(lab)).toBe('ran');

  await say(lab, 'upgrade --set image.tag=0.1.2-unpullable --yes');
  await say(lab, 'upgrade --set image.tag=0.1.2 --yes');
  expect(await say(lab, 'rollback --confirm xerv')).toContain('Revision 2 is restored.');
});

test('a rollback that leaves the pods says so, and its repetition changes nothing', async () => {
  const lab = await openLab(onDelete, upgrade);
  deleteAllPods(lab);
  expect(await say(lab, 'rollback 1 --confirm xerv')).toContain('The rollback is applied, but 3');
  editRecord(lab.api, 3, ({ info }) => Object.assign(info, { description: 'Rollback to 1' }));
  expect(await say(lab, 'rollback 1 --confirm xerv')).toContain('3 pods run 0.1.1');
  expect(lab.api.writes).toEqual([]);
});

test('a failing old pod is not blamed on the new revision, and gets no advice to finish', async () => {
  const lab = await openLab(`${raft} --set updateStrategy.rollingUpdate.partition=3`, upgrade);
  const pod = lab.api.find('Pod', 'xerv-0') as Stored;
  pod.status = statusOfPod({ containers: [{ name: 'xerv', image: 'unpullable' }] });
  (lab.api.find('StatefulSet', 'xerv') as Stored).status.readyReplicas = 2;

  expect(await revisionState(lab)).toBe('unknown');
  expect((await lab.run('status')).text).not.toContain('Finish the rollout');
});

test('without helm’s record, status names the next pod to delete', async () => {
  const lab = await openLab(onDelete, upgrade);
  loseRecord(lab.api);
  expect(await say(lab, 'status')).toMatch(/one at a time: kubectl .*delete pod xerv-2/);
});

test.each([
  ['leaves the pod template alone', onDelete, '--set service.annotations.team=a', '3 of 3 ready'],
  ['has no pods', 'install', '--set replicaCount=0,image.tag=0.1.1', 'Upgraded to 0.1.1.'],
])('a revision that %s has run', { tags: 'slow' }, async (_, install, flags, outcome) => {
  const lab = await openLab(install);
  const said = await say(lab, `upgrade ${flags} --confirm xerv`);
  expect(said).toContain(outcome);
  expect(said).toContain('the rollout is complete');
  expect(await revisionState(lab)).toBe('ran');
});
