import type { Invocation } from '../../cli/parse.ts';
import { describeHook } from '../../cluster/helm/describe-hook.ts';
import type { InstallChange } from '../../release/types.ts';

/** The program watches the pods itself, so helm gets no `--wait` that would hold the post-hooks back. */
export function warnOfEarlyHooks(
  { waitFlag }: Invocation,
  { hooks = [], target }: Pick<InstallChange, 'hooks' | 'target'>,
): string[] {
  const names = hooks
    .filter(({ events }) => events.some((event) => event.startsWith('post-')))
    .map((hook) => describeHook(hook, target.namespace));
  if (!waitFlag || names.length === 0) return [];
  return [
    `Unlike with helm ${waitFlag}, post-hooks start before the new pods are ready: ${names.join(', ')}. A hook that calls XERV must first wait for the rollout, or it may reach an old pod or none.`,
  ];
}
