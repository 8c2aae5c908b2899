import type { WriteStream } from 'node:tty';
import type { ExitCode } from '../base/exit-codes.ts';
import type { CommandContext } from '../command-context.ts';
import { openLiveLine } from '../plain/live-line.ts';
import type { CommandName } from '../shell/typed-command.ts';

const checking = 'Checking the cluster';
const reading = 'Reading the release';

/** What the live line says until a command's change begins. The other commands show it only while they connect. */
const workOf: Readonly<Partial<Record<CommandName, string>>> = {
  install: checking,
  upgrade: checking,
  rollback: checking,
  restart: checking,
  check: checking,
  plan: checking,
  status: reading,
  history: reading,
  uninstall: reading,
  'hand-over': reading,
};

/** Runs a command with a live line, which gives way to all of its output and questions. */
export async function withLiveLine(
  context: CommandContext,
  stream: WriteStream,
  command: (context: CommandContext) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { palette, terminal, ask, cleanup, invocation } = context;
  const live = openLiveLine(stream, { palette, unicode: terminal.unicode });
  // A second Ctrl+C ends the process at once.
  cleanup.add(live.close);

  const above = (write: (text: string) => void) => (text: string) => {
    live.erase();
    write(text);
  };
  const run = () =>
    command({
      ...context,
      live,
      print: above(context.print),
      printYaml: above(context.printYaml),
      show: above(context.show),
      showOnStderr: above(context.showOnStderr),
      ask: {
        confirm: (...question) => live.aside(() => ask.confirm(...question)),
        choose: (...question) => live.aside(() => ask.choose(...question)),
        typed: (...question) => live.aside(() => ask.typed(...question)),
      },
    });

  const work = workOf[invocation.command];
  return (work ? live.during(work, run) : run()).finally(live.close);
}
