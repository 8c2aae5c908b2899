import { PassThrough } from 'node:stream';
import { afterEach, expect, test, vi } from 'vitest';
import { withoutColours } from '../../../src/base/printable.ts';
import { type Ask, createAsk } from '../../../src/plain/ask.ts';

afterEach(() => void vi.restoreAllMocks());

const question = 'Delete “data” …?';

test.each<[string, (ask: Ask) => Promise<unknown>]>([
  ['confirm', (ask) => ask.confirm(question)],
  ['choose', (ask) => ask.choose(question, [{ value: 'keep', name: 'Keep the release’s data' }])],
  ['typed', (ask) => ask.typed(question, { word: 'xerv' })],
])('without Unicode, %s asks and repeats the answer in ASCII', async (_, open) => {
  const [stdin, stdout] = [new PassThrough(), Object.assign(new PassThrough(), { columns: 80 })];
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin as never);
  vi.spyOn(process, 'stdout', 'get').mockReturnValue(stdout as never);
  let drawn = '';
  stdout.on('data', (chunk) => {
    drawn += chunk;
  });

  const answer = open(createAsk(new AbortController().signal, { shell: 'posix', unicode: false }));
  await vi.waitFor(() => expect(drawn).toContain('Delete'), 20_000);
  stdin.write('\r');
  await answer;

  expect(withoutColours(drawn)).toContain('+ Delete "data" ...?');
  expect(drawn).not.toMatch(/\P{ASCII}/u);
});
