import { setTimeout as sleep } from 'node:timers/promises';
import { makeNamespace, type SharedCluster } from './cluster.ts';
import { openWorkplace, type Workplace } from './on-cluster.ts';
import { runInTerminal, type TerminalOptions, type TerminalRun } from './terminal.ts';

/** What terminals send for keys that are not text. */
const keys: Readonly<Record<string, string>> = {
  enter: '\r',
  tab: '\t',
  up: '\u001b[A',
  down: '\u001b[B',
  escape: '\u001b',
  'page-down': '\u001b[6~',
  'ctrl-c': '\u0003',
  'ctrl-r': '\u0012',
  'ctrl-u': '\u0015',
  'ctrl-w': '\u0017',
  'ctrl-e': '\u0005',
};

/** Below a failure the menu scrolls, so no entry is sure to be in sight. */
const home = /❯ [\s\S]*d details\s+r check\s[\s\S]*esc quit/;
const highlightedIn = (screen: string) => /^ ❯ (.+?)(?: {2}|$)/m.exec(screen)?.[1];

/** Finds a pattern that waits for `y install` or the like, or for the field of a typed name. */
const offerToAgree = /\\by \w|Type \S+ to/;

/** The releases of other tests add warnings to a review, so any review may need scrolling. */
async function readToEnd(terminal: TerminalRun, offer: RegExp): Promise<void> {
  const either = new RegExp(`${offer.source}|Scroll to the end`, offer.flags);
  for (
    let pages = 0;
    pages < 100 && !offer.test(await terminal.until(either, 60_000));
    pages += 1
  ) {
    await sleep(200);
    if (terminal.screen().includes('Scroll to the end')) terminal.write(keys['page-down'] ?? '');
  }
}

/** The wizard on a terminal, driven as a user does it: read the screen, then press a key. */
export interface WizardRun extends TerminalRun {
  /** Waits for a screen, then presses keys, or types texts, one after the other. */
  readonly on: (screen: RegExp, ...typed: readonly string[]) => Promise<string>;
  /** Waits for the home of a running release, and selects an entry of its menu. */
  readonly open: (entry: string) => Promise<void>;
  /** Chooses **Apply my files** from the home screen, with the values that are ticked at first. */
  readonly applyFiles: () => Promise<void>;
  /** Waits for the home of a running release, and quits. */
  readonly quit: () => Promise<string>;
  /** How many keys were pressed so far. */
  readonly pressed: () => number;
  /** The folder of saved sessions. */
  readonly sessions: string;
}

export function runWizard(
  { env, directory }: Pick<Workplace, 'env' | 'directory'>,
  args: readonly string[] = [],
  options: TerminalOptions = {},
): WizardRun {
  const state = `${directory}/state`;
  const terminal = runInTerminal(args, {
    cwd: directory,
    ...options,
    env: { ...env, XDG_STATE_HOME: state, ...options.env },
  });
  let pressed = 0;
  const on: WizardRun['on'] = async (screen, ...typed) => {
    if (offerToAgree.test(screen.source)) await readToEnd(terminal, screen);
    const seen = await terminal.until(screen, 60_000);
    for (const key of typed) {
      // A typist's pace, not a wait for a screen: keys that arrive together are read as pasted text.
      await new Promise((resolve) => setTimeout(resolve, 60));
      terminal.write(keys[key] ?? key);
      pressed += 1;
    }
    return seen;
  };
  const open: WizardRun['open'] = async (entry) => {
    for (let moves = 0; ; moves += 1) {
      const screen = await on(home);
      const current = highlightedIn(screen);
      if (current === entry) break;
      if (moves > 30) throw new Error(`the menu has no ${entry}:\n${screen}`);
      const isAbove = new RegExp(`^ {3}${entry}  .*^ ❯ `, 'ms').test(screen);
      await on(home, isAbove ? 'up' : 'down');
      await on(new RegExp(`^ ❯ (?!${current?.replace(/[^\w ]/g, '.')}  )`, 'm'));
    }
    await on(new RegExp(`❯ ${entry}`), 'enter');
  };
  return {
    ...terminal,
    // Fails before the test's own time limit, which would not show the screen.
    get exit() {
      const late = sleep(240_000, undefined, { ref: false }).then(() => {
        throw new Error(`the wizard has not ended:\n${terminal.screen()}`);
      });
      return Promise.race([terminal.exit, late]);
    },
    pressed: () => pressed,
    sessions: `${state}/create-xerv-deploy`,
    on,
    open,
    applyFiles: async () => {
      await open('Compare my files');
      await on(/❯ Apply my files/, 'enter');
      await on(/Which values should the release get\?/, 'enter');
    },
    quit: () => on(home, 'escape'),
  };
}

/** A place to work in, with a namespace that does not exist yet. */
export async function newPlace(
  cluster: SharedCluster,
  options?: Parameters<typeof openWorkplace>[2],
): Promise<Workplace> {
  const namespace = await makeNamespace(cluster);
  return openWorkplace(cluster, namespace, options);
}

/** The values that the release was made with. */
export async function liveValues({ run, namespace }: Workplace): Promise<Record<string, unknown>> {
  const { stdout } = await run(['plan', '--reuse-values', '-o', 'json', '-n', namespace]);
  return JSON.parse(stdout).values;
}
