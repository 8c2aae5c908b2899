import { expect, test } from 'vitest';
import { bundledChartVersion } from '../../../../src/base/bundled-chart.ts';
import { isNewer, isNewerXerv } from '../../../../src/base/versions.ts';
import { runCheck, statusesOf } from '../../../support/check-input.ts';

const madeWith = (chartVersion: string) => ({
  live: {},
  facts: { release: { installed: true, revision: 1, status: 'deployed', chartVersion } },
});

test.each([
  ['0.1.0', ['pass']],
  [bundledChartVersion, ['pass']],
  ['99.0.0', ['warn']],
  ['', ['unknown']],
])('XV-904 gives $1 for a release with chart “%s”', async (version, expected) => {
  expect(await statusesOf('XV-904', madeWith(version))).toEqual(expected);
});

test('XV-904 names both versions and the latest program', async () => {
  const [result] = await runCheck('XV-904', madeWith('99.0.0'));
  for (const part of ['99.0.0', bundledChartVersion, 'newest version'])
    expect(result?.message).toContain(part);
});

test('XV-904 does not apply to a new release', async () => {
  expect(await statusesOf('XV-904', {})).toEqual([]);
});

test.each([
  ['0.10.0', '0.9.0', true],
  ['0.9.0', '0.10.0', false],
  ['v1.0.0', '0.9.9', true],
  ['1.0.0', '1.0.0+build.7', false],
  ['1.0.0', '1.0.0-rc.1', true],
  ['1.0.0-rc.1', '1.0.0', false],
  ['1.0.0-rc.10', '1.0.0-rc.9', true],
  ['1.0.0', '1.0.0-9-gabc1234', false],
  ['1.0.0-f3a9c1d', '1.0.0-0aff370', false],
  ['1.0.1-0aff370', '1.0.0-f3a9c1d', true],
  ['1.0.0-20270106', '1.0.0-20270105', true],
])('%s is newer than %s: %s', (one, other, expected) => {
  expect(isNewer(one, other)).toBe(expected);
});

test.each([
  ['0.1.9', '0.1.1', true],
  ['0.1.9-9f3a1c2', '0.1.1-1b2c3d4', true],
  ['0.1.9f3a1c2', '0.1.1b2c3d4', false],
  ['0.1.9f3a1c2-amd64', '0.1.2b3c4d5-amd64', false],
  ['0.1.9f3a1c', '0.1.2b3c4d', false],
  ['0.1.9beta', '0.1.2beta', true],
  ['2.0.9f3a1c2', '1.0.0', true],
  ['20270105.9f3a1c2', '20270105.1b2c3d4', false],
])('XERV %s is known to be newer than %s: %s', (one, other, expected) => {
  expect(isNewerXerv(one, other)).toBe(expected);
});
