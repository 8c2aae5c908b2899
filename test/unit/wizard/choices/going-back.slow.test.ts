// @module-tag slow
import { describe, expect, test } from 'vitest';
import { openLabWithAddOns } from '../../../support/memory/add-on-lab.ts';
import { deployedValues } from '../../../support/memory/helm.ts';
import { openLab } from '../../../support/memory/lab.ts';
import type { Seen } from '../../../support/memory/user.ts';

const line = '--context lab';
const redis = 'install --backend redis --redis-bundled';
const newsOf = (screen: Seen | undefined) => JSON.stringify(screen?.panel ?? screen?.text);

async function install(command: string) {
  const lab = await openLabWithAddOns();
  const { code, text } = await lab.run(`${command} --yes`);
  expect(code, text).toBe(0);
  return lab;
}

describe('an autoscaler', () => {
  const keda = `${redis} --set replicaCount=10 --autoscaling keda --keda-triggers cpu --set keda.minReplicaCount=3,keda.maxReplicaCount=17`;

  test('hands its pods to the replicas, and its range to the next autoscaler', async () => {
    const { api, wizard, run } = await install(keda);
    const choose = (answer: string) =>
      wizard(['Change settings', 'Autoscaling', answer, 'enter'], `${line} --fresh`);

    const hpa = await choose('HPA');
    expect(hpa.screens.slice(-2).map(({ cursor }) => cursor)).toEqual(['3', '17']);

    for (const [running, start] of [
      [0, '1'],
      [4, '4'],
    ]) {
      api.patch('Deployment', 'xerv', { spec: { replicas: running } });
      const { screens, last } = await choose('No');
      expect(screens.at(-2)).toMatchObject({ title: 'How many replicas?', cursor: start });
      expect(last?.text).toContain(`${running} (set by the autoscaler) → ${start}`);
    }

    // A flag keeps the stored replicas instead.
    expect((await run('upgrade --autoscaling none --dry-run')).text).toContain(
      '4 (set by the autoscaler) → 10',
    );
  });
});

test('after "Leave it as it is", the next change warns of the failed revision', async () => {
  const { wizard } = await openLab(redis);
  const failing = ['Upgrade', 'registry.example/unpullable:1', 'y', 'Leave it as it is'];
  const { last } = await wizard([...failing, 'Change settings', 'Replicas', '3'], line);
  expect(last?.text).toContain('not those of revision 1, which ran before');
  expect(last?.text).not.toContain('may have moved');
});

describe('unapplied choices', () => {
  const draft = ['Change settings', 'Replicas', '3', 'esc'];
  const upgrade = ['Upgrade', '0.1.3', 'y'];

  test.each([[upgrade], [['Restart', 'y']]])(
    'stay after %j, also for the next start',
    async (action) => {
      const { wizard } = await openLab(redis);
      const { last } = await wizard([...draft, ...action, 'Review my changes'], line);
      expect(last?.text).toContain('1 → 3');
      expect(last?.text).not.toContain('Version');
      expect((await wizard(['enter'], `${line} --resume`)).last?.text).toContain('1 → 3');
    },
  );

  test('do not undo the upgrade', async () => {
    const { api, wizard } = await openLab(redis);
    const edit = ['Change settings', 'Any value', 'image.tag=0.1.2', 'esc'];
    const { screens } = await wizard(
      [...draft, ...edit, ...upgrade, 'Review my changes', 'y'],
      line,
    );
    expect(newsOf(screens.at(-3))).toContain(
      'Dropped without being applied: your edit of image.tag',
    );
    expect(deployedValues(api)).toMatchObject({ replicaCount: 3, image: { tag: '0.1.3' } });
  });

  test.each([
    { action: ['Restart', 'y'], isDropped: true },
    { action: upgrade, isDropped: false },
  ])('of a preset count as dropped after $action: $isDropped', async ({ action, isDropped }) => {
    const { wizard } = await openLab(redis);
    const { last } = await wizard(action, `${line} --preset redis --redis-bundled`);
    expect(last?.options?.map(({ label }) => label)).not.toContain('Review my changes');
    expect(newsOf(last).includes('the preset redis')).toBe(isDropped);
  });
});

describe('a change of mind', () => {
  const istio = ['Change settings', 'Mesh', 'Istio', 'f', 'e'];

  test('takes the fix with it', async () => {
    const { wizard } = await install(redis);
    const { screens, last } = await wizard([...istio, 'enter', 'None'], line);
    expect(screens[3]).toMatchObject({
      leadsHome: true,
      actions: expect.arrayContaining([{ id: 'edit', key: 'e', label: 'change more' }]),
    });
    expect(newsOf(last)).toContain('Already up to date');
  });

  test('about another answer keeps the fix', async () => {
    const { api, wizard } = await install(redis);
    await wizard(['Change settings', 'Replicas', '3', 'esc', ...istio, 'Replicas', '1', 'y'], line);
    expect(JSON.stringify(deployedValues(api))).toContain('DO_NOT_UPGRADE');
    expect(deployedValues(api)).not.toHaveProperty('replicaCount');
  });
});

test.each([
  { left: 'upgrade --image ghcr.io/ml-rust/xerv:0.1.1', offers: true },
  { left: 'upgrade --image registry.example/unpullable:2', offers: false },
])('a failed rollback from "$left" offers that revision: $offers', async ({ left, offers }) => {
  const { run } = await openLab('install', 'upgrade --image registry.example/unpullable:1', left);
  const { code, text } = await run('rollback 2 --yes');
  expect(code, text).toBe(4);
  expect(text.includes('Roll back to revision 3, which ran')).toBe(offers);
});
