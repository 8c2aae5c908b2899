import { expect, test } from 'vitest';
import { askAnyValue, completePath } from '../../../../src/wizard/questions/any-value.ts';
import { completed, type TextScreen, type Ui } from '../../../../src/wizard/ui.ts';
import { stateWith } from '../../../support/wizard-state.ts';

test.each([
  ['replicac', 'replicaCount='],
  ['stora', 'storage.'],
  ['service.loadBalancerS', 'service.loadBalancerSourceRanges='],
  ['sourceranges', 'service.loadBalancerSourceRanges='],
  ['se', 'se'],
  ['nothing', 'nothing'],
  ['image.tag=1', 'image.tag=1'],
])('Tab turns %s into %s', (text, expected) => {
  expect(completed(text, completePath(text))).toBe(expected);
});

test('text in place of a list gets an example, and the examples are valid', async () => {
  let screen: TextScreen | undefined;
  const type: Ui['type'] = async (shown) => {
    screen = shown;
    return { kind: 'back' };
  };
  await askAnyValue(await stateWith({ type } as Ui));
  expect(screen?.check('service.loadBalancerSourceRanges=10.0.0.0/8')?.next).toContain(
    'service.loadBalancerSourceRanges={',
  );
  const examples = screen?.lines?.filter(({ label }) => label);
  expect(examples?.map(({ text }) => screen?.check(text))).toEqual([undefined, undefined]);
});
