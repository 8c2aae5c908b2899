import { homedir } from 'node:os';
import { createWrites } from '../cluster/writes.ts';
import type { CommandContext } from '../command-context.ts';
import { createCleanup } from '../files/cleanup.ts';
import { goToSamePlace } from '../files/same-place.ts';
import { createAsk } from '../plain/ask.ts';
import { createLineAsk } from '../plain/line-ask.ts';
import { drainOf, printOn, printYamlOn, sayOn } from '../plain/output.ts';
import { openDebugFile, openDebugLog } from './open-debug-log.ts';

/** What is known before a command starts. */
type Start = Pick<
  CommandContext,
  'invocation' | 'terminal' | 'palette' | 'showOnStderr' | 'packageRoot' | 'signal'
> & { readonly usesWizard: boolean };

/** Gives a command its view of the process. Whoever sets the exit code adds `concluded`. */
export function createContext(
  proc: NodeJS.Process,
  { invocation, terminal, palette, showOnStderr, packageRoot, signal, usesWizard }: Start,
): Omit<CommandContext, 'concluded'> {
  const cleanup = createCleanup();
  proc.on('exit', () => cleanup.run());

  const output = new AbortController();
  proc.stdout.once('error', () => output.abort());

  const show = sayOn(proc.stdout, terminal);
  const outside = { env: proc.env, homeDirectory: homedir(), palette, showOnStderr, cleanup };
  const openLog = () => (usesWizard ? openDebugFile(outside) : openDebugLog(proc.stderr));
  return {
    ...outside,
    invocation,
    flags: invocation.flags,
    terminal,
    workingDirectory: proc.cwd(),
    packageRoot,
    stdin: proc.stdin,
    stdout: {
      isTerminal: proc.stdout.isTTY === true,
      get columns() {
        return proc.stdout.columns || undefined;
      },
      sharesStderr: goToSamePlace(proc.stdout, proc.stderr),
      closed: output.signal,
      drained: drainOf(proc.stdout, AbortSignal.any([signal, output.signal])),
    },
    print: printOn(proc.stdout),
    printYaml: printYamlOn(proc.stdout),
    show,
    ask: terminal.draws
      ? createAsk(signal, terminal)
      : createLineAsk({ stdin: proc.stdin, write: show, signal }),
    signal,
    writes: createWrites(),
    debug: invocation.flags.isOn('debug') ? openLog() : undefined,
  };
}
