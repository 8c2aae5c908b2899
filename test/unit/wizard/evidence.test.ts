import { expect, test } from 'vitest';
import type { Diagnosis } from '../../../src/release/events.ts';
import { evidenceWithLog } from '../../../src/release/rollout/causes/possible-cause.ts';
import { errorLineOf, evidenceLines } from '../../../src/wizard/evidence.ts';

const ended = 'container xerv ended: Error, exit code 1';
const numbered = (text: string) => Array.from({ length: 9 }, (_, index) => `${text} ${index + 1}`);
const crashWith = (...log: string[]): Diagnosis => ({
  cause: 'crash-loop',
  object: 'Pod xerv-0',
  message: 'xerv-0 keeps restarting',
  ...evidenceWithLog([ended], log),
  next: '',
});
const shown = (...log: string[]) => evidenceLines(crashWith(...log)).map(({ text }) => text);

test('shows the end of a long log', () => {
  const lines = shown(...numbered('INFO step'), 'ERROR disk is full');
  expect(lines).toHaveLength(7);
  expect(lines[0]).toBe(ended);
  expect(lines.slice(-2)).toEqual(['│ INFO step 9', '│ ERROR disk is full']);
  expect(shown(...numbered('INFO step')).at(-1)).toBe('│ INFO step 9');
});

test('a backtrace does not push a panic and its reason out of sight', () => {
  const panic = ["thread 'main' panicked at src/wal.rs:7:1:", 'the log is locked'];
  const lines = shown('INFO starting', ...panic, ...numbered('at core::error::frame'));
  expect(lines.slice(1, 3)).toEqual(panic.map((line) => `│ ${line}`));
  expect(lines).toHaveLength(7);
});

test('a JSON line shows its level and message first', () => {
  const line = {
    timestamp: '2026-01-31T10:00:00.1Z',
    level: 'ERROR',
    message: 'no route',
    port: 1,
  };
  expect(errorLineOf(crashWith(JSON.stringify(line)))).toBe('ERROR no route port=1');
});

test('long lines take no more rows than short ones', () => {
  const long = 'word '.repeat(100);
  const lines = shown(...numbered(`INFO ${long}`), `ERROR ${long}`);
  expect(lines.at(-1)).toMatch(/^│ ERROR/);
  expect(lines.reduce((rows, line) => rows + Math.ceil(line.length / 76), 0)).toBe(7);
});

test('evidence that follows the log is shown above it', () => {
  const crash = crashWith('ERROR disk is full');
  const lines = evidenceLines({ ...crash, evidence: [...crash.evidence, 'the same with xerv-1'] });
  expect(lines.map(({ text }) => text)).toEqual([
    ended,
    'the same with xerv-1',
    '│ ERROR disk is full',
  ]);
});

test('a message from the cluster is not treated as a log line', () => {
  expect(errorLineOf(crashWith())).toBeUndefined();
  expect(shown()).toEqual([ended]);
});
