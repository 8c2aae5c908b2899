import { confirm, input, select } from '@inquirer/prompts';
import { toAscii, toTerminal } from '../base/printable.ts';
import type { Terminal } from '../cli/terminal.ts';
import { type LineInput, type LineReader, openLineReader } from './line-reader.ts';
import { type PromptKind, watchPromptKeys } from './prompt-keys.ts';
import { suspend } from './suspend.ts';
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
  const theme = unicode ? {} : asciiTheme;
  const spell = (text: string) => (unicode ? text : toAscii(text));
  // Inquirer neither cleans its text nor wraps it between words.
  const toMessage = (text: string) =>
    wrap(toTerminal(spell(text)), process.stdout.columns - '? '.length, shell);

  return {
    confirm: (question) => {
      const prompt = { message: toMessage(question), default: false, theme };
      return answered((context) => confirm(prompt, context), { signal, kind: 'confirm' });
    },
    choose: (question, given) => {
      const choices = given.map((choice) => ({ ...choice, name: spell(choice.name) }));
      const prompt = { message: toMessage(question), choices, theme };
      return answered((context) => select(prompt, context), { signal, kind: 'choice' });
    },
    typed: async (question, expected) => {
      const validate = (text: string) =>
        text.trim() === '' || confirms(text, expected) || toMessage(describeWrongWord(expected));
      const clearing = { ...theme, validationFailureMode: 'clear' } as const;
      const prompt = { message: toMessage(question), validate, theme: clearing };
      const text = await answered((context) => input(prompt, context), { signal, kind: 'text' });
      return confirms(text, expected);
    },
  };
}

export const describeWrongWord = ({ word }: ExpectedWord): string =>
  `That is not ${word}. Try again, or press Enter to cancel.`;

/** The reply to a line that has arrived together with others. */
export const pasteNotice = 'Several lines arrived at once, as from a paste. Type your answer.';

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

/** Shows a prompt until it has an answer. It starts again when a stopped job continues, because the shell has used the terminal. */
async function answered<T>(
  ask: (context: { signal: AbortSignal }) => Promise<T>,
  { signal, kind }: { signal: AbortSignal; kind: PromptKind },
): Promise<T> {
  for (;;) {
    (await openForQuestion(process.stdin)).close();
    const left = new AbortController();
    const onContinue = () => left.abort();
    process.once('SIGCONT', onContinue);
    try {
      using _keys = watchPromptKeys({ kind, onSuspend: () => left.abort('suspend') });
      return await ask({ signal: AbortSignal.any([signal, left.signal]) });
    } catch (error) {
      const name = error instanceof Error ? error.name : '';
      if (name !== 'ExitPromptError' && name !== 'AbortPromptError') throw error;
      if (signal.aborted || !left.signal.aborted) throw new AskCancelled();
    } finally {
      process.removeListener('SIGCONT', onContinue);
    }
    if (left.signal.reason === 'suspend') await suspend();
  }
}
