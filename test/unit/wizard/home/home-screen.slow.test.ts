// @module-tag slow
import { expect, test } from 'vitest';
import { type Lab, openLab, raft, unpullable } from '../../../support/memory/lab.ts';
import {
  lockRecord,
  setImage,
  syncWithFlux,
  upgradeAsColleague,
} from '../../../support/memory/others.ts';

const exposed =
  'install --ingress-host flows.test --require-api-key --ingress-tls-secret flows-tls';

async function readHome(lab: Lab, ...keys: readonly string[]) {
  const { last, pages, screens } = await lab.wizard([...keys, 'wait'], '--context lab');
  const { facts = [], notes = [] } = last?.panel ?? {};
  const rowsWith = (part: RegExp) => [...facts, ...notes].filter(({ text }) => part.test(text));
  return { notes, rowsWith, pages, screens };
}

test.each([
  ['when it opens', []],
  ['after a change', ['Restart', 'y']],
])('an address that does not work is one warning %s', async (_, keys) => {
  const { rowsWith } = await readHome(await openLab(exposed), ...keys);
  expect(rowsWith(/flows-tls|outside address|attention/)).toEqual([
    { text: expect.stringMatching(/does not work yet: .*Secret flows-tls/), sign: 'warning' },
  ]);
});

test('a deleted Ingress is named once', async () => {
  const lab = await openLab(exposed);
  lab.api.remove('Ingress', 'xerv');
  expect((await readHome(lab)).rowsWith(/Ingress/)).toMatchObject([{ sign: 'failed' }]);
});

test('an address that cannot be read is not called fine', async () => {
  const lab = await openLab('install --set service.type=LoadBalancer --require-api-key');
  lab.api.refuse(/GET services/);
  expect((await readHome(lab)).rowsWith(/Nothing needs attention/)).toEqual([]);
});

test('the details of a failing release have the facts, too', async () => {
  const lab = await openLab(exposed);
  lab.api.remove('Service', 'xerv');
  const { pages } = await readHome(lab, 'd');
  expect(pages[0]).toMatch(/Address +http:.*Outside +not yet: .*Callers +need.*Pipeline +none/s);
});

test('the news of a change leave the count of pods to their rows', async () => {
  const { notes } = await readHome(await openLab('install'), 'Restart', 'y');
  expect(notes).toMatchObject([{ text: 'Restarted the pods.', sign: 'done' }]);
});

test('no note repeats the title, or puts a cross before good news', async () => {
  const lab = await openLab('install');
  for (const pod of lab.api.all('Pod'))
    pod.status.conditions = [{ type: 'Ready', status: 'False' }];
  for (const { status } of lab.api.all('Deployment'))
    Object.assign(status, { readyReplicas: 0, availableReplicas: 0 });
  const { rowsWith } = await readHome(lab);
  expect(rowsWith(/pods are ready/)).toMatchObject([{ text: expect.stringMatching(/^0 of 1/) }]);
});

test('a tool that manages the release is named once', async () => {
  const lab = await openLab('install');
  syncWithFlux(lab.api);
  expect((await readHome(lab)).rowsWith(/Flux/)).toHaveLength(1);
});

test('an unfinished change of helm is named once, to the second', async () => {
  const lab = await openLab('install');
  upgradeAsColleague(lab.api);
  lockRecord(lab.api);
  expect((await readHome(lab)).rowsWith(/pending-upgrade/)).toHaveLength(1);
  const { screens } = await readHome(lab, 'Roll back', 'enter');
  expect(screens[2]?.text.match(/ ago \(.*?\)/g)).toEqual([expect.stringMatching(/:\d\dZ\)$/)]);
});

const missingImage = 'registry.example/unpullable:1.0';

test('a manual image that fails is named at once, and the cursor starts on its undo', async () => {
  const lab = await openLab(raft);
  setImage(lab.api, missingImage);
  const { screens, pages } = await lab.wizard(['d'], '--context lab');
  expect(screens[0]?.cursor).toBe('Undo manual changes');
  expect(screens[0]?.panel?.notes.filter(({ sign }) => sign)[1]?.text).toMatch(/^Changed by hand/);
  expect(pages[0]).toMatch(/✗ xerv-2 .*\n +Still on an earlier revision:\n +✓ xerv-0 [^(\n]*\n/);
});

test('the cursor skips the undo of a manual change that has not touched the pods', async () => {
  const lab = await openLab(`install ${unpullable}`);
  const fieldsV1 = { 'f:spec': { 'f:minReadySeconds': {} } };
  const metadata = { managedFields: [{ manager: 'kubectl-edit', operation: 'Update', fieldsV1 }] };
  lab.api.patch('Deployment', 'xerv', { metadata, spec: { minReadySeconds: 7 } });
  const { last } = await lab.wizard([], '--context lab');
  expect(last?.options?.[0]?.label).toBe('Undo manual changes');
  expect(last?.cursor).toBe('Choose another image');
});

test('an open screen looks for manual changes when the release starts to fail', async () => {
  const lab = await openLab(raft);
  const keys = ['d', 'wait'];
  // The details run the checks, so the second screen opens with an answer that knows no change.
  const { last } = await lab.wizard(() => {
    if (keys[0] === 'wait') setImage(lab.api, missingImage);
    return keys.shift();
  }, '--context lab');
  expect(last?.panel?.notes.map(({ text }) => text).join()).toContain('Changed by hand');
});
