// Whole commands meet a slow pull and a refused PVC. `../release/rollout/one-cause.test.ts` has the diagnoses.

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import { disturb, slowStart } from '../../support/memory/troubles.ts';
import { rollOut } from '../../support/memory/workloads.ts';

const slow = { tags: 'slow' };

beforeEach(() => void vi.setSystemTime('2026-03-03T10:00:00Z'));
afterEach(() => void vi.useRealTimers());

const passMinutes = (minutes: number) => vi.setSystemTime(Date.now() + minutes * 60_000);
const statusOf = async (lab: Lab) => JSON.parse((await lab.run('status -o json')).stdout);

describe('a pull that outlasts the time limit', () => {
  const install = 'install --image registry.example/xerv:0.1.0 --timeout 40s';
  const label = '--set podLabels.team=a --timeout 40s';

  /** Lets each new pod pull its image until the next command has waited this long. */
  function slowDown(lab: Lab, until = Infinity) {
    disturb(lab, slowStart, until);
    const { api } = lab;
    const { onRequest } = api;
    api.onRequest = (request) => {
      onRequest(request);
      for (const { metadata, spec, status } of api.all('Pod'))
        if (status.phase === 'Pending' && !api.find('Event', metadata.uid))
          api.put({
            kind: 'Event',
            metadata: { name: metadata.uid },
            involvedObject: { uid: metadata.uid, fieldPath: 'spec.containers{xerv}' },
            reason: 'Pulling',
            message: `Pulling image "${spec.containers[0].image}"`,
          });
      return undefined;
    };
  }

  test('goes on after an install, whose revision waits until the printed command ends it', async () => {
    const lab = await openLab();
    slowDown(lab, 100);

    const { code, text } = await lab.run(`${install} --yes`);
    expect([code, Math.round(lab.waited() / 10)]).toEqual([4, 4]);
    expect(text).toMatch(/pulling image registry.*may pass by itself.*within 40 s.*pull goes on/s);
    expect(text.slice(text.indexOf('within 40 s'))).not.toMatch(/Changes|another image|Remove/);

    passMinutes(1);
    const early = await lab.run('status');
    expect(early.text).toMatch(/Revision 1 waits for an image\..*still pulling the image/s);
    expect([early.code, early.text.includes('failed')]).toEqual([0, false]);

    const [, again] = /Keep waiting: create-xerv-deploy (.*)/.exec(text) ?? [];
    const [pod] = lab.api.all('Pod');
    expect(await lab.run(`${again} --yes`)).toMatchObject({ code: 0 });
    expect(lab.api.all('Pod')).toEqual([pod]);
    lab.api.onRequest = () => undefined;
    expect(await statusOf(lab)).toMatchObject({ health: 'healthy', rollout: { state: 'ran' } });
  });

  test('is no longer calm once it is overdue, but its revision has not failed', slow, async () => {
    const lab = await openLab(raft);
    slowDown(lab);
    expect((await lab.run(`upgrade ${label} --yes`)).text).toContain('Roll back to revision 1');
    passMinutes(30);

    expect(await statusOf(lab)).toMatchObject({
      health: 'failing',
      summary: expect.stringMatching(/^Revision 2 waits for an image/),
      rollout: { state: 'unknown' },
      notices: [expect.stringMatching(/^If you cannot wait: Roll back to revision 1/)],
    });
    const { last } = await lab.wizard([]);
    expect(JSON.stringify(last?.panel?.notes)).toMatch(/pulling.*goes on.*Revision 2 waits/);
    expect(last?.sign).toBe('warning');
    expect(last?.options?.[0]).toMatchObject({ hint: 'keep waiting for the pull' });
  });

  test('does not count as having run once another revision replaces it', slow, async () => {
    const lab = await openLab('install');
    slowDown(lab);
    expect((await lab.run(`upgrade ${label} --yes`)).code).toBe(4);
    slowDown(lab, 0);
    expect((await lab.run('upgrade --set podLabels.team=b --yes')).code).toBe(0);

    const { code, text } = await lab.run('rollback --yes');

    expect(code, text).toBe(0);
    expect(text).toContain('Revision 1 is restored');
  });

  test.each([
    { mark: 'today’s mark', labels: {} },
    {
      mark: 'the mark of 0.22.0',
      labels: {
        'create-xerv-deploy/failed-revision': null,
        'create-xerv-deploy/pulling-revision': '2',
      },
    },
  ])('has not run, even if kubectl undoes its rollout: $mark', slow, async ({ labels }) => {
    const lab = await openLab('install');
    const { api } = lab;
    const before = structuredClone(api.find('Deployment', 'xerv')?.spec);
    slowDown(lab);
    await lab.run(`upgrade ${label} --yes`);
    api.onRequest = () => undefined;
    api.patch('Secret', 'sh.helm.release.v1.xerv.v2', { metadata: { labels } });
    rollOut(api, api.put({ ...api.find('Deployment', 'xerv'), spec: before }));

    expect((await lab.run('history')).text).toMatch(/^\W*2 .*failed/m);
    const next = 'upgrade --memory 3Gi --manual-changes overwrite --rollback-on-failure --dry-run';
    expect((await lab.run(next)).text).toMatch(/On failure +roll back to revision 1/);
  });

  test('skips the same checks when it keeps waiting', slow, async () => {
    const lab = await openLab('install');
    slowDown(lab);
    const { text } = await lab.run(`upgrade ${label} --skip-check XV-810=known --yes`);
    expect(text).toMatch(/Keep waiting: .* upgrade .*--skip-check XV-810=known/);
  });

  test('leaves the next change the way back, because its pod may still fail', slow, async () => {
    const lab = await openLab('install');
    slowDown(lab);
    await lab.run(`upgrade ${label} --yes`);

    const { text } = await lab.run('upgrade --memory 3Gi --dry-run');

    expect(text).toMatch(/Revision 2 failed.*revision 1, which ran.*rollback 1/s);
  });

  test('lets the wizard keep waiting first', slow, async () => {
    const lab = await openLab(raft);
    slowDown(lab);
    const { last } = await lab.wizard(['Review my changes', 'y'], label);

    expect([last?.title, last?.cursor]).toEqual(['Upgrading XERV is not finished', 'Try again']);
    expect(last?.text).toContain('The pull goes on');
  });

  test('still offers the rollback after a second wait, which writes nothing', slow, async () => {
    const lab = await openLab(raft);
    slowDown(lab);
    const { last } = await lab.wizard(['Review my changes', 'y', 'Try again', 'y'], label);
    expect(last?.options?.map(({ label }) => label)).toContain('Roll back to revision 1');
  });

  test('stays on the last screen if the next attempt does not start', slow, async () => {
    const lab = await openLab(raft);
    slowDown(lab);
    const pending = ['Review my changes', 'y', 'Try again', 'y', 'Leave it as it is', 'esc'];
    const user = () => {
      if (pending.length === 3) lab.api.remove('Secret', 'sh.helm.release.v1.xerv.v2');
      return pending.shift();
    };

    const { text } = await lab.wizard(user, label);

    expect(text).toMatch(/did not finish.*was not started/s);
  });

  test(
    'is not said to go on after an automatic rollback, which leaves a failed revision',
    slow,
    async () => {
      const lab = await openLab(raft);
      slowDown(lab, 45);

      const { text } = await lab.run(`upgrade ${label} --rollback-on-failure --yes`);

      expect(text).toMatch(/longer --timeout.*is rolled back/s);
      expect(text.slice(text.indexOf('within 40 s'))).not.toMatch(/goes on|Keep waiting/);
      expect((await lab.run('history')).text).toMatch(/^\W*2 .*failed/m);
    },
  );
});

