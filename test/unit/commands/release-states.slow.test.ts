// @module-tag slow
// What the commands say about a release in an unusual state.
import { describe, expect, test } from 'vitest';
import { editRecord } from '../../support/memory/helm.ts';
import { openLab, raft, unpullable } from '../../support/memory/lab.ts';
import {
  fluxLabels,
  lockRecord,
  postPipeline,
  upgradeAsColleague,
} from '../../support/memory/others.ts';
import { findingsOf, outcomeOf } from '../../support/on-cluster.ts';

const upgrade = 'upgrade --log-level warn';

describe('before a change', () => {
  test.each([
    'status',
    'check --reuse-values',
    'plan',
    `${upgrade} --dry-run`,
    'uninstall --dry-run',
  ])('%s names Flux, with the command that pauses it', async (line) => {
    const { api, run } = await openLab('install');
    api.patch('Deployment', 'xerv', { metadata: { labels: fluxLabels('helm') } });
    const { code, stdout } = await run(line);
    expect(code).toBe(0);
    expect(stdout).toContain('Flux (HelmRelease flux-system/xerv)');
    expect(stdout).toMatch(/flux .*suspend helmrelease xerv -n flux-system/s);
  });

  test('kept PVCs need no StorageClass, and keep theirs', async () => {
    const { run } = await openLab(`${raft} --storage-class standard`, 'uninstall');
    const checked = await run('check --backend raft --replicas 3 --storage-class gone -o json');
    expect(checked.code).toBe(0);
    expect(
      findingsOf(checked).filter(
        ({ check, status }) => ['XV-301', 'XV-903'].includes(check) && status !== 'pass',
      ),
    ).toMatchObject([
      { check: 'XV-903', status: 'warn', message: expect.stringMatching(/keeps? class standard/) },
    ]);
  });

  test('an interrupted upgrade gets a way out', async () => {
    const { api, run } = await openLab('install', upgrade);
    lockRecord(api);
    // The lab reuses its histories, so the record may be old.
    editRecord(api, 2, ({ info }) =>
      Object.assign(info, { last_deployed: new Date().toISOString() }),
    );
    const findings = findingsOf(await run('check --reuse-values -o json'));
    const failed = findings.filter(({ status }) => status === 'fail');
    expect(failed).toHaveLength(1);
    expect(failed[0]?.message).toMatch(/is pending-upgrade: a helm .* started \d+ seconds? ago/);
    expect(failed[0]?.remedies?.[0]?.text).toContain(
      'create-xerv-deploy rollback 1 --context lab -n xerv',
    );
  });

  test('a foreign object hides no other failure', async () => {
    const { api, run } = await openLab();
    api.put({ kind: 'Service', metadata: { name: 'xerv' }, spec: { ports: [{ port: 80 }] } });
    const findings = findingsOf(
      await run('check --backend raft --replicas 3 --storage-class gone -o json'),
    );
    expect(findings.filter(({ status }) => status === 'fail')).toMatchObject([
      { message: 'The cluster has no StorageClass gone.' },
      { message: 'Service xerv exists in namespace xerv and was not created by helm.' },
    ]);
  });

  test('a rollback needs the typed name before an older XERV gets newer data', async () => {
    const { run } = await openLab('install --persistence', 'upgrade --xerv-version 0.2.0');
    const { code, text } = await run('rollback --yes');
    expect(code).toBe(2);
    expect(text).toContain('XERV 0.1.0 may not read the data that 0.2.0 has written.');
  });

  test.each(['rollback', 'restart'])(
    '%s needs the typed name to lose a pipeline that XERV does not return',
    async (command) => {
      const { api, run } = await openLab(raft, upgrade);
      postPipeline(api, 'xerv-0', 'Order Processing');
      const refused = await run(`${command} --yes`);
      expect(refused).toMatchObject({ code: 2, writes: [] });
      expect(refused.text).toMatch(/Order Processing@v1.*--confirm=xerv/s);
      expect(await run(`${command} --confirm=xerv`)).toMatchObject({ code: 0 });
    },
  );
});

describe('after a change', () => {
  const failing = `upgrade ${unpullable}`;
  const wayBack = (revision: number) =>
    new RegExp(
      `Roll back to revision ${revision}, which ran:\\s+create-xerv-deploy rollback ${revision} `,
    );

  test.each([
    { history: [], revision: 1 },
    { history: [`${failing}.1`], revision: 1 },
    { history: [`${failing}.1`, 'rollback'], revision: 3 },
  ])('a failure after $history suggests revision $revision', async ({ history, revision }) => {
    const { run } = await openLab('install', ...history);
    expect((await run(`${failing} --yes`)).text).toMatch(wayBack(revision));
  });

  test('a failure of helm names the revision that ran', async () => {
    const { api, run } = await openLab('install', `${failing}.1`);
    api.onRequest = (request) => {
      if (!request.startsWith('helm')) return undefined;
      // This helm leaves a failed record.
      upgradeAsColleague(api);
      editRecord(api, 3, ({ info }) => Object.assign(info, { status: 'failed' }));
      return 500;
    };
    const { state, next } = outcomeOf(await run(`${failing} --yes -o json`));
    expect(state).toMatch(/marked failed at revision 3.* Revision 1 ran before\./);
    expect(next).toContainEqual(expect.stringMatching(wayBack(1)));
  });

  test('an install with 0 replicas is done without pods', async () => {
    const { run } = await openLab();
    expect(outcomeOf(await run('install --set replicaCount=0 --yes -o json'))).toMatchObject({
      outcome: 'done',
      message: expect.stringMatching(/\. XERV is installed with no pods$/),
    });
  });

  test('status says for how long a pod has not been ready', async () => {
    const { api, run } = await openLab('install');
    const since = new Date(Date.now() - 10 * 60_000).toISOString();
    editRecord(api, 1, ({ info }) => Object.assign(info, { last_deployed: since }));
    api.patch('Deployment', 'xerv', { status: { readyReplicas: 0, availableReplicas: 0 } });
    for (const name of api.names('Pod'))
      api.patch('Pod', name, {
        metadata: { creationTimestamp: since },
        status: { conditions: [], containerStatuses: [] },
      });

    expect(JSON.parse((await run('status -o json')).stdout)).toMatchObject({
      health: 'failing',
      summary: expect.stringMatching(/0 of 1 pods are ready; waiting for .* for 10 minutes now\.$/),
    });
  });

  test('an uninstall names the new StatefulSet for which it keeps a PVC', async () => {
    const { api, run } = await openLab(raft);
    const set = { ...api.find('StatefulSet', 'xerv'), metadata: { name: 'xerv' } };
    const lateClaim = { ...api.find('PersistentVolumeClaim', 'data-xerv-2') };
    api.remove('PersistentVolumeClaim', 'data-xerv-2');
    api.before(/^DELETE .*data-xerv-0/, () => {
      api.put(set);
      api.put(lateClaim);
    });

    const { problems } = outcomeOf(await run('uninstall --delete-data --confirm=xerv -o json'));

    expect(problems).toMatchObject([{ why: expect.stringContaining('StatefulSet xerv uses it') }]);
  });
});
