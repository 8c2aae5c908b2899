import { adviceForKeys } from '../../cli/own-command.ts';
import { probeLines } from '../../plain/probe-lines.ts';
import { probeAddresses } from '../../release/probe/probe.ts';
import type { KeyAction } from '../ui.ts';
import type { ConnectedState, ReleaseOverview } from './overview.ts';

const againKey: KeyAction = { id: 'again', key: 'r', label: 'test again' };

/** Asks the outside address from this machine, as `status --probe` does. */
export async function testAddress(
  { ui, context }: ConnectedState,
  { status: { outside, target } }: ReleaseOverview,
): Promise<undefined> {
  for (;;) {
    const probe = await ui.busy('Testing the address', () =>
      probeAddresses(outside, target, context.signal),
    );
    context.signal.throwIfAborted();
    const reply = await ui.choose({
      title: 'The address, as this machine sees it',
      lines: probeLines(probe).map((line) => ({ ...line, text: adviceForKeys(line.text) })),
      options: [{ value: 'back', label: 'Back' }],
      actions: [againKey],
    });
    if (reply.kind !== 'action') return;
  }
}
