import { describe, expect, test } from 'vitest';
import { loseRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';

const slow = { tags: 'slow' };

const install = 'install --persistence';
const erase = 'uninstall --delete-data --confirm=xerv';
const service = { kind: 'Service', name: 'xerv', shown: 'Service xerv' };
const claim = { kind: 'PersistentVolumeClaim', name: 'xerv-data', shown: 'PVC xerv-data' };
const finalizers = ['example.com/clean-up'];
const deleted = { metadata: { finalizers, deletionTimestamp: '2026-01-01T00:00:00Z' } };

async function openHeld({ kind, name } = service): Promise<Lab> {
  const lab = await openLab(install);
  lab.api.patch(kind, name, { metadata: { finalizers } });
  return lab;
}

/** Acts at every request once the command has waited that long. */
function onceWaited(
  { api, waited }: Lab,
  seconds: number,
  act: (request: string) => unknown,
): void {
  api.onRequest = (request) => waited() >= seconds && act(request);
}

/** The lab's clock also counts the real time of a command, so the waits add up to a little less. */
function expectWaited({ waited }: Lab, seconds: number): void {
  expect(waited()).toBeGreaterThan(seconds * 0.7);
  expect(waited()).toBeLessThan(seconds + 5);
}

describe.each([service, claim])('an uninstall that waits for $shown', (held) => {
  test('succeeds after two minutes, and says once for what it waits', async () => {
    const lab = await openHeld(held);
    onceWaited(lab, 120, () => lab.api.remove(held.kind, held.name));
    const { code, text } = await lab.run(`${erase} -o json`);
    expect(code, text).toBe(0);
    expect(text.split(`still deleting ${held.shown}. Waiting up to 5 minutes.`)).toHaveLength(2);
    expect(text).not.toMatch(/finalizer|unfinished/);
  });

  test.each([
    { flag: '', seconds: 300 },
    { flag: '--timeout 10m', seconds: 600 },
    { flag: '--timeout 30s', seconds: 30 },
  ])('names the finalizer after $seconds s', async ({ flag, seconds }) => {
    const lab = await openHeld(held);
    const { code, text } = await lab.run(`${erase} ${flag}`);
    expect(code).toBe(4);
    expectWaited(lab, seconds);
    expect(text).toContain('finalizer example.com/clean-up');
    expect(text.includes('remove the finalizer')).toBe(held === service);
  });

  test.each([2, 100])('says what is left after Ctrl+C at %i s', async (seconds) => {
    const lab = await openHeld(held);
    onceWaited(lab, seconds, lab.pressCtrlC);
    const { code, stdout } = await lab.run(`${erase} -o json`);
    expect(code).toBe(130);
    expect(stdout.trim().split('\n').at(-1)).toContain(held.shown);
    expect(stdout).not.toContain('remove the finalizer');
  });

  test('outlasts a failed read', async () => {
    const lab = await openHeld(held);
    onceWaited(lab, 100, () => lab.waited() < 103 && 403);
    await lab.run(erase);
    expectWaited(lab, 300);
  });
});

describe('an uninstall', () => {
  test('gives an object ten seconds despite a shorter --timeout', async () => {
    const lab = await openHeld();
    onceWaited(lab, 5, () => lab.api.remove('Service', 'xerv'));
    expect(await lab.run(`${erase} --timeout 1s`)).toMatchObject({ code: 0 });
  });

  test.each([
    { held: service, seconds: 10, code: 0 },
    { held: claim, seconds: 60, code: 4 },
  ])('ends after $seconds s if $held.shown is unreadable', async ({ held, seconds, code }) => {
    const lab = await openHeld(held);
    onceWaited(
      lab,
      1,
      (request) => request === `GET ${held.kind.toLowerCase()}s/${held.name}` && 403,
    );
    expect(await lab.run(erase)).toMatchObject({ code });
    expect(lab.waited()).toBeLessThan(seconds + 5);
  });

  test('ends after a minute if another pod mounts the PVC, even beside a slow Service', async () => {
    const lab = await openHeld(claim);
    lab.api.patch('Service', 'xerv', { metadata: { finalizers } });
    lab.api.put({ kind: 'Pod', metadata: { name: 'backup' }, spec: lab.api.all('Pod')[0]?.spec });
    expect(await lab.run(erase)).toMatchObject({
      code: 4,
      text: expect.stringContaining('backup'),
    });
    expectWaited(lab, 70);
  });

  test('waits for a Namespace that goes with the data', slow, async () => {
    const jobs = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'jobs' } };
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    const metadata = { name: 'cache', namespace: 'jobs' };
    const objects = [jobs, { apiVersion: 'v1', kind: claim.kind, metadata, spec }];
    const lab = await openLab(`install --set-json extraObjects=${JSON.stringify(objects)}`);
    lab.api.before(/^DELETE persistentvolumeclaims\/cache/, () => {
      lab.api.patch('Namespace', 'jobs', deleted);
      onceWaited(lab, 120, () => lab.api.remove('Namespace', 'jobs'));
    });
    const text = expect.stringContaining('still deleting Namespace jobs');
    const writes = expect.arrayContaining(['DELETE namespaces/jobs']);
    expect(await lab.run(erase)).toMatchObject({ code: 0, text, writes });
  });

  test('waits after a failed install, too', async () => {
    const lab = await openLab();
    lab.api.before(/^helm uninstall/, () => {
      lab.api.patch('Service', 'xerv', { metadata: { finalizers } });
      onceWaited(lab, lab.waited() + 120, () => lab.api.remove('Service', 'xerv'));
    });
    const { text } = await lab.run(`install ${unpullable} --rollback-on-failure --yes`);
    expect(text).toContain('still deleting Service xerv');
    expect(text).toContain('The install failed, and is removed.');
  });
});

