// @module-tag slow
import { describe, expect, test } from 'vitest';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';

const here = '--context lab';
const single = 'install --persistence';

describe('"Volumes" on a running release', () => {
  async function openClasses(lab: Lab, line = here, ...more: string[]) {
    lab.api.put({ kind: 'StorageClass', metadata: { name: 'fast' }, provisioner: 'memory' });
    const keys = ['Change settings', 'Volumes', 'Which StorageClass', ...more];
    const { screens, last } = await lab.wizard(({ options = [] }) => {
      const key = keys.shift();
      return key && (options.find(({ label }) => label.startsWith(key))?.label ?? key);
    }, line);
    const marked = screens[3]?.options?.filter(({ blocked }) => blocked).map(({ label }) => label);
    return { section: screens[2], marked, last };
  }

  test.each([raft, single])('starts at the size, and marks the classes after %s', async (line) => {
    const { section, marked, last } = await openClasses(await openLab(line), here, 'Other', 'fast');
    expect(section?.cursor).toMatch(/^How large/);
    expect(section?.options?.map(({ hint }) => hint)).toContain('fixed: standard');
    expect(marked).toEqual(['fast']);
    expect(last?.problem?.message).toBe('The class of a volume is fixed.');
  });

  test.each([
    ['has no class', { spec: { storageClassName: null } }],
    ['has no volume', { status: { phase: 'Pending' } }],
    ['is not there', undefined],
  ])('offers every class if the PVC %s', async (_, patch) => {
    const lab = await openLab(single);
    if (patch) lab.api.patch('PersistentVolumeClaim', 'xerv-data', patch);
    else lab.api.objects = lab.api.objects.filter(({ kind }) => kind !== 'PersistentVolumeClaim');
    expect((await openClasses(lab)).marked).toEqual([]);
  });

  test('offers every class for the new volumes of another backend', async () => {
    const { marked } = await openClasses(await openLab(single), `${here} --backend raft`);
    expect(marked).toEqual([]);
  });
});

describe('the review of an install', () => {
  const drain = 'a drain may stop them all';
  const three = '--backend raft --replicas 3';
  const budget = (name: string) => ({
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'own' },
    spec: { maxUnavailable: 1, selector: { matchLabels: { 'app.kubernetes.io/name': name } } },
  });

  test.each([
    [three, true],
    [`${three} --set podDisruptionBudget.enabled=true`, false],
    [`${three} --set-json extraObjects=${JSON.stringify([budget('xerv')])}`, false],
    ['--backend raft --replicas 1', false],
    ['--backend redis --redis-bundled --replicas 3', false],
  ])('with %s mentions drains: %s', async (flags, isMentioned) => {
    const { wizard } = await openLab();
    const { last } = await wizard(({ verb }) => (verb ? undefined : 'tab'), `${here} ${flags}`);
    expect(last?.text.includes(drain), last?.text).toBe(isMentioned);
  });

  test.each([
    ['xerv', false],
    ['other', true],
  ])('beside a budget for %s mentions drains: %s', async (name, isMentioned) => {
    const { api, run } = await openLab();
    api.put(budget(name));
    expect((await run(`${raft} --dry-run`)).text.includes(drain)).toBe(isMentioned);
  });
});

describe('"Roll back to revision 2" on the home screen', () => {
  const failed = ['install', 'upgrade --log-level warn', `upgrade ${unpullable}`];

  test('opens its review, from which Esc leads home', async () => {
    const { screens, last } = await (await openLab(...failed)).wizard(['Roll back', 'esc'], here);
    expect(screens[1]?.title).toBe('Roll back to revision 2 on lab?');
    expect(last?.panel).toBeDefined();
  });

  test('has a key for another revision', async () => {
    const { wizard } = await openLab(...failed);
    const { last } = await wizard(['Roll back', 'a', 'Revision 1'], here);
    expect(last?.title).toBe('Roll back to revision 1 on lab?');
  });
});
