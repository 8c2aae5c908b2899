import type { WriteStream } from 'node:tty';
import type { ExitCode } from '../base/exit-codes.ts';
import { isInForeground } from '../cluster/process/process-group.ts';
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
  'update-files': reading,
};

/** A longer gap between two frames may mean that Ctrl+Z has stopped the process. */
const stopMilliseconds = 300;
/** `fg` sends a running job no signal, so a background job has to ask again. */
const backgroundMilliseconds = 2000;

/** Returns a test for the foreground that is cheap enough for every frame. */
function watchForeground(): () => boolean {
  let isForeground = true;
  let validUntil = Number.NEGATIVE_INFINITY;
  return () => {
    const isStale = performance.now() > validUntil;
    if (isStale) isForeground = isInForeground();
    if (isStale || isForeground)
      validUntil = performance.now() + (isForeground ? stopMilliseconds : backgroundMilliseconds);
    return isForeground;
  };
}

/** Runs a command with a live line, which gives way to all of its output and questions. */
export async function withLiveLine(
  context: CommandContext,
  stream: WriteStream,
  command: (context: CommandContext) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { palette, terminal, ask, cleanup, invocation } = context;
  const live = openLiveLine(stream, { palette, unicode: terminal.unicode }, watchForeground());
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
