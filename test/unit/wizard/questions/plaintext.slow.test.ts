// @module-tag slow
import { expect, test } from 'vitest';
import { openLabWithAddOns } from '../../../support/memory/add-on-lab.ts';
import type { Seen } from '../../../support/memory/user.ts';

const question = 'Should Istio let in callers from outside the mesh?';
const istio = '--context lab --preset istio --backend memory --replicas 1 --istio-revision canary';
const ingress = '--ingress-host xerv.example.com';

/** Skips to the review, and presses these keys at the question and at the review. */
async function reachReview(flags: string, ...keys: string[]) {
  const { wizard } = await openLabWithAddOns();
  const user = ({ title, verb }: Seen) => (title === question || verb ? keys.shift() : 'tab');
  const { screens, last } = await wizard(user, `${istio} ${flags}`);
  expect(last?.verb).toBeDefined();
  const cursors = screens.filter(({ title }) => title === question).map(({ cursor }) => cursor);
  return { cursors, isRefused: last?.text.includes('XV-505') };
}

test.each([ingress, '--expose load-balancer'])(
  'with strict Istio, the default answer lets requests reach %s',
  async (flags) => {
    expect(await reachReview(flags, 'enter')).toEqual({ cursors: ['Yes'], isRefused: false });
  },
);

test('the user can go back, and keep the port strict', async () => {
  expect(await reachReview(ingress, 'enter', 'esc', 'No', 'esc', 'enter')).toEqual({
    cursors: ['Yes', 'Yes', 'No'],
    isRefused: true,
  });
});

test.each([
  ['--expose none', false],
  [`${ingress} --istio-mtls strict`, true],
])('the wizard does not ask with %s', async (flags, isRefused) => {
  expect(await reachReview(flags)).toEqual({ cursors: [], isRefused });
});
