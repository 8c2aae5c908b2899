import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openInkUi } from '../../../src/ui/open.tsx';

test('late output from a login program does not disturb the open question', async () => {
  const nothing = () => {};
  const terminal = { isTTY: true, columns: 80, rows: 24 };
  const keyboard = { ...terminal, setRawMode: nothing, ref: nothing, unref: nothing };
  const stdin = Object.assign(new PassThrough(), keyboard);
  const stdout = Object.assign(new PassThrough(), terminal);
  let drawn = '';
  stdout.on('data', (chunk) => {
    drawn += chunk;
  });
  const untilDrawn = (text: string) => vi.waitFor(() => expect(drawn).toContain(text), 20_000);
  const ui = openInkUi({
    stdin: stdin as unknown as NodeJS.ReadStream,
    stdout: stdout as unknown as NodeJS.WriteStream,
    unicode: true,
    shell: 'posix',
    signal: new AbortController().signal,
    interrupt: nothing,
  });
  onTestFinished(ui.close);
  const say = await ui.busy('Connecting', async (given) => given);
  const reply = ui.choose({ title: 'What next?', options: [{ value: 'logs', label: 'Logs' }] });
  await untilDrawn('What next?');

  say('Open this page to log in');
  stdin.write('\r');

  expect(await reply).toEqual({ kind: 'chosen', value: 'logs' });
  await ui.busy('Reading the logs', () => untilDrawn('Open this page to log in'));
});