describe('an object that is still being deleted', () => {
  test.each([service, claim])('stops a reinstall until $shown is gone', async ({ kind, name }) => {
    const { api, run } = await openLab(install);
    api.patch(kind, name, deleted);
    await run(`${erase} --timeout 1s`);

    const { code, text, writes } = await run(`${install} --yes`);
    expect({ code, writes }).toEqual({ code: 3, writes: [] });
    expect(text).toContain(`${name} is still being deleted.`);
    expect(text).not.toContain('remove the finalizer');

    api.remove(kind, name);
    expect(await run(`${install} --yes`)).toMatchObject({ code: 0 });
  });

  const dropAccount = 'upgrade --reuse-values --set serviceAccount.create=false';
  const account = { kind: 'ServiceAccount', name: 'xerv', shown: 'ServiceAccount xerv' };

  test('stops an upgrade that adds it again', slow, async () => {
    const { run } = await openHeld(account);
    await run(`${dropAccount} --yes`);
    const text = expect.stringContaining(`${account.shown} is still being deleted.`);
    const addAccount = dropAccount.replace('false', 'true');
    expect(await run(`${addAccount} --yes`)).toMatchObject({ code: 3, text, writes: [] });
  });

  test('does not stop a rollback, whose outcome says how to get it back', slow, async () => {
    const { api, run } = await openHeld(account);
    await run(`${dropAccount} --yes`);

    const { code, text, writes } = await run('rollback --yes');

    expect([code, writes], text).toEqual([4, expect.arrayContaining(['helm rollback xerv 1'])]);
    expect(text).toContain(`${account.shown} is still being deleted.`);
    expect(text).toMatch(/Once it is gone, create it again:\s+\S+ upgrade/);

    api.remove(account.kind, account.name);
    expect(await run('upgrade --yes')).toMatchObject({ code: 0 });
    expect(api.find(account.kind, account.name)).toBeDefined();
  });

  test('stops a rollback if it is a PVC', async () => {
    const { api, run } = await openLab(install, 'upgrade --no-persistence');
    api.patch(claim.kind, claim.name, deleted);
    const text = expect.stringContaining('xerv-data is still being deleted.');
    expect(await run('rollback --confirm=xerv')).toMatchObject({ code: 3, text, writes: [] });
  });

  test('does not stop an automatic rollback', slow, async () => {
    const { api, run } = await openHeld(account);
    // The upgrade fails, because its Service is missing.
    api.onRequest = () =>
      void (api.writes.includes('helm upgrade xerv') && api.remove('Service', 'xerv'));
    const { writes, text } = await run(`${dropAccount} --rollback-on-failure --yes`);
    expect(writes, text).toContain('helm rollback xerv 1');
  });

  test('does not stop an upgrade of the release that has it', async () => {
    const { api, run } = await openLab(install);
    api.patch('Service', 'xerv', deleted);
    expect((await run('upgrade --log-level debug --yes')).writes).toContain('helm upgrade xerv');
  });

  test('is left to XV-312 if it is the PVC of a XERV without a record', async () => {
    const { api, run } = await openLab(install);
    api.patch(claim.kind, claim.name, deleted);
    loseRecord(api);
    expect((await run(`${install} --dry-run`)).text).toContain('XV-312');
  });

  test('does not hide that the whole namespace is being deleted', async () => {
    const { api, run } = await openHeld();
    await run(`${erase} --timeout 1s`);
    api.patch('Namespace', 'xerv', { ...deleted, status: { phase: 'Terminating' } });
    expect((await run(`${install} --yes`)).text).toContain('Namespace xerv is being deleted');
  });
});
