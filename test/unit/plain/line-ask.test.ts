import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { AskCancelled, openForQuestion } from '../../../src/plain/ask.ts';
import { createLineAsk } from '../../../src/plain/line-ask.ts';
import { openLineReader } from '../../../src/plain/line-reader.ts';

test.each([
  ['gets another try on a terminal', true, ['y', 'xerv'], true],
  ['and then an empty line decline', true, ['y', '', 'xerv'], false],
  ['from a pipe declines at once', false, ['y', 'xerv'], false],
])('a wrong name %s', async (_, isTTY, answers, agrees) => {
  const stdin = Object.assign(new PassThrough(), { isTTY });
  const write = (text: string) => {
    if (text === 'Name: ') stdin.write(`${answers.shift()}\n`);
  };
  const ask = createLineAsk({ stdin, write, signal: new AbortController().signal });
  expect(await ask.typed('Name:', { word: 'xerv' })).toBe(agrees);
});

test('Ctrl+C among the keys before a question cancels it', async () => {
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  stdin.write('y\n\u0003');
  await expect(openForQuestion(stdin)).rejects.toBeInstanceOf(AskCancelled);
});

test.each([
  ['a line of a longer paste answers nothing', ['y\nmore\n', 'y\nmo', '\ny\n', 'n\n'], false],
  ['a second Enter does not undo an answer', ['y\n\n'], true],
])('on a terminal, %s', async (_, pieces, agrees) => {
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  const write = (text: string) => {
    if (text.startsWith('Go?')) stdin.write(pieces.shift());
  };
  const ask = createLineAsk({ stdin, write, signal: new AbortController().signal });
  expect(await ask.confirm('Go?')).toBe(agrees);
  expect(pieces).toEqual([]);
});

test('a job that continues repeats its question', async () => {
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  const write = vi.fn();
  const answer = createLineAsk({ stdin, write, signal: new AbortController().signal }).confirm(
    'Go?',
  );
  await vi.waitFor(() => expect(write).toHaveBeenCalledOnce());

  process.emit('SIGCONT');
  stdin.write('y\n');

  expect(await answer).toBe(true);
  expect(write.mock.calls).toEqual([['Go? (y/N) '], ['Go? (y/N) ']]);
});

test.skipIf(process.platform === 'win32')(
  'Ctrl+Z at a password gives the shell its echo, and the password starts again without echo',
  async () => {
    const steps: string[] = [];
    const kill = vi.spyOn(process, 'kill').mockImplementation(() => {
      steps.push('stop');
      return true;
    });
    onTestFinished(() => kill.mockRestore());
    const setRawMode = (raw: boolean) => steps.push(raw ? 'hide' : 'echo');
    const stdin = Object.assign(new PassThrough(), { isTTY: true, setRawMode });
    const reader = openLineReader(stdin, vi.fn(), vi.fn());
    const line = reader.next(() => steps.push('ask'), true, new AbortController().signal);

    stdin.write('half\u001a');
    await vi.waitFor(
      () => expect(steps).toEqual(['hide', 'ask', 'echo', 'stop', 'hide', 'ask']),
      10_000,
    );
    stdin.write('whole\r');

    expect(await line).toBe('whole');
  },
);
