import { createStreamKubectl } from '../../cluster/process/stream-kubectl.ts';
import type { Line } from '../../plain/line.ts';
import { findPods } from '../../release/pods/find-pods.ts';
import { cannotListen, forwardApi, type OpenPort } from '../../release/pods/forward-api.ts';
import { problemLines, problemsOf } from '../target/connect.ts';
import type { ChoiceScreen } from '../ui.ts';
import type { ConnectedState } from './overview.ts';

/** Forwards a local port to the API for as long as its screen is open. */
export async function showPortForward(state: ConnectedState): Promise<undefined> {
  const { ui, context } = state;
  const closed = new AbortController();
  let screen = screenWith([]);
  let show: ((screen: ChoiceScreen) => void) | undefined;
  let forwarding: Promise<void> | undefined;

  try {
    await ui.busy(
      'Opening the API',
      (say) =>
        new Promise<void>((resolve, reject) => {
          const report = (next: ChoiceScreen) => {
            screen = next;
            show?.(next);
            resolve();
          };
          const signal = AbortSignal.any([closed.signal, context.signal]);
          forwarding = forward(state, report, say, signal);
          forwarding.then(resolve, reject);
        }),
    );
    await ui.choose({
      ...screen,
      live: async (update) => {
        show = update;
      },
    });
  } finally {
    closed.abort();
    await forwarding;
  }
}

/** @param say shows kubectl's output before the port is open, such as a login prompt */
async function forward(
  { cluster: { session }, context }: ConnectedState,
  report: (screen: ChoiceScreen) => void,
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  let openLines: readonly Line[] | undefined;
  const onOpen = ({ url, pod, needsKey, access, request }: OpenPort) => {
    openLines = [
      { text: `The API of ${pod} is at ${url} until you leave this screen.`, sign: 'done' },
      // A browser cannot send the key.
      ...(needsKey ? [] : [{ text: `In a browser: ${url}/api/v1/status` }]),
      { text: `In a shell: ${request}` },
      { text: '' },
      needsKey ? { text: access } : { text: access, sign: 'warning' },
    ];
    report(screenWith(openLines));
  };
  const notify = (text: string) =>
    openLines ? report(screenWith([{ text, sign: 'running' }])) : say(`${text}\n`);

  try {
    const release = await findPods({ ...session, contextNamespace: undefined }, notify, signal, {
      withoutExtraObjects: true,
    });
    const kubectl = createStreamKubectl(context, session.access, (line) => {
      if (cannotListen.test(line)) return;
      // kubectl also complains of single requests, and the port stays open.
      if (openLines) report(screenWith([...openLines, { text: line, tone: 'faint' }]));
      else say(`${line}\n`);
    });
    await forwardApi(release, undefined, { kubectl, onOpen, notify }, signal);
  } catch (error) {
    if (signal.aborted) return;
    report({
      title: 'Cannot open the API',
      lines: problemsOf(error).flatMap(problemLines),
      options: [{ value: 'back', label: 'Back' }],
    });
  }
}

function screenWith(lines: readonly Line[]): ChoiceScreen {
  return {
    title: 'The API on this machine',
    lines,
    options: [{ value: 'back', label: 'Close it' }],
    backLabel: 'close',
  };
}