test('status and the home screen quote a provisioner’s refusal, and nothing about the pod', async () => {
  const lab = await openLab('install --persistence');
  const { api } = lab;
  const annotations = { 'volume.kubernetes.io/selected-node': 'node-0' };
  api.patch('PersistentVolumeClaim', 'xerv-data', {
    metadata: { annotations },
    status: { phase: 'Pending' },
  });
  const { uid } = api.find('PersistentVolumeClaim', 'xerv-data')?.metadata ?? {};
  for (const [reason, message] of [
    ['ProvisioningFailed', 'NodePath only supports ReadWriteOnce'],
    ['ExternalProvisioning', 'Waiting for a volume to be created'],
  ])
    api.put({
      kind: 'Event',
      metadata: { name: reason },
      involvedObject: { uid },
      reason,
      message,
    });
  for (const pod of api.all('Pod')) {
    delete pod.spec.nodeName;
    pod.status = { phase: 'Pending' };
  }
  api.patch('Deployment', 'xerv', { status: { readyReplicas: 0, availableReplicas: 0 } });

  const { text } = await lab.run('status');
  const { last } = await lab.wizard([]);

  for (const shown of [text, JSON.stringify(last?.panel)]) {
    expect(shown).toContain('NodePath only supports ReadWriteOnce');
    expect(shown).not.toMatch(/is not ready|waiting for a node/);
  }
});
