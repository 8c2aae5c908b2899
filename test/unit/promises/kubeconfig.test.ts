import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import * as watchServer from '../../../src/apply/helm/watch-server.ts';
import { createApi } from '../../../src/cluster/api/api.ts';
import { stoppedBySwap } from '../../../src/cluster/helm/failures.ts';
import { describeSwap } from '../../../src/cluster/kubeconfig/changes.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { fakeTransport } from '../cluster/fake-transport.ts';

const bothAddresses =
  'Context lab now leads to https://other.invalid, not to https://cluster.invalid.';

function editKubeconfig({ env: { KUBECONFIG = '' } }: Lab, from: string, to: string): void {
  writeFileSync(KUBECONFIG, readFileSync(KUBECONFIG, 'utf8').replace(from, to));
}

const swap = (lab: Lab) => editKubeconfig(lab, 'cluster.invalid', 'other.invalid');
const restore = (lab: Lab) => editKubeconfig(lab, 'other.invalid', 'cluster.invalid');

describe('a kubeconfig that is swapped', () => {
  test.each(['upgrade --replicas 1 --require-api-key', 'rollback', 'uninstall --keep-data'])(
    'during the plan stops %s before its first write',
    async (line) => {
      const lab = await openLab(raft, 'upgrade --log-level warn');
      lab.api.before(/GET/, () => swap(lab));
      const { code, text, stdout, writes } = await lab.run(`${line} --confirm=xerv`);
      expect({ code, writes }, text).toEqual({ code: 3, writes: [] });
      expect(text).toContain('was not started: the kubeconfig has changed.');
      expect(stdout.split(bothAddresses)).toHaveLength(2);
    },
  );

  test('stops the repair of helm’s record', async () => {
    const lab = await openLab(raft, 'upgrade --log-level warn');
    editRecord(lab.api, 2, ({ info }) =>
      Object.assign(info, { status: 'pending-upgrade', last_deployed: '2020-01-01T00:00:00Z' }),
    );
    lab.api.before(/GET/, () => swap(lab));
    const { code, text, writes } = await lab.run('upgrade --confirm=xerv:repair');
    expect({ code, writes }, text).toEqual({ code: 3, writes: [] });
    expect(text).toContain(bothAddresses);
  });

  test('stops a plan that needs helm’s dry run', async () => {
    const lab = await openLab(raft);
    const metadata = { name: 'revision-{{ .Release.Revision }}' };
    const extraObjects = [{ apiVersion: 'v1', kind: 'ConfigMap', metadata }];
    writeFileSync(join(lab.directory, 'more.yaml'), JSON.stringify({ extraObjects }));
    lab.api.before(/GET/, () => swap(lab));
    expect(await lab.run('plan -f more.yaml')).toMatchObject({
      code: 3,
      text: expect.stringContaining(bothAddresses),
    });
  });

  test('after the first write says what is left, and how to finish', async () => {
    const lab = await openLab();
    lab.api.onCreate = () => lab.api.writes.length > 0 && swap(lab);
    const { code, text } = await lab.run('install --require-api-key --yes');
    expect(code, text).toBe(4);
    expect(text).toMatch(
      /stopped: the kubeconfig has changed.*Restore the kubeconfig.*Finish the/s,
    );
    expect(lab.api.names('Secret')).toEqual([]);

    lab.api.onCreate = () => {};
    restore(lab);
    expect((await lab.run('install --require-api-key --yes')).code).toBe(0);
  });

  test('during the rollout lets it finish, with a warning', async () => {
    const lab = await openLab(raft);
    lab.api.before(/helm upgrade/, () => swap(lab));
    expect(await lab.run('upgrade --log-level warn --yes')).toMatchObject({
      code: 0,
      text: expect.stringContaining(bothAddresses),
    });
  });

  test('during a failing rollout skips the undo, and warns before any advice', async () => {
    const lab = await openLab();
    lab.api.before(/helm upgrade/, () => swap(lab));
    const { code, text } = await lab.run(`install ${unpullable} --rollback-on-failure --yes`);
    expect(code, text).toBe(4);
    expect(text).toContain(
      `No automatic rollback: the kubeconfig has changed.\n! ${bothAddresses}`,
    );
  });

  test('and restored gets no automatic rollback of the helm that it has stopped', async () => {
    const lab = await openLab(raft);
    const { whileServerAnswers } = watchServer;
    vi.spyOn(watchServer, 'whileServerAnswers').mockImplementationOnce(async (...call) => {
      await whileServerAnswers(...call);
      editRecord(lab.api, 2, ({ info }) => Object.assign(info, { status: 'failed' }));
      return { ok: false, failure: stoppedBySwap(describeSwap(bothAddresses, '')) };
    });

    const { code, text } = await lab.run('upgrade --log-level warn --rollback-on-failure --yes');

    expect(code, text).toBe(4);
    expect(text).toContain('No automatic rollback: the kubeconfig has changed.');
  });

  test('does not stop a restart, which needs no helm', async () => {
    const lab = await openLab(raft);
    lab.api.before(/GET/, () => swap(lab));
    expect((await lab.run('restart --yes')).code).toBe(0);
  });

  test('shows on the home screen', async () => {
    const lab = await openLab(raft);
    lab.api.before(/GET/, () => swap(lab));
    const { last } = await lab.wizard([]);
    expect(last?.panel?.notes[0]).toEqual({ text: bothAddresses, sign: 'failed' });
  });

  test('keeps the wizard from opening another release on the other cluster', async () => {
    const lab = await openLab(raft, 'install --release two');
    lab.api.before(/GET/, () => swap(lab));
    const labels = [/^Another release/, /\btwo\b/];
    const { last } = await lab.wizard(({ options = [] }) => {
      const wanted = labels.shift();
      return options.find(({ label }) => wanted?.test(label))?.label;
    });
    expect(last?.text).toContain(bothAddresses);
  });
});

