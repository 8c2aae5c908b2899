import type { Line } from '../plain/line.ts';
import { explainWords } from '../wizard/questions/glossary.ts';

/**
 * Explains the words of a screen, and the keys.
 * @param backLabel what the row of keys says about Esc
 */
export function helpLines(text: string, backLabel = ''): readonly Line[] {
  const words = explainWords(text);
  return [...words, ...(words.length > 0 ? [{ text: '' }] : []), ...helpForKeys(backLabel)];
}

/** Where Esc leads, by its label in the row of keys. */
const escapeHelp: Readonly<Record<string, string>> = {
  '': 'does nothing on this screen at the moment',
  'stop waiting': 'give up: the change fails, and a menu offers what to do',
  home: 'back to the home screen; your answers are kept',
  quit: 'quit; so does q, unless letters are text',
};

const helpForKeys = (backLabel: string): readonly Line[] => [
  { label: '↑ ↓', text: 'move, or scroll a long text' },
  { label: 'pgup, pgdn', text: 'scroll by a page' },
  { label: 'home, end', text: 'go to the start or the end' },
  { label: 'enter', text: 'select, or show the next page of a review' },
  { label: 'tab', text: 'in a question: accept, and skip the others to the review' },
  { label: '', text: 'in an empty field: skip that one, too' },
  { label: '', text: 'in a path: complete it' },
  {
    label: 'esc',
    text: escapeHelp[backLabel] ?? 'back to the previous screen; your answers are kept',
  },
  { label: 'ctrl+c', text: 'quit; during a change it stops helm first' },
  { label: 'ctrl+l', text: 'print a command or an address that is too wide, to copy it' },
  { label: '^', text: 'before a key: hold Ctrl, because letters are text there' },
  { label: 'ctrl+w, u, k', text: 'in a field: delete a word, to the start, or to the end' },
  { label: 'alt+b, f', text: 'in a field: move a word back or forward' },
  { text: '' },
  { text: 'Nothing changes in the cluster before you agree to the review.' },
];
