import { expect, test } from 'vitest';
import { printOn, printYamlOn, sayOn } from '../../../src/plain/output.ts';
import { createPalette } from '../../../src/plain/palette.ts';

const evil = 'a\u001b[2J\u001b[31mb\rc\u0007\u007f\u0085\u009b1m\u202ed\u2066e';
const spelledOut = String.raw`a\u001b[2J\u001b[31mb\u000dc\u0007\u007f\u0085\u009b1m\u202ed\u2066e`;

function open(isTTY: boolean) {
  const written: string[] = [];
  const stream = { isTTY, columns: 80, write: (text: string) => written.push(text) };
  return { stream, written };
}

test.each([true, false])('text and data hold no control characters (terminal: %s)', (isTTY) => {
  const { stream, written } = open(isTTY);
  sayOn(stream, { unicode: true })(evil);
  printOn(stream)(evil);
  expect(written).toEqual([spelledOut, spelledOut]);
});

test('line endings, tabs and our own colours stay, even around escaped characters', () => {
  const { stream, written } = open(true);
  const { strong } = createPalette({ colors: true, unicode: true });
  sayOn(stream, { unicode: true })(`${strong(evil)}\tone\r\ntwo\n`);
  expect(written).toEqual([`\u001b[1m${spelledOut}\u001b[22m\tone\r\ntwo\n`]);
});

test('JSON keeps its meaning', () => {
  const { stream, written } = open(false);
  printOn(stream)(JSON.stringify({ [evil]: evil }));
  expect(written[0]).toMatch(/^[ -~]+$/);
  expect(JSON.parse(written[0] ?? '')).toEqual({ [evil]: evil });
});

test('YAML goes to a pipe byte for byte, and to a terminal escaped', () => {
  const pipe = open(false);
  const terminal = open(true);
  for (const { stream } of [pipe, terminal]) printYamlOn(stream)(evil);
  expect(pipe.written).toEqual([evil]);
  expect(terminal.written).toEqual([spelledOut]);
});
