import { expect, test } from 'vitest';
import type { Finding } from '../../../src/checks/types.ts';
import { checkLines } from '../../../src/review/warning-lines.ts';

const warning = (...evidence: string[]) =>
  ({
    check: 'XV-712',
    status: 'warn',
    message: 'Secret tls is odd.',
    evidence,
  }) as unknown as Finding;

test.each<[string, Finding[], string[]]>([
  ['one line', [warning('Service a')], ['Service a']],
  ['many lines', [warning('Service a', 'b', 'c')], ['Service a; b; c']],
  ['the same words for two objects', [warning('Pod a'), warning('Pod b')], ['Pod a', 'Pod b']],
  ['a message that has the line', [warning('Secret tls')], []],
  ['an unknown result', [{ ...warning('forbidden'), status: 'unknown' }], []],
  ['a limit of XERV', [{ ...warning('context lab'), check: 'XV-705' }], []],
])('a warning says what it is about: %s', (_, findings, shown) => {
  const lines = checkLines({ findings });
  expect(lines.filter(({ tone }) => tone === 'faint').map(({ text }) => text)).toEqual(shown);
});
