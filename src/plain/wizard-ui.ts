import type { ReleaseEvent } from '../release/events.ts';
import { explainWords } from '../wizard/glossary.ts';
import {
  type ChoiceScreen,
  filterOptions,
  hasFilter,
  type KeyAction,
  type Option,
  type Reply,
  type ReviewScreen,
  type TextScreen,
  type Ui,
} from '../wizard/ui.ts';
import { AskCancelled } from './ask.ts';
import { createEventFormatter } from './event-lines.ts';
import { formatLines, type Line } from './line.ts';
import { type LineInput, openLineReader } from './line-reader.ts';
import type { Palette } from './palette.ts';

interface PlainUiOptions {
  readonly stdin: LineInput;
  /** Writes text for people. */
  readonly say: (text: string) => void;
  readonly palette: Palette;
  readonly signal: AbortSignal;
  readonly interrupt: () => void;
}

/**
 * The wizard as lines that it only appends: for screen readers, for terminals that cannot move a cursor,
 * and for `--plain`. The same screens, with numbers instead of arrows.
 */
export function openPlainUi({ stdin, say: write, palette, signal, interrupt }: PlainUiOptions): Ui {
  const reader = openLineReader(stdin, write, interrupt);
  let place = '';
  let isFirst = true;
  /** What was said since the last screen began. */
  let screen = '';
  const say = (text: string) => {
    screen += text;
    write(text);
  };

  const print = (lines: readonly Line[]) => {
    for (const line of formatLines(lines, palette)) say(`${line}\n`);
  };
  const open = (title: string, lines: readonly Line[] = []) => {
    if (isFirst) say('Type ? where a word needs an explanation.\n');
    isFirst = false;
    screen = '';
    say(`\n${palette.strong(title)}\n`);
    print(lines);
  };
  const read = async (prompt: string, isHidden = false): Promise<string> => {
    for (;;) {
      say(prompt);
      const line = await reader.next(isHidden, signal);
      signal.throwIfAborted();
      if (line === undefined) throw new AskCancelled();
      if (isHidden || line.trim() !== '?') return line.trim();
      const words = explainWords(screen);
      print(words.length > 0 ? words : [{ text: 'No word here is in the glossary.' }]);
    }
  };

  const choose = async (screen: ChoiceScreen): Promise<Reply> => {
    const { title, lines, options, selected, advise, backLabel = 'go back' } = screen;
    const list = (shown: readonly Option[]) =>
      options.forEach((option, index) => {
        if (shown.includes(option)) say(`  ${index + 1}. ${describeOption(option)}\n`);
      });
    open(title, lines);
    list(options);
    const part = hasFilter(screen) ? ', part of a name,' : ',';
    const usual = Math.max(
      0,
      options.findIndex(({ value }) => value === selected),
    );
    for (;;) {
      const typed = await read(`Number${part} or b to ${backLabel} [${usual + 1}]: `);
      if (typed === 'b') return { kind: 'back' };
      const chosen = options[typed === '' ? usual : Number(typed) - 1];
      if (!chosen) {
        const found = filterOptions(options, typed);
        if (found.length > 0) list(found);
        else say(`Type a number from 1 to ${options.length}.\n`);
        continue;
      }
      const advice = await advise?.(chosen.value, signal);
      if (!advice || advice.lines.length === 0) return { kind: 'chosen', value: chosen.value };
      print(advice.lines);
      const letter = await read(
        `${describeActions(advice.actions)}Enter: choose it all the same: `,
      );
      const action = advice.actions.find(({ key }) => key === letter);
      if (action) return { kind: 'action', id: action.id, value: chosen.value };
      if (letter === '') return { kind: 'chosen', value: chosen.value };
    }
  };

  const type = async ({ title, lines, value, placeholder, check, isSecret }: TextScreen) => {
    open(title, lines);
    const usual = value
      ? ` [${isSecret ? 'the one before' : value}]`
      : placeholder
        ? ` (e.g. ${placeholder})`
        : '';
    // Enter alone keeps the value.
    const empty = value && !check('') ? `, '' for none` : '';
    for (;;) {
      const answer = await read(`Text${empty}, or b to go back${usual}: `, isSecret);
      if (answer === 'b') return { kind: 'back' } as const;
      const typed = answer === `''` ? '' : answer || value || '';
      const problem = check(typed);
      if (!problem) return { kind: 'chosen', value: typed } as const;
      print([{ text: problem.message, sign: 'failed' }]);
      if (problem.next) print([{ text: problem.next }]);
    }
  };

  const review = async (screen: ReviewScreen): Promise<Reply> => {
    const { title, lines, verb, refusal, typed, actions = [] } = screen;
    open(title, lines);
    const word = typed?.word ?? 'y';
    const agree = typed ? `Type ${word} to ${verb}, ` : `y: ${verb}, `;
    const yes = refusal === undefined ? agree : '';
    if (typed) print([{ text: typed.why, sign: 'warning' }]);
    for (;;) {
      const answer = await read(`${yes}${describeActions(actions)}b: back: `);
      if (answer === 'b') return { kind: 'back' };
      if (answer === word && refusal === undefined) return { kind: 'chosen', value: 'y' };
      if (answer === 'y' && refusal !== undefined) print([{ text: refusal, sign: 'failed' }]);
      const action = actions.find(({ key }) => key === answer);
      if (action) return { kind: 'action', id: action.id, value: '' };
      if (typed && !refusal) say(`That is not ${word}. Nothing has changed.\n`);
    }
  };

  return {
    choose,
    type,
    review,
    setPlace: (text) => {
      if (text !== place) say(`${text}\n`);
      place = text;
    },
    busy: async (text, work) => {
      say(`${text}…\n`);
      const result = await work((line) => say(line));
      signal.throwIfAborted();
      return result;
    },
    follow: async (title, events) => {
      say(`\n${palette.strong(title)}\n`);
      const format = createEventFormatter(palette);
      let event: Extract<ReleaseEvent, { type: 'outcome' }> | undefined;
      for (;;) {
        const next = await events.next();
        if (next.done && event) return { outcome: next.value, event };
        if (next.done) throw new Error('a change ended without an outcome');
        // The next screen, or the end, shows the outcome.
        if (next.value.type === 'outcome') event = next.value;
        else for (const line of format(next.value)) say(`${line}\n`);
      }
    },
    read: async (title, text) => say(`\n${palette.strong(title)}\n${text}\n`),
    close: async () => reader.close(),
  };
}

function describeOption({ label, hint, note, blocked }: Option): string {
  const detail = blocked ? `cannot work here: ${blocked}` : hint;
  return [label, note && `(${note})`, detail && `- ${detail}`].filter(Boolean).join(' ');
}

function describeActions(actions: readonly KeyAction[]): string {
  return actions.map(({ key, label }) => `${key}: ${label}, `).join('');
}
