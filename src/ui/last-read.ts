// Ink splits its input at each escape sequence, and drops those that it does not know. So only the raw
// input tells a key from a part of a paste that the terminal has not marked.

import { createContext } from 'react';

/** Returns the piece of input in which the current key has arrived. */
export const LastRead = createContext<() => string>(() => '');

/** Wraps the input for Ink. A listener for `data` would make the stream flow, and take an editor's keys. */
export function watchReads(stdin: NodeJS.ReadStream) {
  let last = '';
  const read = (size?: number) => {
    const piece = stdin.read(size);
    if (piece !== null) last = String(piece);
    return piece;
  };
  const watched = new Proxy(stdin, {
    get: (target, key) => (key === 'read' ? read : Reflect.get(target, key)),
  });
  return { stdin: watched, lastRead: () => last };
}
