import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { toAscii, toTerminal } from '../base/printable.ts';
import type { Shell } from '../shell/dialects.ts';
import { printCommands } from '../shell/print.ts';
import { wrap } from './wrap.ts';

/** Standard output or standard error. */
interface Stream {
  readonly write: (text: string) => unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
}

/**
 * Writes text with escape sequences made visible, except for our own colours: names, events and messages
 * of the cluster could rewrite the screen. Pipes get the same, since they may end on a screen.
 */
export function printOn(stream: Stream): (text: string) => void {
  return (text) => void stream.write(toTerminal(printCommands(text)));
}

/** Writes text for people, with escape sequences made visible: wrapped to the terminal's width, and in ASCII where it has no Unicode. */
export function sayOn(
  stream: Stream,
  { unicode, shell }: { readonly unicode: boolean; readonly shell?: Shell },
): (text: string) => void {
  return (text) => {
    const safe = toTerminal(text);
    const shown = unicode ? safe : toAscii(safe);
    stream.write(wrap(shown, stream.isTTY ? stream.columns : undefined, shell));
  };
}

/** Writes YAML. A terminal gets escape sequences made visible. A pipe or a file gets it unchanged: outside of quotes, YAML has no escapes. */
export function printYamlOn(stream: Stream): (text: string) => void {
  return (text) => void stream.write(stream.isTTY ? toTerminal(text) : text);
}

/** Waits until the stream takes more, it fails or the signal aborts. All writers share one wait. */
export function drainOf(stream: Writable, signal: AbortSignal): () => Promise<unknown> | undefined {
  let waiting: Promise<unknown> | undefined;
  const forget = () => {
    waiting = undefined;
  };
  return () => {
    if (stream.writableNeedDrain)
      waiting ??= once(stream, 'drain', { signal }).then(forget, forget);
    return waiting;
  };
}
