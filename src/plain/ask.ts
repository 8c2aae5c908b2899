import type { Key } from 'node:readline';
import { confirm, input, select } from '@inquirer/prompts';
import { toAscii, toTerminal } from '../base/printable.ts';
import type { Terminal } from '../cli/terminal.ts';
import { type LineInput, type LineReader, openLineReader } from './line-reader.ts';
import { wrap } from './wrap.ts';

/** A word that the user must type. */
export interface ExpectedWord {
  readonly word: string;
  /** If the word is a short name, the full name confirms, too. */
  readonly fullWord?: string;
}

export const confirms = (text: string, { word, fullWord }: ExpectedWord): boolean =>
  [word, fullWord].includes(text.trim());

/** Questions on a terminal. */
export interface Ask {
  readonly confirm: (message: string) => Promise<boolean>;
  readonly choose: <T extends string>(
    message: string,
    choices: readonly { readonly value: T; readonly name: string }[],
  ) => Promise<T>;
  /** Whether the user types the expected word. On a terminal, a wrong one gets another try, and none declines. */
  readonly typed: (message: string, expected: ExpectedWord) => Promise<boolean>;
}

/** Thrown when the user cancels a question with Ctrl+C. */
export class AskCancelled extends Error {}

/** Inquirer chooses its signs without a look at the locale. */
const asciiTheme = {
  prefix: { done: toAscii('✓') },
  icon: { cursor: toAscii('❯') },
  style: { keysHelpTip: () => toAscii('↑↓ move   enter select') },
};

/**
 * @param signal ends an open question with AskCancelled
 */
export function createAsk(
  signal: AbortSignal,
  { shell, unicode }: Pick<Terminal, 'shell' | 'unicode'>,
): Ask {
  const context = { signal };
  const theme = unicode ? {} : asciiTheme;
  const spell = (text: string) => (unicode ? text : toAscii(text));
  // Inquirer neither cleans its text nor wraps it between words.
  const toMessage = (text: string) =>
    wrap(toTerminal(spell(text)), process.stdout.columns - '? '.length, shell);

  return {
    confirm: (question) =>
      answered(() => confirm({ message: toMessage(question), default: false, theme }, context)),
    choose: (question, given) => {
      const choices = given.map((choice) => ({ ...choice, name: spell(choice.name) }));
      return answered(() => select({ message: toMessage(question), choices, theme }, context));
    },
    typed: async (question, expected) => {
      const validate = (text: string) =>
        text.trim() === '' || confirms(text, expected) || toMessage(describeWrongWord(expected));
      const clearing = { ...theme, validationFailureMode: 'clear' } as const;
      const ask = () => input({ message: toMessage(question), validate, theme: clearing }, context);
      return confirms(await answered(ask), expected);
    },
  };
}

export const describeWrongWord = ({ word }: ExpectedWord): string =>
  `That is not ${word}. Try again, or press Enter to cancel.`;

/**
 * Opens the input without the keys that were pressed so far, because nobody can answer a question before it is asked.
 * @throws AskCancelled if Ctrl+C was among them
 */
export async function openForQuestion(stdin: LineInput): Promise<LineReader> {
  let isCancelled = false;
  const reader = openLineReader(
    stdin,
    () => {},
    () => {
      isCancelled = true;
    },
  );
  await reader.dropTypedAhead();
  if (!isCancelled) return reader;
  reader.close();
  throw new AskCancelled();
}

async function answered<T>(ask: () => Promise<T>): Promise<T> {
  (await openForQuestion(process.stdin)).close();
  process.stdin.prependListener('keypress', nameKeypadEnter);
  try {
    return await ask();
  } catch (error) {
    const name = error instanceof Error ? error.name : '';
    if (name === 'ExitPromptError' || name === 'AbortPromptError') throw new AskCancelled();
    throw error;
  } finally {
    process.stdin.removeListener('keypress', nameKeypadEnter);
  }
}

/** Node's readline does not know the sequence that the keypad's Enter sends on some terminals. */
function nameKeypadEnter(_: unknown, key: Key): void {
  if (key.sequence === '\u001bOM') key.name = 'return';
}
