import { describeDoubt, describeHandOver } from '../../cluster/objects/owner.ts';
import type { Line } from '../../plain/line.ts';
import { installFlow } from '../first-install/install.ts';
import type { Ending, Switched } from '../results.ts';
import { withChoices } from '../state.ts';
import type { ConnectedState, ReleaseOverview } from './overview.ts';

/**
 * Installs over the objects of a release without a helm record. The checks of the review decide whether
 * that is possible.
 * @returns undefined if the user goes back
 */
export async function takeOver(
  state: ConnectedState,
  { unrecorded }: ReleaseOverview,
): Promise<Ending | Switched | undefined> {
  const owner = unrecorded?.owner;
  const ownerLines: readonly Line[] = owner
    ? [
        {
          text: owner.mayHaveGone
            ? describeDoubt(owner)
            : `${owner.name} manages it, and would undo what helm does.`,
          sign: 'warning',
        },
        ...describeHandOver(owner, state.cluster.session.target).map((text) => ({ text })),
        { text: '' },
      ]
    : [];

  const reply = await state.ui.choose({
    title: `Take over ${state.choices.release} with helm?`,
    lines: [
      ...ownerLines,
      { text: 'Its settings are not read from the cluster: start from its values file.' },
      { text: 'Nothing changes before you agree to the review.' },
    ],
    options: [
      { value: 'continue', label: 'Continue' },
      { value: 'back', label: 'Back' },
    ],
    selected: owner ? 'back' : 'continue',
  });
  if (reply.kind !== 'chosen' || reply.value === 'back') return undefined;

  const result = await installFlow(withChoices(state, { intent: 'install' }));
  return result.kind === 'quit' ? undefined : result;
}
