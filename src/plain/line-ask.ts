import {
  type Ask,
  AskCancelled,
  confirms,
  describeWrongWord,
  openForQuestion,
  pasteNotice,
} from './ask.ts';
import type { LineInput } from './line-reader.ts';

interface LineAskOptions {
  readonly stdin: LineInput;
  readonly write: (text: string) => void;
  /** Ends an open question with AskCancelled. */
  readonly signal: AbortSignal;
}

/** Questions as plain lines, for screen readers and terminals that cannot redraw a prompt. */
export function createLineAsk({ stdin, write, signal }: LineAskOptions): Ask {
  const askLine = async (question: string): Promise<string> => {
    const reader = await openForQuestion(stdin);
    try {
      for (;;) {
        const line = await reader.next(() => write(question), false, signal);
        if (line === undefined) break;
        if (!(await reader.dropTypedAhead())) return line.trim();
        write(`${pasteNotice}\n`);
      }
      write('\n');
      throw new AskCancelled();
    } finally {
      reader.close();
    }
  };

  return {
    confirm: async (message) => /^y(es)?$/i.test(await askLine(`${message} (y/N) `)),
    choose: async (message, choices) => {
      const lines = choices.map(({ name }, index) => `  ${index + 1}. ${name}\n`);
      write(`${message}\n${lines.join('')}`);
      for (;;) {
        const chosen = choices[Number(await askLine(`Number, 1 to ${choices.length}: `)) - 1];
        if (chosen) return chosen.value;
      }
    },
    typed: async (message, expected) => {
      for (;;) {
        const answer = await askLine(`${message} `);
        if (confirms(answer, expected)) return true;
        // A script's next line answers another question, so it must not count as consent.
        if (answer === '' || !stdin.isTTY) return false;
        write(`${describeWrongWord(expected)}\n`);
      }
    },
  };
}
