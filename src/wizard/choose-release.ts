import { readTextFile } from '../files/read-text.ts';
import { describeRelease, findOtherRelease } from '../plan/values-file/values-owner.ts';
import { parseHeader } from '../values/header.ts';
import { connect } from './connect.ts';
import { liveOf, targetOf, type WizardState, withChoices } from './state.ts';

/**
 * Asks which release the user means, if the chosen values files belong to another one.
 * @returns undefined if the user goes back
 */
export async function chooseRelease(
  state: WizardState,
  backLabel: string,
): Promise<WizardState | undefined> {
  const { context, choices, ui } = state;
  const files = await Promise.all(
    choices.files.map(async (path) => ({
      path,
      owner: parseHeader(await readTextFile(path, context).catch(() => '')),
    })),
  );
  const target = targetOf(state);
  const other = findOtherRelease(context, files, target);
  if (!other) return state;
  const { message, place, isReachable } = other;
  const theirs = { value: 'file', label: describeRelease(place), hint: 'as the file says' };
  const hint = liveOf(state) ? 'installed: the file changes its values' : 'a new release';
  for (;;) {
    const reply = await ui.choose({
      title: 'Which release do you mean?',
      backLabel,
      lines: [{ text: message }],
      options: [
        ...(isReachable ? [theirs] : []),
        { value: 'target', label: describeRelease(target), hint },
      ],
    });
    if (reply.kind !== 'chosen') return undefined;
    if (reply.value === 'target') return state;
    const moved = withChoices(state, { ...place, context: place.context || undefined });
    const connected = state.cluster ? await connect(moved, 'back') : moved;
    if (connected) return connected;
  }
}
