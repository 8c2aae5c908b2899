import { expect, test } from 'vitest';
import { parseInvocation } from '../../../../src/cli/parse.ts';
import { isTargetTyped } from '../../../../src/plan/input/target-flags.ts';

test.each([
  ['upgrade --install shop xerv/xerv', false],
  ['install shop xerv/xerv', false],
  ['install shop xerv/xerv -n shop', true],
  ['install --release shop', true],
  ['install', false],
])('%s asks for a second install: %s', (line, isMeant) => {
  expect(isTargetTyped(parseInvocation(line.split(' '), {}))).toBe(isMeant);
});
