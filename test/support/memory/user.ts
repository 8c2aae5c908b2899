import { clock } from '../../../src/base/clock.ts';
import { advance, type LiveProgress } from '../../../src/plain/live-progress.ts';
import { holdOutcome } from '../../../src/release/outcome.ts';
import {
  type ChoiceScreen,
  indexOfValue,
  type Reply,
  type ReviewScreen,
  type TextScreen,
  toggle,
  type Ui,
} from '../../../src/wizard/ui.ts';
import { printed } from '../printed.ts';

/** A screen of any kind, with its lines as one text and the label under the cursor. */
export type Seen = Partial<ChoiceScreen & TextScreen & ReviewScreen> & {
  readonly text: string;
  readonly cursor: string | undefined;
};

/**
 * One action for each screen: `enter`, `tab`, `esc`, the letter of a key, the label of an option, or a
 * text. `skip` is Tab in an emptied field, and `space LABEL` ticks or unticks an option.
 * `wait` lets a live screen update a few times.
 * After the last one, the user presses Ctrl+C.
 */
export type User = readonly string[] | ((screen: Seen) => string | undefined);

/** Looks at the screen of a running change after each event. */
export type Watcher = (progress: LiveProgress) => void;

export function actAs(user: User, cancellation: () => AbortController, watch?: Watcher) {
  const screens: Seen[] = [];
  /** The long texts that the user has opened, such as the review's details. */
  const pages: string[] = [];
  const ask = async (screen: Partial<ChoiceScreen & TextScreen & ReviewScreen>): Promise<Reply> => {
    const { title, lines = [], options = [], actions = [], selected, ticked, verb } = screen;
    const cursor = options[indexOfValue(options, selected)];
    const text = printed(
      lines.map(({ label, text }) => (label ? `${label}  ${text}` : text)).join('\n'),
    );
    const seen = { ...screen, text, cursor: cursor?.label };
    const key = typeof user === 'function' ? user(seen) : user[screens.length];
    screens.push(seen);
    if (key === undefined) {
      cancellation().abort();
      throw cancellation().signal.reason;
    }
    if (key === 'esc') return { kind: 'back' };
    if (key === 'wait') return ask(await afterUpdates(screen));
    const action = actions.find((one) => one.key === key);
    if (action)
      return { kind: 'action', id: action.id, value: ticked?.join() ?? cursor?.value ?? '' };
    const box = ticked && options.find(({ label }) => key === `space ${label}`);
    if (box) return ask({ ...screen, ticked: toggle(ticked, box.value) });
    if (verb) {
      const agrees = !screen.refusal && key === (screen.typed?.word ?? 'y');
      return agrees ? { kind: 'chosen', value: 'y' } : ask(screen);
    }
    if (key === 'skip' && screen.isOptional) return { kind: 'action', id: 'skip', value: '' };
    if (key === 'enter' || key === 'tab') {
      const value = ticked?.join() ?? cursor?.value ?? screen.value ?? '';
      return { kind: 'chosen', value, ...(key === 'tab' && { skipsToReview: true }) };
    }
    const value = cursor ? options.find(({ label }) => label === key)?.value : key;
    if (value === undefined || screen.check?.(key))
      throw new Error(`"${title}" takes no "${key}": ${options.map(({ label }) => label)}`);
    return { kind: 'chosen', value };
  };
  const ui: Ui = {
    setPlace: () => {},
    busy: (_, work) => work(() => {}),
    choose: ask,
    type: ask,
    review: ask,
    follow: async (_, events) => {
      const held = holdOutcome(events);
      let progress: LiveProgress | undefined;
      let next = await held.next();
      for (; !next.done; next = await held.next()) {
        progress = advance(progress, next.value, clock.now());
        if (progress) watch?.(progress);
      }
      const { event, exitCode } = next.value;
      return { event, outcome: { outcome: event.outcome, exitCode } };
    },
    read: async (_, text) => void pages.push(printed(text)),
    close: async () => {},
  };
  return { ui, screens, pages };
}

async function afterUpdates({ live }: Partial<ChoiceScreen>): Promise<Partial<ChoiceScreen>> {
  const closed = new AbortController();
  const updates: ChoiceScreen[] = [];
  await live?.((update) => void (updates.push(update) === 4 && closed.abort()), closed.signal);
  return updates.at(-1) ?? {};
}
