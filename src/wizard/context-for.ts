import { withFlags } from '../cli/flag-values.ts';
import type { CommandContext } from '../command-context.ts';
import { setKinds } from '../values/set.ts';
import type { Choices } from './choices.ts';

/**
 * Returns the context with the chosen target in its flags. `--set` is removed, because the choices
 * already hold those values.
 */
export function contextFor(
  context: CommandContext,
  { context: name, namespace, release }: Pick<Choices, 'context' | 'namespace' | 'release'>,
): CommandContext {
  const flags = withFlags(context.flags, {
    ...(name ? { context: [name] } : {}),
    namespace: [namespace],
    release: [release],
    ...Object.fromEntries(setKinds.map((kind) => [kind, []])),
  });
  return { ...context, flags };
}
