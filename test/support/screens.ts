import { performance } from 'node:perf_hooks';
import { PassThrough } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import xterm from '@xterm/headless';
import { expect, onTestFinished, vi } from 'vitest';
import { withoutColours } from '../../src/base/printable.ts';
import { openInkUi } from '../../src/ui/open.tsx';
import { noFolders } from './folders.ts';

/** Draws the wizard's screens on streams in memory, by default at 80×24. */
export function openScreens(folders = noFolders, { columns = 80, rows = 24, unicode = true } = {}) {
  const nothing = () => {};
  const terminal = { isTTY: true, columns, rows };
  const keyboard = { ...terminal, setRawMode: nothing, ref: nothing, unref: nothing };
  const stdin = Object.assign(new PassThrough(), keyboard);
  const stdout = Object.assign(new PassThrough(), terminal);
  let drawn = '';
  stdout.on('data', (chunk) => {
    drawn += chunk;
  });
  const untilDrawn = (text: string) =>
    vi.waitFor(() => expect(withoutColours(drawn)).toContain(text), 20_000);
  const interrupt = vi.fn();
  const ui = openInkUi({
    stdin: stdin as unknown as NodeJS.ReadStream,
    stdout: stdout as unknown as NodeJS.WriteStream,
    unicode,
    shell: 'posix',
    folders,
    signal: new AbortController().signal,
    interrupt,
  });
  onTestFinished(ui.close);
  const rowsDrawn = (part: RegExp) =>
    withoutColours(drawn.slice(drawn.lastIndexOf(' XERV')))
      .split('\n')
      .filter((row) => part.test(row));

  /** The screen once it has stopped changing, as a terminal shows it. */
  const settled = async (): Promise<string> => {
    // On a busy machine, one pause can end before Ink has had its turn, or while React is still rendering.
    for (let quiet = 0; quiet < 3;) {
      const before = drawn.length;
      const start = performance.eventLoopUtilization();
      await setTimeout(40);
      const wasIdle = performance.eventLoopUtilization(start).utilization < 0.5;
      quiet = wasIdle && drawn.length === before ? quiet + 1 : 0;
    }
    return emulate(drawn, stdout);
  };
  const resize = (size: Partial<Record<'columns' | 'rows', number>>) =>
    void Object.assign(stdout, size).emit('resize');
  return { ui, stdin, stdout, interrupt, untilDrawn, rowsDrawn, settled, resize };
}

async function emulate(output: string, { columns, rows }: Record<'columns' | 'rows', number>) {
  const emulator = new xterm.Terminal({
    cols: columns,
    rows,
    convertEol: true,
    allowProposedApi: true,
  });
  await new Promise<void>((resolve) => emulator.write(output, resolve));
  const { active } = emulator.buffer;
  const lineAt = (row: number) => active.getLine(active.baseY + row)?.translateToString() ?? '';
  const text = Array.from({ length: rows }, (_, row) => lineAt(row).trimEnd()).join('\n');
  emulator.dispose();
  return text.trimEnd();
}
