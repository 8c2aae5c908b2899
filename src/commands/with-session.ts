import type { Problem } from '../base/errors.ts';
import type { CommandContext } from '../command-context.ts';
import { openSession, type Session } from '../plan/session.ts';

/** Opens a session as {@link openSession} does, and closes it when the command has ended. */
export async function withSession<T>(
  context: CommandContext,
  earlier: readonly Problem[],
  command: (session: Session) => Promise<T>,
): Promise<T> {
  const session = await openSession(context, earlier);
  return command(session).finally(session.close);
}
