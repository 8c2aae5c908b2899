import { describe, expect, it } from 'vitest';
import { idsIn } from '../../../../src/base/question-id.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import type { Choices } from '../../../../src/wizard/choices/choices.ts';
import { installFlow } from '../../../../src/wizard/first-install/install.ts';
import { changeSetting } from '../../../../src/wizard/questions/settings.ts';
import { currentValues, withChoices } from '../../../../src/wizard/state.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { stateWith } from '../../../support/wizard-state.ts';

type Steps = Parameters<typeof followScript>[0];

const who = /^Who may call it\?$/;
const access: Steps[number] = [/What do you want to change/, 'Access'];
const balancer: Steps = [
  access,
  [/^Access$/, 'How should the API be reached from outside the cluster?'],
  [/How should the API be reached/, 'Load balancer'],
];
const again: Steps = [access, [/^Access$/, 'Who may call it?']];
const office = { expose: 'load-balancer', 'known-addresses': '192.0.2.0/24' };

/** @returns what protects the API after the steps */
async function change(answers: Choices['answers'], ...steps: Steps) {
  const state = withChoices(await stateWith(followScript(steps).ui), { answers });
  const { auth, service } = currentValues((await changeSetting(state)) ?? state).values;
  return [auth.enabled, ...service.loadBalancerSourceRanges];
}

describe('Change settings', () => {
  it('preselects the key for a load balancer', async () => {
    expect(await change({}, ...balancer, [who, ''])).toEqual([true]);
  });

  it('accepts known addresses, but not a range of all addresses', async () => {
    const typing = (text: string) =>
      change({}, ...balancer, [who, 'Known addresses'], [/Which addresses/, text]);
    expect(await typing('192.0.2.7, 2001:db8::/32')).toEqual([
      false,
      '192.0.2.7/32',
      '2001:db8::/32',
    ]);
    await expect(typing('0.0.0.0/0')).rejects.toThrow('lets everyone in');
    await expect(typing('')).rejects.toThrow('lets everyone in');
    await expect(typing('192.0.2.0/33')).rejects.toThrow('not an IP address');
  });

  it('offers known addresses only for a load balancer', async () => {
    await expect(
      change({ expose: 'node-port' }, ...again, [who, 'Known addresses']),
    ).rejects.toThrow('has no Known addresses');
  });

  it.each([
    ['Callers with the API key', [true, '192.0.2.0/24']],
    ['My own login in front', [false, '192.0.2.0/24']],
    ['Anyone', [false]],
  ])('drops known addresses only for anyone: %s', async (answer, expected) => {
    expect(await change(office, ...again, [who, answer])).toEqual(expected);
  });

  it('preselects the current answer inside the cluster', async () => {
    const off = { 'require-api-key': 'false' };
    expect(await change({}, ...again, [who, ''])).toEqual([true]);
    expect(await change(off, ...again, [who, ''])).toEqual([false]);
    expect(await change(off, ...again, [who, 'Callers with the API key'])).toEqual([true]);
  });

  it('asks after any value that exposes the API', async () => {
    const any: Steps = [
      [/What do you want to change/, 'Any value'],
      [/value/, 'service.type=NodePort'],
    ];
    expect(await change({}, ...any, [who, ''])).toEqual([true]);
  });
});

describe('the first pass through the questions', () => {
  const keyless = { auth: { enabled: false } };

  /** As with --preset evaluation, which leads straight to the review. */
  async function walk(answers: Choices['answers'], file: Tree, ...steps: Steps) {
    const { ui, seen } = followScript(steps);
    const start = { ...(await stateWith(ui)), files: { layers: { 'my.yaml': file } } };
    const state = withChoices(start, { presets: ['evaluation'], files: ['my.yaml'], answers });
    const given = { start: true, answers: idsIn(answers) };
    await expect(installFlow({ ...state, given })).rejects.toThrow('Ctrl+C');
    return seen;
  }

  it('asks even when skipping to the review, and remembers the answer', async () => {
    const seen = await walk(
      { expose: 'node-port' },
      keyless,
      [who, 'My own login in front'],
      [/Write the values file/, 'back'],
    );
    expect(seen[0]?.current).toMatch(/^Callers with the API key/);
    expect(seen[2]?.current).toBe('My own login in front you set it up; none found yet');
  });

  it('does not ask if the default key protects the API', async () => {
    const seen = await walk({ expose: 'node-port' }, {});
    expect(seen).toMatchObject([{ title: 'Write the values file?' }]);
  });

  it.each([{}, office, { expose: 'node-port', 'require-api-key': 'false' }])(
    'does not ask what the flags %j have settled',
    async (answers) => {
      expect(await walk(answers, keyless)).toMatchObject([{ title: 'Write the values file?' }]);
    },
  );
});
