import type { ChoiceScreen, Reply, Ui } from '../../src/wizard/ui.ts';

/**
 * What the user does on a screen: `back`, or the label of an option, or a text, or the values to tick.
 * On a list, `type TEXT` fills the first field.
 */
type Step = readonly [title: RegExp, action: string];

/** What a screen showed when its turn came. */
interface Seen {
  readonly title: string;
  /** The highlighted option with its hint, or the text in the field. */
  readonly current: string;
  /** The answers on the trail, by topic. */
  readonly answers: Readonly<Record<string, string>>;
}

/**
 * A user with a script for the wizard's questions. Fails if another question comes; after the script the
 * user presses Ctrl+C.
 */
export function followScript(steps: readonly Step[]) {
  const seen: Seen[] = [];
  const rest = [...steps];
  const act = (
    { title, trail }: Pick<ChoiceScreen, 'title' | 'trail'>,
    current: string,
    choose: (action: string) => Reply,
  ): Reply => {
    const answers = Object.fromEntries(
      trail?.topics.map(({ label, answer }) => [label, answer]) ?? [],
    );
    seen.push({ title, current, answers });
    const [expected, action = ''] = rest.shift() ?? [];
    if (!expected) throw new DOMException('Ctrl+C', 'AbortError');
    if (!expected.test(title)) throw new Error(`asked "${title}" instead of ${expected}`);
    return action === 'back' ? { kind: 'back' } : choose(action);
  };
  const ui: Ui = {
    setPlace: () => {},
    busy: (_, work) => work(() => {}),
    choose: async ({ title, trail, options, selected, ticked }) => {
      if (ticked)
        return act({ title, trail }, ticked.join(), (value) => ({ kind: 'chosen', value }));
      const highlighted = options.find(({ value }) => value === selected) ?? options[0];
      const current = [highlighted?.label, highlighted?.hint].filter(Boolean).join(' ');
      return act({ title, trail }, current, (label) => {
        const option = label === '' ? highlighted : options.find((one) => one.label === label);
        if (option) return { kind: 'chosen', value: option.value };
        const field = label.startsWith('type ') && options.find(({ isField }) => isField);
        if (!field) throw new Error(`${title} has no ${label}`);
        return { kind: 'chosen', value: field.value, typed: label.slice('type '.length) };
      });
    },
    type: async ({ title, trail, value = '', check }) =>
      act({ title, trail }, value, (text) => {
        const problem = check(text);
        if (problem) throw new Error(problem.message);
        return { kind: 'chosen', value: text };
      }),
    review: async ({ title }) => act({ title }, '', () => ({ kind: 'chosen', value: 'y' })),
    follow: () => Promise.reject(new Error('nothing changes here')),
    read: async () => {},
    close: async () => {},
  };
  return { ui, seen };
}
