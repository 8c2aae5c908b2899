import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'vitest';
import { describeCluster, kubectl } from '../support/cluster.ts';
import { argsOf, openScenario, scenarios } from '../support/hiccups/scenarios.ts';
import { noSocket } from '../support/no-socket.ts';
import { bundledChart, plainHelm } from '../support/plain-helm.ts';
import { helms } from '../support/release.ts';

const createsRecord = 'helm POST secrets #1';
const forGood = () => new Promise(() => {});

const fixed = [
  {
    name: 'install',
    helm: 'helm4',
    way: 'refused',
    at: 'helm PUT secrets/sh.helm.release.v1.xerv.v1 #1',
  },
  { name: 'version', helm: 'helm4', way: 'lost', at: 'we POST pods #1' },
  { name: 'volumes', helm: 'helm4', way: 'outage', at: createsRecord, isInGate: true },
  {
    name: 'delete-data',
    helm: 'helm4',
    way: 'refused',
    at: 'helm DELETE statefulsets/xerv #1',
  },
  { name: 'rollback', helm: 'helm3', way: 'outage', at: createsRecord },
  { name: 'version', helm: 'helm4', way: 'gateway 500', at: 'helm PATCH deployments/xerv #1' },
] as const;

const hook = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'migrate', annotations: { 'helm.sh/hook': 'pre-upgrade' } },
  spec: {
    template: {
      spec: { restartPolicy: 'Never', containers: [{ name: 'migrate', image: 'migrate:1' }] },
    },
  },
};

