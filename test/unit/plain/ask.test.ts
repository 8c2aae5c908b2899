import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { withoutColours } from '../../../src/base/printable.ts';
import { type Ask, createAsk } from '../../../src/plain/ask.ts';

afterEach(() => void vi.restoreAllMocks());

const question = 'Delete “data” …?';

async function openPrompt(open: (ask: Ask) => Promise<unknown>) {
  const [stdin, stdout] = [new PassThrough(), Object.assign(new PassThrough(), { columns: 80 })];
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin as never);
  vi.spyOn(process, 'stdout', 'get').mockReturnValue(stdout as never);
  let drawn = '';
  stdout.on('data', (chunk) => {
    drawn += chunk;
  });
  const untilAsked = (times: number) =>
    vi.waitFor(() => expect(drawn.match(/Delete/g)).toHaveLength(times), 10_000);

  const answer = open(createAsk(new AbortController().signal, { shell: 'posix', unicode: false }));
  await untilAsked(1);
  return { stdin, answer, drawn: () => drawn, untilAsked };
}

test.each<[string, (ask: Ask) => Promise<unknown>]>([
  ['confirm', (ask) => ask.confirm(question)],
  ['choose', (ask) => ask.choose(question, [{ value: 'keep', name: 'Keep the release’s data' }])],
  ['typed', (ask) => ask.typed(question, { word: 'xerv' })],
])('without Unicode, %s asks and repeats the answer in ASCII', async (_, open) => {
  const { stdin, drawn, answer } = await openPrompt(open);
  stdin.write('\r');
  await answer;

  expect(withoutColours(drawn())).toContain('+ Delete "data" ...?');
  expect(drawn()).not.toMatch(/\P{ASCII}/u);
});

const marked = (text: string) => `\u001b[200~${text}\u001b[201~`;
const choices = ['keep', 'overwrite'].map((name) => ({ value: name, name }));
const prompts = {
  confirm: (ask: Ask) => ask.confirm(question),
  choose: (ask: Ask) => ask.choose(question, choices),
  typed: (ask: Ask) => ask.typed(question, { word: 'xerv' }),
};

test.each<[keyof typeof prompts, string[], unknown]>([
  ['confirm', [marked('y\r'), '\r'], false],
  ['confirm', ['\u001b[200~', 'y', '\r', '\u001b[201~', '\r'], false],
  ['confirm', ['y\rmore\r', '\r'], false],
  ['confirm', [marked('no\r'), 'y\r'], true],
  ['confirm', ['yes please\r', '\r'], false],
  ['confirm', [marked('yes\r'), '\r'], false],
  ['confirm', ['yes\r'], true],
  ['confirm', ['yes', '\r'], true],
  ['confirm', ['no\r'], false],
  ['choose', ['other\r', '\r'], 'keep'],
  ['choose', ['\u001b[B\u001b[B\u001b[B\r'], 'overwrite'],
  ['typed', [marked('xerv\r'), '\u0015', '\r'], false],
  ['typed', ['xerv\rmore\r', '\u0015', '\r'], false],
  ['typed', ['xerv\r'], true],
  ['typed', [marked('xerv\n'), '\r'], true],
])('only pressed keys answer %s: %j gives %s', async (name, pieces, expected) => {
  const { stdin, drawn, answer } = await openPrompt(prompts[name]);
  for (const piece of pieces) {
    stdin.write(piece);
    await setImmediate();
  }

  expect(await answer).toBe(expected);
  // The terminal marks pastes only while the question is open.
  expect(drawn().match(/\[\?2004./g)).toEqual(['[?2004h', '[?2004l']);
});

test.skipIf(process.platform === 'win32')(
  'Ctrl+Z stops the whole job, and the question returns with it',
  async () => {
    const kill = vi.spyOn(process, 'kill').mockReturnValue(true);
    const { stdin, answer, untilAsked } = await openPrompt(prompts.confirm);

    stdin.write('\u001a');
    await untilAsked(2);
    expect(kill.mock.calls).toEqual([[0, 'SIGTSTP']]);
    // Another program can stop and continue the job, too.
    process.emit('SIGCONT');
    await untilAsked(3);
    stdin.write('y\r');

    expect(await answer).toBe(true);
  },
);
