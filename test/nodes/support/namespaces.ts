import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

/** Network, mount and process namespaces, isolated from this machine's. */
export interface Namespaces {
  /** Unique name of this run, for its cgroups. */
  readonly run: string;
  /** For files; removed at the end. */
  readonly directory: string;
  /** The command that runs another one in the network. */
  readonly inNetwork: readonly string[];
  /** Starts a program inside, with its output in `NAME.log`. */
  readonly start: (name: string, program: string, args: readonly string[]) => void;
  /** Stops everything inside, and waits until it is gone. */
  readonly close: () => Promise<void>;
}

/**
 * Opens namespaces that end with this process, however it ends.
 * @throws if this machine does not allow them
 */
export async function openNamespaces(): Promise<Namespaces> {
  const directory = await mkdtemp(join(tmpdir(), 'xerv-nodes-'));
  const run = basename(directory);
  const keeper = spawn('sh', [join(import.meta.dirname, 'keep-namespaces.sh'), run, directory], {
    // Ctrl+C must not reach it: it has to clean up.
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const ended = once(keeper, 'exit');
  const pid = await Promise.race([once(keeper.stdout, 'data'), ended.then(() => [''])]).then(
    ([answer]) => String(answer).trim(),
  );
  if (!pid) throw new Error('this machine allows no new namespaces');
  const inNetwork = ['nsenter', '--target', pid, '--net'];
  return {
    run,
    directory,
    inNetwork,
    start(name, program, args) {
      const log = openSync(join(directory, `${name}.log`), 'a');
      // Without the fork, nsenter would freeze with a frozen program, and keep the namespaces from ending.
      const enter = [...inNetwork, '--mount', '--pid', 'setsid', '--fork'];
      const [file = '', ...options] = [...enter, program, ...args];
      // Inherits nothing that could affect it: no proxies, no kubeconfig.
      const env = { PATH: process.env.PATH };
      spawn(file, options, { env, detached: true, stdio: ['ignore', log, log] }).unref();
      closeSync(log);
    },
    async close() {
      keeper.stdin.end();
      await ended;
    },
  };
}
