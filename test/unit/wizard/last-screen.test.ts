import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openLabWithAddOns } from '../../support/memory/add-on-lab.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { postPipeline } from '../../support/memory/others.ts';

const here = '--context lab';
const unsaved = 'The values are not saved.';

/** Uninstalls in the wizard. A folder takes the place of the values file while the review is open. */
async function uninstallUnsaved({ helmFails = false } = {}) {
  const { api, wizard, directory } = await openLab(raft);
  if (helmFails) api.refuse(/^helm uninstall/);
  const keys = ['Uninstall', 'enter', 'y', 'esc', 'esc'];
  return wizard(({ verb }) => {
    if (verb) mkdirSync(join(directory, 'xerv-values.yaml'));
    return keys.shift();
  }, here);
}

test('a success keeps the warnings of its change', async () => {
  expect(await uninstallUnsaved()).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`! ${unsaved}`),
  });
});

test('a failure keeps them on its screen, on the home screen and at the end', async () => {
  const { screens, last, stdout } = await uninstallUnsaved({ helmFails: true });
  expect(screens.at(-2)?.text).toContain(unsaved);
  expect(last?.panel?.notes).toContainEqual({
    sign: 'warning',
    text: expect.stringContaining(unsaved),
  });
  expect(stdout).toContain(unsaved);
});

test('a warning about files outlasts a later change', async () => {
  const { api, wizard } = await openLab(raft);
  postPipeline(api);
  api.refuse(/^POST secrets\/.*pipelines/);
  const { screens, stdout } = await wizard(['Restart', 'y', 'Uninstall', 'enter', 'y'], here);
  const warning = 'They may hold passwords';
  expect(JSON.stringify(screens[2]?.panel?.notes)).toContain(warning);
  expect(stdout.split(warning), stdout).toHaveLength(2);
});

test('an outage that has passed is not kept', async () => {
  const { api, wizard, waited } = await openLab(raft);
  api.onRequest = () => api.writes.length > 0 && waited() < 30 && 'cut';
  const { code, stdout } = await wizard(['Uninstall', 'enter', 'y'], here);
  expect([code, waited() >= 30]).toEqual([0, true]);
  expect(stdout).not.toContain('not answering');
});

test('the last screen says that the autoscaler adds pods', async () => {
  const { api, wizard } = await openLabWithAddOns();
  // The API server dates each write, which shows that the autoscaler is new.
  api.onRequest = () => {
    for (const { metadata } of api.all('HorizontalPodAutoscaler'))
      metadata.managedFields = [{ manager: 'helm', time: new Date().toISOString() }];
  };
  const flags = '--backend redis --redis-url redis://cache.test --autoscaling hpa --min-replicas 3';
  const { stdout } = await wizard(({ verb }) => (verb ? 'y' : 'tab'), `${here} ${flags}`);
  expect(stdout).toMatch(/1 of 1 ready.*the HorizontalPodAutoscaler raises it to 3/s);
});
