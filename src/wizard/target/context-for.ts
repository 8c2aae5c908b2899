import { withFlags } from '../../cli/flag-values.ts';
import type { CommandContext } from '../../command-context.ts';
import type { Choices } from '../choices/choices.ts';

/** Returns the context with the chosen target in its flags. */
export function contextFor(
  context: CommandContext,
  { context: name, namespace, release }: Pick<Choices, 'context' | 'namespace' | 'release'>,
): CommandContext {
  const flags = withFlags(context.flags, {
    ...(name ? { context: [name] } : {}),
    namespace: [namespace],
    release: [release],
  });
  return { ...context, flags };
}
