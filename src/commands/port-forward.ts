import type { Problem } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { createStreamKubectl } from '../cluster/process/stream-kubectl.ts';
import type { CommandContext } from '../command-context.ts';
import { describeTarget } from '../plain/event-lines.ts';
import { findPods } from '../release/pods/find-pods.ts';
import { cannotListen, forwardApi, type OpenPort } from '../release/pods/forward-api.ts';
import { withSession } from './with-session.ts';

/** `port-forward [PORT]`: the API on a local port, until Ctrl+C. */
export async function portForward(context: CommandContext): Promise<ExitCode> {
  const { invocation, palette, show, signal } = context;
  const [port] = invocation.operands;
  return withSession(context, [...invocation.problems, ...checkPort(port)], async (session) => {
    const notify = (notice: string) => context.showOnStderr(`${notice}\n`);
    const release = await findPods(session, notify, signal, { withoutExtraObjects: true });
    const kubectl = createStreamKubectl(context, session.access, (line) => {
      if (!cannotListen.test(line)) notify(line);
    });

    show(`${palette.strong(`XERV: ${describeTarget(release.target)}`)}\n`);
    const onOpen = ({ url, pod, needsKey, access, request }: OpenPort) => {
      const lines = [
        palette.good(
          `${palette.signs.done} The API of ${pod} is at ${url} until you press Ctrl+C.`,
        ),
        `${needsKey ? ' ' : palette.careful(palette.signs.warning)} ${access}`,
        `  Try it: ${request}`,
      ];
      show(`${lines.join('\n')}\n`);
    };

    await forwardApi(
      release,
      port === undefined ? undefined : Number(port),
      { kubectl, onOpen, notify },
      signal,
    );
    return exitCodes.done;
  });
}

function checkPort(port: string | undefined): Problem[] {
  if (port === undefined || (/^\d+$/.test(port) && Number(port) <= 65_535)) return [];
  return [
    {
      message: `The port cannot be "${port}"`,
      next: 'Give only the local port: a number up to 65535, or 0 for any free one.',
    },
  ];
}
