import { expect, test, vi } from 'vitest';
import type { Ui } from '../../../src/wizard/ui.ts';
import { openScreens } from '../../support/screens.ts';

const marked = (text: string) => `\u001b[200~${text}\u001b[201~`;
const actions = [{ id: 'save', key: 'w', label: 'save' }];
const options = ['prod', 'test'].map((label) => ({ value: label, label }));
const field = { value: 'other', label: 'Other…', isField: true };
const review = { title: 'Go?', verb: 'go', actions };

/** Opens a screen, sends each piece by itself, and expects the screen to stay open. */
async function pasteInto(open: (ui: Ui) => Promise<unknown>, offer: string, ...pieces: string[]) {
  const { ui, stdin, untilDrawn, settled } = openScreens();
  const replied = vi.fn();
  const reply = open(ui);
  void reply.then(replied);
  await untilDrawn(offer);
  for (const piece of pieces) {
    stdin.write(piece);
    await vi.waitFor(() => expect(stdin.readableLength).toBe(0), { interval: 1, timeout: 20_000 });
  }
  await settled();
  expect(replied).not.toHaveBeenCalled();
  return (key: string) => {
    stdin.write(key);
    return reply;
  };
}

test('a paste neither agrees to a review nor presses its other keys', async () => {
  const pastes = [marked('y'), 'my-cluster', 'y\ry\r', 'new', 'y\u001b[0mes'];
  const press = await pasteInto((ui) => ui.review(review), 'y go', ...pastes);
  expect(await press('y')).toEqual({ kind: 'chosen', value: 'y' });
});

const askName = (ui: Ui) =>
  ui.review({ ...review, typed: { word: 'prod', reasons: ['Production.'] } });

test.each([marked('prod\r'), 'prod\r\r', 'prod\r\u001b[0m'])(
  '%j fills in a name, and waits for Enter',
  async (text) => {
    const press = await pasteInto(askName, 'Type prod', text);
    expect(await press('\r')).toEqual({ kind: 'chosen', value: 'y' });
  },
);

test('a name and Enter may arrive together, as from a script or a slow connection', async () => {
  const press = await pasteInto(askName, 'Type prod');
  expect(await press('prod\r')).toEqual({ kind: 'chosen', value: 'y' });
});

test('a paste chooses nothing on a menu', async () => {
  const menu = { title: 'Which?', options, actions };
  const press = await pasteInto((ui) => ui.choose(menu), 'Which?', marked('2\r'), 'new job\r');
  expect(await press('\r')).toEqual({ kind: 'chosen', value: 'prod' });
});

test.each([
  ['a filter', { options, listsNames: true }, 'tes', { value: 'test' }],
  ['a field', { options: [...options, field] }, '2', { value: 'other', typed: '2' }],
])('on a list, a paste fills %s, and waits for Enter', async (_, list, text, expected) => {
  const open = (ui: Ui) => ui.choose({ title: 'Which?', ...list });
  const press = await pasteInto(open, 'Which?', marked(`${text}\r`));
  expect(await press('\r')).toEqual({ kind: 'chosen', ...expected });
});
