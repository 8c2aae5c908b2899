import { type Key, useInput, usePaste } from 'ink';
import { useContext } from 'react';
import { Help } from './Help.tsx';
import { useWindow } from './Window.tsx';

/** The keys of the `screen` act only while it is in sight, and so do those of the `help`. */
type Place = 'screen' | 'help' | 'anywhere';

function useIsInSight(place: Place): boolean {
  const { isOpen } = useContext(Help);
  const { isTooSmall } = useWindow();
  return place === 'anywhere' || (!isTooSmall && isOpen === (place === 'help'));
}

/**
 * Ink's `useInput`, one key at a time: keys that were typed while the program was busy arrive as one
 * string, Enter included. So does a paste that the terminal does not mark.
 * @param onKey also gets the `piece` of input in which the key has arrived
 */
export function useKeys(
  onKey: (input: string, key: Key, piece: string) => void,
  place: Place = 'screen',
): void {
  useInput(
    (input, key) => {
      if (input === '' || key.return) return onKey(input, key, input);
      for (const character of input.replaceAll('\r\n', '\r'))
        onKey(...keyOf(character, key), input);
    },
    { isActive: useIsInSight(place) },
  );
}

/** Receives a paste that the terminal has marked, while the screen is in sight. */
export function usePastedText(onPaste: (text: string) => void): void {
  usePaste(onPaste, { isActive: useIsInSight('screen') });
}

/** Names the key that sends a character. The keypad's Enter sends a line feed on some terminals. */
function keyOf(character: string, key: Key): [string, Key] {
  if (character === '\r' || character === '\n') return ['', { ...key, return: true }];
  if (character === '\t') return ['', { ...key, tab: true }];
  // Ctrl+A to Ctrl+Z send the codes 1 to 26.
  const letter = 'abcdefghijklmnopqrstuvwxyz'[character.charCodeAt(0) - 1];
  return letter ? [letter, { ...key, ctrl: true }] : [character, key];
}
