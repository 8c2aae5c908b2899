import type { Key } from 'ink';
import { looksPasted } from '../plain/paste.ts';
import { type KeyAction, type Option, type Reply, toggle } from '../wizard/ui.ts';
import { actionsBeside, type Field, fieldWith, typeInto } from './text-field.ts';

/** A list of options at the moment when a key arrives. */
interface List {
  /** The options that the filter leaves. */
  readonly options: readonly Option[];
  readonly cursor: number;
  readonly typed: Field;
  /** The digits, `j` and `k` that have just moved the cursor. They may yet begin a text, such as `kong`. */
  readonly pending: string;
  /** Whether the last key was a `j` or `k` that moved the cursor. */
  readonly isMoving: boolean;
  /** Whether the user has paused since the last key. */
  readonly hasPaused: boolean;
  /** The ticked values, or undefined if the list has nothing to tick. */
  readonly ticked: readonly string[] | undefined;
  readonly actions: readonly KeyAction[];
  /** Whether letters go to a filter or a field. The keys of actions then need Ctrl. */
  readonly takesText: boolean;
  readonly offersReview: boolean;
  readonly escapeQuits: boolean;
}

export type KeyEffect =
  | { readonly kind: 'reply'; readonly reply: Reply }
  | { readonly kind: 'tick'; readonly ticked: readonly string[] }
  | { readonly kind: 'move'; readonly cursor: number; readonly clearsText: boolean }
  | { readonly kind: 'jump'; readonly cursor: number }
  | { readonly kind: 'type'; readonly typed: Field }
  | { readonly kind: 'complete' };

/** Returns what a key does on a list, or undefined if it does nothing. */
export function effectOfKey(list: List, input: string, key: Key): KeyEffect | undefined {
  const character = key.ctrl || key.meta ? '' : input;
  const quits = character === 'q' && list.escapeQuits && !list.takesText;
  if (quits || (key.escape && list.typed.text === ''))
    return {
      kind: 'reply',
      reply: { kind: 'back', ...(list.ticked && { input: list.ticked.join() }) },
    };
  if (key.escape) return { kind: 'type', typed: fieldWith('') };
  if (key.tab && list.options.some(({ isPath }) => isPath)) return { kind: 'complete' };
  const option = list.options[list.cursor];
  if (!option) return effectOnText(list, input, key);
  if (list.ticked && input === ' ')
    return { kind: 'tick', ticked: toggle(list.ticked, option.value) };
  const reply = replyTo(list, option, input, key);
  if (reply) return { kind: 'reply', reply };

  if (isRowNumber(list, character)) return { kind: 'jump', cursor: Number(character) - 1 };
  const cursor = cursorAfter(list, character, key);
  if (cursor !== undefined && character !== '' && takesName(list)) return { kind: 'jump', cursor };
  // Leaving a secret field clears its text, because any other row would show the password unmasked.
  if (cursor !== undefined) return { kind: 'move', cursor, clearsText: option.isSecret === true };
  return effectOnText(list, input, key);
}

/** Whether a piece of input is an unmarked paste, and not a quick run of the keys that move and tick. */
export function isStrayText(piece: string): boolean {
  return looksPasted(piece) && /[^jk\d\s]/.test(piece);
}

function isTypingInField({ options, cursor, typed }: List): boolean {
  return options[cursor]?.isField === true && typed.text !== '';
}

/** Returns the reply for a key that closes the screen: Enter, Tab or the key of an action. */
function replyTo(list: List, option: Option, input: string, key: Key): Reply | undefined {
  const { typed, ticked, actions, takesText, offersReview } = list;
  const value = ticked?.join() ?? option.value;
  const chosen = {
    kind: 'chosen',
    value,
    ...(isTypingInField(list) && { typed: typed.text }),
  } as const;
  if (key.return) return chosen;
  if (key.tab && !key.shift && offersReview) return { ...chosen, skipsToReview: true };
  const action = actionsBeside(typed.text, actions).find(
    (action) => action.key === input && key.ctrl === takesText,
  );
  return action && { kind: 'action', id: action.id, value };
}

function hasAmountField({ options }: List): boolean {
  return options.some(({ isAmount }) => isAmount);
}

function takesName(list: List): boolean {
  return list.takesText && !hasAmountField(list);
}

/** Whether the user has neither begun a text nor moved to a field. */
function isOutsideText({ options, cursor, typed, pending }: List): boolean {
  return !options[cursor]?.isField && typed.text === '' && pending === '';
}

/** Where a name can be typed, only a lone digit stands for a row. A list may open on a field, so that holds there, too. */
function isRowNumber(list: List, character: string): boolean {
  const { options, takesText, typed, pending, hasPaused } = list;
  if (!/^[1-9]$/.test(character) || Number(character) > options.length) return false;
  if (!takesText) return true;
  return takesName(list) && typed.text === '' && (pending === '' || hasPaused);
}

/** Returns the row that a key moves to. A run of `j` and `k` passes over fields, or it could not reach the rows behind them. */
function cursorAfter(list: List, character: string, key: Key): number | undefined {
  const { cursor, options, isMoving } = list;
  const count = options.length;
  const lettersMove = !takesName(list) || isOutsideText(list) || isMoving;
  const shortcut = lettersMove ? character : '';
  if (key.downArrow || shortcut === 'j') return (cursor + 1) % count;
  if (key.upArrow || shortcut === 'k') return (cursor + count - 1) % count;
  if (key.home) return 0;
  if (key.end) return count - 1;
  return undefined;
}

function effectOnText(list: List, input: string, key: Key): KeyEffect | undefined {
  if (!list.takesText) return undefined;
  const opensHelp = input === '?' && !isTypingInField(list);
  if (opensHelp) return undefined;

  const edited = typeInto(list.pending ? fieldWith(list.pending) : list.typed, input, key);
  // Only a further character turns the pending keys into text. A space, Backspace or Page Down does not.
  if (list.pending !== '' && list.pending.startsWith(edited.text.trim())) return undefined;
  const text = edited.text.trimStart();
  const cursor = Math.max(0, edited.cursor - (edited.text.length - text.length));
  return { kind: 'type', typed: { text, cursor } };
}
