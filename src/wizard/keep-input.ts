import type { Reply, Ui } from './ui.ts';

/** Returns a user interface in which a screen that the user left with Esc opens with its text or ticks. */
export function keepingInput(ui: Ui): Ui {
  const kept = new Map<string, string>();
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
    // Nobody can see what a masked field already holds.
    type: (screen) =>
      screen.isSecret || screen.problem
        ? ui.type(screen)
        : ask(screen.title, screen.value ?? '', (value) =>
            ui.type({
              ...screen,
              value,
              ...(screen.isDefault && { isDefault: value === screen.value }),
            }),
          ),
    choose: (screen) =>
      screen.ticked
        ? ask(screen.title, screen.ticked.join(), (ticks) =>
            ui.choose({ ...screen, ticked: ticks.split(',').filter(Boolean) }),
          )
        : ui.choose(screen),
  };
}
