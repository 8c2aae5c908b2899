import { setTimeout as sleep } from 'node:timers/promises';
import { spawn } from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { drawScreen, toAnimatedSvg } from './svg.mjs';

const columns = 100;
const rows = 24;
const timeoutMilliseconds = 60_000;

/**
 * Runs a program on a pseudo-terminal, to record its screen.
 * @param {readonly [string, ...string[]]} command
 * @param {{directory: string, env: Record<string, string>}} options
 */
export function openTerminal([file, ...args], { directory, env }) {
  const emulator = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true });
  const child = spawn(file, args, {
    cols: columns,
    rows,
    cwd: directory,
    env: { TERM: 'xterm-256color', LANG: 'C.UTF-8', ...env },
  });
  child.onData((data) => emulator.write(data));
  let hasEnded = false;
  child.onExit(() => {
    hasEnded = true;
  });
  const screen = () => {
    const { active } = emulator.buffer;
    return Array.from({ length: rows }, (_, row) =>
      (active.getLine(active.baseY + row)?.translateToString(true) ?? '').trimEnd(),
    ).join('\n');
  };
  /** @type {import('./svg.mjs').Frame[]} */
  const frames = [];
  return {
    screen,
    hasEnded: () => hasEnded,
    /** @param {string} keys */
    write: (keys) => child.write(keys),
    /**
     * @param {RegExp} pattern
     * @throws with the screen, if it does not match within a minute
     */
    waitFor: async (pattern) => {
      const end = Date.now() + timeoutMilliseconds;
      while (!pattern.test(screen())) {
        if (Date.now() > end) throw new Error(`no ${pattern} on the screen:\n${screen()}`);
        await sleep(50);
      }
    },
    /** Adds the screen as a frame. @param {number} seconds how long the frame stays */
    record: (seconds) => frames.push({ elements: drawScreen(emulator), seconds }),
    /** @param {string} title */
    toSvg: (title) => toAnimatedSvg(frames, { title, columns, rows }),
  };
}