describe('a 401', () => {
  const ofPod = '/api/v1/namespaces/xerv/pods/xerv-0:8080/proxy/api/v1/pipelines';
  const status = { kind: 'Status', reason: 'Unauthorized' };

  test.each([
    { from: 'the API server', path: ofPod, json: status, requests: 2 },
    { from: 'a gateway', path: '/api/v1/pods', json: {}, requests: 2 },
    { from: 'XERV', path: ofPod, json: {}, requests: 1 },
  ])('from $from gets $requests tries, even for a write', async ({ path, json, requests }) => {
    const transport = fakeTransport(() => ({ status: 401, json }));
    await createApi(transport, 1000).postYaml(path, '');
    expect(transport.requests).toHaveLength(requests);
  });

  test('during the watch does not fail a healthy upgrade', async () => {
    const { api, run } = await openLab(raft);
    let refusals = 0;
    api.onRequest = (request) =>
      api.writes.includes('helm upgrade xerv') && request === 'GET pods' && !refusals++ && 401;
    expect((await run('upgrade --log-level warn --rollback-on-failure --yes')).code).toBe(0);
    expect(refusals).toBeGreaterThan(1);
  });

  test('that stays makes the home screen wait for a changed kubeconfig', async () => {
    const lab = await openLab(raft);
    let refusals = 0;
    let isRenewed = false;
    lab.api.onRequest = () => lab.waited() > 7 && !isRenewed && ++refusals && 401;
    const login = setInterval(() => {
      if (lab.waited() < 60 || isRenewed) return;
      isRenewed = true;
      editKubeconfig(lab, '"user":{}', '"user":{"token":"new"}');
    });
    onTestFinished(() => clearInterval(login));

    let waits = 0;
    const { last } = await lab.wizard(() => (isRenewed || ++waits > 30 ? undefined : 'wait'));
    expect(refusals).toBe(2);
    expect(last?.title).toMatch(/^xerv runs XERV/);
  });
});