describeCluster('hiccups of the API server', (cluster) => {
  // The rows take turns, because on an overloaded machine requests time out that the proxy did not disturb.
  for (const { name, helm, way, at, ...row } of fixed)
    test(`${name} with ${helm} ends as usual: ${way} at ${at}`, {
      tags: 'isInGate' in row ? [] : ['extended'],
    }, async ({ expect, onTestFinished }) => {
      const open = () => openScenario(cluster, scenarios[name], helm, onTestFinished);
      const [calm, disturbed] = [await open(), await open()];

      const [, { code, text, requests }] = await Promise.all([
        calm.disturb(),
        disturbed.disturb({ way, at }),
      ]);

      expect(code, text).toBe(0);
      expect(requests).toContain(at);
      expect(text).not.toMatch(/ReverseProxy|nother command/);
      expect(await disturbed.readState()).toEqual(await calm.readState());
    });

  // A test runs up to seven commands on shared cores, and one of them waits for the server in vain.
  const extended = { tags: 'extended', concurrent: true, timeout: 600_000 };

  test.for(helms)(
    'the printed command finishes a rollback of %s that lost the server',
    extended,
    async (helm, { expect, onTestFinished }) => {
      const open = () => openScenario(cluster, scenarios.rollback, helm, onTestFinished);
      const [calm, place] = [await open(), await open()];
      await calm.disturb();

      const { code, text } = await place.disturb({
        way: 'outage',
        at: createsRecord,
        meanwhile: forGood,
      });
      expect(code, text).toBe(4);
      expect(text).toMatch(/Finish the rollback to revision 1:\s+\S+ rollback 1/);

      expect(await place.run(argsOf('rollback 1 --confirm=xerv'))).toMatchObject({ code: 0 });
      // The first command could not end its reservations of the Secrets.
      expect(await place.readState()).toEqual({
        ...(await calm.readState()),
        secrets: expect.any(Array),
      });
    },
  );

  test.for(['outage', 'hang'] as const)(
    'the printed command brings the StatefulSet back after an endless %s',
    extended,
    async (way, { expect, onTestFinished }) => {
      const place = await openScenario(cluster, scenarios.volumes, 'helm4', onTestFinished);

      const { code, text } = await place.disturb({ way, at: createsRecord, meanwhile: forGood });
      expect(code, text).toBe(4);
      expect(text).toMatch(/left its lock[\s\S]*StatefulSet xerv/);

      const [, line = ''] = /finish the change:\s+\S+ (.*)/.exec(text) ?? [];
      const finished = await place.run(line.split(' '));
      expect(finished.code, finished.stdout + finished.stderr).toBe(0);
      expect((await place.readState()).objects).toHaveProperty('statefulsets/xerv');
    },
  );

  test.for(['we POST secrets #1', createsRecord])(
    'a change outlasts a connection that hangs at %s',
    extended,
    async (at, { expect, onTestFinished }) => {
      const place = await openScenario(cluster, scenarios.version, 'helm4', onTestFinished);
      const { code, text } = await place.disturb({
        way: 'hang',
        at,
        meanwhile: () => sleep(30_000),
      });
      expect(code, text).toBe(0);
      expect(text.match(/not answering/g)).toHaveLength(1);
      expect(await place.readState()).toMatchObject({ pipelines: ['hello@v1'] });
    },
  );

  test(
    'a change outlasts an outage with a kubectl for each request',
    extended,
    async ({ expect, onTestFinished }) => {
      const place = await openScenario(cluster, scenarios.version, 'helm4', onTestFinished);
      // Without a temporary directory, there is no socket for kubectl's proxy.
      const env = { TMPDIR: noSocket };
      const { code, text } = await place.disturb({ way: 'outage', at: createsRecord }, env);
      expect(code, text).toBe(0);
      expect(await place.readState()).toMatchObject({ pipelines: ['hello@v1'] });
    },
  );

  test('a hook’s Job starts only once', extended, async ({ expect, onTestFinished }) => {
    const scenario = {
      before: ['install'],
      command: `upgrade --set-json extraObjects=${JSON.stringify([hook])}`,
    };
    const place = await openScenario(cluster, scenario, 'helm3', onTestFinished);
    const { code, text, requests } = await place.disturb({ way: 'lost', at: 'helm POST jobs #1' });
    expect(code, text).toBe(4);
    expect(text).toContain('hooks');
    expect(requests.filter((request) => request.includes('POST jobs'))).toHaveLength(1);
  });

  test(
    'helm rides out a long outage while it waits for a hook',
    extended,
    async ({ expect, onTestFinished }) => {
      const scenario = {
        before: ['install'],
        command: `upgrade --set-json extraObjects=${JSON.stringify([hook])}`,
      };
      const place = await openScenario(cluster, scenario, 'helm3', onTestFinished);
      const meanwhile = () => sleep(75_000);
      const { code, text, requests } = await place.disturb({
        way: 'outage',
        at: 'helm POST jobs #1',
        meanwhile,
      });
      expect(code, text).toBe(0);
      expect(text).toContain('up to 300 s');
      expect(requests.filter((request) => request.includes('POST jobs'))).toHaveLength(1);
    },
  );

  test(
    'a proxy that cuts every exec blocks no rollback',
    extended,
    async ({ expect, onTestFinished }) => {
      const place = await openScenario(cluster, scenarios.rollback, 'helm4', onTestFinished);
      const { code, text } = await place.disturb({ way: 'cut', at: 'no request', cutsExec: true });
      expect(code, text).toBe(0);
    },
  );

  test.for([
    { earlier: [], later: ['rollout', 'undo', 'deployment/xerv'], flags: '' },
    {
      earlier: ['scale', 'deployment/xerv', '--replicas=3'],
      later: ['scale', 'deployment/xerv', '--replicas=6'],
      flags: ' --manual-changes keep',
    },
  ])(
    'a colleague’s kubectl $later.0 during the outage stops the repeat',
    extended,
    async ({ earlier, later, flags }, { expect, onTestFinished }) => {
      const scenario = {
        before: scenarios['new-key'].before,
        command: `upgrade --log-level debug${flags}`,
      };
      const place = await openScenario(cluster, scenario, 'helm3', onTestFinished);
      const byHand = (args: readonly string[]) =>
        kubectl(cluster, ['-n', place.namespace, ...args]);
      if (earlier.length > 0) await byHand(earlier);
      const meanwhile = async () => {
        await sleep(3000);
        await byHand(later);
      };
      const { code, text, requests } = await place.disturb({
        way: 'outage',
        at: 'helm PATCH deployments/xerv #1',
        meanwhile,
      });
      expect(code, text).toBe(4);
      expect(text).toContain('changed in the meantime');
      expect(requests).not.toContain('helm PATCH deployments/xerv #2');
    },
  );

  test(
    'a colleague’s helm during the outage stops the change',
    extended,
    async ({ expect, onTestFinished }) => {
      const place = await openScenario(cluster, scenarios.version, 'helm4', onTestFinished);
      const meanwhile = async () => {
        await sleep(3000);
        await plainHelm(cluster, place, ['upgrade', 'xerv', bundledChart, '--reuse-values']);
      };
      const { code, text, requests } = await place.disturb({
        way: 'outage',
        at: 'we POST secrets #1',
        meanwhile,
      });
      expect(code, text).toBe(4);
      expect(text).toContain('Release xerv was changed in the meantime');
      expect(requests).not.toContain(createsRecord);
    },
  );
});
