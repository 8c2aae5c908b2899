import type { Key } from 'node:readline';
import { hasSeveralLines, looksPasted } from './paste.ts';
import { canSuspend } from './suspend.ts';

/** For each kind of prompt, whether a piece of input is a paste. A script sends its whole answer at once. */
const unmarkedPastes = {
  confirm: (piece: string) => looksPasted(piece) && !/^(?:yes|no)\r?\n?$/i.test(piece),
  choice: looksPasted,
  text: hasSeveralLines,
};

export type PromptKind = keyof typeof unmarkedPastes;

interface PromptKeysOptions {
  /** A paste fills a prompt for text. The others ignore it. */
  readonly kind: PromptKind;
  /** Called for Ctrl+Z. */
  readonly onSuspend: () => void;
}

/** Turns bracketed paste on and off. */
const [markPastes, stopMarkingPastes] = ['\u001b[?2004h', '\u001b[?2004l'];

/** A listener cannot keep a key from the next one. But Inquirer and readline do nothing for this key. */
const noKey: Key = { name: undefined, sequence: '', ctrl: true, shift: false };

/** Corrects the keys before one of Inquirer's prompts sees them, until the result is disposed. */
export function watchPromptKeys({ kind, onSuspend }: PromptKeysOptions): Disposable {
  const { stdin, stdout } = process;
  let isMarked = false;
  let isUnmarked = false;

  const onPiece = (piece: Buffer | string) => {
    isUnmarked = unmarkedPastes[kind](piece.toString());
  };
  const onKey = (_: unknown, key: Key) => {
    // Node's readline does not know the sequence that the keypad's Enter sends on some terminals.
    if (key.sequence === '\u001bOM') key.name = 'return';
    if (key.name === 'paste-start') isMarked = true;
    if (key.name === 'paste-end') isMarked = false;

    const isText = kind === 'text' && !['return', 'enter'].includes(key.name ?? '');
    if ((isMarked || isUnmarked) && !isText && !key.ctrl) Object.assign(key, noKey);
    // Node's readline would stop only this process, and leave the input paused afterwards.
    if (key.ctrl && key.name === 'z' && canSuspend) {
      Object.assign(key, noKey);
      onSuspend();
    }
  };

  stdin.prependListener('keypress', onKey).prependListener('data', onPiece);
  stdout.write(markPastes);
  return {
    [Symbol.dispose]: () => {
      stdin.removeListener('keypress', onKey).removeListener('data', onPiece);
      stdout.write(stopMarkingPastes);
    },
  };
}
