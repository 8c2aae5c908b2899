import { expect, test } from 'vitest';
import { admitsEveryone } from '../../../src/values/address-ranges.ts';

test.each([
  ['0.0.0.0/0', true],
  ['10.0.0.0/8,::/0', true],
  ['0.0.0.0/1,0.0.0.0/1,128.0.0.0/2,192.0.0.0/2', true],
  ['::/1,8000::/1', true],
  ['0.0.0.0/1,0.0.0.0/2,64.0.0.0/2', false],
  ['0.0.0.0/1,1.0.0.0/1', false],
  ['0.0.0.0/1,8000::/1', false],
  ['10.0.0.1', false],
  ['', false],
])('"%s" admits everyone: %s', (ranges, expected) => {
  expect(admitsEveryone(ranges.split(','))).toBe(expected);
});
