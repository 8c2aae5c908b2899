// Lists the contexts of the kubeconfig, and names them on the wizard's screens.

import { shownContext } from '../../base/short-names.ts';
import { looksLikeProduction } from '../../checks/shared/production.ts';
import { listContexts } from '../../cluster/kubeconfig/kubeconfig.ts';
import { type CommandContext, isAtTerminal } from '../../command-context.ts';
import { qualifiedContextName, shortContextNames } from '../../plan/target/short-context.ts';
import type { Target } from '../../release/target.ts';
import { type ConnectedCluster, type WizardState, withChoices } from '../state.ts';
import type { Option, Place, ReviewScreen } from '../ui.ts';

/** Returns every context with its label, which at a terminal is its short name. */
export function contextsOf(context: CommandContext) {
  const { contexts } = listContexts(context.flags.text('kubeconfig'), context);
  const short = shortContextNames(isAtTerminal(context) ? contexts.map(({ name }) => name) : []);
  return contexts.map((one) => ({ ...one, label: short.get(one.name) ?? one.name }));
}

export const contextNames = (context: CommandContext): readonly string[] =>
  contextsOf(context).map(({ name }) => name);

/** Lets the user choose a context of the kubeconfig. @returns undefined if the user goes back */
export async function chooseCluster(state: WizardState): Promise<WizardState | undefined> {
  const { context, ui, choices } = state;
  const options = contextsOf(context).map(({ name, label, server, isCurrent }): Option => {
    const hints = [
      server,
      ...(looksLikeProduction([name, server]) ? ['looks like production'] : []),
    ];
    return {
      value: name,
      label,
      fullName: name,
      // A screen cuts the row, so the server's long address comes last there.
      hint: (context.terminal.draws ? hints.toReversed() : hints).join('  '),
      note: isCurrent ? 'current' : undefined,
      onOneLine: true,
    };
  });
  const reply = await ui.choose({ title: 'Which cluster?', options, selected: choices.context });
  return reply.kind === 'chosen' ? withChoices(state, { context: reply.value }) : undefined;
}

/** Returns what the header says about a connection. */
export function describeConnection(
  context: CommandContext,
  { session: { target }, facts: { server } }: Pick<ConnectedCluster, 'session' | 'facts'>,
): Place {
  const gitVersion = server?.state === 'known' ? server.value.gitVersion : '';
  return {
    context: shownContext(target),
    qualified: qualifiedContextName(target.context, contextNames(context)),
    others: contextsOf(context).flatMap(({ name, label }) =>
      name === target.context ? [] : label,
    ),
    namespace: target.namespace,
    version: /^v?(\d+\.\d+)/.exec(gitVersion)?.[1],
  };
}

/**
 * Returns the heading of a review, which names the full context once.
 * @param question the words before the context, such as `Install XERV on`
 */
export function reviewHeading(
  question: string,
  target: Target,
): Pick<ReviewScreen, 'title' | 'subtitle'> {
  const name = shownContext(target);
  return {
    title: `${question} ${name}?`,
    subtitle: name === target.context ? undefined : target.context,
  };
}
