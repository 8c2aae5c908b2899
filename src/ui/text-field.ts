import type { Key } from 'ink';
import type { KeyAction } from '../wizard/ui.ts';

/** A text with a cursor in it. */
export interface Field {
  readonly text: string;
  readonly cursor: number;
  /** Whether the text is an untouched default. Typing replaces it, and an editing key keeps it. */
  readonly isDefault?: boolean | undefined;
}

export function fieldWith(text: string): Field {
  return { text, cursor: text.length };
}

/** The field with another text before its cursor. */
export function withStart({ text, cursor }: Field, start: string): Field {
  return { text: start + text.slice(cursor), cursor: start.length };
}

/** The character under the cursor. An emoji has a length of two. */
export function characterAfter({ text, cursor }: Field): string {
  const [character = ''] = text.slice(cursor);
  return character;
}

type Edit = (field: Field) => Field;

const before = ({ text, cursor }: Field) => text.slice(0, cursor);
const toStart: Edit = ({ text }) => ({ text, cursor: 0 });
const toEnd: Edit = ({ text }) => fieldWith(text);

/** Returns the text before the cursor, less the characters at its end that pass each test in turn. */
function dropLast(field: Field, ...tests: readonly RegExp[]): string {
  const characters = [...before(field)];
  for (const test of tests) while (test.test(characters.at(-1) ?? '')) characters.pop();
  return characters.join('');
}

/** As in bash, Ctrl+W deletes back to a space, while Alt+B and Alt+F also stop at punctuation. */
const ctrlEdits: Readonly<Record<string, Edit>> = {
  a: toStart,
  e: toEnd,
  k: (field) => fieldWith(before(field)),
  u: (field) => withStart(field, ''),
  w: (field) => withStart(field, dropLast(field, /\s/, /\S/)),
};
const altEdits: Readonly<Record<string, Edit>> = {
  b: (field) => ({
    text: field.text,
    cursor: dropLast(field, /[^\p{L}\p{N}]/u, /[\p{L}\p{N}]/u).length,
  }),
  f: ({ text, cursor }) => {
    const [word = ''] = /^[^\p{L}\p{N}]*[\p{L}\p{N}]*/u.exec(text.slice(cursor)) ?? [];
    return { text, cursor: cursor + word.length };
  },
};

/** The actions whose keys work beside a field. While it holds a text, the editing keys edit that text. */
export function actionsBeside(text: string, actions: readonly KeyAction[]): readonly KeyAction[] {
  return text === '' ? actions : actions.filter(({ key }) => !(key in ctrlEdits));
}

/** The field after a key press. */
export function typeInto(field: Field, input: string, key: Partial<Key>): Field {
  const { text, cursor } = field;
  const shorter = [...before(field)].slice(0, -1).join('');
  const next = cursor + characterAfter(field).length;
  if (key.leftArrow) return { text, cursor: shorter.length };
  if (key.rightArrow) return { text, cursor: next };
  if (key.home) return toStart(field);
  if (key.end) return toEnd(field);
  if (key.backspace) return withStart(field, shorter);
  if (key.delete) return { text: before(field) + text.slice(next), cursor };
  if (key.ctrl) return ctrlEdits[input]?.(field) ?? field;
  if (key.meta) return altEdits[input]?.(field) ?? field;
  if (key.return || key.tab) return field;
  // A paste may hold line ends and other control characters.
  const typed = input.replace(/\p{Cc}/gu, '');
  if (typed === '') return field;
  return field.isDefault ? fieldWith(typed) : withStart(field, before(field) + typed);
}
