import { closeSync, openSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { goToSamePlace } from '../../../src/files/same-place.ts';

function open(path: string) {
  const fd = openSync(path, 'r');
  afterAll(() => closeSync(fd));
  return { fd };
}

const file = open(import.meta.filename);
const terminal = { fd: -1, isTTY: true };

test.each([
  { name: 'one file', one: file, other: open(import.meta.filename), isSame: true },
  { name: 'two files', one: file, other: open(process.execPath), isSame: false },
  { name: 'the terminal', one: terminal, other: terminal, isSame: true },
  { name: 'the terminal and a file', one: terminal, other: file, isSame: false },
  { name: 'unknown places', one: { fd: -1 }, other: { fd: -1 }, isSame: false },
])('streams to $name go to the same place: $isSame', ({ one, other, isSame }) => {
  expect(goToSamePlace(one, other)).toBe(isSame);
});
