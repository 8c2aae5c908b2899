import type { Reply, TextScreen, Ui } from '../ui.ts';

/**
 * Returns a user interface that remembers the user's input. A screen that the user left with Esc opens
 * with its text or ticks. Typing replaces a single value that the user has not typed into that field.
 */
export function keepingInput(ui: Ui): Ui {
  const kept = new Map<string, string>();
  const typed = new Set<string>();
  const noteTyped = (title: string, text: string) => void typed.add(`${title}\n${text.trim()}`);

  const type = async (screen: TextScreen) => {
    const { title, value = '', isList } = screen;
    const isDefault = !isList && !typed.has(`${title}\n${value.trim()}`);
    const reply = await ui.type({ ...screen, isDefault });
    const text = reply.kind === 'back' ? reply.input : reply.value;
    if (text !== undefined && text !== value) noteTyped(title, text);
    return reply;
  };

  /** @param initial is part of the key, so that a newer answer wins over an unfinished one */
  const ask = async (title: string, initial: string, show: (input: string) => Promise<Reply>) => {
    const key = `${title}\n${initial}`;
    const reply = await show(kept.get(key) ?? initial);
    if (reply.kind === 'back' && reply.input !== undefined) kept.set(key, reply.input);
    else kept.delete(key);
    return reply;
  };

  return {
    ...ui,
    noteTyped,
    // Nobody can see what a masked field already holds.
    type: (screen) =>
      screen.isSecret || screen.problem
        ? type(screen)
        : ask(screen.title, screen.value ?? '', (value) => type({ ...screen, value })),
    follow: (title, events) => {
      // From here on, what the user has typed is a value of the release.
      typed.clear();
      return ui.follow(title, events);
    },
    choose: (screen) =>
      screen.ticked
        ? ask(screen.title, screen.ticked.join(), (ticks) =>
            ui.choose({ ...screen, ticked: ticks.split(',').filter(Boolean) }),
          )
        : ui.choose(screen),
  };
}
